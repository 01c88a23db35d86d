// @ts-check

// A request needs several turns of the event loop, and more for a new TLS connection. If each turn
// takes seconds, the lease ends first. So a busy process also sends its renewals from another thread,
// and reads the results from shared memory, which takes no turn at all.

import { Worker } from 'node:worker_threads'

import { attemptTimeout, silent } from './addresses.js'
import { isThisMachine } from './proxy.js'

// The program is text because bundlers would leave a file behind. The main thread reports failures
// of its own attempts, so this one doesn't. fetch has no options for addresses, so the program changes the
// defaults, which apply only to its own thread.
const program = `
  const dns = require('node:dns')
  const { lookup } = dns
  let silentNow = []

  dns.lookup = (host, options, callback) => {
    if (!options?.all) return lookup(host, options, callback)
    lookup(host, options, (error, found) => callback(error, found?.toSorted((a, b) => silentNow.indexOf(a.address) - silentNow.indexOf(b.address))))
  }

  require('node:worker_threads').parentPort.on('message', ({ url, init, timeout, perAddress, silent, result }) => {
    require('node:net').setDefaultAutoSelectFamilyAttemptTimeout(perAddress)
    silentNow = silent

    fetch(url, { ...init, signal: AbortSignal.timeout(Math.ceil(timeout)) })
      .then((response) => response.json().then((lease) => response.ok && Atomics.store(result, 0, BigInt(lease.fencing_token))))
      .catch(() => {})
  })`

/** @type {Map<boolean, Worker>} by whether the thread bypasses the proxy, for which fetch has no option either */
const threads = new Map()

/** @param {string} url */
function threadFor(url) {
  const isDirect = isThisMachine(url)
  let thread = threads.get(isDirect)
  if (!thread) {
    const env = isDirect ? { ...process.env, NO_PROXY: '*', no_proxy: '*' } : undefined
    thread = new Worker(program, { eval: true, execArgv: [], env }).on('error', () => threads.delete(isDirect))
    thread.unref()
    threads.set(isDirect, thread)
  }
  return thread
}

/**
 * Sends a renewal from another thread, which all leases share.
 * @param {string} url
 * @param {RequestInit} init
 * @param {number} timeout
 * @returns {() => number} returns the fencing token once the renewal has succeeded, and 0 until then
 */
export function renewInThread(url, init, timeout) {
  const result = new BigInt64Array(new SharedArrayBuffer(8))
  try {
    threadFor(url).postMessage({ url, init, timeout, perAddress: attemptTimeout(timeout), silent, result })
  } catch {
    // Node's permission model can forbid threads.
  }
  return () => Number(Atomics.load(result, 0))
}
