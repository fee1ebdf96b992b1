{{- /* With --reuse-values, a release from before this value does not have it. */ -}}
{{- $wish := toString (dig "admissionPolicy" "enabled" "auto" .Values.AsMap) -}}
{{- $ownsCluster := or .Values.crds.install (and .Values.rbac.create (not .Values.watchNamespaces)) -}}
{{- if or (eq $wish "true") (and (eq $wish "auto") $ownsCluster) -}}
{{- $name := printf "%s-takeover" (include "lockedcron.fullname" .) -}}
{{- $o := dict "root" . "component" "operator" "cluster" true "name" $name -}}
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
    matchPolicy: Equivalent
    resourceRules:
      - apiGroups: [batch]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [jobs]
        scope: Namespaced
    # The Jobs of the operator do not wait for this policy.
    objectSelector:
      matchExpressions:
        - key: lockedcron.io/name
          operator: DoesNotExist
    {{- with .Values.watchNamespaces }}
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: In
          values: {{ toJson . }}
    {{- else }}
    namespaceSelector: {}
    {{- end }}
  matchConditions:
    # kubectl create job --from does not write this annotation.
    - name: scheduled
      expression: >-
        has(object.metadata.ownerReferences) && has(object.metadata.annotations) &&
        'batch.kubernetes.io/cronjob-scheduled-timestamp' in object.metadata.annotations
  validations:
    - expression: >-
        !object.metadata.ownerReferences.exists(owner,
        owner.apiVersion == 'batch/v1' && owner.kind == 'CronJob' && owner.name == params.metadata.name)
      messageExpression: >-
        'LockedCronJob ' + params.spec.holder + ' starts the runs of this CronJob. If it does not exist, delete Takeover ' + params.metadata.name
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  {{- include "lockedcron.metadata" $o | nindent 2 }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
  # Without a namespace here, only the Takeovers in the namespace of the Job count.
  paramRef:
    selector: {}
    parameterNotFoundAction: Allow
{{- end }}
