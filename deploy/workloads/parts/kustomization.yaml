# Everything pods need to use locks without a stored key, except the policy. deploy/workloads and deploy/edge-workloads
# each supply their own, because policies replace each other rather than merging.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - key-access.yaml
  - worker.yaml
patches:
  # The JWKS endpoint's certificate is signed by the cluster CA. The public CAs in /etc/ssl/certs remain trusted.
  - patch: |-
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: gateway}
      spec:
        template:
          spec:
            containers:
              - name: gateway
                env:
                  - {name: SSL_CERT_FILE, value: /etc/gateway/cluster/ca.crt}
                volumeMounts:
                  - {name: cluster-ca, mountPath: /etc/gateway/cluster, readOnly: true}
            volumes:
              - name: cluster-ca
                configMap: {name: kube-root-ca.crt} # Kubernetes creates this in every namespace
