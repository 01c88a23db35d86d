# The shop's plans. Its customers are in the registry, so this file doesn't change when one signs up.
default: {used_up_status: 402}
plans:
  free: {requests_per_month: 1000}
  pro: {requests_per_month: 1000000}
routes:
  /: {auth: deny}
  /orders:
    auth: {roles: [service_role], permissions: [orders]}
