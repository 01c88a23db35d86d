# GitHub's main limits, which count searches separately. Any route you add needs its own limit.
routes:
  /:       {auth: required}
  /search: {auth: required}
default:
  routes:
    /:       {requests_per_hour: 5000}
    /search: {requests_per_minute: 30}
