# Lets pods use locks without a stored key: the gateway accepts the cluster's service account tokens. Adjust the
# annotated values in this directory and in parts/, and create the Secret described in
# ../kubernetes/secret.example.yaml. Then:
#
#   kubectl apply -k deploy/workloads
#
# To forward requests to your API too, use ../edge-workloads instead.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../kubernetes
components:
  - parts
patches:
  - path: policy.yaml
