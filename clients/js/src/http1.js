import { once } from 'node:events'

import { attemptTimeout, limitConnecting, noteSilentAddresses } from './addresses.js'
import { agentFor, closeIdle, protocolOf } from './agents.js'
import { Timeout } from './failures.js'
import { throughProxy } from './proxy.js'

// fetchHTTP1 does what this package needs of fetch, but always with HTTP/1.1: after a timeout, the
// next attempt uses a new connection. Since Node 26, fetch uses HTTP/2, and then all attempts could
// use the same dead connection until the lease has ended.
//
// The timeout only decides how long each IP address is tried; the signal ends the request.
// It calls onSent with Node's request, and onStale if a connection that was reused has been closed.
export async function fetchHTTP1(url, { method, headers, body, signal }, timeout, /** @type {any} */ { agent = agentFor(url), onSent, onStale } = {}) {
  const sent = protocolOf(url).request(url, { method, headers, signal, agent, autoSelectFamilyAttemptTimeout: attemptTimeout(timeout) })
  sent.on('error', () => {}) // A connection that breaks during the response would end the process.
  noteSilentAddresses(sent, signal)
  limitConnecting(sent)
  onSent?.(sent)

  // A NAT may have dropped the idle connections too, and each of them would cost another timeout. But a request that
  // has never connected says nothing about them, and they may be the only ones that work.
  let hasConnected = false
  sent.once('socket', (socket) => {
    hasConnected = !socket.connecting
    if (!hasConnected) socket.once('connect', () => { hasConnected = true })
  })
  signal?.addEventListener('abort', () => signal.reason instanceof Timeout && hasConnected && closeIdle(agent, url))

  const noteClosed = () => {
    if (!sent.reusedSocket || signal?.aborted) return
    closeIdle(agent, url) // probably closed too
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
  return throughProxy(agentFor(url), url)
}
