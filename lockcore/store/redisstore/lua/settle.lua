-- Settles what count.lua has reserved for some requests of one project. scripts.go says what runs before this file.
--
-- KEYS  the totals
-- ARGV  1 to 3 as in count.lua. Then for each request and total: the reserved amount, and the used one.
-- Replies like count.lua does to a request without limits.

local totals = {}
for i, key in ipairs(KEYS) do totals[i] = read_total(key) end

local reply = format('%s %s 1 0 0', clock())
local replies, at = {}, 4
for i = 1, ARGV[2] + 0 do
  for _, total in ipairs(totals) do
    settle_total(total, ARGV[at] + 0, ARGV[at + 1] + 0)
    at = at + 2
  end
  replies[i] = reply
end

for _, total in ipairs(totals) do write_total(total, true) end
return replies
