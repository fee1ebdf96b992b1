{{/* Label selectors of Kubernetes. Call each template with (dict "selector" SELECTOR "labels" DICT). */}}

{{/* As JSON: the list of all requirements, each in the form of matchExpressions. */}}
{{- define "lockedcron.requirements" -}}
{{- $all := default (list) .selector.matchExpressions -}}
{{- range $key, $value := .selector.matchLabels -}}
  {{- $all = append $all (dict "key" $key "operator" "In" "values" (list $value)) -}}
{{- end -}}
{{- toJson $all -}}
{{- end -}}

{{/* Whether the selector matches the labels. With "key", only what it asks of that label counts. */}}
{{- define "lockedcron.matches" -}}
{{- $matches := true -}}
{{- range include "lockedcron.requirements" . | fromJsonArray -}}
  {{- $isThere := hasKey $.labels .key -}}
  {{- $isListed := and $isThere (has (get $.labels .key) (default (list) .values)) -}}
  {{- $holds := get (dict "In" $isListed "NotIn" (not $isListed) "Exists" $isThere "DoesNotExist" (not $isThere)) .operator -}}
  {{- if and (eq .key (default .key $.key)) (not $holds) }}{{ $matches = false }}{{ end -}}
{{- end -}}
{{- if $matches }}yes{{ end -}}
{{- end -}}

{{/* As JSON: a value for each label that the selector misses, where one fits. The labels in "fixed" keep their values. */}}
{{- define "lockedcron.missingLabels" -}}
{{- $added := dict -}}
{{- range $one := include "lockedcron.requirements" . | fromJsonArray -}}
  {{- $values := get (dict "In" $one.values "Exists" (list "true")) $one.operator | default (list) -}}
  {{- range $value := $values -}}
    {{- $asked := dict "selector" $.selector "key" $one.key -}}
    {{- $isOpen := not (or (hasKey $.fixed $one.key) (hasKey $added $one.key) (include "lockedcron.matches" (set $asked "labels" $.labels))) -}}
    {{- if and $isOpen (include "lockedcron.matches" (set $asked "labels" (dict $one.key $value))) -}}
      {{- $_ := set $added $one.key $value -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- toJson $added -}}
{{- end -}}
