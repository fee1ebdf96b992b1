/** With the same kubeconfig, the API server sees the same of `lockedcron` as of the real kubectl. */
import { execFile } from "node:child_process";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it } from "vitest";
import { variants } from "../../tools/ci/scope.ts";
import { findOrBuild } from "../../tools/cluster/mode-given.ts";
import { openCertificates, type KeyPair } from "../../tools/cluster/certs.ts";
import { run } from "../../tools/cluster/run.ts";
import { commandLineProgram } from "../../tools/lab/replica.ts";
import { openServers, type Visit } from "./kubeconfig-servers.ts";
import { newCertificates } from "./tls-pair.ts";

const MAIN = commandLineProgram();
const NAME = "api.invalid";
const EXEC_VERSION = "client.authentication.k8s.io/v1";

let root: Awaited<ReturnType<typeof newCertificates>>;
let servers: Awaited<ReturnType<typeof openServers>>;
let kubectl: string;
let person: KeyPair;
const at = (...names: string[]): string => join(root.dir, ...names);

beforeAll(async () => {
  [root, kubectl] = await Promise.all([newCertificates(), findOrBuild("kubectl", () => undefined)]);
  await mkdir(at("middle"));
  const { caFile, caKeyFile, ca } = root.certificates;
  const files = ["-keyout", at("middle", "ca.key"), "-out", at("middle", "ca.crt")];
  const signed = ["-CA", caFile, "-CAkey", caKeyFile, "-addext", "basicConstraints=CA:TRUE"];
  const config = ["-config", at("openssl.cnf"), "-subj", "/CN=middle"];
  await run("openssl", [
    "req",
    "-x509",
    "-newkey",
    "rsa:2048",
    "-nodes",
    ...config,
    ...files,
    ...signed,
  ]);
  const middle = await openCertificates(at("middle"));
  const pair = await middle.issue("api", { user: "api", hosts: ["127.0.0.1", "192.0.2.7", NAME] });
  servers = await openServers({ ...pair, cert: pair.cert + middle.ca }, ca);
  person = await root.certificates.issue("person", { user: "person" });
  await writeFile(at("token"), "from-file\n");
  await writeFile(at("empty"), "# nothing yet\n");
});
afterAll(() => Promise.all([servers, root].map((one) => one[Symbol.asyncDispose]())));

interface Form {
  cluster?: object;
  user?: object;
  /** The status of the ExecCredential, as an expression of JavaScript. `info` is KUBERNETES_EXEC_INFO. */
  plugin?: { status: string; more?: object };
  unused?: { clusters?: object[]; contexts?: object[] };
  env?: Record<string, string>;
  first?: string;
}

async function environmentOf({ cluster, user, plugin, unused, env, first }: Form) {
  const program = `#!${process.execPath}
const info = JSON.parse(process.env.KUBERNETES_EXEC_INFO);
console.error("open the page, and enter WXYZ");
console.log(JSON.stringify({ ...info, spec: undefined, status: ${plugin?.status} }));`;
  await writeFile(at("plugin"), program, { mode: 0o700 });
  const exec = {
    apiVersion: EXEC_VERSION,
    command: "./plugin",
    interactiveMode: "IfAvailable",
    ...plugin?.more,
  };
  const own = {
    server: `https://127.0.0.1:${servers.ports.api}`,
    "certificate-authority": "ca.crt",
  };
  const config = {
    "current-context": "one",
    contexts: [...(unused?.contexts ?? []), { name: "one", context: { cluster: "c", user: "u" } }],
    clusters: [...(unused?.clusters ?? []), { name: "c", cluster: { ...own, ...cluster } }],
    users: [{ name: "u", user: plugin ? { exec, ...user } : (user ?? { token: "plain" }) }],
  };
  await writeFile(at("config"), JSON.stringify(config).replace(':"yes"', ": yes"));
  const files = [first, "config"].flatMap((name) => (name === undefined ? [] : [at(name)]));
  return { PATH: process.env["PATH"], HOME: root.dir, KUBECONFIG: files.join(":"), ...env };
}

async function visitsOf(form: Form) {
  const env = await environmentOf(form);
  async function visit(file: string, ...args: string[]) {
    const { stderr } = await promisify(execFile)(file, args, { env });
    return { ...servers.take(), ...(stderr.includes("enter WXYZ") && { asks: true }) };
  }
  return [
    await visit(kubectl, "get", "--raw", "/api"),
    await visit(process.execPath, MAIN, "list"),
  ];
}

const bearer = (token: string): Visit => ({ authorization: [`Bearer ${token}`] });
const PLAIN = bearer("plain");
const remote = { server: `https://${NAME}` };
const proxy = (): string => `http://127.0.0.1:${servers.ports.http}`;

