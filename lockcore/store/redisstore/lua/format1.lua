-- Adds a format 1 lease to its project's sorted sets, leaving the lease record unchanged.
--
-- KEYS  1 to 3 as in write.lua  4 lease

local lease = read_lease(KEYS[4], redis.call('MGET', KEYS[4])[1])
local ms = clock() * 1000
write_even_if_full()
if phase(lease, ms) ~= 'free' and index({lease}) > 0 then keep_indexes(ms) end
return 0
