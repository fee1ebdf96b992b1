{{/* What the schema cannot check, or cannot explain. Each message says what to set instead. */}}
{{- define "lockedcron.checks" -}}
{{- $v := .Values -}}
{{- if ($v.ui).enabled }}{{ include "lockedcron.uiChecks" . }}{{ end -}}
{{- if and (eq (toString $v.rbac.operate) "true") (not (include "lockedcron.hasPolicies" .)) -}}
{{- fail "rbac.operate: true needs the policy that limits the role. Set admissionPolicy.enabled: true" -}}
{{- end -}}
{{- $external := or $v.externalRedis.nodes $v.externalRedis.configSecret -}}
{{- if and $v.externalRedis.nodes $v.externalRedis.configSecret -}}
{{- fail "externalRedis.nodes and externalRedis.configSecret are both set. Leave one of them empty, because the Secret lists all nodes" -}}
{{- end -}}
{{- if and $v.redis.enabled $v.externalRedis.configSecret -}}
{{- fail "redis.enabled and externalRedis.configSecret are both set. To use your own Redis nodes, set redis.enabled: false. To use those of the chart, leave externalRedis.configSecret empty" -}}
{{- end -}}
{{- if and $v.redis.enabled $v.externalRedis.nodes -}}
{{- fail "redis.enabled and externalRedis.nodes are both set. To use your own Redis nodes, set redis.enabled: false. To use those of the chart, leave externalRedis.nodes empty" -}}
{{- end -}}
{{- if and $v.takeoverByLabel (eq (toString $v.rbac.takeover) "false") -}}
{{- fail "takeoverByLabel: true needs the permissions for CronJobs. Set rbac.takeover: true, or takeoverByLabel: false" -}}
{{- end -}}
{{- if eq $v.lock.backend "kubernetes" -}}
{{- if or $v.redis.enabled $external -}}
{{- fail "lock.backend: kubernetes uses no Redis. Set redis.enabled: false, and leave externalRedis.nodes and externalRedis.configSecret empty. To use Redis, set lock.backend: redis" -}}
{{- end -}}
{{- else if not (or $v.redis.enabled $external) -}}
{{- fail "lock.backend: redis needs Redis nodes. Set redis.enabled: true, or list your own nodes in externalRedis. To use no Redis, set lock.backend: kubernetes" -}}
{{- end -}}
{{- if eq (len $v.externalRedis.nodes) 2 -}}
{{- fail "externalRedis.nodes has two addresses, so no node may fail. Set 3 or 5 addresses, or 1" -}}
{{- end -}}
{{- if ne (len (uniq $v.externalRedis.nodes)) (len $v.externalRedis.nodes) -}}
{{- fail "externalRedis.nodes has the same address more than once. Each must be a different Redis server" -}}
{{- end -}}
{{- range $list, $nodes := pick $v.externalRedis "nodes" "previousNodes" -}}
{{- $names := list -}}
{{- range $i, $node := $nodes -}}
{{- if kindIs "map" $node -}}
{{- $name := default $node.masterName $node.name -}}
{{- if $v.externalRedis.configSecret -}}
{{- fail (printf "externalRedis.%s[%d] is the Sentinel group %q, and externalRedis.configSecret is set. Move the group into the file of that Secret" $list $i $name) -}}
{{- end -}}
{{- if or (pick $node "password" "sentinelPassword") (contains "@" (join "" $node.sentinels)) -}}
{{- fail (printf "externalRedis.%s[%d] has a password. Put it into a Secret, and set externalRedis.existingSecret. For the sentinels, also set externalRedis.sentinelPasswordKey" $list $i) -}}
{{- end -}}
{{- range $node.sentinels -}}
{{- if not (regexMatch "^rediss?://[^ ,/]+/?$" .) -}}
{{- fail (printf "externalRedis.%s[%d].sentinels has %q. Write each address like redis://sentinel-0:26379, or with rediss:// for TLS" $list $i .) -}}
{{- end -}}
{{- end -}}
{{- if has $name $names -}}
{{- fail (printf "externalRedis.%s[%d] has the name %q, like another Sentinel group. Give each group its own name, such as name: zone-b" $list $i $name) -}}
{{- end -}}
{{- $names = append $names $name -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- if and $v.externalRedis.sentinelPasswordKey (not $v.externalRedis.existingSecret) -}}
{{- fail (printf "externalRedis.sentinelPasswordKey is %q, but no Secret is named. Set externalRedis.existingSecret" $v.externalRedis.sentinelPasswordKey) -}}
{{- end -}}
{{- if and $v.redis.enabled (eq (int $v.redis.previousNodes) (int $v.redis.nodes)) -}}
{{- fail "redis.previousNodes and redis.nodes are the same. Set redis.previousNodes to the number before the change, or to 0" -}}
{{- end -}}
{{- if and $v.redis.tls.issuerRef $v.redis.tls.existingSecret -}}
{{- fail "redis.tls.issuerRef and redis.tls.existingSecret are both set. Leave one of them empty. With an issuer, cert-manager creates the Secret" -}}
{{- end -}}
{{- if and $external $v.watchNamespaces (not $v.clusterId) -}}
{{- fail "clusterId is needed with externalRedis and watchNamespaces. It keeps clusters apart that share Redis nodes. Set a name such as clusterId: prod-eu-1" -}}
{{- end -}}
{{- with ($v.fleet).cluster -}}
{{- if not (regexMatch "^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$" .) -}}
{{- fail (printf "fleet.cluster %q is not a valid name. Use up to 63 lower-case letters, digits and dashes, such as eu-1" .) -}}
{{- end -}}
{{- end -}}
{{- if and (ne (toString $v.monitoring.serviceMonitor.enabled) "false") (ne (toString $v.monitoring.serviceMonitor.enabled) "auto") (not $v.service.enabled) -}}
{{- fail "monitoring.serviceMonitor.enabled needs service.enabled: true. Without the Service, set monitoring.podMonitor.enabled: true instead" -}}
{{- end -}}
{{- end -}}
