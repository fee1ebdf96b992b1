# The rights of the operator, and of people who use LockedCronJobs.
#   kubectl apply -f crds/ -f deploy/rbac.yaml
#
# The operator may create Jobs, so it can run any pod under any service account of the namespace. To limit it to some
# namespaces, start it with --watch-namespaces and --cluster-id. Then replace the ClusterRoleBinding below by a RoleBinding to
# the ClusterRole lockedcron-operator in each of these namespaces.
apiVersion: v1
kind: Namespace
metadata:
  name: lockedcron-system
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: lockedcron
  namespace: lockedcron-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: lockedcron-operator
rules:
  # patch notes in an annotation which trigger and backfill have run, so that a copy does not run them again.
  - apiGroups: [lockedcron.io]
    resources: [lockedcronjobs]
    verbs: [get, list, watch, patch]
  - apiGroups: [lockedcron.io]
    resources: [lockedcronjobs/status]
    verbs: [patch]
  # Needed for owner references with blockOwnerDeletion, where the cluster has OwnerReferencesPermissionEnforcement.
  - apiGroups: [lockedcron.io]
    resources: [lockedcronjobs/finalizers]
    verbs: [update]
  # patch removes the finalizer of a new Job. delete removes old Jobs.
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [get, list, watch, create, patch, delete]
  # To see which pods of a run are alive, and how a failed one ended. --keep-failed-logs also needs get for pods/log.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
  # What only the operator writes. A person who may write it can start, stop and hide runs.
  - apiGroups: [lockedcron.io]
    resources: [ledgers, mutexes]
    verbs: [get, list, watch, create, update]
  # Runs that are over. Nothing depends on them. list finds those whose LockedCronJob is deleted.
  - apiGroups: [lockedcron.io]
    resources: [histories]
    verbs: [get, list, create, update]
  # Deletes those Histories. Also needed to change the owners of both, where the cluster has OwnerReferencesPermissionEnforcement.
  - apiGroups: [lockedcron.io]
    resources: [ledgers, histories]
    verbs: [delete]
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch, list]
  # For spec.cronJobRef, and to notice a CronJob with the name of a LockedCronJob. The operator cannot change the spec of a CronJob.
  - apiGroups: [batch]
    resources: [cronjobs]
    verbs: [get, list, watch]
  - apiGroups: [batch]
    resources: [cronjobs/status]
    verbs: [patch]
  - apiGroups: [lockedcron.io]
    resources: [takeovers]
    verbs: [list, watch, create, patch, delete]
  # The uid of this namespace identifies the cluster in Redis.
  - apiGroups: [""]
    resources: [namespaces]
    resourceNames: [kube-system]
    verbs: [get]
  # Runs that are due together start in the order of their PriorityClass. A RoleBinding does not grant this.
  - apiGroups: [scheduling.k8s.io]
    resources: [priorityclasses]
    verbs: [list]
---
# In the operator's namespace: the Leases of the replicas, the pods of replicas that are silent, and the calendars.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: lockedcron-operator
  namespace: lockedcron-system
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, list, watch, create, update, delete]
  - apiGroups: [""]
    resources: [pods]
    verbs: [get]
  # The calendars of spec.excludes. Only an administrator can write them.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: lockedcron-operator
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: lockedcron-operator
subjects: # the same in both bindings
  - kind: ServiceAccount
    name: lockedcron
    namespace: lockedcron-system
  # Replicas that run outside the cluster, with client certificates of the organization (O=) lockedcron:operators:
  # - kind: Group
  #   apiGroup: rbac.authorization.k8s.io
  #   name: lockedcron:operators
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: lockedcron-operator
  namespace: lockedcron-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: lockedcron-operator
subjects:
  - kind: ServiceAccount
    name: lockedcron
    namespace: lockedcron-system
  # - kind: Group
  #   apiGroup: rbac.authorization.k8s.io
  #   name: lockedcron:operators
---
# For people: extends the built-in roles view, edit and admin, which include each other.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: lockedcron-view
  labels:
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
  - apiGroups: [lockedcron.io]
    resources: [lockedcronjobs, lockedcronjobs/status, ledgers, histories, mutexes, takeovers]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: lockedcron-edit
  labels:
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
rules:
  - apiGroups: [lockedcron.io]
    resources: [lockedcronjobs]
    verbs: [create, update, patch, delete, deletecollection]
