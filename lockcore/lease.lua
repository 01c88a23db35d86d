-- The Lua version of the lease logic in step.go. doc.go explains it, and testdata/step.json tests both versions.
--
-- step(lease, last, command, now, held) -> verdict, lease, last, reported
--   lease     {owner =, fence =, expires =, acquired =, holder =}, times in Unix milliseconds; nil if there is no record
--   last      the project's last fencing token
--   command   {op =, owner =, ttl =, holder =, max_leases =, queued =, fence =}, ttl in milliseconds; max_leases is 0
--             if there is no limit, and fence is nil if a force release may end any lease
--   now       Unix time in microseconds
--   held      function that returns the project's lease count; called only before creating a lease
--   verdict   'granted', 'taken_over', 'extended', 'released', 'observed', 'lock_held', 'lock_ownership_lost',
--             'lease_limit_reached', 'lock_changed' or 'nothing'
--   reported  the lease to report to the caller, or nil
-- A changed lease is returned as a new table.

local MARGIN, GRACE = 1000, 1000
local TAKEOVER_WINDOW = 5 * 60 * 1000
local MAX_LIFETIME = 90 * 24 * 60 * 60 * 1000
local NEXT_IN_LINE = 'next in line'

local function is_reservation(lease) return lease.expires == lease.acquired and lease.holder == NEXT_IN_LINE end

local function phase(lease, ms)
  if not lease or ms >= lease.expires + GRACE then return 'free' end
  if ms < lease.acquired and is_reservation(lease) then return 'free' end -- the clock was set back
  if ms >= lease.expires then return 'grace' end
  if ms >= lease.expires - MARGIN then return 'closing' end
  return 'held'
end

local function grant(lease, last, command, now, ms, held)
  local leases = held()
  if command.max_leases > 0 and leases >= command.max_leases then return 'lease_limit_reached', lease, last end
  local remembered = lease and ms < lease.expires + GRACE + TAKEOVER_WINDOW
  local new = {
    owner = command.owner, fence = math.max(last + 1, now), expires = ms + command.ttl, acquired = ms,
    holder = command.holder,
  }
  return remembered and lease.owner ~= command.owner and 'taken_over' or 'granted', new, new.fence, new
end

local function extend(lease, last, command, ms)
  local extended = {
    owner = lease.owner, fence = lease.fence, acquired = lease.acquired,
    expires = math.min(ms + command.ttl, lease.acquired + MAX_LIFETIME),
    holder = command.holder ~= '' and command.holder or lease.holder,
  }
  return 'extended', extended, last, extended
end

local function step(lease, last, command, now, held)
  local ms = math.floor(now / 1000)
  local at = phase(lease, ms)
  local own = lease and lease.owner == command.owner
  local op = command.op
  if op == 'acquire' then
    if at == 'free' and command.queued then return 'lock_held', lease, last end
    if at == 'free' then return grant(lease, last, command, now, ms, held) end
    if not own then return 'lock_held', lease, last, lease end
    if at == 'held' then return extend(lease, last, command, ms) end
    return 'lock_ownership_lost', lease, last
  elseif op == 'renew' then
    if at == 'held' and own then return extend(lease, last, command, ms) end
    return 'lock_ownership_lost', lease, last
  elseif op == 'release' then
    if at ~= 'free' and not own then return 'lock_ownership_lost', lease, last end
    return 'released', nil, last
  elseif op == 'force_release' then
    if command.fence and (at == 'free' or lease.fence ~= command.fence) then return 'lock_changed', lease, last end
    return 'released', nil, last
  elseif op == 'read' then
    if at == 'free' then return 'observed', lease, last end
    return 'observed', lease, last, lease
  end
  return 'nothing', lease, last
end

-- by_holder reports whether a command with this verdict renewed or released the caller's own lease.
local function by_holder(lease, command, verdict, now)
  return command.op == 'renew' and verdict == 'extended'
    or command.op == 'release' and verdict == 'released' and phase(lease, math.floor(now / 1000)) ~= 'free'
end
