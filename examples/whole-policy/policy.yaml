# A whole policy for an ordinary product. Each customer is a project. Its servers send API keys, and its users send
# tokens from a web app. A worker of your own uses locks.
#
# Try it in front of any web server. In a checkout:
#
#   GATEWAY_POLICY_FILE=examples/whole-policy/policy.yaml GATEWAY_UPSTREAM=http://127.0.0.1:3000 make run
#
# Expect two messages in its log: the issuer below doesn't exist, and the policy doesn't list the project of the key
# that `make run` creates.
#
# In a second terminal, create credentials. Always name the permissions, or a signed key has them all:
#
#   source gateway-data/env
#   key() { GATEWAY_POLICY_FILE=examples/whole-policy/policy.yaml gateway key create --data gateway-data "$@"; }
#   FULL=$(key --project acme --permissions read,write)
#   READ_ONLY=$(key --project acme --permissions read)
#   USER_TOKEN=$(key --project acme --permissions read,write --role authenticated)   # stands in for your login's token
#   WORKER=$(key --project own --permissions locks.manage,internal)
#   curl -i -X DELETE $LOCKS_URL/v1/orders/7 -H "Authorization: Bearer $READ_ONLY"   # 403
#
# After each change, run `gateway policy check --strict FILE`, and ask what a request would get:
# `gateway policy explain FILE --path 'DELETE /v1/orders/7'`.

# A route takes neither auth nor a cost from a shorter one, so each has its whole rule. The most specific path wins.
routes:
  # What isn't listed below is closed. All routes inherit cors and max_body from here.
  /:
    auth: deny
    cors: {origins: [https://app.example.com]}
    max_body: 1MiB

  # The login is public, with a limit against guessing. This route covers all methods, and all paths below it.
  # Another spelling, like /login.json, belongs to "/", so it can't get around the limit.
  # To open only one method, write "POST /login". Then "/" also needs api_ignores_method_field: true, which isn't
  # safe for every API: see docs/edge.md#when-api_ignores_method_field-is-safe.
  # Behind a load balancer, set GATEWAY_TRUSTED_PROXIES, or all visitors share this limit.
  /login: {auth: off, ip_requests_per_minute: 10}

  # Customers' keys have the role service_role, and users' tokens the role authenticated. A caller needs one of the
  # roles, but all of the permissions. So a key with only "read" can GET, and nothing else.
  /v1:
    auth: {roles: [service_role, authenticated], permissions: [read, write]}
  GET /v1/*:
    auth: {roles: [service_role, authenticated], permissions: [read]}

  # Only the plan pro can start an export. The ending /* covers the path itself, and all paths below it.
  POST /v1/exports/*:
    auth: {roles: [service_role, authenticated], permissions: [read, write], plans: [pro]}

  # Users can still pay when their project's monthly quota is used up.
  /billing:
    auth: {roles: [authenticated]}
    billable: false

  # For your worker, whose project is "own" below. Because of "projects", no customer's key opens this route.
  # /locks needs no route: it admits service-role keys with the permission locks.manage.
  /internal:
    auth: {roles: [service_role], projects: [0b8a9f0e-6f1d-4b3f-8f0c-2f4f4a1c9d22], permissions: [internal]}

# Your login, by the exact "iss" of its tokens. The gateway finds its public keys by OIDC discovery; without that, add
# jwks_url or jwks_file. If your API signs its tokens with the gateway's secret instead, delete this section, and give
# them the claims role: authenticated, project_id, sub, exp and permissions.
issuers:
  https://login.example.test:
    audience: api
    project_claim: customer_id # the claim with the UUID of the user's project. Users must not be able to edit it
    permissions: [read, write] # without this, users have none

# A project's keys and users share its limits. A plan overrides default, and a project's entry overrides both.
default:
  used_up_status: 402
  requests_per_minute: 60
plans:
  free:
    requests_per_month: 10000
  pro:
    requests_per_minute: 3000
    requests_per_month: 5000000
    caller_requests_per_minute: 300 # for each user, so that one can't use up the project's limits
    caller_requests_per_day: 20000

# Give each customer a plan, or it has no monthly quota. To add customers without editing this file, see docs/registry.md.
unlisted_projects: deny
projects:
  6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11: {name: acme, plan: pro}
  3d2f7c1e-5b94-4e07-a6d8-91c4b0e5f733: {name: globex, plan: free}
  0b8a9f0e-6f1d-4b3f-8f0c-2f4f4a1c9d22: {name: own, requests_per_minute: 6000, locks_per_minute: 1200}
