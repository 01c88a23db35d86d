# Strava's overall limits.
routes:
  /: {auth: required}
default: {requests_per_15m: 200, requests_per_day: 2000}
