{{- $full := include "lockedcron.fullname" . -}}
{{- $o := dict "root" . "component" "operator" "name" $full -}}
{{- $subject := dict "kind" "ServiceAccount" "name" (include "lockedcron.serviceAccount" .) "namespace" .Release.Namespace -}}
{{- $classes := toString .Values.rbac.priorityClasses -}}
{{- if .Values.serviceAccount.create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "lockedcron.metadata" (merge (dict "name" (include "lockedcron.serviceAccount" .) "annotations" .Values.serviceAccount.annotations) $o) | nindent 2 }}
---
{{- end }}
{{- if .Values.rbac.create }}
# In the operator's own namespace: the Leases by which replicas know of each other, whether a silent one's pod is gone, and calendars.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "lockedcron.metadata" $o | nindent 2 }}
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
kind: RoleBinding
metadata:
  {{- include "lockedcron.metadata" $o | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $full }}
subjects:
  - {{ toJson $subject }}
{{- if .Values.watchNamespaces }}
{{- range .Values.watchNamespaces }}
{{- $here := merge (dict "namespace" . "name" (printf "%s-jobs" $full)) $o }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "lockedcron.metadata" $here | nindent 2 }}
rules:
  {{- include "lockedcron.rules" $ | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "lockedcron.metadata" $here | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $here.name }}
subjects:
  - {{ toJson $subject }}
{{- end }}
{{- range .Values.lock.sharedMutexNamespaces }}
{{- if not (has . $.Values.watchNamespaces) }}
{{- $here := merge (dict "namespace" . "name" (printf "%s-mutexes" $full)) $o }}
---
# Their mutexes alone.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "lockedcron.metadata" $here | nindent 2 }}
rules:
  - apiGroups: [lockedcron.io]
    resources: [mutexes]
    verbs: [get, list, watch, create, update]
  {{- include "lockedcron.migrationRules" $ | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "lockedcron.metadata" $here | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $here.name }}
subjects:
  - {{ toJson $subject }}
{{- end }}
{{- end }}
{{- end }}
{{- if or (not .Values.watchNamespaces) (eq $classes "true") }}
{{- $everywhere := merge (dict "cluster" true "name" (printf "%s-operator" $full)) $o }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  {{- include "lockedcron.metadata" $everywhere | nindent 2 }}
rules:
  {{- if not .Values.watchNamespaces }}
  {{- include "lockedcron.rules" . | nindent 2 }}
  {{- if not .Values.clusterId }}
  # The uid of kube-system tells clusters apart that share their Redis nodes.
  - apiGroups: [""]
    resources: [namespaces]
    resourceNames: [kube-system]
    verbs: [get]
  {{- end }}
  {{- end }}
  {{- if ne $classes "false" }}
  # Runs that are due together start in the order of their PriorityClass.
  - apiGroups: [scheduling.k8s.io]
    resources: [priorityclasses]
    verbs: [list]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  {{- include "lockedcron.metadata" $everywhere | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $everywhere.name }}
subjects:
  - {{ toJson $subject }}
{{- end }}
{{- if .Values.takeoverByLabel }}
{{- $labels := merge (dict "cluster" true "name" (printf "%s-namespaces" $full)) $o }}
---
# To see the label lockedcron.io/takeover on namespaces.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  {{- include "lockedcron.metadata" $labels | nindent 2 }}
rules:
  - apiGroups: [""]
    resources: [namespaces]
    {{- with .Values.watchNamespaces }}
    resourceNames: {{ toJson . }}
    {{- end }}
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  {{- include "lockedcron.metadata" $labels | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $labels.name }}
subjects:
  - {{ toJson $subject }}
{{- end }}
{{- end }}
{{- if .Values.rbac.aggregate }}
---
# For people: extends the built-in roles view, edit and admin, which include each other.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  {{- include "lockedcron.metadata" (merge (dict "cluster" true "name" (printf "%s-view" $full) "labels" (dict "rbac.authorization.k8s.io/aggregate-to-view" "true")) $o) | nindent 2 }}
rules:
  - apiGroups: [lockedcron.io]
    resources: [lockedcronjobs, lockedcronjobs/status, ledgers, histories, mutexes, takeovers]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  {{- include "lockedcron.metadata" (merge (dict "cluster" true "name" (printf "%s-edit" $full) "labels" (dict "rbac.authorization.k8s.io/aggregate-to-edit" "true")) $o) | nindent 2 }}
rules:
  - apiGroups: [lockedcron.io]
    resources: [lockedcronjobs]
    verbs: [create, update, patch, delete, deletecollection]
  {{- if include "lockedcron.hasOperateRole" . }}
  # The admin of a namespace may bind only roles whose rights it has.
  - apiGroups: [lockedcron.io]
    resources: [lockedcronjobs]
    verbs: [operate]
  {{- end }}
{{- end }}
{{- define "lockedcron.rules" -}}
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
# To see which pods of a run are alive, and how a failed one ended.
- apiGroups: [""]
  resources: [pods]
  verbs: [list, watch]
{{- if .Values.keepFailedLogs }}
- apiGroups: [""]
  resources: [pods/log]
  verbs: [get]
{{- end }}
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
# list finds out why the pod of a run does not start.
- apiGroups: [""]
  resources: [events]
  verbs: [create, patch, list]
{{- if ne (toString .Values.rbac.takeover) "false" }}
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
{{- end }}
{{- if .Values.takeoverByLabel }}
# The references that the label lockedcron.io/takeover asks for.
- apiGroups: [lockedcron.io]
  resources: [lockedcronjobs]
  verbs: [create, delete]
{{- end }}
{{ include "lockedcron.migrationRules" . }}
{{- end -}}
{{- define "lockedcron.migrationRules" -}}
{{- if include "lockedcron.migratesLeases" . -}}
# Build 1 of 0.1.0 keeps ledgers and mutexes in Leases. Its replicas work until a new one has migrated them.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [get, list, watch, create, update, delete]
{{- end -}}
{{- end -}}
