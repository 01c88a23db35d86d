# Create the Secret first (see secret.example.yaml), then: kubectl apply -k deploy/kubernetes
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - gateway.yaml
  - network-policy.yaml
  - policy.yaml
images:
  - name: gateway
    newName: registry.example/gateway # your registry
    newTag: "1"
