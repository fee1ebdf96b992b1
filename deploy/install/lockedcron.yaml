# Generated from charts/lockedcron by `make manifests`. Do not edit.
# docs/install.md says how to put your image in: "Install without Helm".
# Other settings: patches in a kustomization of yours, or the chart.
apiVersion: v1
kind: Namespace
metadata:
  name: lockedcron-system
  labels:
    pod-security.kubernetes.io/enforce: restricted
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: lockedcron-redis
  namespace: lockedcron-system
  labels:
    app.kubernetes.io/component: redis
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: lockedcron
      app.kubernetes.io/instance: lockedcron
      app.kubernetes.io/component: redis
  policyTypes:
    - Ingress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: lockedcron
              app.kubernetes.io/instance: lockedcron
              app.kubernetes.io/component: operator
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: lockedcron
              app.kubernetes.io/instance: lockedcron
              app.kubernetes.io/component: check
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: lockedcron
  namespace: lockedcron-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: lockedcron
      app.kubernetes.io/instance: lockedcron
      app.kubernetes.io/component: operator
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: lockedcron-redis
  namespace: lockedcron-system
  labels:
    app.kubernetes.io/component: redis
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: lockedcron
      app.kubernetes.io/instance: lockedcron
      app.kubernetes.io/component: redis
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: lockedcron
  namespace: lockedcron-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: lockedcron-credentials
  namespace: lockedcron-system
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: lockedcron-redis
  namespace: lockedcron-system
  labels:
    app.kubernetes.io/component: redis
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
automountServiceAccountToken: false
---
apiVersion: v1
kind: Secret
metadata:
  name: lockedcron-redis-tls
  namespace: lockedcron-system
  labels:
    app.kubernetes.io/component: redis
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
type: Opaque
---
apiVersion: v1
kind: Secret
metadata:
  name: lockedcron-redis
  namespace: lockedcron-system
  labels:
    app.kubernetes.io/component: redis
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
type: Opaque
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: lockedcron-redis
  namespace: lockedcron-system
  labels:
    app.kubernetes.io/component: redis
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
data:
  redis.conf: |
    bind * -::*
    port 0
    tls-port 6379
    tls-cert-file /etc/redis-tls/tls.crt
    tls-key-file /etc/redis-tls/tls.key
    tls-ca-cert-file /etc/redis-tls/ca.crt
    tls-auth-clients no
    unixsocket /run/redis/redis.sock
    unixsocketperm 700
    aclfile /run/redis/users.acl
    dir /data
    appendonly no
    save ""
    # A lock that is evicted is a lock that is lost.
    maxmemory 64mb
    maxmemory-policy noeviction
    tcp-keepalive 30
  common.sh: |
    # Shared by the scripts beside it; plain POSIX shell, for images that have little else.
    run=/run/redis
    secret=/etc/redis-secret
    server=$(command -v valkey-server || command -v redis-server)
    cli="$(command -v valkey-cli || command -v redis-cli) -s $run/redis.sock --no-auth-warning"

    # As the user $1 of this pod alone, whose password only this pod knows.
    as() {
      user=$1
      shift
      REDISCLI_AUTH=$(cat "$run/$user.password") $cli --user "$user" "$@"
    }

    hash_of() {
      tr -d '\n' <"$1" | sha256sum | cut -d ' ' -f 1
    }

    # Every password of the key $1 that is right at the moment, as "#hash #hash": while they are replaced there are several.
    hashes_of() {
      for prefix in '' next- previous-; do
        if [ -s "$secret/$prefix$1" ]; then printf '#%s ' "$(hash_of "$secret/$prefix$1")"; fi
      done
    }
  start.sh: |
    #!/bin/sh
    # Starts the node with its users; then, in the background, follows changed passwords and certificates without a restart.
    set -eu
    umask 077
    . /etc/redis/common.sh

    for user in keeper probe; do
      head -c 32 /dev/urandom | sha256sum | cut -d ' ' -f 1 | tr -d '\n' >"$run/$user.password"
    done
    # src/lock/README.md lists the rights that the lock needs. No user has more.
    cat >"$run/users.acl" <<USERS
    user default off
    user lockedcron on $(hashes_of password) ~$LOCK_PREFIX:* ~lockedcron:probe* -@all +ping +info +time +eval +evalsha +set +get +append +object|encoding +del +pexpire +pttl +select +client|setname
    user probe on #$(hash_of "$run/probe.password") -@all +ping +info
    user keeper on #$(hash_of "$run/keeper.password") -@all +ping +acl|setuser +config|set
    USERS
    if [ -n "${EXPORTER:-}" ]; then
      echo "user exporter on $(hashes_of exporter-password) -@all +ping +info +client|setname +config|get +latency|histogram +slowlog|len +slowlog|get" >>"$run/users.acl"
    fi

    tls_now() {
      if [ -d /etc/redis-tls ]; then cat /etc/redis-tls/tls.crt /etc/redis-tls/tls.key | sha256sum; fi
    }

    follow() {
      users="lockedcron:password${EXPORTER:+ exporter:exporter-password}"
      for pair in $users; do hashes_of "${pair#*:}" >"$run/${pair%:*}.hashes"; done
      tls=$(tls_now)
      while sleep 5; do
        for pair in $users; do
          name=${pair%:*}
          now=$(hashes_of "${pair#*:}")
          if [ -n "$now" ] && [ "$now" != "$(cat "$run/$name.hashes")" ]; then
            # Connections that are open stay so. ACL LOAD would end them.
            if [ "$(as keeper ACL SETUSER "$name" resetpass $now)" = OK ]; then
              printf %s "$now" >"$run/$name.hashes"
              echo "passwords of $name: read again"
            fi
          fi
        done
        now=$(tls_now)
        if [ "$now" != "$tls" ] && [ "$(as keeper CONFIG SET tls-cert-file /etc/redis-tls/tls.crt tls-key-file /etc/redis-tls/tls.key)" = OK ]; then
          tls=$now
          echo "certificate: read again"
        fi
      done
    }
    follow &
    exec "$server" /etc/redis/redis.conf
  ready.sh: |
    #!/bin/sh
    # Ready: it answers, and it has been up for longer than any lock that it may have forgotten. A rollout or a drain waits for
    # that, so it never restarts a majority at once.
    set -eu
    . /etc/redis/common.sh
    up=$(as probe INFO server | sed -n 's/^uptime_in_seconds:\([0-9]*\).*/\1/p')
    if [ "${up:-0}" -lt "$QUARANTINE_SECONDS" ]; then
      echo "up for ${up:-0} s: in quarantine until $QUARANTINE_SECONDS s"
      exit 1
    fi
  alive.sh: |
    #!/bin/sh
    set -eu
    . /etc/redis/common.sh
    [ "$(as probe PING)" = PONG ]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: lockedcron-operate
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
  annotations:
    argocd.argoproj.io/sync-wave: "1"
