{{/* The paragraphs of NOTES.txt about what the chart has found in the cluster. `make install` prints them too, by their first words. */}}

{{- define "lockedcron.prometheusNotes" -}}
{{- $found := include "lockedcron.prometheus" . | fromJson -}}
Prometheus:
{{- if not $found.parts }} the chart has created no monitor and no alerts. If you install the Prometheus operator later, run helm upgrade.
{{- else if not $found.hasLooked }} the chart could not look which labels it selects.
{{- end }}
{{- $isLost := false }}
{{- range $part, $result := $found.parts }}
  {{- $labels := list }}
  {{- range $key, $value := .added }}{{ $labels = append $labels (print $key "=" $value) }}{{ end }}
  {{- $titles := list }}
  {{- range .selecting }}{{ $titles = append $titles .title }}{{ end }}
  {{- if not $found.hasLooked }}
  The {{ title $part }} has {{ with $labels }}the usual label of kube-prometheus-stack, {{ first . }}{{ else }}your labels{{ end }}.
  {{- else if $titles }}
  The {{ title $part }} is selected by {{ join " and " $titles }}.{{ with $labels }} The chart has added {{ join ", " . }} for that.{{ end }}
  {{- else }}
  {{- $isLost = true }}
  WARNING: no Prometheus selects the {{ title $part }}, so {{ ternary "no alert fires" "the metrics are not read" (eq $part "prometheusRule") }}.
  {{- end }}
{{- end }}
{{- if and $isLost $found.isOpenShift }}
  On OpenShift, turn on user workload monitoring: see docs/monitoring.md#openshift.
{{- else if and $found.parts (or $isLost (not $found.hasLooked)) }}
  This command says what a Prometheus of the cluster needs. If you install one later, run helm upgrade.
    lockedcron check --prometheus {{ include "lockedcron.fullname" . }} --namespace {{ .Release.Namespace }}
{{- end }}
{{- end -}}

{{- define "lockedcron.metricsNotes" -}}
{{- $readers := include "lockedcron.metricsReaders" . | splitList "," | compact -}}
{{- $given := .Values.networkPolicy.metricsFrom -}}
{{- $option := `--set-json 'networkPolicy.metricsFrom=[{"namespaceSelector":{"matchLabels":{"kubernetes.io/metadata.name":"NAMESPACE"}}}]'` -}}
Metrics: they name all jobs.
{{- if not .Values.networkPolicy.enabled }} The chart does not limit who reads them.
{{- else if $readers }} Only the pods in {{ append $readers .Release.Namespace | uniq | join " and " }} may read them
  {{- if $given }}, and those of networkPolicy.metricsFrom. Add any other scraper to that list.
  {{- else }}. To add another scraper, upgrade with:
  {{ $option }}
  {{- end }}
{{- else if $given }} Only the pods of networkPolicy.metricsFrom may read them.
{{- else }} Any pod may read them. To admit only your scrapers, list each of them in an upgrade:
  {{ $option }}
{{- end }}
{{- end -}}
