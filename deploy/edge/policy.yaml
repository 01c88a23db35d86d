# Who may call which paths of your API: see docs/edge.md. Replace the project and the routes with your own.
apiVersion: v1
kind: ConfigMap
metadata:
  name: gateway-policy
data:
  policy.yaml: |
    x-project: &project 6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11

    routes:
      /: {auth: deny} # every path that isn't listed below
      /api:
        auth: {roles: [authenticated], projects: [*project]}
      /admin:
        auth: {roles: [service_role], projects: [*project], permissions: [admin]}
        # allowed_ips: [198.51.100.0/24] # only from your office; test it from outside

    default:
      locks_per_minute: 600
    # unlisted_projects: deny # refuses every project that has no entry under projects; list yours first
