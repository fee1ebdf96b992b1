# README.md has a table of these values. `make generate` makes it from the lines that begin with "# --".

# -- Values shared with other charts. This chart uses `imageRegistry` and `imagePullSecrets`.
global: {}

# -- Replaces `lockedcron` in the names of all objects.
nameOverride: ""
# -- The whole name of all objects. By default it is made from the release and the chart.
fullnameOverride: ""
# -- Labels for all objects. They cannot replace `app.kubernetes.io/name`, `instance` and `component`, which select the pods.
commonLabels: {}
# -- Annotations for all objects.
commonAnnotations: {}

# -- Replicas of the operator. All of them work at the same time. With only one, runs start late while its node is down.
replicas: 3

image:
  # -- Registry of the operator's image. If empty: `global.imageRegistry`, or else `ghcr.io`. The chart of a clone takes `localhost` for the default repository.
  registry: ""
  # -- Repository of the operator's image. If it begins with a host, no registry is needed. Another registry that you set goes before that host, as for a mirror. The same holds for the other images.
  repository: lockedcron/lockedcron
  # -- Tag of the image. If empty: the chart's appVersion.
  tag: ""
  # -- Digest of the image (`sha256:...`). It replaces the tag. `make install` sets it, so clear it before you choose a tag.
  digest: ""
  # -- When to pull the image: `Always`, `IfNotPresent` or `Never`.
  pullPolicy: IfNotPresent
# -- Secrets with credentials for the registries, such as `[{name: registry-login}]`. Before you install, create the namespace, and in it the Secret: `kubectl -n lockedcron-system create secret docker-registry registry-login --docker-server=HOST --docker-username=NAME --docker-password=TOKEN`. Those in `global.imagePullSecrets` are used as well.
imagePullSecrets: []

crds:
  # -- Installs the CustomResourceDefinitions, and updates them with the chart. Set this and `rbac.aggregate` to `false` for a second installation, which needs other `watchNamespaces`, or after an administrator has applied `crds/` and the ClusterRoles `lockedcron-view` and `lockedcron-edit`. With `watchNamespaces`, that also leaves out the admission policies and `lockedcron-operate`, unless you set `admissionPolicy.enabled` and `rbac.operate` to `true`. If Helm says that a CRD belongs to another release, add `--take-ownership` (Helm 3.17).
  install: true
  # -- Keeps the CustomResourceDefinitions when you uninstall the chart, also with Argo CD or Flux. With `false`, all LockedCronJobs are deleted.
  keep: true

# -- The namespaces in which the operator works. If empty: all. With a list, the operator gets permissions only in these. They must exist, so remove one from the list before you delete it, or the next upgrade or uninstall fails. With your own Redis, also set a unique `clusterId`.
watchNamespaces: []
# -- Name of this cluster in each Redis key. Clusters with different names can share Redis nodes, which does not make them a fleet. If empty: the uid of the namespace kube-system. With `watchNamespaces`: the names of the namespace and the release.
clusterId: ""

lock:
  # -- How the replicas agree which of them starts a run. `redis` holds an election first. `kubernetes` needs no Redis and is faster in a burst, but see docs/how-it-works.md#what-redis-adds.
  backend: redis
  # -- Start of all keys in Redis.
  prefix: lockedcron
  # -- Namespaces whose mutexes (`spec.lock.mutexes`) may be used from all other namespaces.
  sharedMutexNamespaces: []

fleet:
  # -- Name of this cluster in its fleet, such as `eu-1`. If empty: it is in no fleet. With a name, the operator needs the Secret `lockedcron-fleet`. `lockedcron fleet join` creates it.
  cluster: ""

# -- For how many failed or stopped runs the operator keeps the last log lines, 0 to 3 for each LockedCronJob. Above 0, the operator gets permission to read logs. Logs can contain secrets, see docs/daily-use.md.
keepFailedLogs: 0

