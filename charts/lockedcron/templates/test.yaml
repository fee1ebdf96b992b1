# helm test: with the settings, rights and network of the operator, tries what it does.
apiVersion: v1
kind: Pod
metadata:
  {{- include "lockedcron.metadata" (dict "root" . "component" "check" "name" (printf "%s-check" (include "lockedcron.fullname" .)) "annotations" (merge (dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation") (include "lockedcron.jobAnnotations" . | fromYaml))) | nindent 2 }}
spec:
  serviceAccountName: {{ include "lockedcron.serviceAccount" . }}
  {{- include "lockedcron.pullSecrets" . | nindent 2 }}
  {{- with .Values.podSecurityContext }}
  securityContext:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.nodeSelector }}
  nodeSelector:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.tolerations }}
  tolerations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  restartPolicy: Never
  enableServiceLinks: false
  containers:
    - name: check
      image: {{ include "lockedcron.operatorImage" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      args:
        - /app/dist/cli.js
        - check
        {{- include "lockedcron.settings" . | nindent 8 }}
      {{- with .Values.extraEnv }}
      env:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.extraEnvFrom }}
      envFrom:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      resources:
        requests:
          cpu: 10m
          memory: 64Mi
        limits:
          memory: 192Mi
      {{- with .Values.securityContext }}
      securityContext:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      volumeMounts:
        {{- include "lockedcron.settingsMounts" . | nindent 8 }}
        {{- with .Values.extraVolumeMounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumes:
    {{- include "lockedcron.settingsVolumes" . | nindent 4 }}
    {{- with .Values.extraVolumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
