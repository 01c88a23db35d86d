# GitHub's main limits, which count searches separately.
routes:
  /:       {auth: required}
  /search: {auth: required}
default:
  routes:
    /:       {requests_per_hour: 5000}
    /search: {requests_per_minute: 30, requests_per_hour: unlimited} # lifts the limit that it inherits from /