log:
  # -- How much the operator logs: `error`, `warn`, `info` or `debug`.
  level: info
  # -- Format of the log: `json` or `text`.
  format: json

heartbeat:
  # -- Secret with the URL to which the operator reports the runs of each LockedCronJob with `spec.heartbeat: true`. See docs/monitoring.md.
  existingSecret: ""
  # -- Key of the URL in that Secret.
  key: url
cloudEvents:
  # -- Secret with the URL to which the operator sends a CloudEvent for each start and end of a run.
  existingSecret: ""
  # -- Key of the URL in that Secret.
  key: url

# -- More flags for the operator, such as `--workers=64`. docs/reference/settings.md lists them.
extraArgs: []
# -- More environment variables for the operator.
extraEnv: []
# -- ConfigMaps and Secrets whose entries become environment variables of the operator.
extraEnvFrom: []
# -- More volumes for the operator's pods. List an `emptyDir` in the pod annotation `cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes`, or cluster-autoscaler keeps the node.
extraVolumes: []
# -- More volume mounts for the operator's container.
extraVolumeMounts: []
# -- More containers in the operator's pods.
extraContainers: []
# -- Init containers for the operator's pods.
extraInitContainers: []
# -- More objects to install with the chart. Their strings may contain templates.
extraObjects: []

serviceAccount:
  # -- Creates the ServiceAccount of the operator.
  create: true
  # -- Name of the ServiceAccount. If empty: the name of the other objects.
  name: ""
  # -- Annotations of the ServiceAccount.
  annotations: {}

rbac:
  # -- Creates the Roles that the operator needs.
  create: true
  # -- Lets everybody with the built-in roles `view`, `edit` and `admin` use LockedCronJobs in the same way.
  aggregate: true
  # -- Creates the ClusterRole `lockedcron-operate`, which may run jobs but not edit them. See docs/team.md. `auto`: with `create`, `aggregate` and the admission policies.
  operate: auto
  # -- Lets the operator use Leases in the namespaces of the jobs. Only an upgrade for which docs/upgrade.md says so needs it. With `auto`, Helm looks in the cluster whether it is needed. Argo CD and `helm template` cannot do that, so set `true` for such an upgrade.
  leaseMigration: auto
  # -- Lets the operator read CronJobs and write their status. `spec.cronJobRef` needs it, and without it a converted job runs beside its CronJob.
  takeover: true
  # -- Lets the operator list PriorityClasses, which order the runs that are due together. That needs a ClusterRole. `auto`: unless `watchNamespaces` is set.
  priorityClasses: auto

# -- Takes over the CronJobs of each namespace with the label `lockedcron.io/takeover: "true"`, and single CronJobs with it. The operator may then create and delete LockedCronJobs, and watch namespaces.
takeoverByLabel: false

admissionPolicy:
  # -- Refuses the scheduled Jobs of each CronJob that is taken over, limits the role `lockedcron-operate`, and checks the user's name in a request. `auto`: if the chart installs the CRDs, or a ClusterRole for the operator.
  enabled: auto

# -- Requests and limits of the operator. The default memory request fits 1,000 jobs, and a lower limit replaces it. A higher limit gives the operator a larger heap, see docs/install.md#size.
resources:
  requests:
    cpu: 50m
    memory: 256Mi
  limits:
    memory: 384Mi
# -- How much of the memory limit the heap may use, in percent.
heapPercent: 65

# -- How many seconds a replica has to finish its work when its pod is deleted.
terminationGracePeriodSeconds: 30
# -- Annotations for the operator's pods. The pods of the chart's Jobs and of `helm test` get them too, except those that request a sidecar or name a container.
podAnnotations: {}
# -- Labels for the operator's pods.
podLabels: {}
# -- Security context of the operator's pods. On OpenShift, set `runAsUser`, `runAsGroup` and `fsGroup` to `null`, so that the platform chooses the user. If you write the operator's roles yourself there, keep the permission to delete Ledgers and Histories.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  seccompProfile:
    type: RuntimeDefault
