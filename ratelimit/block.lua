-- The rule for blocks, as in block.go.

local BLOCK_SHARE = 1000

-- count_ahead adds a block of up to wanted requests to the window that has just admitted one. It returns their number.
local function count_ahead(window, limit, wanted)
  local ahead = math.max(0, math.min(wanted, math.floor((limit - window.count) / BLOCK_SHARE)))
  window.count = window.count + ahead
  return ahead
end

-- return_unused takes back the rest of a block that was counted in the window that starts at counted_in.
local function return_unused(window, unused, counted_in)
  if unused > 0 and window and window.start == counted_in then
    window.count = math.max(0, window.count - unused)
  end
end
