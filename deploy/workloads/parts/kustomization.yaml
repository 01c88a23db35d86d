# All that pods need to use locks without a stored key, except the policy. deploy/workloads and deploy/edge-workloads
# each add their own, because a second policy would replace the first as a whole.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - key-access.yaml
  - worker.yaml
patches:
  # The cluster's own CA signs the certificate of its key set. The public CAs in /etc/ssl/certs stay trusted.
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
                configMap: {name: kube-root-ca.crt} # Kubernetes puts it into every namespace
