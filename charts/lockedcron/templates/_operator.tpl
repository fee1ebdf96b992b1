{{/* Settings of the operator that a test pod shares with it: flags, variables, files. */}}

{{/* Addresses of the first nodes of the chart's own. Call with (dict "root" . "count" NUMBER). */}}
{{- define "lockedcron.ownUrls" -}}
{{- $urls := list -}}
{{- $name := include "lockedcron.redisName" .root -}}
{{- $scheme := ternary "rediss" "redis" .root.Values.redis.tls.enabled -}}
{{- range until (int .count) -}}
{{- $urls = append $urls (printf "%s://%s-%d.%s.%s.svc:6379" $scheme (include "lockedcron.redisSet" $.root) . $name $.root.Release.Namespace) -}}
{{- end -}}
{{- join "," $urls -}}
{{- end -}}

{{- define "lockedcron.redisUrls" -}}
{{- if .Values.redis.enabled -}}
{{- include "lockedcron.ownUrls" (dict "root" . "count" .Values.redis.nodes) -}}
{{- else -}}
{{- join "," .Values.externalRedis.nodes -}}
{{- end -}}
{{- end -}}

{{- define "lockedcron.previousUrls" -}}
{{- if .Values.redis.enabled -}}
{{- include "lockedcron.ownUrls" (dict "root" . "count" .Values.redis.previousNodes) -}}
{{- else if not (include "lockedcron.redisNodes" .) -}}
{{- join "," .Values.externalRedis.previousNodes -}}
{{- end -}}
{{- end -}}

{{- define "lockedcron.redisSecret" -}}
{{- if .Values.redis.enabled -}}
{{- default (include "lockedcron.redisName" .) .Values.redis.auth.existingSecret -}}
{{- else -}}
{{- .Values.externalRedis.existingSecret -}}
{{- end -}}
{{- end -}}

{{/* cert-manager never deletes its Secret, and Helm refuses to take it over. So it has another name. */}}
{{- define "lockedcron.redisTlsSecret" -}}
{{- $end := ternary "tls" "issued" (empty .Values.redis.tls.issuerRef) -}}
{{- default (printf "%s-%s" (include "lockedcron.redisName" .) $end) .Values.redis.tls.existingSecret -}}
{{- end -}}

{{/* The host name of the nodes in their certificate. */}}
{{- define "lockedcron.redisHosts" -}}
*.{{ include "lockedcron.redisName" . }}.{{ .Release.Namespace }}.svc
{{- end -}}

{{- define "lockedcron.clusterId" -}}
{{- if .Values.clusterId -}}
{{- .Values.clusterId -}}
{{- else if .Values.watchNamespaces -}}
{{- printf "%s.%s" .Release.Namespace (include "lockedcron.fullname" .) | trunc 63 | trimSuffix "-" | trimSuffix "." -}}
{{- end -}}
{{- end -}}

