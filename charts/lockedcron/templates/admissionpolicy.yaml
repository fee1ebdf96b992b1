{{- if include "lockedcron.hasPolicies" . -}}
{{- $name := printf "%s-takeover" (include "lockedcron.fullname" .) -}}
{{- $o := dict "root" . "component" "operator" "cluster" true "name" $name -}}
{{- $late := merge (dict "name" (printf "%s-late" $name)) $o -}}
{{- $replace := merge (dict "name" (printf "%s-replace" $name)) $o -}}
# Refuses the scheduled Jobs of each CronJob that a LockedCronJob has taken over.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  {{- include "lockedcron.metadata" $o | nindent 2 }}
spec:
  # With Fail, a missing CRD would refuse every Job of the cluster.
  failurePolicy: Ignore
  paramKind:
    apiVersion: lockedcron.io/v1alpha1
    kind: Takeover
  matchConstraints:
    {{- include "lockedcron.policyMatch" (dict "root" . "operation" "CREATE" "label" "DoesNotExist") | nindent 4 }}
  matchConditions:
    # kubectl create job --from does not write this annotation.
    - name: scheduled
      expression: >-
        has(object.metadata.ownerReferences) && has(object.metadata.annotations) &&
        'batch.kubernetes.io/cronjob-scheduled-timestamp' in object.metadata.annotations
  validations:
    # The API server has set creationTimestamp by now. So the Takeover of a reference that falls back expires without the operator.
    # A Takeover without an owner is left from a deletion with --cascade=orphan.
    - expression: >-
        !has(params.metadata.ownerReferences) ||
        !object.metadata.ownerReferences.exists(owner,
        owner.apiVersion == 'batch/v1' && owner.kind == 'CronJob' && owner.name == params.metadata.name) ||
        (has(params.spec.until) && !('lockedcron.io/probe' in object.metadata.annotations) &&
        timestamp(object.metadata.creationTimestamp) >= timestamp(params.spec.until))
      messageExpression: >-
        'LockedCronJob ' + params.spec.holder + ' starts the runs of this CronJob. If it does not exist, delete Takeover ' + params.metadata.name
      reason: Forbidden
---
{{ include "lockedcron.policyBinding" (merge (dict "hasParams" true) $o) }}
---
# Refuses a Job of the operator whose request took so long that the CronJob controller may have started the same time.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  {{- include "lockedcron.metadata" $late | nindent 2 }}
spec:
  failurePolicy: Ignore
  matchConstraints:
    {{- include "lockedcron.policyMatch" (dict "root" . "operation" "CREATE" "label" "Exists") | nindent 4 }}
  matchConditions:
    - name: limited
      expression: >-
        has(object.metadata.annotations) && 'lockedcron.io/create-before' in object.metadata.annotations
  validations:
    - expression: >-
        timestamp(object.metadata.creationTimestamp) < timestamp(object.metadata.annotations['lockedcron.io/create-before'])
      message: this Job has arrived after the time in its annotation lockedcron.io/create-before. For a copy of a Job, remove the annotation
      reason: Forbidden
---
{{ include "lockedcron.policyBinding" $late }}
---
# With concurrencyPolicy Replace, the CronJob controller deletes the active Job before its own Job is refused. This refuses the deletion.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  {{- include "lockedcron.metadata" $replace | nindent 2 }}
spec:
  failurePolicy: Ignore
  paramKind:
    apiVersion: lockedcron.io/v1alpha1
    kind: Takeover
  matchConstraints:
    {{- include "lockedcron.policyMatch" (dict "root" . "operation" "DELETE" "label" "Exists") | nindent 4 }}
  matchConditions:
    # Where all controllers share one user, the garbage collector sends preconditions, and the deletion of a namespace has no name.
    - name: by-cronjob-controller
      expression: >-
        request.userInfo.username in ['system:serviceaccount:kube-system:cronjob-controller', 'system:kube-controller-manager'] &&
        has(request.name) && request.name != '' && !has(request.options.preconditions)
    - name: active
      expression: >-
        has(oldObject.metadata.ownerReferences) && !(has(oldObject.status.conditions) &&
        oldObject.status.conditions.exists(c, c.type in ['Complete', 'Failed'] && c.status == 'True'))
  validations:
    - expression: >-
        has(params.spec.until) || !has(params.metadata.ownerReferences) ||
        !oldObject.metadata.ownerReferences.exists(owner,
        owner.apiVersion == 'batch/v1' && owner.kind == 'CronJob' && owner.name == params.metadata.name)
      messageExpression: >-
        'LockedCronJob ' + params.spec.holder + ' replaces the runs of this CronJob'
      reason: Forbidden
---
{{ include "lockedcron.policyBinding" (merge (dict "hasParams" true) $replace) }}
{{- end }}
{{- define "lockedcron.policyMatch" -}}
matchPolicy: Equivalent
resourceRules:
  - apiGroups: [batch]
    apiVersions: [v1]
    operations: [{{ .operation }}]
    resources: [jobs]
    scope: Namespaced
# Only the Jobs of the operator have this label.
objectSelector:
  matchExpressions:
    - key: lockedcron.io/name
      operator: {{ .label }}
{{- with .root.Values.watchNamespaces }}
namespaceSelector:
  matchExpressions:
    - key: kubernetes.io/metadata.name
      operator: In
      values: {{ toJson . }}
{{- else }}
namespaceSelector: {}
{{- end }}
{{- end -}}
{{- define "lockedcron.policyBinding" -}}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  {{- include "lockedcron.metadata" . | nindent 2 }}
spec:
  policyName: {{ .name }}
  validationActions: [Deny]
  {{- if .hasParams }}
  # Without a namespace here, only the Takeovers in the namespace of the Job count.
  paramRef:
    selector: {}
    parameterNotFoundAction: Allow
  {{- end }}
{{- end -}}
