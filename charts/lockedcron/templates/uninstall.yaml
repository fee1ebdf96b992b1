{{- if .Values.uninstallHook.enabled -}}
{{- $name := printf "%s-uninstall" (include "lockedcron.fullname" .) -}}
{{- $hook := dict "helm.sh/hook" "post-delete" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" -}}
{{- $first := merge (dict "helm.sh/hook-weight" "-1") $hook -}}
{{- $last := merge (dict "helm.sh/hook-weight" "0") $hook -}}
{{- $o := dict "root" . "component" "uninstall" "name" $name "annotations" $first -}}
{{- $waitSeconds := add (int .Values.terminationGracePeriodSeconds) 30 -}}
{{- $subject := dict "kind" "ServiceAccount" "name" $name "namespace" .Release.Namespace -}}
# Runs when all else is gone: what a launch that was not complete has left must not wait for an operator.
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "lockedcron.metadata" $o | nindent 2 }}
---
# The Leases of replicas: whether one still runs; those that did not end in good order go.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "lockedcron.metadata" $o | nindent 2 }}
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [list, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "lockedcron.metadata" $o | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects:
  - {{ toJson $subject }}
{{- if .Values.watchNamespaces }}
{{- range concat .Values.watchNamespaces (.Values.lock.sharedMutexNamespaces | default list) | uniq }}
{{- $here := merge (dict "namespace" . "name" (printf "%s-jobs" $name)) $o }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "lockedcron.metadata" $here | nindent 2 }}
rules:
  {{- if has . $.Values.watchNamespaces }}
  {{- include "lockedcron.uninstallRules" $ | nindent 2 }}
  {{- else }}
  - apiGroups: [lockedcron.io]
    resources: [mutexes]
    verbs: [list, update]
  {{- include "lockedcron.uninstallLeaseRules" $ | nindent 2 }}
  {{- end }}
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
{{- else }}
{{- $everywhere := merge (dict "cluster" true) $o }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  {{- include "lockedcron.metadata" $everywhere | nindent 2 }}
rules:
  {{- include "lockedcron.uninstallRules" . | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  {{- include "lockedcron.metadata" $everywhere | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $name }}
subjects:
  - {{ toJson $subject }}
{{- end }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "lockedcron.metadata" (merge (dict "annotations" $last) $o) | nindent 2 }}
spec:
  backoffLimit: 3
  activeDeadlineSeconds: {{ add $waitSeconds 240 }}
  template:
    metadata:
      labels:
        {{- include "lockedcron.podLabels" $o | nindent 8 }}
      {{- with include "lockedcron.jobAnnotations" . }}
      annotations:
        {{- . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ $name }}
      {{- include "lockedcron.pullSecrets" . | nindent 6 }}
      {{- with .Values.podSecurityContext }}
      securityContext:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      restartPolicy: Never
      enableServiceLinks: false
      containers:
        - name: release
          image: {{ include "lockedcron.operatorImage" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - /app/dist/cli.js
            - release-finalizers
            - --operator-namespace={{ .Release.Namespace }}
            # Replicas that stop in good order are gone within their grace; of others the Lease runs out.
            - --wait-seconds={{ $waitSeconds }}
            {{- with .Values.watchNamespaces }}
            - --namespace={{ join "," . }}
            {{- with $.Values.lock.sharedMutexNamespaces }}
            - --shared-mutex-namespaces={{ join "," . }}
            {{- end }}
            {{- end }}
          resources:
            requests:
              cpu: 10m
              memory: 64Mi
            limits:
              memory: 192Mi
          {{- with .Values.securityContext }}
          securityContext:
            {{- toYaml . | nindent 12 }}
          {{- end }}
{{- end }}
{{- define "lockedcron.uninstallRules" -}}
- apiGroups: [batch]
  resources: [jobs]
  verbs: [list, patch]
- apiGroups: [lockedcron.io]
  resources: [ledgers, mutexes]
  verbs: [list, update]
{{- if ne (toString .Values.rbac.takeover) "false" }}
# Each CronJob that was taken over continues at once, and knows of its active run.
- apiGroups: [batch]
  resources: [cronjobs]
  verbs: [list]
- apiGroups: [batch]
  resources: [cronjobs/status]
  verbs: [patch]
{{- end }}
{{ include "lockedcron.uninstallLeaseRules" . }}
{{- end -}}
{{- define "lockedcron.uninstallLeaseRules" -}}
{{- if include "lockedcron.migratesLeases" . -}}
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [list, update]
{{- end }}
{{- end -}}
