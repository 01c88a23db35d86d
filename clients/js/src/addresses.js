// @ts-check

// Node tries a host's IP addresses one after another, and doesn't remember which ones were silent.

import dns from 'node:dns'
import net from 'node:net'

import { afterIdle } from './clock.js'
import { Timeout } from './failures.js'

// maxSilent is how many silent addresses are remembered, for all gateways together.
const maxSilent = 64

// afterFailure is how long the other addresses are tried once one has failed.
const afterFailure = 2000

// noRoute has the codes with which connecting fails at once on a machine that lacks IPv6, or IPv4.
const noRoute = ['ENETUNREACH', 'EADDRNOTAVAIL', 'EAFNOSUPPORT']

/** @type {string[]} the host of each lookup in progress */
const lookups = []

/**
 * The addresses that have timed out, with the most recent one last.
 * @type {string[]}
 */
export const silent = []

/**
 * Returns how long Node may try one IP address of a host before it abandons that for the next. Its default of 250 ms is
 * too short for a distant gateway, and a fixed longer time would let a dead address use up a short request.
 * @param {number} timeout of the request
 */
export function attemptTimeout(timeout) {
  const share = Math.min(Math.floor(timeout / 3), 1000)
  return Math.max(share, 250, net.getDefaultAutoSelectFamilyAttemptTimeout()) // the program may have raised the default
}

/**
 * Looks up a host, and puts its silent addresses last, so that only the first connection waits for a dead address.
 * The program in thread.js has to sort them the same way.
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
 * Notes the addresses that don't accept a request's connection in time. If the request itself times out, it also notes the
 * address in use. Otherwise a frozen gateway, which still accepts connections, would always be tried first.
 * @param {import('node:http').ClientRequest} request
 * @param {AbortSignal} [signal] ends the request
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
 * Ends a request that is still connecting some time after an address has failed, so that it can be repeated. Node sets no
 * time limit for the last address, so a silent one would use up the timeout while the gateway restarts at another.
 *
 * An address without a route won't come back, so a repeat would only start a slow connection over. Such a request ends
 * only if the name gets another address.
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
