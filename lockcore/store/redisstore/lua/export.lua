-- Exports one record when the store is being copied.
--
-- KEYS  1 a fence or lease key; see records.lua
-- ARGV  1 'fence' or 'lease'
-- For a fence, returns the last fencing token. For a lease, returns the record in format 2, or '' if the lock is free.

if ARGV[1] == 'fence' then return format('%d', whole(redis.call('GET', KEYS[1]) or '0', 'fence record')) end
local seconds, micros = clock()
local lease = read_lease(KEYS[1], redis.call('MGET', KEYS[1])[1])
if phase(lease, seconds * 1000 + micros / 1000) == 'free' then return '' end
return lease.owner .. describe(lease)
