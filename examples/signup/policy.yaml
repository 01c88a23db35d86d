# The shop's plans. Its customers are in the registry, so this file doesn't change when one signs up.
default:
  used_up_status: 402
  # Limit the API's routes, not the whole project. Otherwise, once you serve your account pages through the gateway too, a
  # leaked key could block the page that revokes it.
  routes:
    api: {requests_per_minute: 600}
plans:
  free: {credits_per_month: 1000}
  pro: {credits_per_month: 1000000}
routes:
  /: {auth: deny}
  /orders:
    auth: {roles: [service_role], permissions: [orders]}
    cost: 2
    limit_groups: api
  /export:
    auth: {roles: [service_role], permissions: [orders], plans: [pro]}
    cost: 50
    limit_groups: api
