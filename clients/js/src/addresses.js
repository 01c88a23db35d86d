// @ts-check

// Node tries a host's IP addresses in order and doesn't remember which ones timed out. This module tracks those
// "silent" addresses.

import dns from 'node:dns'
import net from 'node:net'

import { afterIdle } from './clock.js'
import { Timeout } from './failures.js'

// maxSilent is the maximum number of timed-out addresses to remember across all gateways.
const maxSilent = 64

// afterFailure is how long to keep trying the remaining addresses after one fails.
const afterFailure = 2000

// noRoute lists the error codes for a connection that fails immediately because the machine lacks IPv6 or IPv4.
const noRoute = ['ENETUNREACH', 'EADDRNOTAVAIL', 'EAFNOSUPPORT']

/** @type {string[]} the host of each lookup in progress */
const lookups = []

/**
 * The addresses that have timed out, with the most recent one last.
 * @type {string[]}
 */
export const silent = []

/**
 * Returns how long Node should try one IP address before moving on to the next. Node's default of 250 ms is too short
 * for a distant gateway, but a longer fixed value would let a dead address use up a short request timeout.
 * @param {number} timeout the request timeout
 */
export function attemptTimeout(timeout) {
  const share = Math.min(Math.floor(timeout / 3), 1000)
  return Math.max(share, 250, net.getDefaultAutoSelectFamilyAttemptTimeout()) // the program may have raised the default
}

/**
 * Resolves a host and sorts timed-out addresses last, so that only the first connection waits on a dead address. Keep
 * the sort order in sync with the worker script in thread.js.
 * @type {net.LookupFunction}
 */
export function lookup(host, options, callback) {
  lookups.push(host)
  dns.lookup(host, options, (error, found, family) => {
    lookups.splice(lookups.indexOf(host), 1)
    if (!Array.isArray(found)) return callback(error, found, family)
    callback(error, [...found].sort((a, b) => silent.indexOf(a.address) - silent.indexOf(b.address)))
  })
}

/** @param {string} url */
export function isLookingUp(url) {
  return lookups.includes(new URL(url).hostname)
}

/**
 * Records the addresses that time out while a request is connecting. If the whole request times out, the address that
 * it was connected or connecting to is recorded too. Otherwise a hung gateway that still accepts connections would
 * always be tried first.
 * @param {import('node:http').ClientRequest} request
 * @param {AbortSignal} [signal] the request's abort signal
 */
export function noteSilentAddresses(request, signal) {
  request.once('socket', (socket) => {
    let inUse = socket.remoteAddress
    if (socket.connecting) {
      socket.on('connectionAttempt', (address) => { inUse = address })
      socket.on('connectionAttemptTimeout', noteSilent)
    }

    request.once('error', () => {
      if (inUse && signal?.reason instanceof Timeout) noteSilent(inUse)
    })
  })
}

/**
 * Limits how long a request keeps connecting after one address fails, so that the caller can retry. Node has no timeout
 * for the last address that it tries. If that address is unresponsive, it uses up the whole request timeout, even if
 * the gateway has since come back on an earlier one.
 *
 * The exception is when the failed addresses were all unroutable. They won't recover, so retrying would only restart a
 * slow connection attempt. In that case, the request is aborted only if the hostname resolves to a new address.
 * @param {import('node:http').ClientRequest} request
 */
export function limitConnecting(request) {
  request.once('socket', (socket) => {
    if (!socket.connecting) return
    const limit = Math.max(afterFailure, 2 * net.getDefaultAutoSelectFamilyAttemptTimeout()) // the program may have raised the default

    const tried = () => socket.autoSelectFamilyAttemptedAddresses.map((withPort) => withPort.replace(/:\d+$/, ''))
    let mayComeBack = false

    /** @type {(() => void) | undefined} */
    let stopTimer
    const giveUp = () => {
      const error = new Error(`connecting to ${tried()[0]} has failed, and ${tried().at(-1)} is silent`)
      socket.destroy(Object.assign(error, { code: 'ERR_SOCKET_CONNECTION_TIMEOUT' }))
    }
    const check = () => {
      if (mayComeBack) return giveUp()
      lookup(request.host, { all: true }, (error, found) => {
        if (!socket.connecting) return
        if (Array.isArray(found) && found.some(({ address }) => !tried().includes(address))) giveUp()
        else stopTimer = afterIdle(limit, check)
      })
    }

    /** @type {(address: string, port: number, family: number, error?: NodeJS.ErrnoException) => void} */
    const noteFailure = (address, port, family, error) => {
      if (!socket.connecting) return // it was the last address
      mayComeBack ||= !noRoute.includes(error?.code ?? '')
      stopTimer ??= afterIdle(limit, check)
    }

    socket.on('connectionAttemptFailed', noteFailure).on('connectionAttemptTimeout', noteFailure)
    socket.once('connect', () => stopTimer?.()).once('close', () => stopTimer?.())
  })
}

/** @param {string} address */
function noteSilent(address) {
  if (silent.includes(address)) silent.splice(silent.indexOf(address), 1)
  silent.push(address)
  if (silent.length > maxSilent) silent.shift()
}
