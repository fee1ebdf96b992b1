{{- /* A pod of helm test, up to the arguments of its container. Call with (dict "root" . "name" NAME "account" NAME). */ -}}
{{- define "lockedcron.testPod" -}}
{{- $hook := dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation" -}}
apiVersion: v1
kind: Pod
metadata:
  {{- include "lockedcron.metadata" (dict "root" .root "component" "check" "name" .name "annotations" (merge $hook (include "lockedcron.jobAnnotations" .root | fromYaml))) | nindent 2 }}
spec:
  serviceAccountName: {{ .account }}
  {{- with .root }}
  {{- include "lockedcron.pullSecrets" . | nindent 2 }}
  {{- with .Values.podSecurityContext }}
  securityContext:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.nodeSelector }}
  nodeSelector:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.tolerations }}
  tolerations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  restartPolicy: Never
  enableServiceLinks: false
  containers:
    - name: check
      image: {{ include "lockedcron.operatorImage" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      resources:
        requests:
          cpu: 10m
          memory: 64Mi
        limits:
          memory: 192Mi
      {{- with .Values.securityContext }}
      securityContext:
        {{- toYaml . | nindent 8 }}
      {{- end }}
  {{- end }}
{{- end -}}
{{- $full := include "lockedcron.fullname" . -}}
# helm test: with the settings, rights and network of the operator, tries what it does.
{{ include "lockedcron.testPod" (dict "root" . "name" (printf "%s-check" $full) "account" (include "lockedcron.serviceAccount" .)) }}
      args:
        - /app/dist/cli.js
        - check
        {{- include "lockedcron.settings" . | nindent 8 }}
      {{- with .Values.extraEnv }}
      env:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.extraEnvFrom }}
      envFrom:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      volumeMounts:
        {{- include "lockedcron.settingsMounts" . | nindent 8 }}
        {{- with .Values.extraVolumeMounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumes:
    {{- include "lockedcron.settingsVolumes" . | nindent 4 }}
    {{- with .Values.extraVolumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- if include "lockedcron.readsPrometheus" . }}
{{- $name := printf "%s-check-prometheus" $full }}
{{- $o := dict "root" . "component" "check" "name" $name }}
{{- $subject := dict "kind" "ServiceAccount" "name" $name "namespace" .Release.Namespace }}
---
# helm test: whether a Prometheus selects the monitors and the rules.
{{ include "lockedcron.testPod" (dict "root" . "name" $name "account" $name) }}
      args:
        - /app/dist/cli.js
        - check
        - --prometheus={{ $full }}
        - --namespace={{ .Release.Namespace }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "lockedcron.metadata" $o | nindent 2 }}
{{- range $kind := list "Role" "ClusterRole" }}
{{- $here := merge (dict "cluster" (eq $kind "ClusterRole")) $o }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata:
  {{- include "lockedcron.metadata" $here | nindent 2 }}
rules:
  {{- if $here.cluster }}
  - apiGroups: [monitoring.coreos.com]
    resources: [prometheuses, prometheusagents, thanosrulers]
    verbs: [list]
  {{- else }}
  - apiGroups: [monitoring.coreos.com]
    resources: [servicemonitors, podmonitors, prometheusrules]
    resourceNames: [{{ $full | quote }}]
    verbs: [get]
  # The labels of this namespace.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata:
  {{- include "lockedcron.metadata" $here | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: {{ $kind }}
  name: {{ $name }}
subjects:
  - {{ toJson $subject }}
{{- end }}
{{- end }}
