// @ts-check

import { isLookingUp } from './addresses.js'
import { agentFor, closeIdle, hasCustomAgent, newAgent, protocolOf } from './agents.js'
import { afterIdle } from './clock.js'
import { Timeout } from './failures.js'
import { fetchHTTP1 } from './http1.js'

/** @import { ClientRequest } from 'node:http' */
/** @import { Socket } from 'node:net' */
/** @import { Agent } from './agents.js' */

/** @typedef {{ method: string, path: string, headers?: Record<string, string>, timeout: number, agent?: Agent }} Request */

// probeInterval is the shortest time between the starts of two probes. Each may count against the project's quota.
const probeInterval = 2000

// probeTimeout allows for a slow handshake, and leaves a lease of 30 seconds time for a second probe.
const probeTimeout = 10_000

// probeTick is how often a probe checks whether it has to end.
const probeTick = 500

// slowAcquire is when an acquire without a wait is overdue. By default, the gateway waits two seconds for its store.
const slowAcquire = 3000

/**
 * Decides which connections a client uses. It never gives up one that responds until another has worked.
 *
 * A connection that gives 503 may do so forever, as when the name has moved to another load balancer. But it may also be
 * the only one that the client can have, as when DNS is down. So requests stay on it, while a probe reads the lock on a
 * new connection. If that works, the client switches to the probe's agent.
 */
export class Connections {
  #url
  #reachesGateway

  /** @type {WeakMap<Agent, Agent>} the agent of the last successful probe, by the global one that it's a copy of */
  #proven = new WeakMap()

  /** @type {Promise<void> | undefined} */
  #probing
  #probed = -Infinity // start of the last probe
  #retrying = 0 // number of calls that would repeat a failed request

  /**
   * @param {string} url of the gateway
   * @param {(read: Request, signal: AbortSignal) => Promise<boolean>} reachesGateway sends a probe, and never rejects
   */
  constructor(url, reachesGateway) {
    this.#url = url
    this.#reachesGateway = reachesGateway
  }

  /**
   * Sends a request, and starts a probe if its connection seems to be of no use.
   * @param {Request} request
   * @param {any} init as for fetch
   * @param {() => void} [onStale] makes the caller repeat the request: see sendOrRepeat
   */
  async fetch({ method, path, headers, timeout, agent = this.#agent() }, init, onStale) {
    const onSent = (/** @type {ClientRequest} */ sent) => {
      const isQuickAcquire = method === 'POST' && !headers?.Prefer
      if (isQuickAcquire && sent.reusedSocket && onStale) this.#leaveIfFrozen(sent, agent, path)
    }

    const response = await fetchHTTP1(this.#url + path, init, timeout, { agent, onSent, onStale })
    if ([502, 503, 504].includes(response.status)) this.#probe(path)
    return response
  }

  /**
   * Lets probes take their time to connect until a call has ended.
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
   * Ends an overdue acquire once another connection has worked, so that it's repeated there. Its timeout could use up
   * the caller's whole wait.
   * @param {ClientRequest} sent
   * @param {Agent} agent the one that has sent it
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
   * Starts a probe if one is due, and returns the one in progress.
   * @param {string} path of a request
   */
  #probe(path) {
    const lock = /^\/locks\/[^/]+/.exec(path)?.[0]
    const isDue = !this.#probing && performance.now() - this.#probed >= probeInterval

    // A lookup can't be canceled, so those of earlier probes would pile up in the thread pool.
    if (lock && isDue && !hasCustomAgent(this.#url) && !isLookingUp(this.#url)) {
      this.#probed = performance.now()
      this.#probing = this.#switchIfWorking(lock)
        .catch(() => {}) // Node refuses a new agent if the proxy's URL has become invalid, which must not end the process
        .finally(() => { this.#probing = undefined })
    }
    return this.#probing
  }

  /** @param {string} path of a lock */
  async #switchIfWorking(path) {
    const { globalAgent } = protocolOf(this.#url)
    const fresh = newAgent(this.#url)
    if (!await this.#readInBackground(path, fresh)) return fresh.destroy()

    // The shared agent keeps its connections for other clients.
    const previous = this.#proven.get(globalAgent)
    this.#proven.set(globalAgent, fresh)
    if (previous) {
      previous.maxFreeSockets = 0 // requests in progress go on, and then close their connections
      closeIdle(previous, this.#url)
    }
  }

  /**
   * Reports whether a new agent reaches a gateway. That must not keep the process alive, but a socket does while it's
   * connecting. So the probe ends early if it hasn't connected, and no call is waiting for its result.
   * @param {string} path of a lock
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
        socket?.destroy() // the signal doesn't end the wait for a proxy's tunnel
        finish(false)
      }, probeTick).unref()

      const finish = (/** @type {boolean} */ hasWorked) => {
        clearInterval(timer)
        resolve(hasWorked)
      }
      this.#reachesGateway({ method: 'GET', path, timeout: probeTimeout, agent }, controller.signal).then(finish)
    })
  }
}

/**
 * Calls a function with an agent's first socket. Behind a proxy, the request gets a socket only once the tunnel is open.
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
