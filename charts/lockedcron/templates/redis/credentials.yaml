{{- $makes := include "lockedcron.credentials" . | fromYaml -}}
{{- if $makes -}}
{{- $name := printf "%s-credentials" (include "lockedcron.fullname" .) -}}
{{- $o := dict "root" . "component" "credentials" "name" $name -}}
{{- range $makes }}
# Without data: a Job fills it. So nothing random is rendered, and no upgrade changes a password or a certificate.
apiVersion: v1
kind: Secret
metadata:
  {{- include "lockedcron.metadata" (merge (dict "component" "redis" "name" .secret) $o) | nindent 2 }}
type: Opaque
---
{{- end }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "lockedcron.metadata" $o | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "lockedcron.metadata" $o | nindent 2 }}
rules:
  - apiGroups: [""]
    resources: [secrets]
    resourceNames:
      {{- range $makes }}
      - {{ .secret }}
      {{- end }}
    verbs: [get, update]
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
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ .Release.Namespace }}
---
{{- $pod := include "lockedcron.credentialsPod" (dict "root" . "name" $name "makes" $makes) }}
# A Job's template cannot be changed: another one has another name.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "lockedcron.metadata" (merge (dict "name" (printf "%s-%s" $name (print (include "lockedcron.podLabels" $o) $pod (include "lockedcron.jobAnnotations" .) | sha256sum | trunc 8))) $o) | nindent 2 }}
spec:
  # No deadline: nothing repeats this Job, so it must outlast a missing image or a full cluster. It blocks no other Job.
  backoffLimit: 10
  template:
    metadata:
      labels:
        {{- include "lockedcron.podLabels" $o | nindent 8 }}
      {{- with include "lockedcron.jobAnnotations" . }}
      annotations:
        {{- . | nindent 8 }}
      {{- end }}
    spec:
      {{- $pod | nindent 6 }}
{{- with $makes.certificate }}
---
# Not a LockedCronJob: that one needs the operator. It may run twice, or miss some weeks.
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "lockedcron.metadata" $o | nindent 2 }}
spec:
  schedule: "17 3 * * 1"
  # A Job that never ends must not block later renewals. The deadline alone cannot end one whose pod is on a lost node.
  concurrencyPolicy: Replace
  successfulJobsHistoryLimit: 1
  jobTemplate:
    spec:
      activeDeadlineSeconds: 3600
      template:
        metadata:
          labels:
            {{- include "lockedcron.podLabels" $o | nindent 12 }}
          {{- with include "lockedcron.jobAnnotations" $ }}
          annotations:
            {{- . | nindent 12 }}
          {{- end }}
        spec:
          {{- include "lockedcron.credentialsPod" (dict "root" $ "name" $name "makes" (dict "certificate" .)) | nindent 10 }}
{{- end }}
{{- end }}
{{/* What the chart creates: the Secret and the command for each. Empty if the user has all of it. */}}
{{- define "lockedcron.credentials" -}}
{{- $r := .Values.redis -}}
{{- if $r.enabled }}
{{- if not $r.auth.existingSecret }}
password:
  secret: {{ include "lockedcron.redisSecret" . }}
  args:
    - redis-password
    {{- if $r.exporter.enabled }}
    - --keys=password,exporter-password
    {{- end }}
    {{- with $r.auth.rotation }}
    - --rotation={{ . }}
    - --settle-seconds={{ $r.auth.rotationStepSeconds }}
    {{- end }}
{{- end }}
{{- if and $r.tls.enabled (not $r.tls.existingSecret) (not $r.tls.issuerRef) }}
certificate:
  secret: {{ include "lockedcron.redisTlsSecret" . }}
  args:
    - redis-certificate
    - --host={{ include "lockedcron.redisHosts" . }}
{{- end }}
{{- end }}
{{- end -}}
{{- define "lockedcron.credentialsPod" -}}
{{- $values := .root.Values -}}
serviceAccountName: {{ .name }}
{{- include "lockedcron.pullSecrets" .root }}
{{- with $values.podSecurityContext }}
securityContext:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with $values.nodeSelector }}
nodeSelector:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with $values.tolerations }}
tolerations:
  {{- toYaml . | nindent 2 }}
{{- end }}
restartPolicy: OnFailure
enableServiceLinks: false
containers:
  {{- range $what, $one := .makes }}
  - name: {{ $what }}
    image: {{ include "lockedcron.operatorImage" $.root }}
    imagePullPolicy: {{ $values.image.pullPolicy }}
    args:
      - /app/dist/cli.js
      {{- toYaml $one.args | nindent 6 }}
      - --namespace={{ $.root.Release.Namespace }}
      - --secret={{ $one.secret }}
    resources:
      requests:
        cpu: 10m
        memory: 64Mi
      limits:
        memory: 192Mi
    {{- with $values.securityContext }}
    securityContext:
      {{- toYaml . | nindent 6 }}
    {{- end }}
  {{- end }}
{{- end -}}
