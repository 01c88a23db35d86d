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
