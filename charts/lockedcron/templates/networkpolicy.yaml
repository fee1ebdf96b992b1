{{- /* Nothing restricts what goes out: the addresses of the API server, of DNS and of a proxy differ between clusters. */}}
{{- if .Values.networkPolicy.enabled -}}
{{- with .Values.networkPolicy.metricsFrom }}
{{- $o := dict "root" $ "component" "operator" "name" (include "lockedcron.fullname" $) }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "lockedcron.metadata" $o | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "lockedcron.selector" $o | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: metrics
      from:
        {{- toYaml . | nindent 8 }}
---
{{- end }}
{{- if .Values.redis.enabled }}
{{- $o := dict "root" . "component" "redis" "name" (include "lockedcron.redisName" .) }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "lockedcron.metadata" $o | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "lockedcron.selector" $o | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        {{- range $component := list "operator" "check" }}
        - podSelector:
            matchLabels:
              {{- include "lockedcron.selector" (dict "root" $ "component" $component) | nindent 14 }}
        {{- end }}
    {{- with .Values.networkPolicy.redisFrom }}
    - ports:
        - port: redis
      from:
        {{- toYaml . | nindent 8 }}
    {{- end }}
    {{- if .Values.redis.exporter.enabled }}
    - ports:
        - port: metrics
      {{- with .Values.networkPolicy.metricsFrom }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- end }}
{{- end }}
{{- end }}
