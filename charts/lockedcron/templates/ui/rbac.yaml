{{- if (.Values.ui).enabled }}
{{- $ui := .Values.ui }}
{{- $o := dict "root" . "component" "ui" "name" (printf "%s-ui" (include "lockedcron.fullname" .)) }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "lockedcron.metadata" $o | nindent 2 }}
{{- if and .Values.rbac.create $ui.groups }}
{{- $full := include "lockedcron.fullname" . }}
{{- $everywhere := merge (dict "cluster" true) $o }}
{{- $groups := list }}
{{- $bindings := dict }}
{{- range $group := $ui.groups }}
{{- $name := print "lockedcron:" .name }}
{{- $groups = append $groups $name }}
{{- if .role }}
{{- range .namespaces }}
{{- $key := print $group.role "/" . }}
{{- $_ := set $bindings $key (append (dig $key (list) $bindings) $name) }}
{{- end }}
{{- end }}
{{- end }}
---
# The account has no other right. The prefix keeps a group of the provider from being one of the cluster, such as system:masters.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  {{- include "lockedcron.metadata" $everywhere | nindent 2 }}
rules:
  - apiGroups: [""]
    resources: [users]
    resourceNames: ["lockedcron:ui"]
    verbs: [impersonate]
  - apiGroups: [""]
    resources: [groups]
    resourceNames: {{ uniq $groups | toJson }}
    verbs: [impersonate]
  - apiGroups: [authentication.k8s.io]
    resources: [userextras/lockedcron.io/person]
    verbs: [impersonate]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  {{- include "lockedcron.metadata" $everywhere | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $o.name }}
subjects:
  - {{ dict "kind" "ServiceAccount" "name" $o.name "namespace" .Release.Namespace | toJson }}
---
# Less than the built-in role view, which also reads ConfigMaps.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  {{- include "lockedcron.metadata" (merge (dict "name" (printf "%s-read" $full)) $everywhere) | nindent 2 }}
rules:
  {{- include "lockedcron.readRules" . | nindent 2 }}
{{- range $key, $names := $bindings }}
{{- $isEverywhere := eq (base $key) "*" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ ternary "ClusterRoleBinding" "RoleBinding" $isEverywhere }}
metadata:
  {{- $own := dict "name" (printf "%s-%s" $o.name (dir $key)) "cluster" $isEverywhere "namespace" (base $key | quote) "annotations" (dict "argocd.argoproj.io/sync-wave" "1") }}
  {{- include "lockedcron.metadata" (merge $own $o) | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $full }}-{{ dir $key }}
subjects:
  {{- range uniq $names }}
  - {{ dict "apiGroup" "rbac.authorization.k8s.io" "kind" "Group" "name" . | toJson }}
  {{- end }}
{{- end }}
{{- end }}
{{- end }}
