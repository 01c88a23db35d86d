// @ts-check

import { releaseLinger } from './claim.js'
import { linger } from './clock.js'
import { longestOutage } from './contact.js'
import { hadNoEffect, isLost } from './failures.js'

/** @import { Claim } from './claim.js' */
/** @import { Gateway } from './gateway.js' */

/**
 * Releases the lock and asks the gateway to record the job's success. Returns the run's end time on the gateway's
 * clock. It sets claim.settled even if it throws.
 * @param {Gateway} gateway
 * @param {Claim} claim
 * @param {AbortSignal} [caller]
 * @returns {Promise<number>}
 */
export function releaseAsDone(gateway, claim, caller) {
  const end = performance.now() + longestOutage
  let inTime = claim.left() > 0
  // Keep going briefly after cancellation. Without the mark, another worker would rerun the job.
  return linger(caller, releaseLinger, async (/** @type {AbortSignal} */ signal) => {
    try {
      let endedAt = await reportSuccess(gateway, claim, signal, end)
      if (!endedAt) {
        // The lease has ended, but the lock is still free. Reacquire it, since only the holder can report success.
        inTime = false
        const request = claim.request('POST')
        await claim.whileRetrying(claim.contact.retry(() => claim.extend(request, signal), signal, end))
        endedAt = await reportSuccess(gateway, claim, signal, end)
      }
      if (!endedAt) throw new Error('the lease had ended')
      claim.settled = {}
      return endedAt
    } catch (error) {
      const lostEarly = isLost(error) && inTime && !claim.maybeReleased
      claim.settled = { lost: lostEarly ? error : undefined }
      throw error
    }
  })
}

/**
 * Sends a release that reports success. Returns the recorded end time, or NaN if there was no lease to release.
 * @param {Gateway} gateway
 * @param {Claim} claim
 * @param {AbortSignal} signal
 * @param {number} end
 */
async function reportSuccess(gateway, claim, signal, end) {
  let endedAt = NaN
  const onHeaders = (/** @type {Headers} */ headers) => { endedAt = Date.parse(headers.get('X-Volcano-Job-Recorded') ?? '') }
  const request = claim.request('DELETE')
  const refresh = () => ({ headers: { ...request.headers, ...claim.report(`succeeded; period=${Math.ceil(claim.job.period)}`) } })
  const send = () => {
    return gateway.send({ ...request, ...refresh(), refresh, timeout: Math.max(2000, request.timeout), onHeaders }, signal).catch((error) => {
      claim.maybeReleased ||= !hadNoEffect(error)
      throw error
    })
  }
  await claim.whileRetrying(claim.contact.retry(send, signal, end)).catch((/** @type {any} */ error) => {
    if (!endedAt) throw error // ignore errors once recorded: a retried report may find the lock with a new holder
  })
  return endedAt
}
