/** The schema of the chart's values. Helm refuses a value that is not here, except below `global`, which charts share. */
import { DNS_LABEL } from "../../src/api/names.ts";

type Schema = Readonly<Record<string, unknown>>;

const object = (properties: Record<string, Schema>, more: Schema = {}): Schema => ({
  type: "object",
  additionalProperties: false,
  properties,
  ...more,
});
const text = (more: Schema = {}): Schema => ({ type: "string", ...more });
const flag: Schema = { type: "boolean" };
const whole = (minimum: number, maximum: number): Schema => ({ type: "integer", minimum, maximum });
const oneOf = (...values: readonly unknown[]): Schema => ({ enum: values });
const list = (items: Schema, more: Schema = {}): Schema => ({ type: "array", items, ...more });
/** Part of a Kubernetes object. The API server checks it. */
const anything: Schema = { type: "object" };
const words: Schema = { type: "object", additionalProperties: { type: "string" } };
const auto = oneOf("auto", true, false);
const name = text({ pattern: `^(${DNS_LABEL})?$` });
const duration = text({ pattern: "^([0-9]+(ms|s|m|h))+$" });

const namespaceNames = list(text({ pattern: `^${DNS_LABEL}$` }), {
  uniqueItems: true,
});

const image = object({
  registry: text({ pattern: "^[^/ ]*(/[^ ]*)?$" }),
  repository: text({ minLength: 1 }),
  tag: text({ pattern: "^[\\w.-]{0,128}$" }),
  digest: text({ pattern: "^(sha256:[0-9a-f]{64})?$" }),
  pullPolicy: oneOf("Always", "IfNotPresent", "Never"),
});

const resources = object({ requests: anything, limits: anything, claims: list(anything) });

const placement = {
  nodeSelector: words,
  tolerations: list(anything),
  affinity: anything,
  topologySpreadConstraints: list(anything),
  priorityClassName: text(),
};

const redis = object({
  enabled: flag,
  nodes: oneOf(3, 5),
  previousNodes: oneOf(0, 3, 5),
  image,
  auth: object({
    existingSecret: name,
    rotation: text({ pattern: "^[\\w.:-]{0,63}$" }),
    rotationStepSeconds: whole(10, 3_600),
  }),
  tls: object({ enabled: flag, issuerRef: words, existingSecret: name }),
  quarantineSeconds: whole(0, 3_700),
  maxmemory: text({ pattern: "^[0-9]+([kmg]b?)?$" }),
  resources,
  persistence: object({
    enabled: flag,
    size: text({ pattern: "^[0-9.]+([KMGTP]i?)?$" }),
    storageClass: text(),
  }),
  extraConfig: text(),
  podAnnotations: words,
  podLabels: words,
  ...placement,
  exporter: object({ enabled: flag, image, resources }),
});

const address = text({ pattern: "^rediss?://[^\\s,]+$" });

const word = text({ pattern: "^\\S+$" });
const tlsName = object({ serverName: word });

/** An address, or a Sentinel group as in the file of --redis-config, without secrets. Each keyword applies to its own type only. */
const node = object(
  {
    masterName: word,
    // _checks.tpl explains a wrong address, and refuses the passwords.
    sentinels: list(text(), { minItems: 1 }),
    password: {},
    sentinelPassword: {},
    name: word,
    db: whole(0, 999),
    tls: tlsName,
    sentinelUsername: word,
    sentinelTls: tlsName,
    natMap: words,
  },
  { ...address, type: ["string", "object"], required: ["masterName", "sentinels"] },
);

const externalRedis = object({
  nodes: list(node),
  previousNodes: list(node),
  configSecret: name,
  username: text({ pattern: "^\\S*$" }),
  existingSecret: name,
  passwordKey: text({ minLength: 1 }),
  sentinelPasswordKey: text(),
  tls: object({ existingSecret: name, caKey: text({ minLength: 1 }), clientCertificate: flag }),
});

/** A URL with a key in it, so it comes from a Secret. */
const receiver = object({ existingSecret: name, key: text({ minLength: 1 }) });

