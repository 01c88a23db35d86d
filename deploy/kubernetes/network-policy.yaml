# Any client can reach the gateway, but only Prometheus can reach the admin port, whose metrics name your projects.
# Kubelet probes and kubectl port-forward always get through.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: gateway
spec:
  podSelector:
    matchLabels: {app: gateway}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: http}]
    - ports: [{port: admin}]
      from:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: monitoring} # your Prometheus namespace
