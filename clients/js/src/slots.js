// @ts-check

import { InvalidResponse } from './failures.js'

const maxSlots = 100

/**
 * Returns the `slots` option as a number, or undefined if it isn't set. Throws if it's invalid.
 * @param {unknown} value a number, or a string from the environment
 * @param {boolean} isJob
 */
export function parseSlots(value, isJob) {
  if (value === undefined) return undefined

  const slots = typeof value === 'string' ? Number(value) : value
  if (!Number.isInteger(slots) || Number(slots) < 1 || Number(slots) > maxSlots) {
    throw new TypeError(`slots has to be a whole number from 1 to ${maxSlots}`)
  }
  if (isJob) throw new TypeError("slots isn't for once, since each holder would run the job")
  return slots
}

/**
 * Returns the lock names that an acquire may be granted: one per slot, or just name if there are no slots.
 * @param {string} name
 * @param {number} [slots]
 */
export function candidates(name, slots) {
  return slots ? Array.from({ length: slots }, (_, i) => `${name}.slot-${i + 1}`) : [name]
}

/**
 * Returns the slot number from an acquire response's Location header, ignoring any path prefix added by a proxy.
 * @param {string | null | undefined} location
 * @param {string} name
 * @param {number} slots
 */
export function slotAt(location, name, slots) {
  const slot = 1 + candidates(name, slots).findIndex((lock) => location?.endsWith(`/${lock}/lease`))
  if (!slot) throw new InvalidResponse("invalid response: its Location header doesn't name a slot")
  return slot
}