/** ui/_checks.tpl explains what is missing, and a wrong address. */
const ui = object({
  enabled: flag,
  url: text(),
  existingSecret: text(),
  oidc: object({
    issuer: text(),
    clientId: text(),
    scopes: list(word),
    nameClaim: word,
    groupsClaim: word,
    allowUnverifiedEmail: flag,
    caConfigMap: text(),
  }),
  groups: list(
    object(
      {
        name: text({ pattern: "^\\S(.*\\S)?$" }),
        role: oneOf("operate", "read"),
        namespaces: list(text({ pattern: `^(${DNS_LABEL}|[*])$` })),
      },
      { required: ["name"] },
    ),
  ),
  sessionMinutes: whole(0, 720),
  allowFrom: list(anything),
  logsUrl: text({ pattern: "^(https?://.+)?$" }),
  replicas: whole(1, 20),
  resources,
  extraEnv: list(anything),
  podAnnotations: words,
  serviceAnnotations: words,
  ingress: object({ enabled: flag, className: text(), annotations: words, tlsSecret: text() }),
  httpRoute: object({ parentRefs: list(anything) }),
});

export const valuesSchema: Schema = {
  $schema: "http://json-schema.org/draft-07/schema#",
  title: "Values of the chart lockedcron",
  ...object({
    global: anything,
    nameOverride: name,
    fullnameOverride: name,
    commonLabels: words,
    commonAnnotations: words,
    replicas: whole(1, 20),
    image,
    imagePullSecrets: list({ anyOf: [text({ minLength: 1 }), object({ name: text() })] }),
    crds: object({ install: flag, keep: flag }),
    watchNamespaces: namespaceNames,
    clusterId: text({ pattern: "^([A-Za-z0-9]([\\w.-]{0,61}[A-Za-z0-9])?)?$" }),
    lock: object({
      backend: oneOf("redis", "kubernetes"),
      prefix: text({ pattern: "^[\\w.:-]{1,64}$" }),
      sharedMutexNamespaces: namespaceNames,
    }),
    // Without a pattern, because _checks.tpl explains a wrong name.
    fleet: object({ cluster: text() }),
    keepFailedLogs: whole(0, 3),
    log: object({ level: oneOf("error", "warn", "info", "debug"), format: oneOf("json", "text") }),
    heartbeat: receiver,
    cloudEvents: receiver,
    extraArgs: list(text({ pattern: "^--" })),
    extraEnv: list(anything),
    extraEnvFrom: list(anything),
    extraVolumes: list(anything),
    extraVolumeMounts: list(anything),
    extraContainers: list(anything),
    extraInitContainers: list(anything),
    extraObjects: list(anything),
    serviceAccount: object({ create: flag, name, annotations: words }),
    rbac: object({
      create: flag,
      aggregate: flag,
      operate: auto,
      leaseMigration: auto,
      takeover: flag,
      priorityClasses: auto,
    }),
    takeoverByLabel: flag,
    admissionPolicy: object({ enabled: { enum: ["auto", true, false] } }),
    resources,
    heapPercent: whole(20, 90),
    terminationGracePeriodSeconds: whole(6, 3_600),
    podAnnotations: words,
    podLabels: words,
    podSecurityContext: anything,
    securityContext: anything,
    ...placement,
    podDisruptionBudget: object({
      enabled: flag,
      maxUnavailable: { anyOf: [whole(1, 20), text({ pattern: "^[1-9][0-9]?%$" })] },
    }),
    service: object({ enabled: flag, port: whole(1_024, 65_535), annotations: words }),
    monitoring: object({
      serviceMonitor: object({ enabled: auto, labels: words, interval: duration }),
      podMonitor: object({ enabled: auto, labels: words, interval: duration }),
      prometheusRule: object({
        enabled: auto,
        labels: words,
        runbookUrl: text({ pattern: '^(https?://[^\\s#"$]+)?$' }),
        // Stored values still have it, and the manual says that the chart accepts it. NOTES.txt warns of a severity.
        ticksMissedSeverity: text({ deprecated: true, description: "Has no effect. Remove it." }),
      }),
      dashboards: object({ enabled: flag, labels: words }),
    }),
    networkPolicy: object({
      enabled: flag,
      redisFrom: list(anything),
      metricsFrom: list(anything),
    }),
    ui,
    uninstallHook: object({ enabled: flag }),
    redis,
    externalRedis,
  }),
};