# -- Security context of all containers in this chart.
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
# -- Labels that a node must have to run the operator.
nodeSelector: {}
# -- Taints that the operator's pods tolerate.
tolerations: []
# -- Affinity of the operator's pods. If empty: on different nodes, where possible.
affinity: {}
# -- Spread of the operator's pods. If empty: over all zones, where possible.
topologySpreadConstraints: []
# -- PriorityClass of the operator's pods.
priorityClassName: ""

podDisruptionBudget:
  # -- Prevents that node drains stop several replicas at once.
  enabled: true
  # -- How many replicas a drain may stop at the same time. With 0, no autoscaler can remove their nodes.
  maxUnavailable: 1

service:
  # -- Creates a Service for `/metrics`.
  enabled: true
  # -- Port for `/metrics`, `/livez` and `/readyz`.
  port: 8080
  # -- Annotations of the Service.
  annotations: {}

monitoring:
  serviceMonitor:
    # -- Creates a ServiceMonitor for Prometheus. `auto`: only when the cluster has this kind.
    enabled: auto
    # -- Labels by which Prometheus selects it. The chart adds those that it finds missing, see docs/monitoring.md#prometheus.
    labels: {}
    # -- How often Prometheus reads the metrics.
    interval: 30s
  podMonitor:
    # -- Creates a PodMonitor. Use it when `service.enabled` is `false`.
    enabled: false
    # -- Labels by which Prometheus selects it. The chart adds those that it finds missing, see docs/monitoring.md#prometheus.
    labels: {}
    # -- How often Prometheus reads the metrics.
    interval: 30s
  prometheusRule:
    # -- Creates a PrometheusRule with alerts. `auto`: only when the cluster has this kind.
    enabled: auto
    # -- Labels by which Prometheus selects it. The chart adds those that it finds missing, see docs/monitoring.md#prometheus.
    labels: {}
    # -- Address of docs/on-call.md, for the `runbook_url` of each alert. If empty: that of the release. The chart of a clone has none.
    runbookUrl: ""
  dashboards:
    # -- Creates a ConfigMap with a dashboard for Grafana.
    enabled: false
    # -- Labels by which Grafana finds the ConfigMap.
    labels:
      grafana_dashboard: "1"

networkPolicy:
  # -- Allows connections to the Redis nodes only from the operator, from the pod of `helm test`, and from `redisFrom`. It also limits who reads `/metrics`, see docs/install.md#network-policies.
  enabled: true
  # -- More peers of a NetworkPolicy that may connect to the Redis nodes: applications that share a mutex with jobs.
  redisFrom: []
  # -- Peers of a NetworkPolicy that may read `/metrics`. If the first installation has admitted the namespace of a Prometheus, they are added to it. Otherwise they are the only readers, and an empty list admits all.
  metricsFrom: []

