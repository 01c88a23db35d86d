// @ts-check

import net from 'node:net'

/**
 * Returns how long Node may try one IP address of a host before it abandons that for the next. Its default of 250 ms is
 * too short for a distant gateway, and a fixed longer time would let a dead address use up a short request.
 * @param {number} timeout of the request
 */
export function attemptTimeout(timeout) {
  const share = Math.min(Math.floor(timeout / 3), 1000)
  return Math.max(share, 250, net.getDefaultAutoSelectFamilyAttemptTimeout()) // the program may have raised the default
}