rules:
  - apiGroups:
      - lockedcron.io
    resources:
      - lockedcronjobs
      - lockedcronjobs/status
      - ledgers
      - histories
      - mutexes
      - takeovers
    verbs:
      - get
      - list
      - watch
  - apiGroups:
      - batch
    resources:
      - jobs
      - cronjobs
    verbs:
      - get
      - list
      - watch
  - apiGroups:
      - ""
    resources:
      - pods
      - events
    verbs:
      - get
      - list
      - watch
  - apiGroups:
      - ""
    resources:
      - pods/log
    verbs:
      - get
  - apiGroups:
      - lockedcron.io
    resources:
      - lockedcronjobs
    verbs:
      - patch
      - operate
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: lockedcron-operator
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
rules:
  - apiGroups:
      - lockedcron.io
    resources:
      - lockedcronjobs
    verbs:
      - get
      - list
      - watch
      - patch
  - apiGroups:
      - lockedcron.io
    resources:
      - lockedcronjobs/status
    verbs:
      - patch
  - apiGroups:
      - lockedcron.io
    resources:
      - lockedcronjobs/finalizers
    verbs:
      - update
  - apiGroups:
      - batch
    resources:
      - jobs
    verbs:
      - get
      - list
      - watch
      - create
      - patch
      - delete
  - apiGroups:
      - ""
    resources:
      - pods
    verbs:
      - list
      - watch
  - apiGroups:
      - lockedcron.io
    resources:
      - ledgers
      - mutexes
    verbs:
      - get
      - list
      - watch
      - create
      - update
  - apiGroups:
      - lockedcron.io
    resources:
      - histories
    verbs:
      - get
      - list
      - create
      - update
  - apiGroups:
      - lockedcron.io
    resources:
      - ledgers
      - histories
    verbs:
      - delete
  - apiGroups:
      - ""
    resources:
      - events
    verbs:
      - create
      - patch
      - list
  - apiGroups:
      - batch
    resources:
      - cronjobs
    verbs:
      - get
      - list
      - watch
  - apiGroups:
      - batch
    resources:
      - cronjobs/status
    verbs:
      - patch
  - apiGroups:
      - lockedcron.io
    resources:
      - takeovers
    verbs:
      - list
      - watch
      - create
      - patch
      - delete
  - apiGroups:
      - ""
    resources:
      - namespaces
    resourceNames:
      - kube-system
    verbs:
      - get
  - apiGroups:
      - scheduling.k8s.io
    resources:
      - priorityclasses
    verbs:
      - list
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: lockedcron-view
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
  - apiGroups:
      - lockedcron.io
    resources:
      - lockedcronjobs
      - lockedcronjobs/status
      - ledgers
      - histories
      - mutexes
      - takeovers
    verbs:
      - get
      - list
      - watch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: lockedcron-edit
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
rules:
  - apiGroups:
      - lockedcron.io
    resources:
      - lockedcronjobs
    verbs:
      - create
      - update
      - patch
      - delete
      - deletecollection
  - apiGroups:
      - lockedcron.io
    resources:
      - lockedcronjobs
    verbs:
      - operate
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: lockedcron-operator
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: lockedcron-operator
subjects:
  - kind: ServiceAccount
    name: lockedcron
    namespace: lockedcron-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: lockedcron
  namespace: lockedcron-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
