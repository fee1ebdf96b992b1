import { randomBytes } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { openCertificates } from "./certs.ts";
import type { Certificates, KeyPair } from "./certs.ts";
import { defineComponent, openComponent } from "./component.ts";
import type { ComponentSpec } from "./component.ts";
import { answersOk, answersPlainly } from "./http.ts";
import { writeKubeconfig } from "./kubeconfig.ts";
import type { Component, ComponentFlags, Flags } from "./types.ts";

/** The first address of the Service range is the API server's. */
export const SERVICE_RANGE = "10.96.0.0/16";
const API_SERVICE_ADDRESS = "10.96.0.1";
const LOOPBACK = "127.0.0.1";

/** Ports of a control plane, in the order of a cluster's record: etcd, etcd peer, API, manager, scheduler. */
export const CONTROL_PLANE_PORTS = 5;

type Binaries = Readonly<
  Record<"etcd" | "kube-apiserver" | "kube-controller-manager" | "kube-scheduler", string>
>;

export interface ControlPlanePlace {
  readonly name: string;
  readonly dir: string;
  readonly ports: readonly number[];
  /** Address the API server listens on; pods reach it there, so with real pods it may not be loopback. */
  readonly address?: string;
}

export interface ControlPlane {
  readonly server: string;
  readonly certificates: Certificates;
  readonly admin: KeyPair;
  readonly adminKubeconfig: string;
  readonly etcd: Component;
  readonly apiServer: Component;
  readonly controllerManager: Component;
  readonly scheduler: Component;
}

interface Ends {
  readonly etcd: string;
  readonly etcdPeer: string;
  readonly api: string;
  readonly manager: string;
  readonly scheduler: string;
}

function endsOf({ ports, address = LOOPBACK }: ControlPlanePlace): Ends {
  const [etcd, etcdPeer, api, manager, scheduler] = ports;
  return {
    // Plain HTTP, as on loopback nobody but this machine can reach it.
    etcd: `http://${LOOPBACK}:${etcd}`,
    etcdPeer: `http://${LOOPBACK}:${etcdPeer}`,
    api: `https://${address}:${api}`,
    manager: `https://${LOOPBACK}:${manager}`,
    scheduler: `https://${LOOPBACK}:${scheduler}`,
  };
}

const portOf = (url: string): string => new URL(url).port;

const serving = (pair: KeyPair): Flags => ({
  "tls-cert-file": pair.certFile,
  "tls-private-key-file": pair.keyFile,
});

async function issueAll(certificates: Certificates, address: string) {
  const local = [LOOPBACK, "localhost"];
  const inCluster = ["", ".default", ".default.svc", ".default.svc.cluster.local"];
  const apiHosts = new Set([
    ...local,
    address,
    API_SERVICE_ADDRESS,
    ...inCluster.map((end) => `kubernetes${end}`),
  ]);
  const [apiServer, serviceAccounts, kubeletClient, manager, scheduler] = await Promise.all([
    certificates.issue("apiserver", { user: "kube-apiserver", hosts: [...apiHosts] }),
    certificates.issue("service-accounts", { user: "service-accounts" }),
    certificates.issue("apiserver-kubelet-client", {
      user: "apiserver-kubelet-client",
      groups: ["system:masters"],
    }),
    certificates.issue("controller-manager", {
      user: "system:kube-controller-manager",
      hosts: local,
    }),
    certificates.issue("scheduler", { user: "system:kube-scheduler", hosts: local }),
  ]);
  return { apiServer, serviceAccounts, kubeletClient, manager, scheduler };
}

type Pairs = Awaited<ReturnType<typeof issueAll>>;

const USERS = ["admin", "system:kube-controller-manager", "system:kube-scheduler"] as const;
type Tokens = Readonly<Record<(typeof USERS)[number], string>>;

const tokenFile = (dir: string): string => join(dir, "pki", "tokens.csv");

/**
 * Gives each user a token and the rights of an administrator. With client certificates the API server would check their signatures
 * again for each request: a seventh of its CPU time in our tests.
 */
async function issueTokens(dir: string): Promise<Tokens> {
  const tokens = USERS.map((user) => [user, randomBytes(16).toString("hex")] as const);
  const lines = tokens.map(([user, token]) => `${token},${user},${user},system:masters\n`);
  await writeFile(tokenFile(dir), lines.join(""), { mode: 0o600 });
  return Object.fromEntries(tokens) as Tokens;
}

function etcdFlags(dir: string, ends: Ends): Flags {
  return {
    "data-dir": join(dir, "etcd"),
    "listen-client-urls": ends.etcd,
    "advertise-client-urls": ends.etcd,
    "listen-peer-urls": ends.etcdPeer,
    "initial-advertise-peer-urls": ends.etcdPeer,
    "initial-cluster": `default=${ends.etcdPeer}`,
    "log-level": "warn",
    // Each write would wait for the disk, which other programs may keep busy for seconds. The data outlive the process, not the machine.
    "unsafe-no-fsync": true,
  };
}

