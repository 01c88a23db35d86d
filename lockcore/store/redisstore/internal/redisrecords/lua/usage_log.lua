-- Maintains a log of each day's recent writes, for usage_add.lua and usage_changes.lua.
--
-- {audit}{usage}:changes:<day> is a sorted set of records, scored by ID. A record's first line has four numbers: its
-- ID, the previous record's ID, the day's entry count after the write, and the number of lines that follow. Each of
-- those lines holds a project's monthly requests and credits, its daily requests and credits, and its ID.
--
-- An unbroken chain of IDs proves that a reader has seen every write:
--  - Some writes bypass this log, such as those of a store copy. They still increase the entry count in the day's
--    summary. If that count has changed since the last record, the next record gets 0 as its previous ID, which
--    breaks the chain.
--  - IDs are microsecond timestamps rather than a counter, so if Redis rolls back to an earlier state, a new record
--    never reuses the ID of a lost one.

local field_bytes = 150 -- estimated size of one hash field, including its value and hash bucket

local most_records = 2000  -- about 3 MB, at up to 25 projects per record
local record_seconds = 30  -- gateways read the log every five seconds
local unused_seconds = 120 -- the log expires if no gateway has written or read it for this long

local function microseconds()
  local time = redis.call('TIME')
  return time[1] * 1000000 + time[2]
end

-- last_record returns the last record's ID and the day's entry count as of that record. It deletes a corrupt log.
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

-- trim_log evicts old records and renews the log's TTL. It always keeps the last record, so that the next one can link
-- to it even after an idle period.
local function trim_log(log, last_id, now)
  local too_old = math.min(last_id - 1, now - record_seconds * 1000000)
  redis.call('ZREMRANGEBYSCORE', log, '-inf', string.format('%.0f', too_old))
  redis.call('ZREMRANGEBYRANK', log, 0, -most_records) -- leaves space for one more
  redis.call('EXPIRE', log, unused_seconds)
end

-- append_record adds a record to the log and returns its ID.
local function append_record(log, entries_before, entries_after, lines)
  local last_id, last_entries = last_record(log)
  local previous = last_entries == entries_before and last_id or 0
  local now = microseconds()
  local id = math.max(now, last_id + 1)
  trim_log(log, last_id, now) -- trim first, so that the log can't grow if trimming or setting its TTL fails

  local head = string.format('%.0f %.0f %d %d\n', id, previous, entries_after, #lines)
  redis.call('ZADD', log, string.format('%.0f', id), head .. table.concat(lines, '\n'))
  redis.call('EXPIRE', log, unused_seconds) -- ZADD may have just created the key, without a TTL
  return id
end

