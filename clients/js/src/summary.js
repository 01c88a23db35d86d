// @ts-check

import { isFromGateway, isRefusal } from './contact.js'
import { hadNoEffect, isPermanent, isUnknownHost, markInDoubt, noteBesideRefusal } from './failures.js'

/** @import { Endpoint } from './endpoint.js' */
/** @import { Failure } from './failures.js' */

/** The latest failure of each gateway that a request has tried. */
export class Failures {
  #endpoints
  /** @type {Map<Endpoint, { error: Failure, message: string }>} keeps the original messages, because summary() overwrites them */
  #latest = new Map()

  /** @param {Endpoint[]} endpoints in the order of the URLs */
  constructor(endpoints) {
    this.#endpoints = endpoints
  }

  /**
   * @param {Endpoint} endpoint
   * @param {Failure} error
   */
  add(endpoint, error) {
    // Keep the doubt from an earlier failure that this one replaces.
    this.#latest.set(endpoint, { error: this.withDoubt(error), message: error.message })
  }

  /**
   * Marks the error if one of the gateways that failed may have applied the request.
   * @param {Failure} error
   */
  withDoubt(error) {
    if (!this.#errors().every(hadNoEffect)) markInDoubt(error)
    return error
  }

  describe() {
    const parts = []
    for (const endpoint of this.#endpoints) {
      const message = this.#latest.get(endpoint)?.message
      if (message) parts.push(message.includes(endpoint.host) ? message : `${endpoint.host}: ${message}`)
    }
    return parts.join('; ')
  }

  /**
   * Returns one of the failures, with a message that describes them all. It's a refusal if there is one, because that
   * needs human intervention. Otherwise it's the failure that is most likely to be temporary.
   * @returns {Failure}
   */
  summary() {
    const refusal = this.#errors().find(isRefusal)
    const [other] = this.#errors().filter((error) => !isRefusal(error)).sort((a, b) => hopelessness(a) - hopelessness(b))
    if (refusal) noteBesideRefusal(refusal, other)

    const error = refusal ?? other
    const message = `no gateway ${refusal ? 'accepted the request' : 'is available'}: ${this.describe()}`
    error.stack = error.stack?.replace(error.message, () => message) // Node prints the stack, which has a copy of the message
    error.message = message
    return this.withDoubt(error)
  }

  #errors() {
    return [...this.#latest.values()].map(({ error }) => error)
  }
}

/** @param {Failure} failure */
function hopelessness(failure) {
  if (isFromGateway(failure)) return 0
  if (isPermanent(failure)) return 3
  return isUnknownHost(failure) ? 2 : 1
}