function apiServerFlags(dir: string, ends: Ends, pairs: Pairs, { caFile }: Certificates): Flags {
  const { hostname } = new URL(ends.api);
  return {
    "etcd-servers": ends.etcd,
    "bind-address": hostname,
    "secure-port": portOf(ends.api),
    ...serving(pairs.apiServer),
    "client-ca-file": caFile,
    "token-auth-file": tokenFile(dir),
    "requestheader-client-ca-file": caFile,
    "requestheader-allowed-names": "front-proxy-client",
    "requestheader-extra-headers-prefix": "X-Remote-Extra-",
    "requestheader-group-headers": "X-Remote-Group",
    "requestheader-username-headers": "X-Remote-User",
    "service-account-key-file": pairs.serviceAccounts.certFile,
    "service-account-signing-key-file": pairs.serviceAccounts.keyFile,
    "service-account-issuer": "https://kubernetes.default.svc.cluster.local",
    "service-cluster-ip-range": SERVICE_RANGE,
    "authorization-mode": "Node,RBAC",
    // The second one as on OpenShift: owner references need permissions of their own.
    "enable-admission-plugins": "NodeRestriction,OwnerReferencesPermissionEnforcement",
    "allow-privileged": true,
    "kubelet-client-certificate": pairs.kubeletClient.certFile,
    "kubelet-client-key": pairs.kubeletClient.keyFile,
    "kubelet-certificate-authority": caFile,
    "kubelet-preferred-address-types": "InternalIP",
    // Without pods nobody reaches the `kubernetes` Service, whose endpoint may not be a loopback address.
    "endpoint-reconciler-type": hostname === LOOPBACK ? "none" : null,
    // On SIGTERM it then ends open watches after 2 s, not 60 s, and answers 429 with Retry-After until then.
    "shutdown-send-retry-after": true,
    profiling: false,
  };
}

/** Flags shared by the two that are clients of the API server. One instance each: nobody to elect, no lease to wait for. */
function clientFlags(kubeconfig: string, end: string, pair: KeyPair): Flags {
  return {
    kubeconfig,
    "authentication-kubeconfig": kubeconfig,
    "authorization-kubeconfig": kubeconfig,
    "bind-address": LOOPBACK,
    "secure-port": portOf(end),
    ...serving(pair),
    "leader-elect": false,
  };
}

function managerFlags(pairs: Pairs, { caFile, caKeyFile }: Certificates): Flags {
  return {
    "service-account-private-key-file": pairs.serviceAccounts.keyFile,
    "root-ca-file": caFile,
    "cluster-signing-cert-file": caFile,
    "cluster-signing-key-file": caKeyFile,
    // As itself, an administrator: a token per controller, fetched at 20 requests/s, costs 5 s of every start.
    "use-service-account-credentials": false,
  };
}

/**
 * Lays down certificates, kubeconfigs and command lines. Nothing runs yet.
 * @param layers flags on top of the defaults, later ones win
 */
export async function defineControlPlane(
  place: ControlPlanePlace,
  binaries: Binaries,
  layers: readonly ComponentFlags[],
): Promise<void> {
  const { dir, name, address = LOOPBACK } = place;
  const ends = endsOf(place);
  const certificates = await openCertificates(join(dir, "pki"));
  const [pairs, tokens] = await Promise.all([issueAll(certificates, address), issueTokens(dir)]);
  const kubeconfig = async (user: keyof Tokens): Promise<string> => {
    const file = join(dir, `${user.replace("system:kube-", "")}.kubeconfig`);
    const parts = { cluster: name, server: ends.api, ca: certificates.ca, user };
    return (await writeKubeconfig(file, { ...parts, token: tokens[user] })).path;
  };
  const [manager, scheduler] = await Promise.all([
    kubeconfig("system:kube-controller-manager"),
    kubeconfig("system:kube-scheduler"),
    kubeconfig("admin"),
  ]);
  const flagsOf = (key: keyof ComponentFlags, base: Flags): Flags =>
    Object.assign({}, base, ...layers.map((layer) => layer[key])) as Flags;
  const specs: ComponentSpec[] = [
    { name: "etcd", file: binaries.etcd, flags: flagsOf("etcd", etcdFlags(dir, ends)) },
    {
      name: "kube-apiserver",
      file: binaries["kube-apiserver"],
      flags: flagsOf("apiServer", apiServerFlags(dir, ends, pairs, certificates)),
    },
    {
      name: "kube-controller-manager",
      file: binaries["kube-controller-manager"],
      flags: flagsOf("controllerManager", {
        ...clientFlags(manager, ends.manager, pairs.manager),
        ...managerFlags(pairs, certificates),
      }),
    },
    {
      name: "kube-scheduler",
      file: binaries["kube-scheduler"],
      flags: flagsOf("scheduler", clientFlags(scheduler, ends.scheduler, pairs.scheduler)),
    },
  ];
  await Promise.all(specs.map((spec) => defineComponent(dir, spec)));
}

/** Takes up the control plane that was defined in a folder, running or not. */
export async function openControlPlane(place: ControlPlanePlace): Promise<ControlPlane> {
  const { dir } = place;
  const ends = endsOf(place);
  const certificates = await openCertificates(join(dir, "pki"));
  const admin = await certificates.issue("admin", { user: "admin", groups: ["system:masters"] });
  const tls = { ca: certificates.ca, cert: admin.cert, key: admin.key };
  const open = (name: string, url: string): Component =>
    openComponent(dir, name, () => answersOk(url, tls));
  return {
    server: ends.api,
    certificates,
    admin,
    adminKubeconfig: join(dir, "admin.kubeconfig"),
    etcd: openComponent(dir, "etcd", () => answersPlainly(`${ends.etcd}/health`)),
    apiServer: open("kube-apiserver", `${ends.api}/readyz`),
    // It answers before it has reached the API server, and may still give up. This account is its work.
    controllerManager: openComponent(
      dir,
      "kube-controller-manager",
      async () =>
        (await answersOk(`${ends.manager}/healthz`, tls)) &&
        answersOk(`${ends.api}/api/v1/namespaces/default/serviceaccounts/default`, tls),
    ),
    scheduler: open("kube-scheduler", `${ends.scheduler}/healthz`),
  };
}

/** Starts all four and waits until pods can be created, which needs the service account of the default namespace. */
export async function startControlPlane(plane: ControlPlane): Promise<void> {
  await plane.etcd.start();
  await plane.apiServer.start();
  await Promise.all([plane.controllerManager.start(), plane.scheduler.start()]);
}
