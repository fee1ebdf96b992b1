{{- $full := include "lockedcron.fullname" . -}}
{{- $o := dict "root" . "component" "operator" "cluster" true "name" (printf "%s-operate" $full) -}}
{{- if include "lockedcron.hasPolicies" . }}
{{- $requester := merge (dict "name" (printf "%s-requester" $full)) $o }}
# Checks the user's name in each request that is bound to its LockedCronJob: see src/domain/requests/bound-request.ts.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  {{- include "lockedcron.metadata" $requester | nindent 2 }}
spec:
  {{- include "lockedcron.matchUpdates" . | nindent 2 }}
  variables:
    {{- include "lockedcron.changedAnnotations" . | nindent 4 }}
    - name: user
      expression: >-
        request.userInfo.username == 'lockedcron:ui' && has(request.userInfo.extra) && 'lockedcron.io/person' in request.userInfo.extra
        ? request.userInfo.extra['lockedcron.io/person'][0] : request.userInfo.username
    - name: forged
      expression: >-
        variables.changed.filter(k, k in variables.now &&
        (k.startsWith('lockedcron.io/trigger.') || k.startsWith('lockedcron.io/request.')) && k.endsWith('.' + dyn(oldObject).metadata.uid.substring(0, 18)) &&
        !variables.now[k].endsWith(',"user":' + strings.quote(variables.user) + '}'))
  validations:
    - expression: size(variables.forged) == 0
      messageExpression: >-
        'the annotation ' + variables.forged[0] + ' names another user than ' + variables.user + '. Leave it out'
      reason: Forbidden
---
{{ include "lockedcron.policyBinding" $requester }}
---
# Limits the patches of everybody who has the verb operate, and not update.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  {{- include "lockedcron.metadata" $o | nindent 2 }}
spec:
  {{- include "lockedcron.matchUpdates" . | nindent 2 }}
  matchConditions:
    - name: no-editor
      expression: "!authorizer.requestResource.check('update').allowed()"
    # A user without patch has lost the role while the request was under way.
    - name: operates
      expression: authorizer.requestResource.check('operate').allowed() || !authorizer.requestResource.check('patch').allowed()
  variables:
    {{- include "lockedcron.changedAnnotations" . | nindent 4 }}
    {{- $requests := "lockedcron[.]io/(trigger|trigger[.].+|trigger-by|request[.].+|backfill|backfill-by|stop|confirmed|resume|suspend-note)" }}
    - name: refused
      expression: >-
        variables.changed.filter(k, !k.matches('^{{ $requests }}$')).map(k, 'the annotation ' + k) +
        {{ include "lockedcron.changedKeys" (list "dyn(object).spec" "dyn(oldObject).spec") }}
        .filter(k, !(k in ['suspend', 'suspendUntil'])).map(k, 'spec.' + k) +
        {{ include "lockedcron.changedKeys" (list "dyn(object).metadata" "dyn(oldObject).metadata") }}
        .filter(k, !(k in ['annotations', 'generation', 'managedFields', 'resourceVersion'])).map(k, 'metadata.' + k)
    # The other fields that each tool owns by server-side apply. They decide what its next deploy removes.
    - name: applied
      expression: >-
        [dyn(object), dyn(oldObject)].map(o, o.metadata.?managedFields.orValue([]).filter(e, e.operation == 'Apply').map(e, [dyn(e.manager), dyn(
        e.?fieldsV1[?'f:spec'].orValue({}).filter(k, !(k in ['.', 'f:suspend', 'f:suspendUntil'])).map(k, dyn({k: e.fieldsV1['f:spec'][k]})) +
        e.?fieldsV1[?'f:metadata'].orValue({}).filter(k, k != 'f:annotations').map(k, dyn({k: e.fieldsV1['f:metadata'][k]})) +
        e.?fieldsV1[?'f:metadata'][?'f:annotations'].orValue({}).filter(k, !k.matches('^([.]|f:{{ $requests }})$')).map(k, dyn(k)))]))
  validations:
    - expression: size(variables.refused) == 0
      messageExpression: >-
        'your role may trigger, stop, retry, confirm, skip, backfill, cancel, suspend and resume, but not change ' + variables.refused[0] + '. Ask someone who may edit this LockedCronJob'
      reason: Forbidden
    - expression: >-
        [0, 1].all(i, variables.applied[i].all(a, a[1].all(field, variables.applied[1 - i].exists(b, a[0] == b[0] && field in b[1]))))
      message: your role may not change which tool owns a field (metadata.managedFields). Send a patch that has only your request
      reason: Forbidden
---
{{ include "lockedcron.policyBinding" $o }}
{{- end }}
{{- if include "lockedcron.hasOperateRole" . }}
---
# For people on call. Argo CD creates it after its policy, and removes it before.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  {{- include "lockedcron.metadata" (merge (dict "annotations" (dict "argocd.argoproj.io/sync-wave" "1")) $o) | nindent 2 }}
rules:
  {{- include "lockedcron.readRules" . | nindent 2 }}
  - apiGroups: [lockedcron.io]
    resources: [lockedcronjobs]
    verbs: [patch, operate]
{{- end }}
{{- define "lockedcron.readRules" -}}
- apiGroups: [lockedcron.io]
  resources: [lockedcronjobs, lockedcronjobs/status, ledgers, histories, mutexes, takeovers]
  verbs: [get, list, watch]
- apiGroups: [batch]
  resources: [jobs, cronjobs]
  verbs: [get, list, watch]
- apiGroups: [""]
  resources: [pods, events]
  verbs: [get, list, watch]
- apiGroups: [""]
  resources: [pods/log]
  verbs: [get]
{{- end -}}
{{- /* In all namespaces, also with watchNamespaces, because a ClusterRole can be bound in any. */ -}}
{{- define "lockedcron.matchUpdates" -}}
failurePolicy: Fail
matchConstraints:
  matchPolicy: Equivalent
  namespaceSelector: {}
  objectSelector: {}
  resourceRules:
    - apiGroups: [lockedcron.io]
      apiVersions: ["*"]
      operations: [UPDATE]
      resources: [lockedcronjobs]
      scope: Namespaced
{{- end -}}
{{- define "lockedcron.changedAnnotations" -}}
- name: now
  expression: dyn(object).metadata.?annotations.orValue({})
- name: before
  expression: dyn(oldObject).metadata.?annotations.orValue({})
- name: changed
  expression: >-
    {{ include "lockedcron.changedKeys" (list "variables.now" "variables.before") }}
{{- end -}}
{{- /* CEL for the keys that are new, different or gone. Call with (list NEW OLD). */ -}}
{{- define "lockedcron.changedKeys" -}}
{{ printf "(%[1]s.filter(k, !(k in %[2]s) || %[1]s[k] != %[2]s[k]) + %[2]s.filter(k, !(k in %[1]s)))" (first .) (last .) }}
{{- end -}}
