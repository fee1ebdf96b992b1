# The base for kubectl: ../install without the CRDs and the namespace, so that `kubectl delete -k` keeps all jobs, records and calendars.
# Apply crds/ and deploy/namespace.yaml before it, also for each upgrade. See docs/install.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../install
patches:
  - target: { kind: CustomResourceDefinition|Namespace }
    patch: |
      $patch: delete
      apiVersion: v1
      kind: Any
      metadata: { name: any }