ui:
  # -- Serves the web UI in the cluster, with a login. It needs `url`, `existingSecret`, `oidc.issuer`, `oidc.clientId` and `groups`. See docs/web-ui.md.
  enabled: false
  # -- The address that people open, such as `https://ops.example.com/cron`. The chart's alerts link to it.
  url: ""
  # -- Your Secret with the keys `client-secret` and `cookie-secret`.
  existingSecret: ""
  oidc:
    # -- Issuer of your OpenID Connect provider.
    issuer: ""
    # -- ID of the client there. Its redirect URI is `ui.url` with `/callback`.
    clientId: ""
    # -- Scopes beside `openid`. If empty: those of `email`, `profile` and `groups` that the provider lists. Some providers send a refresh token only for `offline_access`.
    scopes: []
    # -- The claim with the name for the history. Choose one that users cannot edit.
    nameClaim: email
    # -- The claim with the groups or roles, or a path such as `realm_access.roles`.
    groupsClaim: groups
    # -- Accepts an address that the provider calls unverified. Set it only if users cannot edit their addresses.
    allowUnverifiedEmail: false
    # -- ConfigMap with the key `ca.crt`, if the provider has a private certificate authority.
    caConfigMap: ""
  # -- The groups that may sign in, such as `{name: billing, role: operate, namespaces: [billing]}`. `role` is `operate` or `read`, and `["*"]` stands for all namespaces. Without a role, bind the group `lockedcron:NAME` yourself.
  groups: []
  # -- Length of a login that has no refresh token, or whose provider is down, up to 720. If 0: that of the ID token, and at least 60.
  sessionMinutes: 0
  # -- Peers that may connect to the UI: your proxy, or the addresses of your load balancer and its health checks. With any, the chart creates a NetworkPolicy.
  allowFrom: []
  # -- Address of a run in your log system, with `{namespace}`, `{name}`, `{job}`, `{from}`, `{to}`, `{fromMs}` or `{toMs}`.
  logsUrl: ""
  # -- Replicas of the UI. They have the operator's image, security context, `nodeSelector` and `tolerations`.
  replicas: 2
  # -- Requests and limits of the UI. A lower memory limit replaces the default request.
  resources:
    requests:
      cpu: 20m
      memory: 160Mi
    limits:
      memory: 256Mi
  # -- More environment variables. To reach the provider through a proxy, set `HTTPS_PROXY` and `NODE_USE_ENV_PROXY=1`.
  extraEnv: []
  # -- Annotations for the UI's pods.
  podAnnotations: {}
  # -- Annotations of the UI's Service.
  serviceAnnotations: {}
  ingress:
    # -- Creates an Ingress for the host and path of `ui.url`.
    enabled: false
    # -- Its IngressClass. If empty: the default of the cluster.
    className: ""
    # -- Its annotations.
    annotations: {}
    # -- Secret with the certificate of the host. If empty: the controller must have one.
    tlsSecret: ""
  httpRoute:
    # -- Gateways, such as `{name: public, namespace: gateways}`. With any, the chart creates an HTTPRoute for the host and path of `ui.url`.
    parentRefs: []

uninstallHook:
  # -- Cleans up after `helm uninstall`. Without it, finalizers can keep Jobs and namespaces from being deleted.
  enabled: true

