// @ts-check

import { isLookingUp } from './addresses.js'
import { agentFor, closeIdle, hasCustomAgent, newAgent, protocolOf } from './agents.js'
import { afterIdle } from './clock.js'
import { Timeout } from './failures.js'
import { fetchHTTP1 } from './http1.js'

/** @import { ClientRequest } from 'node:http' */
/** @import { Socket } from 'node:net' */
/** @import { Agent } from './agents.js' */

/**
 * @typedef {object} Request
 * @property {string} method
 * @property {string} path
 * @property {Record<string, string>} [headers]
 * @property {number} timeout
 * @property {Agent} [agent]
 * @property {(sent: ClientRequest) => void} [onSent]
 */

// probeInterval is the minimum interval between starting probes. Each probe may count against the project's quota.
const probeInterval = 2000

// probeTimeout allows for a slow handshake but leaves time for a second probe within a 30-second lease.
const probeTimeout = 10_000

// probeTick is how often a probe checks whether it should give up.
const probeTick = 500

// slowAcquire is how long a non-waiting acquire may take before it triggers a probe. It exceeds the two seconds that
// the gateway waits for its store by default.
const slowAcquire = 3000

/**
 * Manages a client's connections. It never drops a responsive connection until a replacement is known to work.
 *
 * A connection that returns 503 may do so forever, for example if the hostname now points to another load balancer. But
 * it may also be the only connection available, for example if DNS is down. Requests therefore keep using it while a
 * probe reads the lock over a new connection. If the probe succeeds, the client switches to the probe's agent.
 */
export class Connections {
  #url
  #reachesGateway

  /** @type {WeakMap<Agent, Agent>} the last successful probe's agent, keyed by the global agent it was copied from */
  #proven = new WeakMap()

  /** @type {Promise<void> | undefined} */
  #probing
  #probed = -Infinity // start of the last probe
  #retrying = 0 // number of active calls that retry failed requests

  /**
   * @param {string} url the gateway's URL
   * @param {(read: Request, signal: AbortSignal) => Promise<boolean>} [reachesGateway] sends a probe; never rejects.
   * Without it, there are no probes.
   */
  constructor(url, reachesGateway) {
    this.#url = url
    this.#reachesGateway = reachesGateway
  }

  /**
   * Sends a request and starts a probe if the connection looks unhealthy.
   * @param {Request} request
   * @param {any} init fetch options
   * @param {() => void} [onStale] tells the caller to retry the request; see sendOrRepeat
   */
  async fetch({ method, path, headers, timeout, agent = this.#agent(), onSent }, init, onStale) {
    const watch = (/** @type {ClientRequest} */ sent) => {
      onSent?.(sent)
      const isQuickAcquire = method === 'POST' && !headers?.Prefer
      if (isQuickAcquire && sent.reusedSocket && onStale) this.#leaveIfFrozen(sent, agent, path)
    }

    const response = await fetchHTTP1(this.#url + path, init, timeout, { agent, onSent: watch, onStale })
    if ([502, 503, 504].includes(response.status)) this.#probe(path)
    return response
  }

  /**
   * Lets probes keep connecting until `call` settles. When no such call is pending, a probe that is still connecting
   * gives up early so that the process can exit.
   * @template T
   * @param {Promise<T>} call
   */
  whileRetrying(call) {
    this.#retrying++
    return call.finally(() => this.#retrying--)
  }

  #agent() {
    return agentFor(this.#url, this.#proven.get(protocolOf(this.#url).globalAgent))
  }

  /**
   * Starts a probe if an acquire request stalls. If the probe finds a working connection, the acquire is aborted so
   * that it's retried on that connection. Letting it time out instead could use up the caller's entire wait.
   * @param {ClientRequest} sent
   * @param {Agent} agent the agent that sent the request
   * @param {string} path
   */
  #leaveIfFrozen(sent, agent, path) {
    let isPending = true
    const stopTimer = afterIdle(slowAcquire, async () => {
      await this.#probe(path)
      if (isPending && this.#agent() !== agent) sent.destroy(new Error('the connection is silent'))
    })

    const settle = () => {
      isPending = false
      stopTimer()
    }
    sent.once('response', settle).once('close', settle)
  }

  /**
   * Starts a probe if one is due. Returns the in-flight probe, if any.
   * @param {string} path the request path
   */
  #probe(path) {
    const lock = /^\/locks\/[^/]+/.exec(path)?.[0]
    const isDue = this.#reachesGateway && !this.#probing && performance.now() - this.#probed >= probeInterval

    // Don't probe during a DNS lookup. Lookups can't be canceled, so they would pile up in the thread pool.
    if (lock && isDue && !hasCustomAgent(this.#url) && !isLookingUp(this.#url)) {
      this.#probed = performance.now()
      this.#probing = this.#switchIfWorking(lock)
        .catch(() => {}) // newAgent throws if the proxy URL has become invalid; don't crash the process
        .finally(() => { this.#probing = undefined })
    }
    return this.#probing
  }

  /** @param {string} path the lock's URL path */
  async #switchIfWorking(path) {
    const { globalAgent } = protocolOf(this.#url)
    const fresh = newAgent(this.#url)
    if (!await this.#readInBackground(path, fresh)) return fresh.destroy()

    // Only close an earlier probe's agent. Other clients still need the shared agent's connections.
    const previous = this.#proven.get(globalAgent)
    this.#proven.set(globalAgent, fresh)
    if (previous) {
      previous.maxFreeSockets = 0 // in-flight requests finish and then close their connections
      closeIdle(previous, this.#url)
    }
  }

  /**
   * Reports whether a new agent can reach a gateway.
   *
   * A probe must not keep the process alive, but a socket that is still connecting does. The probe therefore gives up
   * early if it hasn't connected yet and no call needs its result.
   * @param {string} path the lock's URL path
   * @param {Agent} agent
   * @returns {Promise<boolean>}
   */
  #readInBackground(path, agent) {
    /** @type {Socket | undefined} */
    let socket
    onFirstSocket(agent, (first) => { socket = first.once('connect', () => first.unref()) })

    return new Promise((resolve) => {
      const controller = new AbortController()
      let left = probeTimeout
      const timer = setInterval(() => {
        left -= probeTick
        const delaysExit = socket?.connecting && this.#retrying === 0
        if (left > 0 && !delaysExit) return

        controller.abort(left > 0 ? undefined : new Timeout())
        socket?.destroy() // aborting the signal doesn't cancel a pending proxy tunnel
        finish(false)
      }, probeTick).unref()

      const finish = (/** @type {boolean} */ hasWorked) => {
        clearInterval(timer)
        resolve(hasWorked)
      }
      this.#reachesGateway?.({ method: 'GET', path, timeout: probeTimeout, agent }, controller.signal).then(finish)
    })
  }
}

/**
 * Calls callback with the first socket that the agent creates. The request's socket event is too late, because behind a
 * proxy it doesn't fire until the tunnel is open.
 * @param {Agent} agent
 * @param {(socket: Socket) => void} callback
 */
function onFirstSocket(agent, callback) {
  const { createConnection } = agent
  agent.createConnection = (/** @type {any[]} */ ...args) => {
    agent.createConnection = createConnection
    const socket = agent.createConnection(...args)
    callback(socket)
    return socket
  }
}
