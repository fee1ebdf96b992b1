{{- /* Nothing restricts what goes out: the addresses of the API server, of DNS and of a proxy differ between clusters. */}}
{{- if .Values.networkPolicy.enabled -}}
{{- $readers := include "lockedcron.metricsReaders" . }}
{{- $found := list }}
{{- range splitList "," $readers | compact }}
{{- $found = append $found (dict "namespaceSelector" (dict "matchLabels" (dict "kubernetes.io/metadata.name" .))) }}
{{- end }}
{{- if $found }}{{ $found = append $found (dict "podSelector" dict) }}{{ end }}
{{- if or $found .Values.networkPolicy.metricsFrom }}
{{- $o := dict "root" . "component" "operator" "name" (include "lockedcron.fullname" .) }}
{{- with $readers }}{{ $_ := set $o "annotations" (dict "lockedcron.io/metrics-readers" .) }}{{ end }}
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
    {{- with $found }}
    {{- /* It names no port, because a service mesh uses others. */}}
    - from:
        {{- toYaml . | nindent 8 }}
        {{- if $.Capabilities.APIVersions.Has "networking.istio.io/v1" }}
        # In Istio's ambient mode, the probes of the kubelet come from these addresses.
        - ipBlock: {cidr: 169.254.7.127/32}
        - ipBlock: {cidr: "fd16:9254:7127:1337:ffff:ffff:ffff:ffff/128"}
        {{- end }}
    {{- end }}
    {{- with .Values.networkPolicy.metricsFrom }}
    - ports:
        - port: metrics
      from:
        {{- toYaml . | nindent 8 }}
    {{- end }}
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
      {{- with concat $found (default (list) .Values.networkPolicy.metricsFrom) }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- end }}
{{- end }}
{{- end }}
