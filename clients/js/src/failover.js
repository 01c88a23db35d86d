// @ts-check

import { isAnswer } from './contact.js'
import { isKeyRefused, Timeout } from './failures.js'
import { Failures } from './summary.js'

/** @import { Endpoint, Request as BaseRequest } from './endpoint.js' */
/** @import { Failure } from './failures.js' */

/**
 * @typedef {object} Timing
 * @property {() => Partial<BaseRequest>} [refresh] recomputes the time-dependent fields before each attempt after the first
 */

/** @typedef {BaseRequest & Timing} Request */

// changeAfter is how long a gateway has to respond, after the request's wait, while another one is still untried. It
// exceeds the two seconds that a gateway waits for its store by default.
export const changeAfter = 3000

// changeReleaseAfter is shorter, so that the next gateway is tried within releaseLinger of a cancellation.
const changeReleaseAfter = 2000

/** Sends each request to the first of several gateways that serves it, starting with the current one. */
export class Failover {
  #endpoints
  #current
  /** @type {Set<Endpoint>} slow gateways always get the usual timeout */
  #slow = new Set()

  /** @param {Endpoint[]} endpoints */
  constructor(endpoints) {
    this.#endpoints = endpoints
    this.#current = endpoints[0]
  }

  /** Returns the gateways in the order in which a request tries them. */
  order() {
    const start = this.#endpoints.indexOf(this.#current)
    return [...this.#endpoints.slice(start), ...this.#endpoints.slice(0, start)]
  }

  /** Returns an empty record of a request's failures. */
  newFailures() {
    return new Failures(this.#endpoints)
  }

  /**
   * Tries each gateway, then retries the ones that it gave up on early, since they may only be slow. Pauses and
   * other retries are left to the caller.
   * @param {Request} request
   * @param {AbortSignal} [signal]
   */
  async send(request, signal) {
    const order = this.order()
    const failures = this.newFailures()

    for (const [step, endpoint] of order.entries()) {
      const attempt = step > 0 ? { ...request, ...request.refresh?.() } : request
      const isHurried = step < this.#endpoints.length - 1 && !this.#slow.has(endpoint)
      const sent = performance.now()
      const noteAnswer = () => {
        this.noteSpeed(endpoint, performance.now() - sent, waitOf(attempt))
        this.switchGateway(order[0], endpoint, failures)
      }

      try {
        const body = await endpoint.send(isHurried ? hurried(attempt) : attempt, signal)
        noteAnswer()
        return body
      } catch (error) {
        if (signal?.aborted) throw error
        const failure = /** @type {Failure} */ (error)
        if (isAnswer(failure) && !isKeyRefused(failure)) { // another gateway may have a newer secret or policy
          noteAnswer()
          throw failures.withDoubt(failure)
        }
        failures.add(endpoint, failure)
        if (isHurried && failure instanceof Timeout && attempt.timeout > limitOf(attempt)) order.push(endpoint)
      }
    }
    throw failures.summary()
  }

  /**
   * Records whether a gateway is slow. It counts as slow only if it needed more than changeAfter, because the longer
   * timeout delays a failover if the gateway then freezes.
   * @param {Endpoint} endpoint
   * @param {number} took
   * @param {number} wait
   */
  noteSpeed(endpoint, took, wait) {
    if (took < changeReleaseAfter) this.#slow.delete(endpoint)
    else if (took >= wait + changeAfter) this.#slow.add(endpoint)
  }

  /**
   * Makes the gateway that served a request current, unless another request has already switched.
   * @param {Endpoint} from
   * @param {Endpoint} to
   * @param {Failures} failures
   */
  switchGateway(from, to, failures) {
    if (from === to || from !== this.#current) return

    this.#current = to
    process.emitWarning(`locks: changed to the gateway ${to.host}: ${failures.describe()}`)
  }
}

/**
 * Shortens a request's timeouts, so that a gateway that hangs leaves time for the next one.
 * @param {Request} request
 * @returns {Request}
 */
function hurried(request) {
  const limit = limitOf(request)
  const wait = waitOf(request)
  return { ...request, timeout: Math.min(request.timeout, wait + limit), connectTimeout: wait > 0 ? limit : undefined }
}

/** @param {Request} request */
function limitOf(request) {
  return request.method === 'DELETE' ? changeReleaseAfter : changeAfter
}

/** @param {Request} request */
function waitOf(request) {
  return 1000 * Number(request.headers?.Prefer?.replace('wait=', '') ?? 0)
}
