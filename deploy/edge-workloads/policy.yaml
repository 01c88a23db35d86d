# Who may call which paths of your API, and which pods may use locks: see docs/edge.md and docs/issuers.md. It replaces
# ../edge/policy.yaml. Replace the project and the routes with your own, but keep the deny route.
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

    issuers:
      # The "issuer" in the output of: kubectl get --raw /.well-known/openid-configuration
      https://kubernetes.default.svc.cluster.local:
        jwks_url: https://kubernetes.default.svc/openid/v1/jwks
        audience: locks
        subjects: ["system:serviceaccount:default:worker"] # replace default with your namespace
        project: *project
        role: service_role
        permissions: [locks.manage]

    default:
      locks_per_minute: 600
    # unlisted_projects: deny # refuses every project that has no entry under projects; list yours first
