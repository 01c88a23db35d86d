import { once } from 'node:events'

import { attemptTimeout, limitConnecting, noteSilentAddresses } from './addresses.js'
import { agentFor, closeIdle, protocolOf } from './agents.js'
import { Timeout } from './failures.js'
import { throughProxy } from './proxy.js'

// fetchHTTP1 is a minimal fetch that always uses HTTP/1.1, so a retry after a timeout gets a new connection. As of Node
// 26, the built-in fetch uses HTTP/2, where every retry could reuse the same dead connection until the lease expires.
//
// `timeout` only determines how long each IP address is tried; use `signal` to abort the request. `onSent` receives
// Node's ClientRequest. `onStale` is called if a reused connection turns out to be closed.
export async function fetchHTTP1(url, { method, headers, body, signal }, timeout, /** @type {any} */ { agent = agentFor(url), onSent, onStale } = {}) {
  const sent = protocolOf(url).request(url, { method, headers, signal, agent, autoSelectFamilyAttemptTimeout: attemptTimeout(timeout) })
  sent.on('error', () => {}) // otherwise a connection error in mid-response would crash the process
  noteSilentAddresses(sent, signal)
  limitConnecting(sent)
  onSent?.(sent)

  // After a timeout, close the idle connections. A NAT may have dropped them too, and each would cost another timeout.
  // Keep them if the request never connected, though, since they may be the only ones that still work.
  let hasConnected = false
  sent.once('socket', (socket) => {
    hasConnected = !socket.connecting
    if (!hasConnected) socket.once('connect', () => { hasConnected = true })
  })
  signal?.addEventListener('abort', () => signal.reason instanceof Timeout && hasConnected && closeIdle(agent, url))

  const noteClosed = () => {
    if (!sent.reusedSocket || signal?.aborted) return
    closeIdle(agent, url) // the other idle connections are probably dead too
    onStale?.()
  }
  const [response] = await once(sent.end(body), 'response').catch((error) => {
    noteClosed()
    throw error
  })

  const { statusCode: status } = response
  if (status === 408) noteClosed() // some load balancers send 408 when they close a connection
  return { status, ok: status >= 200 && status < 300, headers: new Headers(response.headers), body: response }
}

// throughHTTP1 describes the proxy that fetchHTTP1 uses for a URL. See throughProxy.
export function throughHTTP1(url) {
  return throughProxy(agentFor(url), url)
}
