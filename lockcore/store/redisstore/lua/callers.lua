-- Keeps per-caller counters from using memory that leases need. Runs after memory.lua.

-- No new callers are added above this fraction of maxmemory. Unlike the history, which is trimmed above 75%, counters
-- stay until their window ends, so they must leave memory for new leases.
local CALLERS_MEMORY_SHARE = 0.85

local function ask_if_short_of_memory()
  local used, limit = memory()
  if used and limit and limit > 0 then return used > limit * CALLERS_MEMORY_SHARE end

  -- The server may not report its limit. Probe with a no-op write, which a full server refuses.
  return type(redis.pcall('SETRANGE', KEYS[1], '0', '')) ~= 'number'
end

local is_short -- cached result; nil until the first check

-- is_short_of_memory must be called before the script's first write, the only one that a full server can refuse.
local function is_short_of_memory()
  if is_short == nil then is_short = ask_if_short_of_memory() end
  return is_short
end
