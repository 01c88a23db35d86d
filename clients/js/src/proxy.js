// @ts-check

import { STATUS_CODES } from 'node:http'

import { ResponseError } from './errors.js'

/**
 * Reports whether a URL names loopback, or a wildcard address, which also reaches this machine. Node would use its proxy
 * even for those. That would connect to itself instead, and see the key.
 * @param {string} url
 */
export function isThisMachine(url) {
  return /^(localhost|127(\.\d+){3}|0\.0\.0\.0|\[::1?\])$/.test(new URL(url).hostname)
}

/**
 * Returns " through the proxy HOST" for a message, or '' if the agent isn't known to use one.
 * @param {any} agent
 * @param {string} url of the gateway
 */
export function throughProxy(agent, url) {
  const address = String(agent.proxy ?? builtInProxy(agent, new URL(url))) // https-proxy-agent and its relatives have the first
  if (!URL.canParse(address)) return ''

  // A password with one of / ? # ends the host early, so the host may be a part of the password.
  const { host, pathname, search, hash } = new URL(address)
  if ((pathname + search + hash).includes('@')) return ' through a proxy with an invalid URL (percent-encode its password)'
  return ` through the proxy ${host}`
}

/**
 * Returns the URL of the proxy that Node itself uses, if any. Node has no public way to ask, and its rules for
 * NO_PROXY change between versions. If this one stops working, messages only lose the name.
 * @param {any} agent
 * @param {URL} gateway
 * @returns {string | undefined}
 */
function builtInProxy(agent, { hostname, port }) {
  const symbol = Object.getOwnPropertySymbols(agent).find(({ description }) => description === 'kProxyConfig')
  const config = symbol && agent[symbol]
  return config?.shouldUseProxy?.(hostname, port || agent.defaultPort) ? config.href : undefined
}

/** A proxy has refused to connect to the gateway, so the request wasn't sent. */
class TunnelError extends ResponseError {}

/**
 * Returns the proxy's refusal, if that is why a request has failed. It leaves out Node's error, which quotes the
 * proxy's password.
 * @param {any} cause
 * @param {string} through from throughProxy
 */
export function tunnelError(cause, through) {
  const fromFetch = /Proxy response \((\d+)\)/.exec(`${cause.message} ${cause.cause?.message}`)?.[1]
  const status = Number(cause.code === 'ERR_PROXY_TUNNEL' ? cause.statusCode : fromFetch)
  if (!status) return undefined

  const error = `The proxy didn't connect to the gateway: ${STATUS_CODES[status] ?? 'unknown status'}`
  return new TunnelError({ status, headers: new Headers(), through }, { error })
}

/**
 * Removes the user and password from the URLs in Node's error about a tunnel.
 * @param {Error & { code?: string }} cause
 */
export function withoutPassword(cause) {
  if (cause.code !== 'ERR_PROXY_TUNNEL') return cause
  return Object.assign(new Error(cause.message.replace(/:\/\/.*@/s, '://')), { code: cause.code })
}

/**
 * Reports whether it's certain that a proxy hasn't passed the request on.
 * @param {Error & { cause?: any }} error
 */
export function stoppedAtProxy(error) {
  if (error instanceof ResponseError) return error instanceof TunnelError || error.status === 407
  return error?.cause?.code === 'ERR_PROXY_TUNNEL'
}
