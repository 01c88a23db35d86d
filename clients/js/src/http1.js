import { once } from 'node:events'
import http from 'node:http'
import https from 'node:https'

import { attemptTimeout, lookup, noteSilentAddresses } from './addresses.js'
import { throughProxy } from './proxy.js'

// agents has an agent of our own for each global one.
const agents = new WeakMap()

// fetchHTTP1 does what this package needs of fetch, but always with HTTP/1.1: after a timeout, the
// next attempt uses a new connection. Since Node 26, fetch uses HTTP/2, and then all attempts could
// use the same dead connection until the lease has ended.
//
// The timeout only decides how long each IP address is tried; the signal ends the request.
// It calls onStale if the other side had closed a connection that was reused.
export async function fetchHTTP1(url, { method, headers, body, signal }, timeout, onStale) {
  const protocol = protocolOf(url)
  const agent = agentFor(protocol)
  const sent = protocol.request(url, { method, headers, signal, agent, autoSelectFamilyAttemptTimeout: attemptTimeout(timeout) })
  sent.on('error', () => {}) // A connection that breaks during the response would end the process.
  noteSilentAddresses(sent, signal)

  const noteClosed = () => {
    if (!sent.reusedSocket || signal?.aborted) return
    Object.values(agent.freeSockets ?? {}).flat().forEach((socket) => socket.destroy()) // probably closed too
    onStale?.()
  }
  const [response] = await once(sent.end(body), 'response').catch((error) => {
    noteClosed()
    throw error
  })

  const { statusCode: status } = response
  if (status === 408) noteClosed() // some load balancers send that when they close a connection
  return { status, ok: status >= 200 && status < 300, headers: new Headers(response.headers), body: response }
}

// throughHTTP1 names the proxy that fetchHTTP1 uses for a URL. See throughProxy.
export function throughHTTP1(url) {
  return throughProxy(agentFor(protocolOf(url)), url)
}

function protocolOf(url) {
  return url.startsWith('https:') ? https : http
}

/**
 * Returns an agent like the global one, but without its limit on connections: waiting requests would use them
 * all, and block the release that they wait for.
 * @param {typeof http | typeof https} protocol
 */
function agentFor({ Agent, globalAgent }) {
  if (globalAgent.constructor !== Agent) return globalAgent // it has its own way to connect, as through a proxy
  if (!agents.has(globalAgent)) {
    agents.set(globalAgent, new Agent({ lookup, ...globalAgent.options, keepAlive: true, maxSockets: Infinity, maxTotalSockets: Infinity }))
  }
  const agent = agents.get(globalAgent)
  Object.assign(agent.options, globalAgent.options) // a program may set its certificates at any time
  return agent
}
