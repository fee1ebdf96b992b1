# The operator's namespace also holds your calendars and Secrets. The annotations keep it from Argo CD and Flux when they remove the operator.
apiVersion: v1
kind: Namespace
metadata:
  name: lockedcron-system
  labels:
    pod-security.kubernetes.io/enforce: restricted
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
