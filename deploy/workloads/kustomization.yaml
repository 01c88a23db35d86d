# Locks for pods without a stored key: the gateway accepts the tokens of the cluster's service accounts. Change the
# values that have a comment in this folder and in parts/, and create the Secret of ../kubernetes/secret.example.yaml.
# Then:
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
