{{- $full := include "lockedcron.fullname" . -}}
{{- $o := dict "root" . "component" "operator" "name" $full -}}
{{- $m := .Values.monitoring -}}
{{- $parts := (include "lockedcron.prometheus" . | fromJson).parts -}}
{{- $serviceMonitor := $parts.serviceMonitor -}}
{{- $podMonitor := $parts.podMonitor -}}
{{- if $serviceMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "lockedcron.metadata" (merge (dict "labels" $serviceMonitor.labels) $o) | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "lockedcron.selector" $o | nindent 6 }}
  endpoints:
    - port: metrics
      interval: {{ $m.serviceMonitor.interval }}
{{- end }}
{{- if $podMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  {{- include "lockedcron.metadata" (merge (dict "labels" $podMonitor.labels) $o) | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "lockedcron.selector" $o | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
      interval: {{ $m.podMonitor.interval }}
{{- end }}
{{- if $parts.prometheusRule }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "lockedcron.metadata" (merge (dict "labels" $parts.prometheusRule.labels) $o) | nindent 2 }}
spec:
  {{- $alerts := .Files.Get "files/alerts.yaml" }}
  {{- /* The monitors of the chart give each series the labels namespace and pod. So the alert needs no memory of this installation, and ends with it. */}}
  {{- if or $serviceMonitor $podMonitor }}
  {{- $own := printf `lockedcron_replicas_live{namespace=%q, pod=~"%s-[^-]+-[^-]{5}"}` .Release.Namespace $full }}
  {{- $none := printf "absent(%s > 0 unless on (namespace, pod) abs(lockedcron_clock_skew_seconds) > 30)" $own }}
  {{- $named := printf `label_replace(label_replace(%s, "namespace", %q, "", ""), "operator", %q, "", "")` $none .Release.Namespace $full }}
  {{- $alerts = regexReplaceAll `(?s)(alert: LockedCronNoReplica\s+expr: \|\s+).*?(\s+for:)` $alerts (printf "${1}%s${2}" $named) }}
  {{- end }}
  {{- with $m.prometheusRule.runbookUrl }}
  {{- $alerts = regexReplaceAll "runbook(_url)?: \\S*docs/on-call[.]md" $alerts (printf "runbook_url: %s" .) }}
  {{- end }}
  {{- /* Each alert about one job names it in its summary. */}}
  {{- if (.Values.ui).enabled }}
  {{- $link := print (trimSuffix "/" .Values.ui.url) "/#/jobs/{{ $$labels.job_namespace }}/{{ $$labels.lockedcronjob }}" }}
  {{- $alerts = regexReplaceAll `(?m)^( +)summary: .*labels\.lockedcronjob.*$` $alerts (printf "${0}\n${1}dashboard_url: %q" $link) }}
  {{- end }}
  {{- $alerts | nindent 2 }}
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
