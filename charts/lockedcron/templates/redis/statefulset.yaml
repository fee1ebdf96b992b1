{{- if .Values.redis.enabled -}}
{{- $name := include "lockedcron.redisName" . -}}
{{- $o := dict "root" . "component" "redis" "name" $name -}}
{{- $r := .Values.redis -}}
apiVersion: v1
kind: Service
metadata:
  {{- include "lockedcron.metadata" $o | nindent 2 }}
spec:
  clusterIP: None
  # The operator judges for itself which node may vote: also one that is not ready yet must be found.
  publishNotReadyAddresses: true
  selector:
    {{- include "lockedcron.selector" $o | nindent 4 }}
  ports:
    - name: redis
      port: 6379
    {{- if $r.exporter.enabled }}
    - name: metrics
      port: 9121
    {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "lockedcron.metadata" $o | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "lockedcron.selector" $o | nindent 6 }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "lockedcron.metadata" $o | nindent 2 }}
automountServiceAccountToken: false
---
# Masters that know nothing of one another: no replication, no cluster, no failover. The majority is what survives.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- $volumes := ternary (dict "lockedcron.io/volumes" (include "lockedcron.redisVolumes" .)) (dict) $r.persistence.enabled }}
  {{- include "lockedcron.metadata" (merge (dict "name" (include "lockedcron.redisSet" .) "annotations" $volumes) $o) | nindent 2 }}
spec:
  replicas: {{ $r.nodes }}
  serviceName: {{ $name }}
  podManagementPolicy: Parallel
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      {{- include "lockedcron.selector" $o | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "lockedcron.podLabels" (merge (dict "labels" $r.podLabels) $o) | nindent 8 }}
      annotations:
        kubectl.kubernetes.io/default-container: redis
        checksum/config: {{ include "lockedcron.redisFiles" . | sha256sum }}
        {{- if not $r.persistence.enabled }}
        {{- include "lockedcron.evictable" (dict "annotations" $r.podAnnotations "volume" "data") | nindent 8 }}
        {{- else if $r.podAnnotations }}
        {{- toYaml $r.podAnnotations | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: {{ $name }}
      automountServiceAccountToken: false
      enableServiceLinks: false
      {{- include "lockedcron.pullSecrets" . | nindent 6 }}
      {{- with .Values.podSecurityContext }}
      securityContext:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      terminationGracePeriodSeconds: 10
      {{- include "lockedcron.placement" (merge (dict "values" $r) $o) | nindent 6 }}
      containers:
        - name: redis
          image: {{ include "lockedcron.image" (dict "root" . "image" $r.image "registry" "docker.io") }}
          imagePullPolicy: {{ $r.image.pullPolicy }}
          command: [sh, /etc/redis/start.sh]
          env:
            - name: LOCK_PREFIX
              value: {{ .Values.lock.prefix | quote }}
            - name: QUARANTINE_SECONDS
              value: {{ $r.quarantineSeconds | quote }}
            {{- if $r.exporter.enabled }}
            - name: EXPORTER
              value: "1"
            {{- end }}
          ports:
            - name: redis
              containerPort: 6379
          startupProbe:
            exec:
              command: [sh, /etc/redis/alive.sh]
            periodSeconds: 3
            timeoutSeconds: 10
            failureThreshold: 60
          livenessProbe:
            exec:
              command: [sh, /etc/redis/alive.sh]
            periodSeconds: 30
            timeoutSeconds: 20
            failureThreshold: 5
          readinessProbe:
            exec:
              command: [sh, /etc/redis/ready.sh]
            periodSeconds: 10
            timeoutSeconds: 10
          {{- with $r.resources }}
          resources:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          {{- with .Values.securityContext }}
          securityContext:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          volumeMounts:
            - name: config
              mountPath: /etc/redis
              readOnly: true
            - name: secret
              mountPath: /etc/redis-secret
              readOnly: true
            {{- if $r.tls.enabled }}
            - name: tls
              mountPath: /etc/redis-tls
              readOnly: true
            {{- end }}
            - name: run
              mountPath: /run/redis
            - name: data
              mountPath: /data
        {{- if $r.exporter.enabled }}
        - name: exporter
          image: {{ include "lockedcron.image" (dict "root" . "image" $r.exporter.image "registry" "docker.io") }}
          imagePullPolicy: {{ $r.exporter.image.pullPolicy }}
          args:
            - --redis.addr={{ ternary "rediss" "redis" $r.tls.enabled }}://localhost:6379
            - --redis.user=exporter
            {{- if $r.tls.enabled }}
            # To the loopback address of its own pod.
            - --skip-tls-verification
            {{- end }}
          env:
            - name: REDIS_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: {{ include "lockedcron.redisSecret" . }}
                  key: exporter-password
            # Its user may not ask for these, so each scrape would count as a denied access. An older image would refuse the flag.
            - name: REDIS_EXPORTER_EXCLUDE_COMMANDLOG_METRICS
              value: "true"
          ports:
            - name: metrics
              containerPort: 9121
          {{- with $r.exporter.resources }}
          resources:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          {{- with .Values.securityContext }}
          securityContext:
            {{- toYaml . | nindent 12 }}
          {{- end }}
        {{- end }}
      volumes:
        - name: config
          configMap:
            name: {{ $name }}
        - name: secret
          projected:
            sources:
              # The pod waits until the first of these is there.
              - secret:
                  name: {{ include "lockedcron.redisSecret" . }}
                  items:
                    - {key: password, path: password}
                    {{- if $r.exporter.enabled }}
                    - {key: exporter-password, path: exporter-password}
                    {{- end }}
              - secret:
                  name: {{ include "lockedcron.redisSecret" . }}
                  optional: true
                  items:
                    {{- range $prefix := list "next" "previous" }}
                    - {key: {{ $prefix }}-password, path: {{ $prefix }}-password}
                    {{- if $r.exporter.enabled }}
                    - {key: {{ $prefix }}-exporter-password, path: {{ $prefix }}-exporter-password}
                    {{- end }}
                    {{- end }}
        {{- if $r.tls.enabled }}
        - name: tls
          secret:
            secretName: {{ include "lockedcron.redisTlsSecret" . }}
            # The pod waits until these are there.
            items:
              {{- range $file := list "tls.crt" "tls.key" "ca.crt" }}
              - {key: {{ $file }}, path: {{ $file }}}
              {{- end }}
        {{- end }}
        - name: run
          emptyDir:
            medium: Memory
            sizeLimit: 1Mi
        {{- if not $r.persistence.enabled }}
        - name: data
          emptyDir:
            sizeLimit: 64Mi
        {{- end }}
  {{- if $r.persistence.enabled }}
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Delete
    whenScaled: Delete
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $r.persistence.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ $r.persistence.size }}
  {{- end }}
{{- end }}
