# Combines ../edge and ../workloads: the gateway fronts your API, and pods can use locks without a stored key. Follow
# the instructions at the top of both kustomizations, but edit only the policy in this directory. Then:
#
#   kubectl apply -k deploy/edge-workloads
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../edge
components:
  - ../workloads/parts
patches:
  - path: policy.yaml
  # This gateway accepts only TLS, so workers must use a hostname that its certificate covers.
  - patch: |-
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: worker}
      spec:
        template:
          spec:
            containers:
              - name: worker
                env:
                  - {name: LOCKS_URL, value: "https://api.example.com"} # the public name of your gateway
