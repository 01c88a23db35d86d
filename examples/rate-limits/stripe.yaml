# Stripe's main limits, which count reads and writes separately. A route that you add must list its limit_groups.
routes:
  /:      {auth: required, limit_groups: writes, api_ignores_method_field: true}
  GET /*: {auth: required, limit_groups: reads}
default:
  routes:
    writes: {requests_per_second: 100}
    reads:  {requests_per_second: 100}
