# The base for Argo CD and Flux: the operator with its CRDs and its namespace, which annotations keep from being pruned.
# kubectl ignores those annotations, so its base is ../operator. See docs/install.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - lockedcronjobs.yaml
  - records.yaml
  - lockedcron.yaml