{{- define "lockedcron.settings" -}}
{{- $redis := eq .Values.lock.backend "redis" -}}
- --lock-backend={{ .Values.lock.backend }}
- --lock-prefix={{ .Values.lock.prefix }}
{{- if $redis }}
{{- if or .Values.externalRedis.configSecret (include "lockedcron.redisNodes" .) }}
- --redis-config=/etc/lockedcron/redis-config/redis.yaml
{{- else }}
- --redis={{ include "lockedcron.redisUrls" . }}
{{- end }}
{{- with include "lockedcron.previousUrls" . }}
- --redis-previous={{ . }}
{{- end }}
{{- with ternary "lockedcron" .Values.externalRedis.username .Values.redis.enabled }}
- --redis-username={{ . }}
{{- end }}
{{- if include "lockedcron.redisSecret" . }}
- --redis-password-file=/etc/lockedcron/redis/password
{{- end }}
{{- if .Values.redis.enabled }}
{{- if .Values.redis.tls.enabled }}
- --redis-ca-file=/etc/lockedcron/redis-tls/ca.crt
{{- end }}
{{- else if .Values.externalRedis.tls.existingSecret }}
- --redis-ca-file=/etc/lockedcron/redis-tls/ca.crt
{{- if .Values.externalRedis.tls.clientCertificate }}
- --redis-cert-file=/etc/lockedcron/redis-tls/tls.crt
- --redis-key-file=/etc/lockedcron/redis-tls/tls.key
{{- end }}
{{- end }}
{{- end }}
{{- with .Values.watchNamespaces }}
- --watch-namespaces={{ join "," . }}
{{- end }}
{{- with .Values.lock.sharedMutexNamespaces }}
- --shared-mutex-namespaces={{ join "," . }}
{{- end }}
{{- with include "lockedcron.clusterId" . }}
- --cluster-id={{ . }}
{{- end }}
{{- with (.Values.fleet).cluster }}
- --fleet-cluster={{ . }}
- --fleet-votes=/etc/lockedcron/fleet/kubeconfig
{{- end }}
{{- with .Values.keepFailedLogs }}
- --keep-failed-logs={{ . }}
{{- end }}
{{- if .Values.takeoverByLabel }}
- --takeover-by-label=true
{{- end }}
- --log-level={{ .Values.log.level }}
- --log-format={{ .Values.log.format }}
- --bind-address=:{{ .Values.service.port }}
{{- with .Values.extraArgs }}
{{ toYaml . }}
{{- end }}
{{- end -}}

{{- define "lockedcron.settingsMounts" -}}
{{- if eq .Values.lock.backend "redis" -}}
{{- if include "lockedcron.redisSecret" . }}
- name: redis-password
  mountPath: /etc/lockedcron/redis
  readOnly: true
{{- end }}
{{- if or (and .Values.redis.enabled .Values.redis.tls.enabled) (and (not .Values.redis.enabled) .Values.externalRedis.tls.existingSecret) }}
- name: redis-tls
  mountPath: /etc/lockedcron/redis-tls
  readOnly: true
{{- end }}
{{- if or .Values.externalRedis.configSecret (include "lockedcron.redisNodes" .) }}
- name: redis-config
  mountPath: /etc/lockedcron/redis-config
  readOnly: true
{{- end }}
{{- end }}
{{- if (.Values.fleet).cluster }}
- name: fleet
  mountPath: /etc/lockedcron/fleet
  readOnly: true
{{- end }}
{{- end -}}

{{- define "lockedcron.settingsVolumes" -}}
{{- if eq .Values.lock.backend "redis" -}}
{{- with include "lockedcron.redisSecret" . }}
- name: redis-password
  secret:
    secretName: {{ . }}
    items:
      - key: {{ ternary "password" $.Values.externalRedis.passwordKey $.Values.redis.enabled }}
        path: password
      {{- if and $.Values.externalRedis.sentinelPasswordKey (include "lockedcron.redisNodes" $) }}
      - key: {{ $.Values.externalRedis.sentinelPasswordKey | quote }}
        path: sentinel-password
      {{- end }}
{{- end }}
{{- if include "lockedcron.redisNodes" . }}
- name: redis-config
  configMap:
    name: {{ include "lockedcron.redisNodesName" . }}
{{- end }}
{{- with .Values.externalRedis.configSecret }}
- name: redis-config
  secret:
    secretName: {{ . }}
{{- end }}
{{- if .Values.redis.enabled }}
{{- if .Values.redis.tls.enabled }}
- name: redis-tls
  secret:
    secretName: {{ include "lockedcron.redisTlsSecret" . }}
    items:
      - key: ca.crt
        path: ca.crt
{{- end }}
{{- else }}
{{- with .Values.externalRedis.tls }}
{{- if .existingSecret }}
- name: redis-tls
  secret:
    secretName: {{ .existingSecret }}
    items:
      - key: {{ .caKey }}
        path: ca.crt
      {{- if .clientCertificate }}
      - key: tls.crt
        path: tls.crt
      - key: tls.key
        path: tls.key
      {{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- if (.Values.fleet).cluster }}
- name: fleet
  secret:
    # Not optional: when a person deletes the Secret, running pods keep the file.
    secretName: lockedcron-fleet
    items:
      - key: kubeconfig
        path: kubeconfig
{{- end }}
{{- end -}}
