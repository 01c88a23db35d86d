-- Reads and writes the counts of a project's callers, for a minute or a day. Runs after records.lua and memory.lua.

-- Above this share of maxmemory, no caller is added to a day. Unlike the history, which shrinks above 75 %, the counts
-- stay until midnight. So they must never take the memory that the next leases need.
local DAY_MEMORY_SHARE = 0.85

-- read_callers(key, limit, start, ids) -> the counts of some callers since start
--   key  nil if callers have no limit for this period; then nothing is read or written
-- The result has what the rule needs to know, once select_caller has set its field 'used'.
local function read_callers(key, limit, start, ids)
  local counts = {key = key, limit = limit, callers = 0, used_by = {}, changes = {}}
  if not key then return counts end

  local stored = redis.call('HMGET', key, 'start', unpack(ids))
  counts.start = format('%d', start)
  counts.is_current = stored[1] == counts.start
  for i, id in ipairs(ids) do
    if counts.is_current and stored[i + 1] then
      counts.used_by[id] = whole(stored[i + 1], 'caller record')
    else
      counts.any_new = true
    end
  end
  if counts.is_current and counts.any_new then counts.callers = redis.call('HLEN', key) - 1 end
  return counts
end

local function select_caller(counts, id)
  counts.used = counts.used_by[id] or 0
  return counts
end

-- set_count notes what the rule has returned for the selected caller.
local function set_count(counts, id, used)
  if used == counts.used then return end
  if counts.used == 0 then counts.callers = counts.callers + 1 end
  counts.used_by[id] = used
  counts.changes[#counts.changes + 1] = id
  counts.changes[#counts.changes + 1] = format('%d', used)
end

-- write_callers saves the changes. If they're the first of their period, the record gets an expiry by this command.
local function write_callers(counts, expire_command, expiry)
  if #counts.changes == 0 then return end
  if counts.is_current then return redis.call('HSET', counts.key, unpack(counts.changes)) end

  redis.call('UNLINK', counts.key)
  redis.call('HSET', counts.key, 'start', counts.start, unpack(counts.changes))
  redis.call(expire_command, counts.key, format('%d', expiry))
end

-- is_short_of_memory has to run before the first write of a script, because a full server refuses only that one.
-- string_key is any key of the script that holds a string or nothing.
local function is_short_of_memory(string_key)
  local used, limit = memory()
  if used and limit and limit > 0 then return used > limit * DAY_MEMORY_SHARE end

  -- The server may hide its limit. This write changes nothing, but a full server refuses it.
  return type(redis.pcall('SETRANGE', string_key, '0', '')) ~= 'number'
end
