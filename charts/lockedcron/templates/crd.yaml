{{- if .Values.crds.install }}
{{- range $file, $content := .Files.Glob "files/crds/*.yaml" }}
---
{{- $text := toString $content }}
{{- /* The files have the annotations that keep a CRD from Flux and Argo CD. `keep` adds that of Helm, or removes all. */}}
{{ regexReplaceAll "(?m)^ annotations:\n(  .*\n)+" $text (ternary "${0}  helm.sh/resource-policy: keep\n" "" $.Values.crds.keep) }}
{{- end }}
{{- end }}
