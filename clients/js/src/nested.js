// @ts-check

/**
 * Maps the signal passed to a work function to the leases that the work runs under, each as "name=fencing token".
 * @type {WeakMap<AbortSignal, string[]>}
 */
const leases = new WeakMap()

/**
 * Associates the lease's signal with this lease and any leases that the caller already holds.
 * @param {{ name: string, fencingToken: number, signal: AbortSignal }} lease
 * @param {AbortSignal} [caller]
 */
export function enclose({ name, fencingToken, signal }, caller) {
  leases.set(signal, [...enclosing(caller), `${name}=${fencingToken}`])
}

/**
 * Returns the fencing tokens of the caller's enclosing leases on the named lock.
 * @param {string} name
 * @param {AbortSignal} [signal]
 */
export function enclosingTokens(name, signal) {
  return enclosing(signal).filter((lease) => lease.startsWith(`${name}=`)).map((lease) => Number(lease.split('=')[1]))
}

/**
 * Returns the leases associated with signal, falling back to those that `gateway run` lists in the environment.
 * @param {AbortSignal} [signal]
 */
function enclosing(signal) {
  return (signal && leases.get(signal)) ?? process.env.LOCKS_HELD?.split(' ') ?? []
}
