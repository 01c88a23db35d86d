-- The log of a day's latest writes, for usage_add.lua and usage_changes.lua.
--
-- {audit}{usage}:changes:<day> is a sorted set of records, by their ids. A record's first line has four numbers: its id, the
-- id of the record before it, the day's number of entries after it, and the number of its other lines. Each of those has a
-- project's requests and credits in the month, those in the day, and the project's id.
--
-- An unbroken chain of ids proves that a reader has seen every write:
--  - Every release counts each entry in the day's summary. A record names the one before it only if that count hasn't changed
--    in between, and otherwise 0. So the chain breaks at a write that isn't logged, like those of 0.15.0 and of a copy.
--  - An id is the time in microseconds, and not a counter. So after Redis has returned to an earlier state, no new record
--    takes the id of a lost one.

local field_bytes = 150 -- what a summary counts for each field of its period, with the value and the bucket

local most_records = 2000  -- of at most 25 projects each, so about 3 MB
local record_seconds = 30  -- gateways read the log every five seconds
local unused_seconds = 120 -- the log expires if no gateway has written or read it for this long

local function microseconds()
  local time = redis.call('TIME')
  return time[1] * 1000000 + time[2]
end

-- last_record returns the id of the last record, and the day's entries after it. It deletes a log that it can't continue.
local function last_record(log)
  local last = redis.pcall('ZRANGE', log, -1, -1, 'WITHSCORES')
  local id, entries = string.match(last[1] or '', '^(%d+) %d+ (%d+) ')
  if id and tonumber(id) == tonumber(last[2]) and tonumber(id) < 2 ^ 53 then
    return tonumber(id), tonumber(entries)
  end

  if last.err or last[1] then
    redis.call('UNLINK', log)
  end
  return 0, nil
end

-- trim_log evicts old records, and renews the log's TTL. It keeps the last record however old it is, so that the chain
-- continues after a quiet time.
local function trim_log(log, last_id, now)
  local too_old = math.min(last_id - 1, now - record_seconds * 1000000)
  redis.call('ZREMRANGEBYSCORE', log, '-inf', string.format('%.0f', too_old))
  redis.call('ZREMRANGEBYRANK', log, 0, -most_records) -- leaves space for one more
  redis.call('EXPIRE', log, unused_seconds)
end

-- append_record returns the id of the new record.
local function append_record(log, entries_before, entries_after, lines)
  local last_id, last_entries = last_record(log)
  local previous = last_entries == entries_before and last_id or 0
  local now = microseconds()
  local id = math.max(now, last_id + 1)
  trim_log(log, last_id, now) -- first, so that a log that can't be trimmed or expired doesn't grow

  local head = string.format('%.0f %.0f %d %d\n', id, previous, entries_after, #lines)
  redis.call('ZADD', log, string.format('%.0f', id), head .. table.concat(lines, '\n'))
  redis.call('EXPIRE', log, unused_seconds) -- the log may be new
  return id
end

