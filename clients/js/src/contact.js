// @ts-check

import { retryDelay, sleep } from './clock.js'
import { ResponseError } from './errors.js'
import { besideRefusal, isKeyRefused, isLost, isPermanent } from './failures.js'

/** @import { Failure } from './failures.js' */

// longestOutage is how long to retry a failed request if the caller sets no limit.
export const longestOutage = 60_000

const gatewayCodes = [
  'invalid_request', 'unauthorized', 'forbidden', 'lock_held', 'lock_ownership_lost', 'lock_changed',
  'lock_rate_limited', 'lease_limit_reached', 'lock_service_unavailable'
]

/**
 * Tracks whether a call has reached the gateway, which determines the errors worth retrying.
 *
 * Initially, a response from another server, such as a proxy's 404, means that the URL is wrong. Once the call has
 * reached the gateway, the URL is known to be correct, so the same response is treated as an outage.
 */
export class Contact {
  reached = false
  #canReport

  /**
   * @param {() => boolean} canReport returns true while there is still time to report a finished run. During that time,
   * requests are retried even if the gateway refuses the API key. The key may be replaced in time, and giving up would
   * lose the run's result.
   */
  constructor(canReport) {
    this.#canReport = canReport
  }

  /**
   * Reports whether it's pointless to retry after this error.
   * @param {Failure} error
   * @returns {boolean}
   */
  isHopeless(error) {
    const other = besideRefusal(error)
    if (other && !this.isHopeless(other)) return false // the unavailable gateway may accept the request

    if (isFromGateway(error)) {
      this.reached = true
      const waitsForKey = isKeyRefused(error) && this.#canReport()
      return isPermanent(error) && !waitsForKey
    }
    return !this.reached && isPermanent(error)
  }

  /**
   * Retries a request during an outage.
   * @template T
   * @param {() => Promise<T>} send
   * @param {AbortSignal} signal
   * @param {number} end the deadline, as a performance.now() timestamp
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
 * Reports whether the gateway refused a request for a reason that needs human intervention.
 * @param {Failure} error
 */
export function isRefusal(error) {
  return isFromGateway(error) && isPermanent(error)
}

/**
 * Reports whether the error came from a working gateway.
 * @param {unknown} error
 */
export function isAnswer(error) {
  return error instanceof ResponseError && isFromGateway(error) && error.status < 500
}

/**
 * Reports whether an error response came from a gateway. Proxies may also send error codes, but not a request ID.
 * @param {unknown} error
 */
export function isFromGateway(error) {
  return error instanceof ResponseError && (gatewayCodes.includes(error.code) || Boolean(error.code && error.requestId))
}
