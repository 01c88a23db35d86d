-- Kept only for third-party scripts written for 0.11.0 or earlier. This module uses limits.lua. Runs after window.lua.

local DAY = 24 * 60 * 60 * 1000000
local MAX_DAY_CALLERS = 10000

-- take_minute calls take_caller() if the caller has a per-minute limit. Otherwise it calls take().
local function take_minute(caller, window, limit, now)
  if caller.limit ~= UNLIMITED then return take_caller(caller, window, limit, 0, false, now) end
  local after, admitted = take(window, limit, 0, false, now)
  return after, admitted, 0
end

-- take_day(day, caller, window, limit, now) -> window, admitted, used, used_today
--   caller      as for take_caller, but its limit may be UNLIMITED
--   day         like caller, but for the day; also has full = true if the store can't accept new callers
--   used        the caller's updated request count for this window
--   used_today  the caller's updated request count for the day
local function take_day(day, caller, window, limit, now)
  if day.limit ~= UNLIMITED and day.used >= day.limit then
    return take(window, UNLIMITED, 0, false, now), false, caller.used, day.used
  end

  local after, admitted, used = take_minute(caller, window, limit, now)
  local has_space = not day.full and day.callers < MAX_DAY_CALLERS
  local counted = admitted and day.limit ~= UNLIMITED and (day.used > 0 or has_space)
  return after, admitted, used, day.used + (counted and 1 or 0)
end
