/** Values as people write them: each must render, be accepted by the API server and be admitted under `restricted`. */

const SHA = `sha256:${"0".repeat(64)}`;
const URLS = ["redis://a:6379", "redis://b:6379", "redis://c:6379"];

const GROUP = { masterName: "cron", sentinels: ["redis://sentinel-a:26379"] };
const external = (externalRedis: object): object => ({ redis: { enabled: false }, externalRedis });

export const UI = {
  enabled: true,
  url: "https://ops.example.com/cron/",
  existingSecret: "ui",
  oidc: { issuer: "https://id.example.com", clientId: "lockedcron", caConfigMap: "ca" },
  groups: [
    { name: "billing", role: "operate", namespaces: ["team-a", "team-b"] },
    { name: "/Audit, all", role: "read", namespaces: ["*"] },
    { name: "bound-by-hand" },
  ],
};

export const MATRIX: Readonly<Record<string, object>> = {
  defaults: {},
  "no Redis at all": { lock: { backend: "kubernetes" }, redis: { enabled: false } },
  "one replica, one Redis of one's own": {
    replicas: 1,
    redis: { enabled: false },
    externalRedis: { nodes: ["redis://redis:6379"] },
  },
  "Redis of one's own, with password and TLS": {
    redis: { enabled: false },
    externalRedis: {
      nodes: URLS.map((url) => url.replace("redis:", "rediss:")),
      username: "lockedcron",
      existingSecret: "redis",
      passwordKey: "word",
      tls: { existingSecret: "redis-tls", clientCertificate: true },
    },
  },
  "masters under Sentinel, listed in a Secret": {
    watchNamespaces: ["team-a"],
    clusterId: "prod-1",
    redis: { enabled: false },
    externalRedis: { configSecret: "redis-nodes" },
  },
  "a Sentinel group beside two masters": external({
    nodes: [GROUP, ...URLS.slice(1)],
    previousNodes: URLS,
    existingSecret: "redis",
    sentinelPasswordKey: "password",
  }),
  "two namespaces alone": { watchNamespaces: ["team-a", "team-b"], keepFailedLogs: 3 },
  "mutexes of another namespace": {
    watchNamespaces: ["team-a"],
    lock: { sharedMutexNamespaces: ["team-a", "team-b"] },
  },
  "from three nodes to five": { redis: { nodes: 5, previousNodes: 3 } },
  "two namespaces, Redis shared with other clusters": {
    watchNamespaces: ["team-a"],
    clusterId: "prod-1",
    redis: { enabled: false },
    externalRedis: { nodes: URLS },
  },
  "five nodes with TLS, volumes and exporter": {
    redis: {
      nodes: 5,
      tls: { enabled: true, existingSecret: "redis-tls" },
      persistence: { enabled: true, storageClass: "fast" },
      exporter: { enabled: true },
      auth: { rotation: "2026-11" },
      extraConfig: "timeout 0\nloglevel warning",
    },
  },
  "Redis without TLS, open to all pods": {
    redis: { tls: { enabled: false } },
    networkPolicy: { enabled: false },
  },
  "password and certificate of one's own": {
    redis: { auth: { existingSecret: "mine" }, tls: { existingSecret: "mine-too" } },
  },
  "passwords of one's own": { redis: { auth: { existingSecret: "mine" } } },
  "reports to the world outside": {
    heartbeat: { existingSecret: "healthchecks" },
    cloudEvents: { existingSecret: "sink", key: "address" },
  },
  "a cluster of a fleet": {
    fleet: { cluster: "eu-1" },
    lock: { backend: "kubernetes" },
    redis: { enabled: false },
  },
  "the web UI": { ui: { ...UI, ingress: { enabled: true, className: "a", tlsSecret: "b" } } },
  "another Redis": { redis: { image: { repository: "library/redis", tag: "8.2-alpine" } } },
  "air gap": {
    global: { imageRegistry: "registry.example.com/mirror", imagePullSecrets: ["a"] },
    imagePullSecrets: [{ name: "b" }],
    image: { digest: SHA },
    redis: { image: { registry: "other.example.com", digest: SHA } },
  },
  "OpenShift picks the user": {
    podSecurityContext: { runAsUser: null, runAsGroup: null, fsGroup: null },
  },
  "everything that can be added": {
    commonLabels: { team: "platform" },
    commonAnnotations: { contact: "platform@example.com" },
    extraArgs: ["--workers=64"],
    extraEnv: [{ name: "HTTPS_PROXY", value: "http://proxy:3128" }],
    extraEnvFrom: [{ configMapRef: { name: "more", optional: true } }],
    extraVolumes: [{ name: "more", emptyDir: {} }],
    extraVolumeMounts: [{ name: "more", mountPath: "/more" }],
    extraObjects: [
      {
        apiVersion: "v1",
        kind: "ConfigMap",
        metadata: { name: "more", namespace: "{{ .Release.Namespace }}" },
      },
    ],
    podAnnotations: { a: "b" },
    podLabels: { c: "d" },
    nodeSelector: { "kubernetes.io/os": "linux" },
    tolerations: [{ operator: "Exists" }],
    affinity: { nodeAffinity: {} },
    topologySpreadConstraints: [
      {
        maxSkew: 1,
        topologyKey: "kubernetes.io/hostname",
        whenUnsatisfiable: "DoNotSchedule",
        labelSelector: { matchLabels: { a: "b" } },
      },
    ],
    priorityClassName: "system-cluster-critical",
    networkPolicy: {
      enabled: true,
      redisFrom: [{ namespaceSelector: {} }],
      metricsFrom: [{ namespaceSelector: {} }],
    },
    monitoring: { dashboards: { enabled: true } },
    serviceAccount: { annotations: { role: "x" } },
    service: { annotations: { e: "f" }, port: 9090 },
  },
  "as little as possible": {
    replicas: 1,
    crds: { install: false },
    service: { enabled: false },
    podDisruptionBudget: { enabled: false },
    uninstallHook: { enabled: false },
    takeoverByLabel: true,
    rbac: { create: false, aggregate: false },
    serviceAccount: { create: false, name: "there-already" },
    lock: { backend: "kubernetes" },
    redis: { enabled: false },
    resources: {},
  },
};

