// @ts-check

import http from 'node:http'
import https from 'node:https'
import { urlToHttpOptions } from 'node:url'

import { lookup } from './addresses.js'
import { isThisMachine } from './proxy.js'

/** @typedef {http.Agent & { options?: any, createConnection?: any }} Agent */

// idleTimeout is how long an unused connection stays open. It's longer than the time between two renewals, because a new
// connection needs a lookup, which can fail, or wait behind the program's work in Node's thread pool.
const idleTimeout = 90_000

// These have the agents that all clients share, for each global one.
const toThisMachine = new WeakMap()
const toOthers = new WeakMap()

/** @param {string} url */
export function protocolOf(url) {
  return url.startsWith('https:') ? https : http
}

/**
 * Reports whether the program has installed an agent with its own way to connect, as through a proxy.
 * @param {string} url
 */
export function hasCustomAgent(url) {
  const { Agent, globalAgent } = protocolOf(url)
  return globalAgent.constructor !== Agent
}

/**
 * Returns the agent for a request.
 * @param {string} url
 * @param {Agent} [preferred] from newAgent, to be used instead of the shared one
 * @returns {Agent}
 */
export function agentFor(url, preferred) {
  const globalAgent = /** @type {Agent} */ (protocolOf(url).globalAgent)
  if (hasCustomAgent(url)) return globalAgent

  const shared = isThisMachine(url) ? toThisMachine : toOthers
  if (!shared.has(globalAgent)) shared.set(globalAgent, newAgent(url))
  const agent = preferred ?? shared.get(globalAgent)
  Object.assign(agent.options, globalAgent.options) // a program may set its certificates at any time
  return agent
}

/**
 * Returns an agent like the global one, but without its limit on connections: waiting requests would use them
 * all, and block the release that they wait for.
 * @param {string} url
 * @returns {Agent}
 */
export function newAgent(url) {
  const protocol = protocolOf(url)
  const options = { lookup, .../** @type {Agent} */ (protocol.globalAgent).options }
  if (isThisMachine(url)) delete options.proxyEnv

  const agent = new protocol.Agent({ ...options, keepAlive: true, maxSockets: Infinity, maxTotalSockets: Infinity })
  return agent.on('free', (socket) => socket.setTimeout(idleTimeout)) // the option timeout would also apply while connecting
}

/**
 * Closes an agent's idle connections to one gateway.
 * @param {Agent} agent
 * @param {string} url
 */
export function closeIdle(agent, url) {
  const { hostname, port, protocol } = urlToHttpOptions(new URL(url))
  const prefix = `${hostname}:${port ?? (protocol === 'https:' ? 443 : 80)}:` // see agent.getName
  for (const [name, sockets] of Object.entries(agent.freeSockets ?? {})) {
    if (name.startsWith(prefix)) sockets?.forEach((socket) => socket.destroy())
  }
}
