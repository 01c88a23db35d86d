# Lets anyone who reaches the API server read the cluster's public keys, because the gateway sends no credential.
# If the cluster refuses anonymous requests, leave this out and use jwks_file: see docs/issuers.md.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: gateway-reads-issuer-keys
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:service-account-issuer-discovery"}
subjects:
  - {apiGroup: rbac.authorization.k8s.io, kind: Group, name: "system:unauthenticated"}
