-- The Lua version of the credit token bucket in creditbucket.go. testdata/cases.json tests both versions.
--
--   bucket  {size =, period =, lacking =}: period is in microseconds; lacking is the credits needed to fill the bucket

local HOUR = 3600 * 1000000

-- add_to_bucket charges credits to a bucket, or refunds them if credits is negative.
local function add_to_bucket(bucket, credits)
  local most = bucket.size + bucket.size * math.max(HOUR, bucket.period) / bucket.period
  bucket.lacking = math.max(0, math.min(bucket.lacking + credits, most))
end

local function refill_bucket(bucket, passed)
  add_to_bucket(bucket, 0) -- adding 0 reapplies the cap on the deficit, in case the limit was lowered
  bucket.lacking = math.max(0, bucket.lacking - bucket.size * math.max(0, passed) / bucket.period)
end

-- fits_bucket reports whether a bucket admits a request. A full bucket admits a request of any cost.
local function fits_bucket(bucket, cost)
  return bucket.lacking <= bucket.size - math.min(cost, bucket.size)
end
