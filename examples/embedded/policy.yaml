routes:
  /: {auth: deny}
  /auth: {auth: off, ip_requests_per_minute: 10}
  /api: {auth: service_role, cost: 10}
  /account: {auth: {roles: [authenticated]}, billable: false}
  /account/keys: {billable: false}
  /account/keys/{id}: {billable: false}
default:
  used_up_status: 402
  # Each route has its own rate limit. With a shared one, a leaked key or a busy page could block revocation.
  routes:
    /api: {requests_per_minute: 600}
    /account: {requests_per_minute: 60}
    /account/keys: {requests_per_minute: 60}
    /account/keys/{id}: {requests_per_minute: 60}
plans:
  free: {credits_per_month: 50}
  pro: {credits_per_month: 1000000}
unlisted_projects: deny
projects:
  0b8a9f0e-6f1d-4b3f-8f0c-2f4f4a1c9d22: {name: own} # for the app's jobs; listed so that it can't become a customer
