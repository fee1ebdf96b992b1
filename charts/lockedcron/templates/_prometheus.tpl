{{/* The Prometheus operator ignores what no instance selects, without a word. These templates find the labels that one selects. */}}

{{/* The parts of the value `monitoring` whose objects the chart creates, with spaces between them. Monitors come first. */}}
{{- define "lockedcron.monitored" -}}
{{- $parts := list -}}
{{- range $part := list "serviceMonitor" "podMonitor" "prometheusRule" -}}
  {{- $enabled := and (or (ne $part "serviceMonitor") $.Values.service.enabled) (get $.Values.monitoring $part).enabled -}}
  {{- if include "lockedcron.wanted" (dict "root" $ "enabled" $enabled "kind" (print "monitoring.coreos.com/v1/" (title $part))) -}}
    {{- $parts = append $parts $part -}}
  {{- end -}}
{{- end -}}
{{- join " " $parts -}}
{{- end -}}

{{/*
Whether the chart lets `helm test` list the instances of all namespaces. Kubernetes lets an installer grant only what it may do itself,
so the chart may then look too. Otherwise it must not try: a forbidden `lookup` fails the whole installation.
*/}}
{{- define "lockedcron.readsPrometheus" -}}
{{- if and .Values.rbac.create (include "lockedcron.ownsCluster" .) (include "lockedcron.monitored" .) }}yes{{ end -}}
{{- end -}}

{{/*
As JSON, looked up once:
  hasLooked     false under `helm template` and Argo CD, and for an installer that may lack the permission
  isOpenShift   the cluster has OpenShift's own Prometheus
  parts         for each part of `monitoring` that the chart creates, the result of lockedcron.selection
  scrapers      the instances that read the metrics, or are meant to
*/}}
{{- define "lockedcron.prometheus" -}}
{{- if not (hasKey . "lockedcronPrometheus") -}}
{{- $found := dict "hasLooked" false "isOpenShift" false "parts" dict "scrapers" list -}}
{{- $instances := list -}}
{{- if include "lockedcron.readsPrometheus" . -}}
  {{- range $type := list "v1/Prometheus" "v1alpha1/PrometheusAgent" "v1/ThanosRuler" -}}
    {{- $gvk := print "monitoring.coreos.com/" $type -}}
    {{- $list := dict -}}
    {{- if $.Capabilities.APIVersions.Has $gvk }}{{ $list = lookup (dir $gvk) (base $gvk) "" "" }}{{ end -}}
    {{- if $list }}{{ $_ := set $found "hasLooked" true }}{{ end -}}
    {{- range $list.items -}}
      {{- $title := printf "%s %s/%s" (base $gvk) .metadata.namespace .metadata.name -}}
      {{- $instances = append $instances (dict "kind" (base $gvk) "title" $title "namespace" .metadata.namespace "spec" (default (dict) .spec)) -}}
      {{- if eq .metadata.namespace "openshift-monitoring" }}{{ $_ := set $found "isOpenShift" true }}{{ end -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- /* These are the labels that a namespace gets from --create-namespace, after the chart is rendered. */ -}}
{{- $home := dict "kubernetes.io/metadata.name" .Release.Namespace "name" .Release.Namespace -}}
{{- if $instances }}{{ $home = dig "metadata" "labels" $home (lookup "v1" "Namespace" "" .Release.Namespace) }}{{ end -}}
{{- range $part := include "lockedcron.monitored" . | splitList " " | compact -}}
  {{- $result := include "lockedcron.selection" (dict "root" $ "part" $part "instances" $instances "home" $home "scrapers" $found.scrapers) | fromJson -}}
  {{- $_ := set $found.parts $part $result -}}
  {{- if ne $part "prometheusRule" -}}
    {{- $_ := set $found "scrapers" (concat $found.scrapers (default $result.near $result.selecting) | uniq) -}}
  {{- end -}}
{{- end -}}
{{- $_ := set . "lockedcronPrometheus" (toJson $found) -}}
{{- end -}}
{{- .lockedcronPrometheus -}}
{{- end -}}

{{/*
Chooses the labels of one object. Only one instance gets its labels, because a team's own Prometheus should neither learn the names of
all jobs nor repeat each alert. As JSON:
  labels      the user's, and those that the chart adds
  added       only the latter
  selecting   the instances that select the object with these labels
  near        the instance that it suits best, if there is one
*/}}
{{- define "lockedcron.selection" -}}
{{- $root := .root -}}
{{- $isRule := eq .part "prometheusRule" -}}
{{- $field := ternary "rule" .part $isRule -}}
{{- $given := default (dict) (get $root.Values.monitoring .part).labels -}}
{{- $own := include "lockedcron.labels" (dict "root" $root "component" "operator" "labels" $given) | fromYaml -}}
{{- $fixed := merge (pick $own "app.kubernetes.io/managed-by") $given -}}
{{- $installed := dict -}}
{{- if and .instances ($root.Capabilities.APIVersions.Has (print "monitoring.coreos.com/v1/" (title .part))) -}}
  {{- $object := lookup "monitoring.coreos.com/v1" (title .part) $root.Release.Namespace (include "lockedcron.fullname" $root) -}}
  {{- $installed = dig "metadata" "labels" dict $object -}}
{{- end -}}

