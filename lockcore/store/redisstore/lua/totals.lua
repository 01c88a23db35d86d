-- Reads and writes the totals of a daily or monthly quota, as records.lua describes them. Runs after numbers.lua.

-- By then, all gateways know the usage. So the totals can start again from that, without any lost reservations.
local TOTAL_LIFETIME_MS = '120000'

-- read_total takes a damaged record for an empty one, because usage restores it. GETEX counts as a write that needs no
-- memory, so a full server still keeps totals; see write.lua.
local function read_total(key)
  local value = redis.pcall('GETEX', key)
  local taken, reserved = string.match(type(value) == 'string' and value or '', '^(%d+):(%d+)$')
  if not taken then return {key = key, taken = 0, reserved = 0} end
  return {key = key, taken = taken + 0, reserved = reserved + 0, stored = value}
end

-- write_total saves a total. A refusal must not renew it, or a client that keeps trying would never get a lost
-- reservation back.
local function write_total(total, renews)
  local value = format('%d:%d', total.taken, total.reserved)
  if value == (total.stored or '0:0') then return end

  if renews or not total.stored then
    redis.call('SET', total.key, value, 'PX', TOTAL_LIFETIME_MS)
  else
    redis.call('SET', total.key, value, 'KEEPTTL')
  end
end
