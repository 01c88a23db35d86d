# ../edge and ../workloads in one: the gateway in front of your API, and locks for pods without a stored key. Follow the
# first lines of both, but write the policy only here. Then:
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
  # This gateway speaks only TLS, so workers have to call it by a name that its certificate has.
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
