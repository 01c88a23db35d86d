// @ts-check

import { isAnswer, isFromGateway } from './contact.js'
import { hadNoEffect, isPermanent, isUnknownHost, markInDoubt, Timeout } from './failures.js'

/** @import { Endpoint, Request as BaseRequest } from './endpoint.js' */
/** @import { Failure } from './failures.js' */

/**
 * @typedef {object} Timing
 * @property {() => Partial<BaseRequest>} [refresh] recomputes the time-dependent fields before each attempt after the first
 */

/** @typedef {BaseRequest & Timing} Request */

/** @typedef {Map<Endpoint, Failure>} Failures in the order tried */

// changeAfter is how long a gateway has to respond, after the request's wait, while another one is still untried. It
// exceeds the two seconds that a gateway waits for its store by default.
export const changeAfter = 3000

// changeReleaseAfter is shorter, so that the next gateway is tried within releaseLinger of a cancellation.
const changeReleaseAfter = 2000

/** Sends each request to the first of several gateways that responds, starting with the one that responded last. */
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

  /**
   * Tries each gateway, then retries the ones that it gave up on early, since they may only be slow. Pauses and
   * other retries are left to the caller.
   * @param {Request} request
   * @param {AbortSignal} [signal]
   */
  async send(request, signal) {
    const order = this.order()
    /** @type {Failures} */
    const failures = new Map()

    for (const [step, endpoint] of order.entries()) {
      const attempt = step > 0 ? { ...request, ...request.refresh?.() } : request
      const isHurried = step < this.#endpoints.length - 1 && !this.#slow.has(endpoint)
      const sent = performance.now()
      const noteAnswer = () => {
        this.#noteSpeed(endpoint, performance.now() - sent, waitOf(attempt))
        this.#noteAnswer(endpoint, failures)
      }

      try {
        const body = await endpoint.send(isHurried ? hurried(attempt) : attempt, signal)
        noteAnswer()
        return body
      } catch (error) {
        if (signal?.aborted) throw error
        const failure = /** @type {Failure} */ (error)
        if (isAnswer(failure)) {
          noteAnswer()
          throw withDoubt(failure, failures)
        }
        failures.set(endpoint, withDoubt(failure, failures)) // keep the doubt from an earlier failure that this one replaces
        if (isHurried && failure instanceof Timeout && attempt.timeout > limitOf(attempt)) order.push(endpoint)
      }
    }
    throw this.#summarize(failures)
  }

  /**
   * Records whether a gateway is slow. It counts as slow only if it needed more than changeAfter, because the longer
   * timeout delays a failover if the gateway then freezes.
   * @param {Endpoint} endpoint
   * @param {number} took
   * @param {number} wait
   */
  #noteSpeed(endpoint, took, wait) {
    if (took < changeReleaseAfter) this.#slow.delete(endpoint)
    else if (took >= wait + changeAfter) this.#slow.add(endpoint)
  }

  /**
   * Switches to the gateway that responded, unless another request has already switched.
   * @param {Endpoint} endpoint
   * @param {Failures} failures
   */
  #noteAnswer(endpoint, failures) {
    const [first] = failures.keys()
    if (first !== this.#current || first === endpoint) return

    this.#current = endpoint
    process.emitWarning(`locks: changed to the gateway ${endpoint.host}: ${this.#describe(failures)}`)
  }

  /**
   * Returns the failure that is most likely to be temporary, with a message that describes them all. Callers therefore
   * give up only if every failure is permanent.
   * @param {Failures} failures
   */
  #summarize(failures) {
    const [best] = [...failures.values()].sort((a, b) => hopelessness(a) - hopelessness(b))
    const message = `no gateway is available: ${this.#describe(failures)}`
    best.stack = best.stack?.replace(best.message, () => message) // Node prints the stack, which has a copy of the message
    best.message = message
    return withDoubt(best, failures)
  }

  /** @param {Failures} failures */
  #describe(failures) {
    const parts = []
    for (const endpoint of this.#endpoints) {
      const message = failures.get(endpoint)?.message
      if (message) parts.push(message.includes(endpoint.host) ? message : `${endpoint.host}: ${message}`)
    }
    return parts.join('; ')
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

/**
 * Marks the error if one of the gateways that failed may have applied the request.
 * @param {Failure} error
 * @param {Failures} failures
 */
function withDoubt(error, failures) {
  if (![...failures.values()].every(hadNoEffect)) markInDoubt(error)
  return error
}

/** @param {Failure} failure */
function hopelessness(failure) {
  if (isFromGateway(failure)) return 0
  if (isPermanent(failure)) return 3
  return isUnknownHost(failure) ? 2 : 1
}
