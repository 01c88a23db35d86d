# yaml-language-server: $schema=policy.schema.json
# The line above enables completion and field help in editors. Generate the schema next to this file:
#   gateway policy schema >policy.schema.json

# What each project may do. The gateway picks up changes within about two seconds. If the file is invalid, the gateway
# keeps the last good version. To change the file safely, write a new one and rename it over this one.

unlisted_projects: deny      # a project without an entry below gets 403; with allow, it gets the default limits

default:
  locks_per_minute: 600      # for every project that doesn't set its own; 1 to 1000000000
  # holder_reserve: 600      # extra renewals and releases per minute; none if not set
  # max_leases: 10000        # locks that a project can hold at the same time
  # requests_per_minute: 6000 # forwarded requests; unlimited if not set

# plans:                     # limits shared by several projects; a project selects one with "plan: pro"
#   pro:
#     requests_per_minute: 30000
#     requests_per_hour: 900000 # or per second, 10s, 15m, or any other period that divides a day
#     burst: 500             # burst size per gateway; allow at least one second's worth of requests
#     concurrent_requests: 50 # in-flight requests, including streams; see also caller_concurrent_requests
#     credits_per_minute: 12000 # a token bucket, for routes with a cost; any other period works too
#     caller_requests_per_minute: 300 # per user
#     caller_requests_per_day: 20000 # so that one user can't exhaust the project's daily or monthly quota
#     requests_per_month: 5000000 # in UTC; see also requests_per_day
#     credits_per_month: 50000 # for routes with a cost; see also credits_per_day
#     used_up_status: 402    # sent when a daily or monthly quota is used up;
#                            # with the default, 429, many clients wait for days to retry
#     when_usage_unavailable: refuse # 503 while daily and monthly usage can't be counted; default: allow

# Every forwarded request needs a credential unless a route says otherwise. See docs/edge.md for routes and
# docs/issuers.md for identity providers.

projects:
  6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11:
    name: billing            # display name, shown in metrics and the console
    # billing_day: 17        # first day of the project's billing month; default: 1
    locks_per_minute: 1200
    requests_per_minute: 30000
    when_store_unavailable: refuse # forwarded requests get 503 while the store is down; default: allow
    revoked_keys:            # IDs (jti) of keys that no longer work
      - key_2026_01
  0b8a9f0e-6f1d-4b3f-8f0c-2f4f4a1c9d22:
    suspended: fully         # all its requests get 403;
                             # "partly" refuses only locks, WebSockets, event streams and routes with roles
