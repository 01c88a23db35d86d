default:
  caller_requests_per_minute: 600

routes:
  /: {filters: [helmet, team]}        # your API, at GATEWAY_UPSTREAM
  /admin: {filters: [recent-login]}   # helmet, team, and then recent-login

  # The program's own routes.
  /account: {upstream: "http://127.0.0.1:3001", api_ignores_method_field: true}
  POST /account/login: {auth: off, ip_requests_per_minute: 10}
