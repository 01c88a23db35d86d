-- Reads and writes the numbers in records.
--
-- call_reply.go recognizes corrupt records by the word CORRUPT.

-- '..' and tostring turn 4503599627370497 into 4.5035996273705e+15. '%d' is exact, and the fastest.
-- The other way, 's + 0' parses a string once, and tonumber(s) twice.
local format = string.format

local function corrupt(what) error('CORRUPT ' .. what, 0) end

local function whole(s, what)
  local n = s and string.match(s, '^%d+$') and s + 0
  if not n or n >= 2 ^ 53 then corrupt(what) end
  return n
end
