-- Reads and writes the numbers in records.
--
-- call_reply.go recognizes corrupt records by the word CORRUPT.

-- Format numbers with '%d', which is exact and faster than tostring or the '..' operator. Those turn 4503599627370497
-- into 4.5035996273705e+15. To parse a number, prefer 's + 0', because tonumber(s) parses the string twice.
local format = string.format

local function corrupt(what) error('CORRUPT ' .. what, 0) end

local function whole(s, what)
  local n = s and string.match(s, '^%d+$') and s + 0
  if not n or n >= 2 ^ 53 then corrupt(what) end
  return n
end
