// @ts-check

// Node tries the IP addresses of a host one after another, and has forgotten a silent one by the next connection.

import dns from 'node:dns'
import net from 'node:net'

import { Timeout } from './failures.js'

// maxSilent is how many silent addresses are remembered, for all gateways together.
const maxSilent = 64

/**
 * The addresses that haven't responded in time, in the order in which that happened.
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
 * Looks a host up, and puts its silent addresses last. So only one connection waits for a dead address, and not each renewal.
 * @type {net.LookupFunction}
 */
export function lookup(host, options, callback) {
  dns.lookup(host, options, (error, found, family) => {
    if (!Array.isArray(found)) return callback(error, found, family)
    callback(error, [...found].sort((a, b) => silent.indexOf(a.address) - silent.indexOf(b.address)))
  })
}

/**
 * Notes the addresses that don't accept a request's connection in time. It also notes the last one if the request times
 * out, or a frozen gateway would stay ahead of an address that works again.
 * @param {import('node:http').ClientRequest} request
 * @param {AbortSignal} [signal] ends the request
 */
export function noteSilentAddresses(request, signal) {
  request.once('socket', (socket) => {
    let last = socket.remoteAddress
    if (socket.connecting) {
      socket.on('connectionAttempt', (address) => { last = address })
      socket.on('connectionAttemptTimeout', noteSilent)
    }

    request.once('error', () => last && signal?.reason instanceof Timeout && noteSilent(last))
  })
}

/** @param {string} address */
function noteSilent(address) {
  if (silent.includes(address)) silent.splice(silent.indexOf(address), 1)
  silent.push(address)
  if (silent.length > maxSilent) silent.shift()
}
