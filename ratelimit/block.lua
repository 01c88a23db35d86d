-- The Lua version of block.go, which counts blocks of requests in advance.

local BLOCK_SHARE = 1000

-- count_ahead counts extra requests in advance, in a window that just admitted a request. It returns how many it
-- counted, which may be fewer than requested.
local function count_ahead(window, limit, wanted)
  local ahead = math.max(0, math.min(wanted, math.floor((limit - window.count) / BLOCK_SHARE)))
  window.count = window.count + ahead
  return ahead
end

-- return_unused refunds requests that were counted in advance but never made. counted_in is the start of the window in
-- which they were counted.
local function return_unused(window, unused, counted_in)
  if unused > 0 and window and window.start == counted_in then
    window.count = math.max(0, window.count - unused)
  end
end
