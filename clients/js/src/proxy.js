// @ts-check

import { STATUS_CODES } from 'node:http'

import { ResponseError } from './errors.js'

/**
 * Reports whether the URL's host is a loopback or wildcard address, both of which refer to this machine. By default,
 * Node sends even these requests through a configured proxy. That would deliver them to the proxy's machine and expose
 * the API key.
 * @param {string} url
 */
export function isThisMachine(url) {
  return /^(localhost|127(\.\d+){3}|0\.0\.0\.0|\[::1?\])$/.test(new URL(url).hostname)
}

/**
 * Returns " through the proxy HOST" for use in error messages, or '' if the agent isn't known to use a proxy.
 * @param {any} agent
 * @param {string} url the gateway's URL
 */
export function throughProxy(agent, url) {
  // https-proxy-agent and similar packages set agent.proxy.
  const address = String(agent.proxy ?? builtInProxy(agent, new URL(url)))
  if (!URL.canParse(address)) return ''

  // If the password contains an unescaped /, ? or #, part of it may be parsed as the host, so don't print the host.
  const { host, pathname, search, hash } = new URL(address)
  if ((pathname + search + hash).includes('@')) return ' through a proxy with an invalid URL (percent-encode its password)'
  return ` through the proxy ${host}`
}

/**
 * Returns the URL of the proxy that Node itself uses, if any. This relies on Node internals because there is no public
 * API and the NO_PROXY rules vary between versions. If it breaks, error messages just omit the proxy's name.
 * @param {any} agent
 * @param {URL} gateway
 * @returns {string | undefined}
 */
function builtInProxy(agent, { hostname, port }) {
  const symbol = Object.getOwnPropertySymbols(agent).find(({ description }) => description === 'kProxyConfig')
  const config = symbol && agent[symbol]
  return config?.shouldUseProxy?.(hostname, port || agent.defaultPort) ? config.href : undefined
}

/** A proxy refused to connect to the gateway, so the request wasn't sent. */
class TunnelError extends ResponseError {}

/**
 * Returns a TunnelError if the request failed because the proxy refused it. Node's error is omitted because it contains
 * the proxy password.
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
 * Strips the username and password from URLs in Node's tunnel errors.
 * @param {Error & { code?: string }} cause
 */
export function withoutPassword(cause) {
  if (cause.code !== 'ERR_PROXY_TUNNEL') return cause
  return Object.assign(new Error(cause.message.replace(/:\/\/.*@/s, '://')), { code: cause.code })
}

/**
 * Reports whether the request definitely didn't get past the proxy.
 * @param {Error & { cause?: any }} error
 */
export function stoppedAtProxy(error) {
  if (error instanceof ResponseError) return error instanceof TunnelError || error.status === 407
  return error?.cause?.code === 'ERR_PROXY_TUNNEL'
}
