{{/* Name of the chart's objects; at most 40 characters, for what is put behind it. */}}
{{- define "lockedcron.fullname" -}}
{{- $name := default .Chart.Name .Values.nameOverride -}}
{{- if .Values.fullnameOverride -}}
{{- .Values.fullnameOverride | trunc 40 | trimSuffix "-" -}}
{{- else if contains $name .Release.Name -}}
{{- .Release.Name | trunc 40 | trimSuffix "-" -}}
{{- else -}}
{{- printf "%s-%s" .Release.Name $name | trunc 40 | trimSuffix "-" -}}
{{- end -}}
{{- end -}}

{{- define "lockedcron.redisName" -}}
{{ include "lockedcron.fullname" . }}-redis
{{- end -}}

{{- define "lockedcron.serviceAccount" -}}
{{- if .Values.serviceAccount.create -}}
{{- default (include "lockedcron.fullname" .) .Values.serviceAccount.name -}}
{{- else -}}
{{- default "default" .Values.serviceAccount.name -}}
{{- end -}}
{{- end -}}

{{/* Labels that never change: selectors are immutable. Call with (dict "root" . "component" NAME). */}}
{{- define "lockedcron.selector" -}}
app.kubernetes.io/name: {{ include "lockedcron.appName" .root }}
app.kubernetes.io/instance: {{ .root.Release.Name }}
app.kubernetes.io/component: {{ .component }}
{{- end -}}

{{/*
Of pods: without what changes at each version of the chart, or every upgrade would restart all of them.
A key stands once. The selector wins over `labels`, and those win over commonLabels.
*/}}
{{- define "lockedcron.podLabels" -}}
{{- $selector := include "lockedcron.selector" . | fromYaml -}}
{{ mergeOverwrite (dict "app.kubernetes.io/part-of" "lockedcron") (default (dict) .root.Values.commonLabels) (default (dict) .labels) $selector | toYaml }}
{{- end -}}

{{- define "lockedcron.labels" -}}
{{- $chart := printf "%s-%s" .root.Chart.Name .root.Chart.Version | replace "+" "_" -}}
{{- $release := dict "app.kubernetes.io/version" .root.Chart.AppVersion "app.kubernetes.io/managed-by" .root.Release.Service "helm.sh/chart" $chart -}}
{{ mergeOverwrite (include "lockedcron.podLabels" . | fromYaml) $release (default (dict) .labels) | toYaml }}
{{- end -}}

{{/* name, labels and annotations. Call with (dict "root" . "component" NAME "name" NAME "annotations" DICT "cluster" BOOL). */}}
{{- define "lockedcron.metadata" -}}
name: {{ .name }}
{{- if not .cluster }}
namespace: {{ default .root.Release.Namespace .namespace }}
{{- end }}
labels:
  {{- include "lockedcron.labels" . | nindent 2 }}
{{- with merge (dict) (default (dict) .annotations) .root.Values.commonAnnotations }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{/*
Call with (dict "root" . "image" IMAGE "registry" DEFAULT). A repository may begin with a host, and then needs no default.
A registry that is set goes before another host, because a mirror has such paths.
*/}}
{{- define "lockedcron.image" -}}
{{- if or (contains "://" .image.repository) (and (regexMatch ":[^/]*$" .image.repository) (not .image.digest)) -}}
{{- fail (printf "the image repository %q has a scheme or a tag. Write only host and path, and the tag as the value tag beside it" .image.repository) -}}
{{- end -}}
{{- $hasHost := regexMatch "^(localhost|[^/]*[.:][^/]*)/" .image.repository -}}
{{- $registry := coalesce .image.registry .root.Values.global.imageRegistry (ternary "" .registry $hasHost) | default "" -}}
{{- $prefix := ternary "" (printf "%s/" $registry) (or (empty $registry) (and $hasHost (hasPrefix (printf "%s/" $registry) .image.repository))) -}}
{{- $version := ternary (printf "@%s" .image.digest) (printf ":%s" (default .root.Chart.AppVersion .image.tag)) (ne .image.digest "") -}}
{{- printf "%s%s%s" $prefix .image.repository $version -}}
{{- end -}}

{{/* Only the chart of a release has a home, and an image in a registry. Otherwise, the default name could belong to a stranger. */}}
{{- define "lockedcron.operatorImage" -}}
{{- $unpublished := and (not .Chart.Home) (eq .Values.image.repository "lockedcron/lockedcron") -}}
{{ include "lockedcron.image" (dict "root" . "image" .Values.image "registry" (ternary "localhost" "ghcr.io" $unpublished)) }}
{{- end -}}

{{/* podAnnotations for the pods that must end: without those that ask for a sidecar, which would keep them running, and those about a container of the operator. */}}
{{- define "lockedcron.jobAnnotations" -}}
{{- $kept := dict -}}
{{- range $key, $value := .Values.podAnnotations -}}
{{- $wantsSidecar := and (regexMatch "(inject|/enabled)$" $key) (not (has (toString $value) (list "false" "disabled"))) -}}
{{- if not (or $wantsSidecar (regexMatch "^container[.]|/default-container$|^ad[.]datadoghq[.]com/operator[.]" $key)) -}}
{{- $_ := set $kept $key $value -}}
{{- end -}}
{{- end -}}
{{- with $kept }}{{ toYaml . }}{{ end -}}
{{- end -}}

