# A complete policy for a typical product. Each customer is a project whose servers send API keys and whose users send
# tokens from a web app. Your own worker uses locks.
#
# Try it in front of any web server. In a checkout:
#
#   GATEWAY_POLICY_FILE=examples/whole-policy/policy.yaml GATEWAY_UPSTREAM=http://127.0.0.1:3000 make run
#
# Expect two log messages: the issuer below doesn't exist, and the policy doesn't list the project of the key
# that `make run` creates.
#
# In a second terminal, create credentials:
#
#   source gateway-data/env
#   key() { GATEWAY_POLICY_FILE=examples/whole-policy/policy.yaml gateway key create --data gateway-data "$@"; }
#   FULL=$(key --project acme --permissions read,write)
#   READ_ONLY=$(key --project acme --permissions read)
#   USER_TOKEN=$(key --project acme --permissions read,write --role authenticated)   # stands in for a login token
#   WORKER=$(key --project own --permissions locks.manage,internal)
#   curl -i -X DELETE $LOCKS_URL/v1/orders/7 -H "Authorization: Bearer $READ_ONLY"   # 403
#
# After each change, run `gateway policy check --strict FILE`. To see how a request would be handled, run
# `gateway policy explain FILE --path 'DELETE /v1/orders/7'`.

# The most specific path wins. A route inherits the restrictions of the path above it, unless it sets its own.
routes:
  # Anything not listed below is denied. All routes inherit cors and max_body from here.
  /:
    auth: deny
    cors: {origins: [https://app.example.com]}
    max_body: 1MiB

  # Login is public but rate limited to slow password guessing. This route covers all methods and subpaths.
  # A variant such as /login.json falls under "/", so it can't bypass the limit.
  # To open only one method, write "POST /login". Then "/" also needs api_ignores_method_field: true, which isn't
  # safe for every API: see docs/edge.md#when-api_ignores_method_field-is-safe.
  # Behind a load balancer, set GATEWAY_TRUSTED_PROXIES, or all visitors share this limit.
  /login: {auth: off, ip_requests_per_minute: 10}

  # Customer keys have the service_role role, and user tokens have the authenticated role. A caller needs any one of the
  # roles but all of the permissions, so a key with only "read" is limited to GET.
  /v1:
    auth: {roles: [service_role, authenticated], permissions: [read, write]}
  GET /v1/*:
    auth: {roles: [service_role, authenticated], permissions: [read]}

  # Only the pro plan can start an export. A trailing /* covers the path itself and everything below it.
  POST /v1/exports/*:
    auth: {roles: [service_role, authenticated], permissions: [read, write], plans: [pro]}

  # Users can still pay when their project's monthly quota is used up.
  /billing:
    auth: {roles: [authenticated]}
    billable: false

  # For your worker, whose project is "own" below. The "projects" list keeps customer keys out.
  # /locks needs no route: it accepts service-role keys with the locks.manage permission.
  /internal:
    auth: {roles: [service_role], projects: [0b8a9f0e-6f1d-4b3f-8f0c-2f4f4a1c9d22], permissions: [internal]}

# Your identity provider, keyed by the exact "iss" claim of its tokens. The gateway finds the provider's public keys
# through OIDC discovery. If the provider doesn't support that, add jwks_url or jwks_file.
#
# If your API signs its own tokens with the gateway's secret, delete this section. Those tokens must include these
# claims: role (set to authenticated), project_id, sub, exp and permissions.
issuers:
  https://login.example.test:
    audience: api
    project_claim: customer_id # the claim holding the user's project UUID; users must not be able to edit it
    permissions: [read, write] # without this, users have none

# A project's keys and users share its limits. A plan overrides these defaults, and a project's entry overrides both.
default:
  used_up_status: 402
  requests_per_minute: 60
plans:
  free:
    requests_per_month: 10000
  pro:
    requests_per_minute: 3000
    requests_per_month: 5000000
    caller_requests_per_minute: 300 # per user, so that no one user can exhaust the project's limits
    caller_requests_per_day: 20000

# Give each customer a plan, or it has no monthly quota. To add customers without editing this file, see docs/registry.md.
unlisted_projects: deny
projects:
  6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11: {name: acme, plan: pro}
  3d2f7c1e-5b94-4e07-a6d8-91c4b0e5f733: {name: globex, plan: free}
  0b8a9f0e-6f1d-4b3f-8f0c-2f4f4a1c9d22: {name: own, requests_per_minute: 6000, locks_per_minute: 1200}
