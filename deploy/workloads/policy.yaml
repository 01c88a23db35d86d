apiVersion: v1
kind: ConfigMap
metadata:
  name: gateway-policy
data:
  policy.yaml: |
    issuers:
      # The "issuer" in the output of: kubectl get --raw /.well-known/openid-configuration
      https://kubernetes.default.svc.cluster.local:
        jwks_url: https://kubernetes.default.svc/openid/v1/jwks
        audience: locks
        subjects: ["system:serviceaccount:default:worker"] # replace default with your namespace
        project: 6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11      # any UUID that you choose
        role: service_role
        permissions: [locks.manage]
    # unlisted_projects: deny # refuses every project that has no entry under projects; list yours first
