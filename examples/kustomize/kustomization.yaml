# Lets Kustomize treat a LockedCronJob as it treats a CronJob. Copy this folder into your repository.
# In each kustomization.yaml that lists a LockedCronJob, add:
#   components: [PATH/TO/THIS/FOLDER]
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
configurations:
  - lockedcronjob.yaml
openapi:
  path: openapi.json