redis:
  # -- Installs Redis nodes with the chart. Set it to `false` for `externalRedis` and for `lock.backend: kubernetes`.
  enabled: true
  # -- How many Redis nodes: 3 or 5. One of three may fail, or two of five.
  nodes: 3
  # -- When you change `nodes`: the old number, for this one upgrade. Otherwise 0. See docs/install.md#change-the-number-of-nodes.
  previousNodes: 0
  image:
    # -- Registry of the Redis image. If empty: `global.imageRegistry`, or else `docker.io`.
    registry: ""
    # -- Repository of the Redis image. It must contain `valkey-server` or `redis-server`, the client, and a shell.
    repository: valkey/valkey
    # -- Tag of the image.
    tag: 9.2.2-alpine
    # -- Digest of the image (`sha256:...`). It replaces the tag.
    digest: ""
    # -- When to pull the image: `Always`, `IfNotPresent` or `Never`.
    pullPolicy: IfNotPresent
  auth:
    # -- Your Secret with the key `password`. If empty: the chart creates one.
    existingSecret: ""
    # -- Change this text to replace the passwords. It takes about four minutes, without downtime. A first installation does not rotate.
    rotation: ""
    # -- How many seconds each of the two waits of a password change lasts. It must exceed the time in which a changed Secret reaches a pod, plus the 5 seconds in which Redis reads it. Flux and `helm --wait-for-jobs` wait for the rotation, so raise their timeout with it.
    rotationStepSeconds: 110
  tls:
    # -- Makes the Redis nodes accept only TLS. The chart creates the certificate, and a CronJob renews it every two months without a restart.
    enabled: true
    # -- A private issuer of cert-manager, such as `{kind: ClusterIssuer, name: internal}`. Then cert-manager creates the certificate, and renews it.
    issuerRef: {}
    # -- Your Secret with `tls.crt`, `tls.key` and `ca.crt`, in place of both. The certificate must be for `*.lockedcron-redis.lockedcron-system.svc`, with the names of your release and namespace.
    existingSecret: ""
  # -- How many seconds a restarted Redis node stays "not ready". Use more than the longest `spec.lock.leaseSeconds`. Rollouts and drains wait for it.
  quarantineSeconds: 35
  # -- Memory for the keys of each node. A full node refuses new locks and checkpoints.
  maxmemory: 64mb
  # -- Requests and limits of each Redis node.
  resources:
    requests:
      cpu: 20m
      memory: 32Mi
    limits:
      memory: 128Mi
  persistence:
    # -- Stores the keys on a volume. Locks do not need it. It keeps the checkpoints when all nodes and all replicas stop at once, see docs/backup-and-restore.md. A change of `persistence` replaces all nodes, see docs/upgrade.md.
    enabled: false
    # -- Size of each volume.
    size: 1Gi
    # -- StorageClass of the volumes. If empty: the default of the cluster.
    storageClass: ""
  # -- More lines for the configuration of each Redis node.
  extraConfig: ""
  # -- Annotations for the Redis pods.
  podAnnotations: {}
  # -- Labels for the Redis pods.
  podLabels: {}
  # -- Labels that a node must have to run a Redis pod.
  nodeSelector: {}
  # -- Taints that the Redis pods tolerate.
  tolerations: []
  # -- Affinity of the Redis pods. If empty: on different nodes, where possible.
  affinity: {}
  # -- Spread of the Redis pods. If empty: over all zones, where possible.
  topologySpreadConstraints: []
  # -- PriorityClass of the Redis pods.
  priorityClassName: ""
  exporter:
    # -- Adds a container to each Redis pod that exports the metrics of Redis.
    enabled: false
    image:
      # -- Registry of the exporter's image. If empty: `global.imageRegistry`, or else `docker.io`.
      registry: ""
      # -- Repository of the exporter's image.
      repository: oliver006/redis_exporter
      # -- Tag of the image.
      tag: v1.101.1
      # -- Digest of the image (`sha256:...`). It replaces the tag.
      digest: ""
      # -- When to pull the image: `Always`, `IfNotPresent` or `Never`.
      pullPolicy: IfNotPresent
    # -- Requests and limits of the exporter.
    resources:
      requests:
        cpu: 10m
        memory: 16Mi
      limits:
        memory: 64Mi

externalRedis:
  # -- Your own Redis masters. Each is an address, such as `redis://redis-a:6379`, or a Sentinel group with `masterName` and `sentinels`, where one address, such as a Service, is enough. Use 3 or 5 that fail independently, or 1. You can mix both forms. `helm test` fails if it reaches no majority of the sentinels. For TLS, write `rediss://`, also for sentinels, and add `tls: {}` to a group for its master.
  nodes: []
  # -- When you change `nodes`: the old list, for this one upgrade. See docs/install.md#change-the-number-of-nodes.
  previousNodes: []
  # -- A Secret with the file `redis.yaml`, in place of `nodes`. It allows different credentials for each node. See docs/reference/settings.md.
  configSecret: ""
  # -- User name in Redis. src/lock/README.md lists the permissions that it needs.
  username: ""
  # -- Secret with the password of the masters, in the operator's namespace.
  existingSecret: ""
  # -- Key of the password in that Secret.
  passwordKey: password
  # -- Key of the password of the sentinels in that Secret. If empty: they need none.
  sentinelPasswordKey: ""
  tls:
    # -- Secret with the certificate of the authority, for `rediss://` addresses. It verifies masters and sentinels.
    existingSecret: ""
    # -- Key of that certificate in the Secret.
    caKey: ca.crt
    # -- Uses `tls.crt` and `tls.key` of that Secret as client certificate.
    clientCertificate: false