const ACCEPTED: [string, () => Form, Visit][] = [
  ["an intermediate CA", () => ({ cluster: { "certificate-authority": "middle/ca.crt" } }), PLAIN],
  [
    "a CA of the system",
    () => ({
      cluster: { "certificate-authority": undefined },
      env: { SSL_CERT_FILE: at("ca.crt") },
    }),
    PLAIN,
  ],
  ["an address as tls-server-name", () => ({ cluster: { "tls-server-name": "192.0.2.7" } }), PLAIN],
  ["a relative tokenFile", () => ({ user: { tokenFile: "token" } }), bearer("from-file")],
  [
    "a tokenFile beside a token",
    () => ({ user: { token: "old", tokenFile: "token" } }),
    bearer("from-file"),
  ],
  [
    "each kind of impersonation",
    () => ({
      user: {
        token: "plain",
        as: "jo",
        "as-uid": "7",
        "as-groups": ["ops", "dev"],
        "as-user-extra": { "a.b/c": ["x", "y"] },
      },
    }),
    {
      ...PLAIN,
      "impersonate-user": ["jo"],
      "impersonate-uid": ["7"],
      "impersonate-group": ["ops", "dev"],
      "impersonate-extra-a.b%2fc": ["x", "y"],
    },
  ],
  [
    "HTTPS_PROXY",
    () => ({ cluster: remote, env: { HTTPS_PROXY: proxy() } }),
    { ...PLAIN, via: `HTTP to ${NAME}:443` },
  ],
  [
    "names beyond ASCII",
    () => ({ user: { token: "plain", as: "josé", "as-groups": ["运维"] } }),
    {
      ...PLAIN,
      "impersonate-user": [Buffer.from("josé").toString("latin1")],
      "impersonate-group": [Buffer.from("运维").toString("latin1")],
    },
  ],
  [
    "yes for true",
    () => ({ cluster: { "certificate-authority": undefined, "insecure-skip-tls-verify": "yes" } }),
    PLAIN,
  ],
  ["no proxy for loopback", () => ({ env: { https_proxy: proxy() } }), PLAIN],
  [
    "a SOCKS proxy, which comes before HTTPS_PROXY",
    () => ({
      cluster: { ...remote, "proxy-url": `socks5://127.0.0.1:${servers.ports.socks}` },
      env: { HTTPS_PROXY: proxy() },
    }),
    { ...PLAIN, via: "SOCKS" },
  ],
  [
    "incomplete entries that are not used",
    () => ({
      unused: { clusters: [{ name: "x", cluster: {} }], contexts: [{ name: "x", context: {} }] },
    }),
    PLAIN,
  ],
  ["an empty file before it", () => ({ first: "empty" }), PLAIN],
  [
    "a relative plugin that asks for a login",
    () => ({ plugin: { status: "{ token: `tty-${info.spec.interactive}` }" } }),
    { ...bearer("tty-false"), asks: true },
  ],
  [
    "a plugin that needs its cluster",
    () => ({
      cluster: {
        extensions: [{ name: "client.authentication.k8s.io/exec", extension: { audience: "aud" } }],
      },
      plugin: {
        status:
          "{ token: info.spec.cluster.config.audience + Object.keys(info.spec.cluster).join() }",
        more: { provideClusterInfo: true },
      },
    }),
    { ...bearer("audserver,certificate-authority-data,config"), asks: true },
  ],
  [
    "a plugin that gives a certificate",
    () => ({
      plugin: {
        status: JSON.stringify({ clientCertificateData: person.cert, clientKeyData: person.key }),
      },
    }),
    { certificate: "person", asks: true },
  ],
  [
    "a token beside a plugin",
    () => ({ user: { token: "plain" }, plugin: { status: "{}" } }),
    PLAIN,
  ],
];

it.each(variants(ACCEPTED, ([name]) => /impersonation|a login|^HTTPS_PROXY/.test(name)))(
  "%s",
  async (_, form, seen) => {
    expect(await visitsOf(form())).toEqual([seen, seen]);
  },
);

const REFUSED: [string, () => Promise<Form> | Form, RegExp][] = [
  [
    "a name that the certificate lacks",
    () => ({ cluster: { "tls-server-name": "192.0.2.8" } }),
    /192\.0\.2\.8/,
  ],
  [
    "another CA",
    async () => ({
      cluster: { "certificate-authority": (await openCertificates(at("other"))).caFile },
    }),
    /certificate/,
  ],
  [
    "a client certificate that is none",
    () => ({ user: { "client-certificate-data": btoa("no"), "client-key-data": btoa("no") } }),
    /PEM data in certificate|certificate or its key in the kubeconfig/,
  ],
  ["a server that is no address", () => ({ cluster: { server: "https://a b" } }), /host|HOST/],
  [
    "a plugin that is not installed",
    () => ({
      plugin: {
        status: "",
        more: { command: "no-such-plugin", installHint: "Ask the platform team" },
      },
    }),
    /Ask the platform team/,
  ],
  [
    "a plugin that needs a terminal",
    () => ({ plugin: { status: "", more: { interactiveMode: "Always" } } }),
    /terminal/,
  ],
];

it.each(variants(REFUSED, ([name]) => name === "another CA"))(
  "both refuse %s",
  async (_, form, message) => {
    const env = await environmentOf(await form());
    for (const [file, ...args] of [
      [kubectl, "get", "--raw", "/api"],
      [process.execPath, MAIN, "list"],
    ]) {
      await expect(promisify(execFile)(file!, args, { env })).rejects.toMatchObject({
        stderr: expect.stringMatching(message),
      });
    }
    expect(servers.take()).toEqual({});
  },
);
