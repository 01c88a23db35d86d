// @ts-check

import { afterIdle, sleep } from './clock.js'
import { changeAfter } from './failover.js'
import { isLost, Timeout } from './failures.js'

/** @import { Endpoint } from './endpoint.js' */
/** @import { Failover } from './failover.js' */
/** @import { Failure } from './failures.js' */

/**
 * Sends one renewal to several gateways, so that a holder does no worse than with the best of them alone.
 *
 * A client can't tell a slow gateway from a frozen one. Giving up early would never let the slow one finish, and waiting
 * for the frozen one would use up the lease. So a request to a silent gateway stays open for its usual timeout, while the
 * others are tried and retried. That's safe, because renewals are idempotent.
 */
export class Overlap {
  #failover
  #order
  #failures
  #renew
  #onFailure
  /** @type {Set<Endpoint>} gateways with a request in flight */
  #open = new Set()
  /** @type {{ lost?: Failure } | undefined} the success or lock_ownership_lost that ends the renewal */
  #verdict
  #over = new AbortController() // aborts once the renewal has ended
  #wake = () => {} // ends the wait for the latest gateway

  /**
   * @param {Failover} failover
   * @param {(endpoint: Endpoint, signal: AbortSignal) => Promise<unknown>} renew sends the renewal to one gateway
   * @param {(summary: Failure) => void} onFailure called immediately, because the lease may end before every gateway is tried
   */
  constructor(failover, renew, onFailure) {
    this.#failover = failover
    this.#order = failover.order()
    this.#failures = failover.newFailures()
    this.#renew = renew
    this.#onFailure = onFailure
  }

  /** Tries each gateway that has no open request, and moves on when it fails or stays silent. Throws unless one renews. */
  async send() {
    for (const endpoint of this.#order) {
      if (!this.#over.signal.aborted && !this.#open.has(endpoint)) await this.#try(endpoint)
    }

    if (this.#verdict?.lost) throw this.#verdict.lost
    if (this.#verdict) return
    this.#over.signal.throwIfAborted()
    throw this.#failures.summary()
  }

  /**
   * Waits for the given time, unless the renewal ends first.
   * @param {number} time
   */
  pause(time) {
    return sleep(time, { signal: this.#over.signal, ref: false })
  }

  /** Aborts the open requests. */
  close() {
    this.#over.abort()
    this.#wake()
  }

  /** @param {Endpoint} endpoint */
  async #try(endpoint) {
    let stopTimer = () => {}
    await new Promise((resolve) => {
      const wake = () => resolve(undefined)
      this.#wake = wake
      stopTimer = afterIdle(changeAfter, wake)
      this.#request(endpoint).then(wake)
    })
    stopTimer()

    if (!this.#open.has(endpoint)) return
    const silence = new Timeout(`no response after ${changeAfter / 1000} s`)
    this.#noteFailure(endpoint, /** @type {Failure} */ (silence))
  }

  /**
   * Sends a request and records its outcome. It never rejects.
   * @param {Endpoint} endpoint
   */
  async #request(endpoint) {
    const sent = performance.now()
    this.#open.add(endpoint)
    const error = await this.#renew(endpoint, this.#over.signal).then(() => undefined, (/** @type {Failure} */ error) => error)
    this.#open.delete(endpoint)

    if (error && !isLost(error)) {
      this.#noteFailure(endpoint, error)
    } else if (!this.#over.signal.aborted) {
      this.#verdict = { lost: error }
      this.#failover.noteSpeed(endpoint, performance.now() - sent, 0)
      this.#failover.switchGateway(this.#order[0], endpoint, this.#failures)
      this.close()
    }
  }

  /**
   * @param {Endpoint} endpoint
   * @param {Failure} error
   */
  #noteFailure(endpoint, error) {
    if (this.#over.signal.aborted) return
    this.#failures.add(endpoint, error)
    this.#onFailure(this.#failures.summary())
  }
}
