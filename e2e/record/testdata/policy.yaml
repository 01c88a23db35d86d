plans:
  free: {credits_per_day: 3}
  pro: {credits_per_month: 20, routes: {lookups: {requests_per_12h: 2}}}
routes:
  /: {auth: {roles: [service_role, authenticated, anon]}, cost: 1}
  /export: {auth: required, cost: 2, timeout: 1s}
  /search: {auth: required, cost: 1, limit_groups: lookups}
  /chat: {auth: required, cost: 20, cost_field: total_tokens}
  /answer: {auth: required, cost: 30, cost_field: input_tokens + 5*output_tokens}
  /imports/{id}/*: {auth: service_role, cost: 1, lock: "import:{id}", buffer_body: false}
  /uploads: {auth: required, cost: 1}
  /unreachable: {auth: required, cost: 1, upstream: "https://API_ADDRESS"}
unlisted_projects: allow
projects:
  90628042-d930-44e5-b2fd-9f678630518e: {name: billing, requests_per_day: 5, caller_requests_per_day: 3, caller_requests_per_hour: 50, revoked_keys: [leaked]}
  7b245b59-e93c-4c8e-8164-c3789a74b54a: {max_leases: 1, plan: free}
  354e03cf-28dc-46c7-b334-140c1503c9dc: {name: scraper, plan: pro}
  0101c216-d541-4b79-a3d4-397e6053b7d6: {name: shop, plan: pro, requests_per_hour: 10}
  ea19911b-7e46-45a8-a3d9-828ea549db18: {name: models, concurrent_requests: 3, credits_per_12h: 100, credits_per_day: 200}
  5e1636ad-3b22-4990-be2c-4147652a18df: {name: assistant, requests_per_month: unlimited}
  bdb84dd6-2968-4811-9b5b-1608b5e23432: {<<: {name: sync}, <<: {name: ignored}}