{{- $best := dict "rank" "" "added" dict "near" list -}}
{{- $watching := list -}}
{{- range $instance := .instances -}}
  {{- /* An empty selector matches everything. An absent one matches no object, and of the namespaces only the instance's own. */ -}}
  {{- $selector := get .spec (print $field "Selector") -}}
  {{- $ofNamespaces := get .spec (print $field "NamespaceSelector") -}}
  {{- $watches := eq .namespace $root.Release.Namespace -}}
  {{- if kindIs "map" $ofNamespaces }}{{ $watches = include "lockedcron.matches" (dict "selector" $ofNamespaces "labels" $.home) }}{{ end -}}
  {{- /* OpenShift's own Prometheus is only for Red Hat's components. */ -}}
  {{- if and (kindIs "map" $selector) (or $watches (ne .namespace "openshift-monitoring")) -}}
    {{- $named := dict "title" .title "namespace" .namespace "isOnHost" (default false .spec.hostNetwork) -}}
    {{- if $watches }}{{ $watching = append $watching (dict "selector" $selector "named" $named) }}{{ end -}}
    {{- $added := include "lockedcron.missingLabels" (dict "selector" $selector "labels" $own "fixed" $fixed) | fromJson -}}
    {{- $fits := include "lockedcron.matches" (dict "selector" $selector "labels" (mergeOverwrite (dict) $own $added)) -}}
    {{- $needsLabels := not (include "lockedcron.matches" (dict "selector" $selector "labels" dict)) -}}
    {{- $isChosen := and $needsLabels $fits (not $added) -}}
    {{- /* Rules in a Prometheus that lacks the metrics would only say that no replica runs. */ -}}
    {{- $hasBoth := ternary (or (eq .kind "ThanosRuler") (has $named $.scrapers)) (kindIs "map" .spec.ruleSelector) $isRule -}}
    {{- $wasChosen := and $needsLabels (include "lockedcron.matches" (dict "selector" $selector "labels" $installed)) -}}
    {{- $isStack := hasKey $added "release" -}}
    {{- /* The first difference decides. */ -}}
    {{- $rank := "" -}}
    {{- range list $fits $watches $isChosen $hasBoth $wasChosen $isStack (not $needsLabels) -}}
      {{- $rank = print $rank (ternary "0" "1" (empty .)) -}}
    {{- end -}}
    {{- if gt $rank $best.rank }}{{ $best = dict "rank" $rank "added" (ternary (dict) $added (empty $fits)) "near" (list $named) }}{{ end -}}
  {{- end -}}
{{- end -}}

{{- $added := $best.added -}}
{{- if not (or $best.near $given (hasKey $own "release")) }}{{ $added = dict "release" "kube-prometheus-stack" }}{{ end -}}
{{- $selecting := list -}}
{{- range $watching -}}
  {{- if include "lockedcron.matches" (dict "selector" .selector "labels" (mergeOverwrite (dict) $own $added)) -}}
    {{- $selecting = append $selecting .named -}}
  {{- end -}}
{{- end -}}
{{- dict "labels" (merge (dict) $added $given) "added" $added "selecting" $selecting "near" $best.near | toJson -}}
{{- end -}}

{{/*
The namespaces that may read the metrics beside the chart's own, with commas between them. Empty: the chart sets no limit by itself.
Only a first installation begins such a limit, because a later one could cut off a scraper. The policy remembers it for each upgrade.
*/}}
{{- define "lockedcron.metricsReaders" -}}
{{- if not (hasKey . "lockedcronReaders") -}}
{{- $readers := list -}}
{{- if .Values.networkPolicy.enabled -}}
  {{- $name := include "lockedcron.fullname" . -}}
  {{- $found := include "lockedcron.prometheus" . | fromJson -}}
  {{- $scraping := list -}}
  {{- $isOnHost := false -}}
  {{- range $found.scrapers -}}
    {{- $scraping = append $scraping .namespace | uniq -}}
    {{- $isOnHost = or $isOnHost .isOnHost -}}
  {{- end -}}
  {{- if and $found.isOpenShift (not $scraping) }}{{ $scraping = list "openshift-user-workload-monitoring" }}{{ end -}}
  {{- $policy := lookup "networking.k8s.io/v1" "NetworkPolicy" .Release.Namespace $name -}}
  {{- $readers = dig "metadata" "annotations" "lockedcron.io/metrics-readers" "" $policy | splitList "," | compact -}}
  {{- $isFirst := and .Release.IsInstall (not (lookup "apps/v1" "Deployment" .Release.Namespace $name)) -}}
  {{- /* No namespace selector matches a pod in the network of its node. */ -}}
  {{- $begins := and $isFirst (not .Values.networkPolicy.metricsFrom) (not $isOnHost) -}}
  {{- /* A Prometheus that has moved takes the permission along. One that is only added to the cluster gets none. */ -}}
  {{- $hasMoved := not (empty $readers) -}}
  {{- range $scraping }}{{ if has . $readers }}{{ $hasMoved = false }}{{ end }}{{ end -}}
  {{- if and $scraping (or $begins $hasMoved) }}{{ $readers = $scraping }}{{ end -}}
{{- end -}}
{{- $_ := set . "lockedcronReaders" (sortAlpha $readers | join ",") -}}
{{- end -}}
{{- .lockedcronReaders -}}
{{- end -}}
