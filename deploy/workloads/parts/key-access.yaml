# Allows anonymous access to the cluster's public keys, because the gateway fetches them without a credential. If the
# cluster refuses anonymous requests, leave this file out and use jwks_file: see docs/issuers.md.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: gateway-reads-issuer-keys
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:service-account-issuer-discovery"}
subjects:
  - {apiGroup: rbac.authorization.k8s.io, kind: Group, name: "system:unauthenticated"}