{{/*
Annotations of a pod with an emptyDir that may be lost. cluster-autoscaler keeps the node of a pod that does not list each such volume.
Call with (dict "annotations" DICT "volume" NAME).
*/}}
{{- define "lockedcron.evictable" -}}
{{- $key := "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes" -}}
{{- $all := deepCopy (default (dict) .annotations) -}}
{{- $volumes := append (splitList "," (get $all $key)) .volume | compact | uniq -}}
{{- set $all $key (join "," $volumes) | toYaml -}}
{{- end -}}

{{/* A Kubernetes quantity, such as 0.5Gi, 200M or 2e8, in bytes. */}}
{{- define "lockedcron.bytes" -}}
{{- $units := dict "" 1 "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "E" 1e18 "Ki" 0x1p10 "Mi" 0x1p20 "Gi" 0x1p30 "Ti" 0x1p40 "Pi" 0x1p50 "Ei" 0x1p60 -}}
{{- $unit := regexFind "[A-Za-z]*$" (toString .) -}}
{{- mulf (trimSuffix $unit (toString .)) (get $units $unit) -}}
{{- end -}}

{{/*
The API server refuses a request above the limit, so the default memory request gives way to a lower limit. Any other request is the
user's, and stays. Call with (dict "resources" DICT "defaultRequest" QUANTITY), with the quantity of values.yaml.
*/}}
{{- define "lockedcron.resources" -}}
{{- $all := deepCopy .resources -}}
{{- $limit := ($all.limits).memory -}}
{{- if and $limit (eq (toString ($all.requests).memory) .defaultRequest) -}}
{{- if lt (include "lockedcron.bytes" $limit | float64) (include "lockedcron.bytes" .defaultRequest | float64) -}}
{{- $_ := set $all.requests "memory" $limit -}}
{{- end -}}
{{- end -}}
{{- toYaml $all -}}
{{- end -}}

{{- define "lockedcron.pullSecrets" -}}
{{- $names := list -}}
{{- range concat (default (list) .Values.global.imagePullSecrets) .Values.imagePullSecrets -}}
{{- $names = append $names (ternary . (dict "name" .) (kindIs "map" .)) -}}
{{- end -}}
{{- with $names }}
imagePullSecrets:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{/* Whether something is wanted that is `auto`, true or false. Call with (dict "root" . "enabled" VALUE "kind" GVK). */}}
{{- define "lockedcron.wanted" -}}
{{- if eq (toString .enabled) "auto" -}}
{{- if .root.Capabilities.APIVersions.Has .kind }}yes{{ end -}}
{{- else if eq (toString .enabled) "true" }}yes{{ end -}}
{{- end -}}

{{/* Whether the chart installs cluster-wide objects. Otherwise its administrator may have rights only in some namespaces. */}}
{{- define "lockedcron.ownsCluster" -}}
{{- if or .Values.crds.install (and .Values.rbac.create (not .Values.watchNamespaces)) }}yes{{ end -}}
{{- end -}}

{{/* Pods of one kind away from one another, and spread over zones; both only where possible. */}}
{{- define "lockedcron.placement" -}}
{{- $labels := include "lockedcron.selector" . -}}
{{- with .values.affinity }}
affinity:
  {{- toYaml . | nindent 2 }}
{{- else }}
affinity:
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        podAffinityTerm:
          topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels:
              {{- $labels | nindent 14 }}
{{- end }}
{{- with .values.topologySpreadConstraints }}
topologySpreadConstraints:
  {{- toYaml . | nindent 2 }}
{{- else }}
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      matchLabels:
        {{- $labels | nindent 8 }}
{{- end }}
{{- with .values.nodeSelector }}
nodeSelector:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .values.tolerations }}
tolerations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .values.priorityClassName }}
priorityClassName: {{ . }}
{{- end }}
{{- end -}}

{{/* Whether the chart installs admission policies. With --reuse-values, a release from before this value does not have it. */}}
{{- define "lockedcron.hasPolicies" -}}
{{- $wish := toString (dig "admissionPolicy" "enabled" "auto" .Values.AsMap) -}}
{{- if or (eq $wish "true") (and (eq $wish "auto") (include "lockedcron.ownsCluster" .)) }}yes{{ end -}}
{{- end -}}

{{/* Without its policy, the role operate could edit. */}}
{{- define "lockedcron.hasOperateRole" -}}
{{- $wish := toString (dig "rbac" "operate" "auto" .Values.AsMap) -}}
{{- $isWanted := or (eq $wish "true") (and (eq $wish "auto") .Values.rbac.create .Values.rbac.aggregate) -}}
{{- if and $isWanted (include "lockedcron.hasPolicies" .) }}yes{{ end -}}
{{- end -}}
