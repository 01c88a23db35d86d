-- Returns the records after a given cursor, along with the current cursor; see ChangeLog in the usage package. Requires
-- usage_log.lua.
--
-- KEYS  1 {audit}{usage}:periods  2 {audit}{usage}:<month>  3 {audit}{usage}:<day>  4 {audit}{usage}:changes:<day>
-- ARGV  1 ID of the reader's last record, or 0  2 maximum records to return  3 month  4 day  5... earlier periods
-- Returns the cursor's Record, Unlogged and EarlierDays fields, followed by the records.

local log = KEYS[4]
local summaries = redis.call('HMGET', KEYS[1], unpack(ARGV, 3))
for i = 1, #summaries do
  summaries[i] = summaries[i] or ''
end

-- inspect returns a period's entry count and its missing bytes. Bytes are missing if the period's summary still counts
-- data that was evicted or deleted.
local function inspect(summary, key)
  local bytes, entries = string.match(summary, '(%d+) (%d+)$')
  return tonumber(entries or 0), (bytes or 0) - field_bytes * redis.call('HLEN', key)
end

-- Build a value that lets readers detect changes that bypassed the change log. A write that is logged affects none of
-- its three numbers.
local month_entries, month_missing = inspect(summaries[1], KEYS[2])
local day_entries, day_missing = inspect(summaries[2], KEYS[3])
local unlogged = string.format('%d %d %d', month_entries - day_entries, month_missing, day_missing)

-- If the last write isn't in the change log, append an empty record so that the reader has an ID to resume from. The
-- entry count can't be used instead, because after a failover, different writes can produce the same count.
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
