# GitHub's main limits, which count searches separately. A route that you add needs a limit of its own.
routes:
  /:       {auth: required}
  /search: {auth: required}
default:
  routes:
    /:       {requests_per_hour: 5000}
    /search: {requests_per_minute: 30}
