-- The rule for a request with several limits, as in caller.go. storetest/limits.go tests both. Runs after window.lua.

local MAX_DAY_CALLERS = 10000

-- max_callers returns how many counts of callers a project may have for a period, which is in microseconds.
local function max_callers(period)
  return period > 60 * WINDOW and MAX_DAY_CALLERS or MAX_CALLERS
end

-- take_all counts a request in the project's minute and in all further limits, or in none.
--
-- take_all(limits, window, per_minute, now) -> window, admitted
--   limits  a list of {max =, id =, record =}, where id names the request's count in the record
--   record  {used =, space =}: the counts of the current window by their id, and how many more it takes.
--           Limits with the same scope and period share one.
local function take_all(limits, window, per_minute, now)
  for i = 1, #limits do
    local limit = limits[i]
    if (limit.record.used[limit.id] or 0) >= limit.max then return take(window, UNLIMITED, 0, false, now), false end
  end

  local after, admitted = take(window, per_minute, 0, false, now)
  if not admitted then return after, false end

  for i = 1, #limits do
    local record, id = limits[i].record, limits[i].id
    local used = record.used[id]
    if used then
      record.used[id] = used + 1
    elseif record.space > 0 then
      record.used[id] = 1
      record.space = record.space - 1
    end
  end
  return after, true
end
