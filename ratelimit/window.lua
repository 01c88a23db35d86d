-- The Lua version of the rate limit logic in window.go. testdata/window.json tests both versions.
--
-- take(window, limit, reserve, holder, now) -> window, admitted
--   window    {start =, count =, reserve =}, start in Unix microseconds; nil if there is no record
--   limit     requests per window; UNLIMITED admits a request without counting it
--   reserve   extra requests per window for lease holders
--   holder    true if the request renews or releases the caller's own lease
--   now       Unix time in microseconds
--   admitted  true if the request is admitted; a refused request isn't counted

local WINDOW = 60 * 1000000
local UNLIMITED = 0

local function take(window, limit, reserve, holder, now)
  local start = now - now % WINDOW
  if not window or window.start ~= start then
    window = {start = start, count = 0, reserve = 0}
  end
  if limit == UNLIMITED then return window, true end
  if window.count < limit then
    window.count = window.count + 1
  elseif holder and window.reserve < reserve then
    window.reserve = window.reserve + 1
  else
    return window, false
  end
  return window, true
end

-- take_caller is like take, but also enforces a per-caller limit. Like deprecated.lua, it's kept only for third-party scripts.
--
-- take_caller(caller, window, limit, reserve, holder, now) -> window, admitted, used
--   caller  {limit =, used =, callers =}: the caller's limit, its request count in this window, and the number of
--           callers that the project has in this window
--   used    the caller's updated request count

local MAX_CALLERS = 100000

local function take_caller(caller, window, limit, reserve, holder, now)
  if caller.used >= caller.limit then return take(window, UNLIMITED, 0, false, now), false, caller.used end
  local after, admitted = take(window, limit, reserve, holder, now)
  local counted = admitted and (caller.used > 0 or caller.callers < MAX_CALLERS)
  return after, admitted, caller.used + (counted and 1 or 0)
end