rules:
  - apiGroups:
      - coordination.k8s.io
    resources:
      - leases
    verbs:
      - get
      - list
      - watch
      - create
      - update
      - delete
  - apiGroups:
      - ""
    resources:
      - pods
    verbs:
      - get
  - apiGroups:
      - ""
    resources:
      - configmaps
    verbs:
      - list
      - watch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: lockedcron-credentials
  namespace: lockedcron-system
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
rules:
  - apiGroups:
      - ""
    resources:
      - secrets
    resourceNames:
      - lockedcron-redis-tls
      - lockedcron-redis
    verbs:
      - get
      - update
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: lockedcron
  namespace: lockedcron-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: lockedcron
subjects:
  - kind: ServiceAccount
    name: lockedcron
    namespace: lockedcron-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: lockedcron-credentials
  namespace: lockedcron-system
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: lockedcron-credentials
subjects:
  - kind: ServiceAccount
    name: lockedcron-credentials
    namespace: lockedcron-system
---
apiVersion: v1
kind: Service
metadata:
  name: lockedcron
  namespace: lockedcron-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
spec:
  clusterIP: None
  selector:
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/component: operator
  ports:
    - name: metrics
      port: 8080
      targetPort: metrics
---
apiVersion: v1
kind: Service
metadata:
  name: lockedcron-redis
  namespace: lockedcron-system
  labels:
    app.kubernetes.io/component: redis
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/component: redis
  ports:
    - name: redis
      port: 6379
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: lockedcron
  namespace: lockedcron-system
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
spec:
  replicas: 3
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      app.kubernetes.io/name: lockedcron
      app.kubernetes.io/instance: lockedcron
      app.kubernetes.io/component: operator
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  template:
    metadata:
      labels:
        app.kubernetes.io/component: operator
        app.kubernetes.io/instance: lockedcron
        app.kubernetes.io/name: lockedcron
        app.kubernetes.io/part-of: lockedcron
      annotations:
        kubectl.kubernetes.io/default-container: operator
        cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: tmp
    spec:
      serviceAccountName: lockedcron
      securityContext:
        fsGroup: 65532
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      terminationGracePeriodSeconds: 30
      enableServiceLinks: false
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: lockedcron
                    app.kubernetes.io/instance: lockedcron
                    app.kubernetes.io/component: operator
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: lockedcron
              app.kubernetes.io/instance: lockedcron
              app.kubernetes.io/component: operator
      containers:
        - name: operator
          image: ghcr:io/lockedcron/lockedcron:0.5.0
          imagePullPolicy: IfNotPresent
          args:
            - --max-old-space-size-percentage=65
            - --max-semi-space-size=16
            - /app/dist/main.js
            - --lock-backend=redis
            - --lock-prefix=lockedcron
            - --redis=rediss://lockedcron-redis-0.lockedcron-redis.lockedcron-system.svc:6379,rediss://lockedcron-redis-1.lockedcron-redis.lockedcron-system.svc:6379,rediss://lockedcron-redis-2.lockedcron-redis.lockedcron-system.svc:6379
            - --redis-username=lockedcron
            - --redis-password-file=/etc/lockedcron/redis/password
            - --redis-ca-file=/etc/lockedcron/redis-tls/ca.crt
            - --log-level=info
            - --log-format=json
            - --bind-address=:8080
            - --shutdown-grace-seconds=25
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_UID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.uid
          ports:
            - name: metrics
              containerPort: 8080
          startupProbe:
            httpGet:
              path: /livez
              port: metrics
            periodSeconds: 1
            timeoutSeconds: 5
            failureThreshold: 120
          livenessProbe:
            httpGet:
              path: /livez
              port: metrics
            periodSeconds: 20
            timeoutSeconds: 15
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /readyz
              port: metrics
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 6
          resources:
            limits:
              memory: 384Mi
            requests:
              cpu: 50m
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - name: tmp
              mountPath: /tmp
            - name: redis-password
              mountPath: /etc/lockedcron/redis
              readOnly: true
            - name: redis-tls
              mountPath: /etc/lockedcron/redis-tls
              readOnly: true
      volumes:
        - name: tmp
          emptyDir:
            sizeLimit: 64Mi
        - name: redis-password
          secret:
            secretName: lockedcron-redis
            items:
              - key: password
                path: password
        - name: redis-tls
          secret:
            secretName: lockedcron-redis-tls
            items:
              - key: ca.crt
                path: ca.crt
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: lockedcron-redis
  namespace: lockedcron-system
  labels:
    app.kubernetes.io/component: redis
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
spec:
  replicas: 3
  serviceName: lockedcron-redis
  podManagementPolicy: Parallel
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      app.kubernetes.io/name: lockedcron
      app.kubernetes.io/instance: lockedcron
      app.kubernetes.io/component: redis
  template:
    metadata:
      labels:
        app.kubernetes.io/component: redis
        app.kubernetes.io/instance: lockedcron
        app.kubernetes.io/name: lockedcron
        app.kubernetes.io/part-of: lockedcron
      annotations:
        kubectl.kubernetes.io/default-container: redis
        checksum/config: 0b60e47210b9105a76a3b5e7914426c840761648e53dcc5c5b37c2f296e482ae
        cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: data
    spec:
      serviceAccountName: lockedcron-redis
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        fsGroup: 65532
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      terminationGracePeriodSeconds: 10
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: lockedcron
                    app.kubernetes.io/instance: lockedcron
                    app.kubernetes.io/component: redis
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: lockedcron
              app.kubernetes.io/instance: lockedcron
              app.kubernetes.io/component: redis
      containers:
        - name: redis
          image: docker.io/valkey/valkey:9.2.2-alpine
          imagePullPolicy: IfNotPresent
          command:
            - sh
            - /etc/redis/start.sh
          env:
            - name: LOCK_PREFIX
              value: lockedcron
            - name: QUARANTINE_SECONDS
              value: "35"
          ports:
            - name: redis
              containerPort: 6379
          startupProbe:
            exec:
              command:
                - sh
                - /etc/redis/alive.sh
            periodSeconds: 3
            timeoutSeconds: 10
            failureThreshold: 60
          livenessProbe:
            exec:
              command:
                - sh
                - /etc/redis/alive.sh
            periodSeconds: 30
            timeoutSeconds: 20
            failureThreshold: 5
          readinessProbe:
            exec:
              command:
                - sh
                - /etc/redis/ready.sh
            periodSeconds: 10
            timeoutSeconds: 10
          resources:
            limits:
              memory: 128Mi
            requests:
              cpu: 20m
              memory: 32Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - name: config
              mountPath: /etc/redis
              readOnly: true
            - name: secret
              mountPath: /etc/redis-secret
              readOnly: true
            - name: tls
              mountPath: /etc/redis-tls
              readOnly: true
            - name: run
              mountPath: /run/redis
            - name: data
              mountPath: /data
      volumes:
        - name: config
          configMap:
            name: lockedcron-redis
        - name: secret
          projected:
            sources:
              - secret:
                  name: lockedcron-redis
                  items:
                    - key: password
                      path: password
              - secret:
                  name: lockedcron-redis
                  optional: true
                  items:
                    - key: next-password
                      path: next-password
                    - key: previous-password
                      path: previous-password
        - name: tls
          secret:
            secretName: lockedcron-redis-tls
            items:
              - key: tls.crt
                path: tls.crt
              - key: tls.key
                path: tls.key
              - key: ca.crt
                path: ca.crt
        - name: run
          emptyDir:
            medium: Memory
            sizeLimit: 1Mi
        - name: data
          emptyDir:
            sizeLimit: 64Mi
