// @ts-check

import http from 'node:http'
import https from 'node:https'
import { urlToHttpOptions } from 'node:url'

import { lookup } from './addresses.js'
import { isThisMachine } from './proxy.js'

/** @typedef {http.Agent & { options?: any, createConnection?: any }} Agent */

// idleTimeout is how long an idle connection stays open. It exceeds the renewal interval so that renewals can reuse
// their connection. A new connection would need a DNS lookup, which can fail or queue behind the application's work in
// Node's thread pool.
const idleTimeout = 90_000

// Agents shared by all clients, keyed by the global agent they were copied from.
const toThisMachine = new WeakMap()
const toOthers = new WeakMap()

/** @param {string} url */
export function protocolOf(url) {
  return url.startsWith('https:') ? https : http
}

/**
 * Reports whether the application has installed a custom global agent, such as a proxy agent.
 * @param {string} url
 */
export function hasCustomAgent(url) {
  const { Agent, globalAgent } = protocolOf(url)
  return globalAgent.constructor !== Agent
}

/**
 * Returns the agent for a request.
 * @param {string} url
 * @param {Agent} [preferred] an agent from newAgent to use instead of the shared one
 * @returns {Agent}
 */
export function agentFor(url, preferred) {
  const globalAgent = /** @type {Agent} */ (protocolOf(url).globalAgent)
  if (hasCustomAgent(url)) return globalAgent

  const shared = isThisMachine(url) ? toThisMachine : toOthers
  if (!shared.has(globalAgent)) shared.set(globalAgent, newAgent(url))
  const agent = preferred ?? shared.get(globalAgent)
  Object.assign(agent.options, globalAgent.options) // the application may set its certificates at any time
  return agent
}

/**
 * Returns a copy of the global agent with no connection limit. With a limit, requests waiting for a lock could occupy
 * every connection, leaving none for the request that releases the lock.
 * @param {string} url
 * @returns {Agent}
 */
export function newAgent(url) {
  const protocol = protocolOf(url)
  const options = { lookup, .../** @type {Agent} */ (protocol.globalAgent).options }
  if (isThisMachine(url)) delete options.proxyEnv

  const agent = new protocol.Agent({ ...options, keepAlive: true, maxSockets: Infinity, maxTotalSockets: Infinity })
  // Set the idle timeout on free sockets only. The agent's `timeout` option would also apply while connecting.
  return agent.on('free', (socket) => socket.setTimeout(idleTimeout))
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
