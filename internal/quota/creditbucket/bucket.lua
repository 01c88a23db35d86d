-- The rule for a token bucket of credits, as in creditbucket.go. testdata/cases.json tests both.
--
--   bucket  {size =, period =, lacking =}: the period is in microseconds, and lacking is what it needs to be full

local HOUR = 3600 * 1000000

-- add_to_bucket takes credits out of a bucket, or puts them back if the number is negative.
local function add_to_bucket(bucket, credits)
  local most = bucket.size + bucket.size * math.max(HOUR, bucket.period) / bucket.period
  bucket.lacking = math.max(0, math.min(bucket.lacking + credits, most))
end

local function refill_bucket(bucket, passed)
  add_to_bucket(bucket, 0) -- bounds the debt, because the limit may have been lowered
  bucket.lacking = math.max(0, bucket.lacking - bucket.size * math.max(0, passed) / bucket.period)
end

-- fits_bucket reports whether a bucket admits a request. A full one admits any.
local function fits_bucket(bucket, cost)
  return bucket.lacking <= bucket.size - math.min(cost, bucket.size)
end