---
apiVersion: batch/v1
kind: Job
metadata:
  name: lockedcron-credentials-1f2951e5
  namespace: lockedcron-system
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
  annotations:
    argocd.argoproj.io/hook: Sync
spec:
  ttlSecondsAfterFinished: 120
  backoffLimit: 10
  template:
    metadata:
      labels:
        app.kubernetes.io/component: credentials
        app.kubernetes.io/instance: lockedcron
        app.kubernetes.io/name: lockedcron
        app.kubernetes.io/part-of: lockedcron
    spec:
      serviceAccountName: lockedcron-credentials
      securityContext:
        fsGroup: 65532
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      restartPolicy: OnFailure
      enableServiceLinks: false
      containers:
        - name: certificate
          image: ghcr:io/lockedcron/lockedcron:0.5.0
          imagePullPolicy: IfNotPresent
          args:
            - /app/dist/cli.js
            - redis-certificate
            - --host=*.lockedcron-redis.lockedcron-system.svc
            - --namespace=lockedcron-system
            - --secret=lockedcron-redis-tls
          resources:
            requests:
              cpu: 10m
              memory: 64Mi
            limits:
              memory: 192Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            readOnlyRootFilesystem: true
        - name: password
          image: ghcr:io/lockedcron/lockedcron:0.5.0
          imagePullPolicy: IfNotPresent
          args:
            - /app/dist/cli.js
            - redis-password
            - --namespace=lockedcron-system
            - --secret=lockedcron-redis
          resources:
            requests:
              cpu: 10m
              memory: 64Mi
            limits:
              memory: 192Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            readOnlyRootFilesystem: true
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: lockedcron-credentials
  namespace: lockedcron-system
  labels:
    app.kubernetes.io/component: credentials
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
spec:
  schedule: 17 3 * * 1
  concurrencyPolicy: Replace
  successfulJobsHistoryLimit: 1
  jobTemplate:
    spec:
      activeDeadlineSeconds: 3600
      template:
        metadata:
          labels:
            app.kubernetes.io/component: credentials
            app.kubernetes.io/instance: lockedcron
            app.kubernetes.io/name: lockedcron
            app.kubernetes.io/part-of: lockedcron
        spec:
          serviceAccountName: lockedcron-credentials
          securityContext:
            fsGroup: 65532
            runAsGroup: 65532
            runAsNonRoot: true
            runAsUser: 65532
            seccompProfile:
              type: RuntimeDefault
          restartPolicy: OnFailure
          enableServiceLinks: false
          containers:
            - name: certificate
              image: ghcr:io/lockedcron/lockedcron:0.5.0
              imagePullPolicy: IfNotPresent
              args:
                - /app/dist/cli.js
                - redis-certificate
                - --host=*.lockedcron-redis.lockedcron-system.svc
                - --namespace=lockedcron-system
                - --secret=lockedcron-redis-tls
              resources:
                requests:
                  cpu: 10m
                  memory: 64Mi
                limits:
                  memory: 192Mi
              securityContext:
                allowPrivilegeEscalation: false
                capabilities:
                  drop:
                    - ALL
                readOnlyRootFilesystem: true
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: lockedcron-takeover
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
spec:
  failurePolicy: Ignore
  paramKind:
    apiVersion: lockedcron.io/v1alpha1
    kind: Takeover
  matchConstraints:
    matchPolicy: Equivalent
    resourceRules:
      - apiGroups:
          - batch
        apiVersions:
          - v1
        operations:
          - CREATE
        resources:
          - jobs
        scope: Namespaced
    objectSelector:
      matchExpressions:
        - key: lockedcron.io/name
          operator: DoesNotExist
    namespaceSelector: {}
  matchConditions:
    - name: scheduled
      expression: has(object.metadata.ownerReferences) && has(object.metadata.annotations) && 'batch.kubernetes.io/cronjob-scheduled-timestamp' in object.metadata.annotations
  validations:
    - expression: "!has(params.metadata.ownerReferences) || !object.metadata.ownerReferences.exists(owner, owner.apiVersion == 'batch/v1' && owner.kind == 'CronJob' && owner.name == params.metadata.name) || (has(params.spec.until) && !('lockedcron.io/probe' in object.metadata.annotations) && timestamp(object.metadata.creationTimestamp) >= timestamp(params.spec.until))"
      messageExpression: "'LockedCronJob ' + params.spec.holder + ' starts the runs of this CronJob. If it does not exist, delete Takeover ' + params.metadata.name"
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: lockedcron-takeover-late
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
spec:
  failurePolicy: Ignore
  matchConstraints:
    matchPolicy: Equivalent
    resourceRules:
      - apiGroups:
          - batch
        apiVersions:
          - v1
        operations:
          - CREATE
        resources:
          - jobs
        scope: Namespaced
    objectSelector:
      matchExpressions:
        - key: lockedcron.io/name
          operator: Exists
    namespaceSelector: {}
  matchConditions:
    - name: limited
      expression: has(object.metadata.annotations) && 'lockedcron.io/create-before' in object.metadata.annotations
  validations:
    - expression: timestamp(object.metadata.creationTimestamp) < timestamp(object.metadata.annotations['lockedcron.io/create-before'])
      message: this Job has arrived after the time in its annotation lockedcron.io/create-before. For a copy of a Job, remove the annotation
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: lockedcron-takeover-replace
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
spec:
  failurePolicy: Ignore
  paramKind:
    apiVersion: lockedcron.io/v1alpha1
    kind: Takeover
  matchConstraints:
    matchPolicy: Equivalent
    resourceRules:
      - apiGroups:
          - batch
        apiVersions:
          - v1
        operations:
          - DELETE
        resources:
          - jobs
        scope: Namespaced
    objectSelector:
      matchExpressions:
        - key: lockedcron.io/name
          operator: Exists
    namespaceSelector: {}
  matchConditions:
    - name: by-cronjob-controller
      expression: request.userInfo.username in ['system:serviceaccount:kube-system:cronjob-controller', 'system:kube-controller-manager'] && has(request.name) && request.name != '' && !has(request.options.preconditions)
    - name: active
      expression: has(oldObject.metadata.ownerReferences) && !(has(oldObject.status.conditions) && oldObject.status.conditions.exists(c, c.type in ['Complete', 'Failed'] && c.status == 'True'))
  validations:
    - expression: has(params.spec.until) || !has(params.metadata.ownerReferences) || !oldObject.metadata.ownerReferences.exists(owner, owner.apiVersion == 'batch/v1' && owner.kind == 'CronJob' && owner.name == params.metadata.name)
      messageExpression: "'LockedCronJob ' + params.spec.holder + ' replaces the runs of this CronJob'"
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: lockedcron-requester
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - apiGroups:
          - lockedcron.io
        apiVersions:
          - "*"
        operations:
          - UPDATE
        resources:
          - lockedcronjobs
        scope: Namespaced
  variables:
    - name: now
      expression: dyn(object).metadata.?annotations.orValue({})
    - name: before
      expression: dyn(oldObject).metadata.?annotations.orValue({})
    - name: changed
      expression: (variables.now.filter(k, !(k in variables.before) || variables.now[k] != variables.before[k]) + variables.before.filter(k, !(k in variables.now)))
    - name: user
      expression: "request.userInfo.username == 'lockedcron:ui' && has(request.userInfo.extra) && 'lockedcron.io/person' in request.userInfo.extra ? request.userInfo.extra['lockedcron.io/person'][0] : request.userInfo.username"
    - name: forged
      expression: variables.changed.filter(k, k in variables.now && (k.startsWith('lockedcron.io/trigger.') || k.startsWith('lockedcron.io/request.')) && k.endsWith('.' + dyn(oldObject).metadata.uid.substring(0, 18)) && !variables.now[k].endsWith(',"user":' + strings.quote(variables.user) + '}'))
  validations:
    - expression: size(variables.forged) == 0
      messageExpression: "'the annotation ' + variables.forged[0] + ' names another user than ' + variables.user + '. Leave it out'"
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: lockedcron-operate
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - apiGroups:
          - lockedcron.io
        apiVersions:
          - "*"
        operations:
          - UPDATE
        resources:
          - lockedcronjobs
        scope: Namespaced
  matchConditions:
    - name: no-editor
      expression: "!authorizer.requestResource.check('update').allowed()"
    - name: operates
      expression: authorizer.requestResource.check('operate').allowed() || !authorizer.requestResource.check('patch').allowed()
  variables:
    - name: now
      expression: dyn(object).metadata.?annotations.orValue({})
    - name: before
      expression: dyn(oldObject).metadata.?annotations.orValue({})
    - name: changed
      expression: (variables.now.filter(k, !(k in variables.before) || variables.now[k] != variables.before[k]) + variables.before.filter(k, !(k in variables.now)))
    - name: refused
      expression: variables.changed.filter(k, !k.matches('^lockedcron[.]io/(trigger|trigger[.].+|trigger-by|request[.].+|backfill|backfill-by|stop|confirmed|resume|suspend-note)$')).map(k, 'the annotation ' + k) + (dyn(object).spec.filter(k, !(k in dyn(oldObject).spec) || dyn(object).spec[k] != dyn(oldObject).spec[k]) + dyn(oldObject).spec.filter(k, !(k in dyn(object).spec))) .filter(k, !(k in ['suspend', 'suspendUntil'])).map(k, 'spec.' + k) + (dyn(object).metadata.filter(k, !(k in dyn(oldObject).metadata) || dyn(object).metadata[k] != dyn(oldObject).metadata[k]) + dyn(oldObject).metadata.filter(k, !(k in dyn(object).metadata))) .filter(k, !(k in ['annotations', 'generation', 'managedFields', 'resourceVersion'])).map(k, 'metadata.' + k)
    - name: applied
      expression: "[dyn(object), dyn(oldObject)].map(o, o.metadata.?managedFields.orValue([]).filter(e, e.operation == 'Apply').map(e, [dyn(e.manager), dyn( e.?fieldsV1[?'f:spec'].orValue({}).filter(k, !(k in ['.', 'f:suspend', 'f:suspendUntil'])).map(k, dyn({k: e.fieldsV1['f:spec'][k]})) + e.?fieldsV1[?'f:metadata'].orValue({}).filter(k, k != 'f:annotations').map(k, dyn({k: e.fieldsV1['f:metadata'][k]})) + e.?fieldsV1[?'f:metadata'][?'f:annotations'].orValue({}).filter(k, !k.matches('^([.]|f:lockedcron[.]io/(trigger|trigger[.].+|trigger-by|request[.].+|backfill|backfill-by|stop|confirmed|resume|suspend-note))$')).map(k, dyn(k)))]))"
  validations:
    - expression: size(variables.refused) == 0
      messageExpression: "'your role may trigger, stop, retry, confirm, skip, backfill, cancel, suspend and resume, but not change ' + variables.refused[0] + '. Ask someone who may edit this LockedCronJob'"
      reason: Forbidden
    - expression: "[0, 1].all(i, variables.applied[i].all(a, a[1].all(field, variables.applied[1 - i].exists(b, a[0] == b[0] && field in b[1]))))"
      message: your role may not change which tool owns a field (metadata.managedFields). Send a patch that has only your request
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: lockedcron-takeover
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
spec:
  policyName: lockedcron-takeover
  validationActions:
    - Deny
  paramRef:
    selector: {}
    parameterNotFoundAction: Allow
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: lockedcron-takeover-late
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
spec:
  policyName: lockedcron-takeover-late
  validationActions:
    - Deny
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: lockedcron-takeover-replace
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
spec:
  policyName: lockedcron-takeover-replace
  validationActions:
    - Deny
  paramRef:
    selector: {}
    parameterNotFoundAction: Allow
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: lockedcron-requester
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
spec:
  policyName: lockedcron-requester
  validationActions:
    - Deny
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: lockedcron-operate
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/instance: lockedcron
    app.kubernetes.io/managed-by: kubectl
    app.kubernetes.io/name: lockedcron
    app.kubernetes.io/part-of: lockedcron
    app.kubernetes.io/version: 0.5.0
spec:
  policyName: lockedcron-operate
  validationActions:
    - Deny
