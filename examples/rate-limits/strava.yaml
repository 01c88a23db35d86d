# Strava's overall limits.
default: {requests_per_15m: 200, requests_per_day: 2000}
