{{- $full := include "lockedcron.fullname" . -}}
{{- $o := dict "root" . "component" "operator" "name" $full -}}
{{- $m := .Values.monitoring -}}
{{- if include "lockedcron.wanted" (dict "root" . "enabled" (ternary $m.serviceMonitor.enabled false .Values.service.enabled) "kind" "monitoring.coreos.com/v1/ServiceMonitor") }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "lockedcron.metadata" (merge (dict "labels" $m.serviceMonitor.labels) $o) | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "lockedcron.selector" $o | nindent 6 }}
  endpoints:
    - port: metrics
      interval: {{ $m.serviceMonitor.interval }}
{{- end }}
{{- if include "lockedcron.wanted" (dict "root" . "enabled" $m.podMonitor.enabled "kind" "monitoring.coreos.com/v1/PodMonitor") }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  {{- include "lockedcron.metadata" (merge (dict "labels" $m.podMonitor.labels) $o) | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "lockedcron.selector" $o | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
      interval: {{ $m.podMonitor.interval }}
{{- end }}
{{- if include "lockedcron.wanted" (dict "root" . "enabled" $m.prometheusRule.enabled "kind" "monitoring.coreos.com/v1/PrometheusRule") }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "lockedcron.metadata" (merge (dict "labels" $m.prometheusRule.labels) $o) | nindent 2 }}
spec:
  {{- $alerts := .Files.Get "files/alerts.yaml" }}
  {{- with $m.prometheusRule.runbookUrl }}
  {{- $alerts = regexReplaceAll "runbook(_url)?: \\S*docs/on-call[.]md" $alerts (printf "runbook_url: %s" .) }}
  {{- end }}
  {{- with ternary $m.prometheusRule.ticksMissedSeverity "none" (hasKey $m.prometheusRule "ticksMissedSeverity") }}
  {{- $alerts | replace "{severity: none}" (printf "{severity: %q}" .) | nindent 2 }}
  {{- else }}
  {{- $alerts | splitList "  # Deprecated." | first | nindent 2 }}
  {{- end }}
{{- end }}
{{- if $m.dashboards.enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "lockedcron.metadata" (merge (dict "name" (printf "%s-dashboard" $full) "labels" $m.dashboards.labels) $o) | nindent 2 }}
data:
  lockedcron.json: {{ .Files.Get "files/dashboard.json" | quote }}
{{- end }}