/** Refused, with what the message must say. */
export const REFUSED: readonly [what: string, values: object, says: RegExp][] = [
  ["an even number of nodes", { redis: { nodes: 4 } }, /redis\/nodes.*3, 5|redis\.nodes/s],
  [
    "the label without rights",
    { takeoverByLabel: true, rbac: { takeover: false } },
    /rbac\.takeover: true/,
  ],
  [
    "a UI without a login",
    { ui: { enabled: true, url: UI.url } },
    /Set ui.existingSecret, ui.groups, ui.oidc.clientId, ui.oidc.issuer/,
  ],
  ["a UI without TLS", { ui: { ...UI, url: "http://a" } }, /ui.url "http:..a": write an https/],
  [
    "a role without its policy",
    { ui: UI, admissionPolicy: { enabled: false } },
    /exists only with its policy/,
  ],
  [
    "a role without a place",
    { ui: { ...UI, groups: [{ name: "a", role: "read" }] } },
    /no namespaces/,
  ],
  ["no replica", { replicas: 0 }, /replicas/],
  ["a number in words", { replicas: "three" }, /replicas.*integer/s],
  ["a value that is misspelt", { replica: 3 }, /replica\b/],
  ["one below another", { redis: { image: { tga: "9" } } }, /tga/],
  ["another word for on", { redis: { enabled: "yes" } }, /redis.*enabled.*boolean/s],
  ["a backend that is none", { lock: { backend: "etcd" } }, /backend.*redis.*kubernetes/s],
  ["an address without its scheme", { externalRedis: { nodes: ["redis:6379"] } }, /externalRedis/],
  ["a flag that is none", { extraArgs: ["workers=64"] }, /extraArgs/],
  [
    "both kinds of Redis",
    { externalRedis: { nodes: URLS } },
    /set redis\.enabled: false\. .* leave externalRedis\.nodes empty/,
  ],
  [
    "two lists of nodes",
    { redis: { enabled: false }, externalRedis: { nodes: URLS, configSecret: "a" } },
    /Leave one of them empty/,
  ],
  [
    "a list beside the chart's own Redis",
    { externalRedis: { configSecret: "a" } },
    /leave externalRedis\.configSecret empty/,
  ],
  [
    "no kind of Redis",
    { redis: { enabled: false } },
    /Set redis\.enabled: true, or list your own nodes/,
  ],
  ["Redis that is not used", { lock: { backend: "kubernetes" } }, /Set redis\.enabled: false/],
  [
    "two nodes",
    { redis: { enabled: false }, externalRedis: { nodes: URLS.slice(0, 2) } },
    /two addresses, so no node may fail/,
  ],
  [
    "one node twice",
    { redis: { enabled: false }, externalRedis: { nodes: [...URLS, URLS[0]] } },
    /more than once/,
  ],
  [
    "a group without sentinels",
    external({ nodes: [{ masterName: "cron" }] }),
    /nodes.0.*sentinels/s,
  ],
  [
    "a password in a group",
    external({ nodes: [{ ...GROUP, password: "a" }] }),
    /nodes\[0\] has a password.* set externalRedis\.existingSecret/,
  ],
  [
    "a sentinel without its scheme",
    external({ nodes: [{ ...GROUP, sentinels: ["a:26379"] }] }),
    /sentinels has "a:26379"\. Write each address like redis:/,
  ],
  [
    "two groups of one name",
    external({ nodes: [GROUP, { ...GROUP, sentinels: ["redis://sentinel-b"] }, URLS[0]] }),
    /nodes\[1\] has the name "cron".* its own name/,
  ],
  [
    "a group beside a list in a Secret",
    external({ configSecret: "a", previousNodes: [GROUP] }),
    /previousNodes\[0\] .* Move the group/,
  ],
  [
    "a key of no Secret",
    external({ nodes: [GROUP], sentinelPasswordKey: "a" }),
    /Set externalRedis\.existingSecret/,
  ],
  ["a change that is none", { redis: { previousNodes: 3 } }, /to the number before the change/],
  [
    "two sources of a certificate",
    { redis: { tls: { issuerRef: { name: "a" }, existingSecret: "b" } } },
    /Leave one of them empty\. With an issuer/,
  ],
  [
    "shared Redis without a name for the cluster",
    { watchNamespaces: ["a"], redis: { enabled: false }, externalRedis: { nodes: URLS } },
    /clusterId is needed/,
  ],
  [
    "a cluster in capitals",
    { fleet: { cluster: "EU-1" } },
    /fleet\.cluster "EU-1" .* such as eu-1/,
  ],
  ["a cluster with dots", { fleet: { cluster: "eu.1" } }, /fleet\.cluster "eu\.1" .* such as eu-1/],
  ["a cluster with a long name", { fleet: { cluster: "e".repeat(64) } }, /"e{64}" .* up to 63/],
  [
    "a ServiceMonitor of no Service",
    { service: { enabled: false }, monitoring: { serviceMonitor: { enabled: true } } },
    /needs service\.enabled: true/,
  ],
];
