// @ts-check

import { retryDelay, sleep } from './clock.js'
import { ResponseError } from './errors.js'
import { isKeyRefused, isLost, isPermanent } from './failures.js'

/** @import { Failure } from './failures.js' */

// longestOutage is how long a failed request is repeated, if the caller has set no limit.
export const longestOutage = 60_000

const gatewayCodes = [
  'invalid_request', 'unauthorized', 'forbidden', 'lock_held', 'lock_ownership_lost', 'lock_changed',
  'lock_rate_limited', 'lease_limit_reached', 'lock_service_unavailable'
]

/**
 * What one call knows about its way to the gateway.
 *
 * At first, a response from something else, such as a proxy's 404, means that the URL is wrong. Once the call
 * has reached the gateway, the URL is right, and such a response is an outage.
 */
export class Contact {
  reached = false
  #canReport

  /**
   * @param {() => boolean} canReport reports whether a run has a result that could still be reported under its lease.
   * Giving up then would cost a run, so a refused key counts as an outage: it may be replaced in time.
   */
  constructor(canReport) {
    this.#canReport = canReport
  }

  /**
   * Reports whether repeating a request that has failed with this error is pointless.
   * @param {Failure} error
   */
  isHopeless(error) {
    if (isFromGateway(error)) {
      this.reached = true
      const waitsForKey = isKeyRefused(error) && this.#canReport()
      return isPermanent(error) && !waitsForKey
    }
    return !this.reached && isPermanent(error)
  }

  /**
   * Repeats a request during an outage.
   * @template T
   * @param {() => Promise<T>} send
   * @param {AbortSignal} signal
   * @param {number} end when to give up, on the clock of performance.now
   */
  async retry(send, signal, end = performance.now() + longestOutage) {
    for (;;) {
      try {
        return await send()
      } catch (error) {
        const failure = /** @type {Failure} */ (error)
        if (signal.aborted || this.isHopeless(failure) || failure.code === 'lock_held' || isLost(failure)) throw error
        const left = end - performance.now()
        const delay = retryDelay(failure, left)
        if (delay > left) throw error
        await sleep(delay, { signal })
      }
    }
  }
}

/**
 * Reports whether the gateway has refused a request for a reason that a person has to fix.
 * @param {Failure} error
 */
export function isRefusal(error) {
  return isFromGateway(error) && isPermanent(error)
}

/**
 * Proxies may have error codes too, but don't return the request id.
 * @param {unknown} error
 */
export function isFromGateway(error) {
  return error instanceof ResponseError && (gatewayCodes.includes(error.code) || Boolean(error.code && error.requestId))
}
