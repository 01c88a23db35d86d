# The shop's plans. Its customers are in the registry, so this file doesn't change when one signs up.
default: {used_up_status: 402, requests_per_minute: 600}
plans:
  free: {credits_per_month: 1000}
  pro: {credits_per_month: 1000000}
routes:
  /: {auth: deny}
  /orders:
    auth: {roles: [service_role], permissions: [orders]}
    cost: 2
  /export:
    auth: {roles: [service_role], permissions: [orders], plans: [pro]}
    cost: 50
