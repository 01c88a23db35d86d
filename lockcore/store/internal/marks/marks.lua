-- The Lua version of the job mark logic in marks.go. Runs after lease.lua, which describes leases and commands.
--
-- step_mark(mark, last, command, ends_own_lease, now) -> verdict, reported
--   command   includes two extra fields, period and ago, both in milliseconds
--   verdict   'observed', 'nothing', or 'granted' for a new mark, whose fence becomes the project's last fencing token
--   reported  the mark to report to the caller, or nil

local function step_mark(mark, last, command, ends_own_lease, now)
  local ms = math.floor(now / 1000)
  local current = phase(mark, ms) ~= 'free' and mark or nil
  if command.op ~= 'release' then return 'observed', current end
  if not ends_own_lease then
    if current and current.owner == command.owner then return 'observed', current end
    return 'nothing'
  end
  local ended = ms - command.ago
  if current and current.acquired > ended then return 'observed', current end
  return 'granted', {
    owner = command.owner, fence = math.max(last + 1, now), holder = command.holder,
    acquired = ended, expires = math.min(ms + command.period, ended + MAX_LIFETIME),
  }
end
