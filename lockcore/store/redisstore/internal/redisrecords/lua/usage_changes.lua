-- Returns the records after a cursor, and the cursor of this moment; see ChangeLog in package usage. It needs usage_log.lua.
--
-- KEYS  1 {audit}{usage}:periods  2 {audit}{usage}:<month>  3 {audit}{usage}:<day>  4 {audit}{usage}:changes:<day>
-- ARGV  1 id of the reader's last record, or 0  2 most records to return  3 the month  4 the day  5... the earlier periods
-- Returns the cursor's Record, Unlogged and EarlierDays, followed by the records.

local log = KEYS[4]
local summaries = redis.call('HMGET', KEYS[1], unpack(ARGV, 3))
for i = 1, #summaries do
  summaries[i] = summaries[i] or ''
end

-- inspect returns a period's number of entries, and the bytes that were evicted or deleted without its summary.
local function inspect(summary, key)
  local bytes, entries = string.match(summary, '(%d+) (%d+)$')
  return tonumber(entries or 0), (bytes or 0) - field_bytes * redis.call('HLEN', key)
end

-- A logged write changes none of these numbers.
local month_entries, month_missing = inspect(summaries[1], KEYS[2])
local day_entries, day_missing = inspect(summaries[2], KEYS[3])
local unlogged = string.format('%d %d %d', month_entries - day_entries, month_missing, day_missing)

-- If the last write has no record, an empty one starts a new chain. The count of entries alone wouldn't do as a cursor:
-- after a failover, other writes can reach the same count.
local last_id, last_entries = last_record(log)
if last_entries ~= day_entries then
  last_id = append_record(log, day_entries, day_entries, {})
elseif redis.call('TTL', log) < unused_seconds / 2 then
  trim_log(log, last_id, microseconds())
end

local records = {}
if ARGV[1] ~= '0' then
  records = redis.call('ZRANGEBYSCORE', log, '(' .. ARGV[1], '+inf', 'LIMIT', 0, ARGV[2])
end
return { string.format('%.0f', last_id), unlogged, redis.sha1hex(table.concat(summaries, ',', 3)), unpack(records) }
