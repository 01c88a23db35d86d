-- Keeps per-caller counters from using memory that leases need. Runs after memory.lua.

-- No counters are created for new callers once Redis uses more than this fraction of maxmemory (windows.lua exempts
-- some per-minute limits). The rest is kept for new leases. The audit history is trimmed above 75% to free memory, but
-- counters can't be: they stay until their window ends.
local CALLERS_MEMORY_SHARE = 0.85

local function ask_if_short_of_memory()
  local used, limit = memory()
  if used and limit and limit > 0 then return used > limit * CALLERS_MEMORY_SHARE end

  -- Redis didn't report a memory limit. Try a write that changes nothing, which Redis refuses if it is out of memory.
  return type(redis.pcall('SETRANGE', KEYS[1], '0', '')) ~= 'number'
end

local is_short -- cached result; nil until the first check

-- is_short_of_memory must be called before the script writes anything. It may test memory with a trial write, and Redis
-- checks for free memory only on a script's first write.
local function is_short_of_memory()
  if is_short == nil then is_short = ask_if_short_of_memory() end
  return is_short
end
