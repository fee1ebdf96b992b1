/** Who we are to the API server, and how we know that it is the right one. */
import type { RequestOptions } from "node:https";
import { isIP } from "node:net";
import { checkServerIdentity, getCACertificates, type ConnectionOptions } from "node:tls";

import { KubeConfig, type Cluster } from "@kubernetes/client-node";

import { present } from "../../base/present.ts";
import type { ExecPlugin, Login } from "./exec-plugin.ts";
import { checkSize, readSettings } from "./files.ts";
import type { WholeUser } from "./kubeconfig.ts";

export interface Identity {
  headers: Record<string, string | string[]>;
  tls: ConnectionOptions;
  /** Wall clock, ms. */
  expiresAt: number;
}

export async function identityOf(
  config: KubeConfig,
  cluster: Cluster,
  logIn: (plugin: ExecPlugin) => Promise<Login>,
): Promise<Identity> {
  const user: WholeUser = config.getCurrentUser() ?? { name: "" };
  const options: RequestOptions = {};
  for (const file of [cluster.caFile, user.certFile, user.keyFile]) checkSize(file);
  await (user.exec ? withoutPlugin(cluster, user) : config).applyToHTTPSOptions(options);
  const headers = headersOf(options);
  const fromFile = tokenIn(user);
  // As in kubectl, other credentials come before the plugin.
  const hasOther = Boolean(fromFile ?? headers["authorization"] ?? options.cert);
  const login = user.exec && !hasOther ? await logIn(user.exec as ExecPlugin) : undefined;
  const token = fromFile ?? login?.token;
  return {
    headers: {
      ...headers,
      ...(token && { authorization: `Bearer ${token}` }),
      ...impersonationOf(user),
    },
    tls: {
      ...trustOf(options, cluster),
      ...present({
        cert: login?.clientCertificateData ?? options.cert,
        key: login?.clientKeyData ?? options.key,
      }),
    },
    expiresAt: login?.expiresAt ?? Infinity,
  };
}

/** client-node would run it without its cluster and without a terminal, and would not tell when its token expires. */
function withoutPlugin(cluster: Cluster, user: WholeUser): KubeConfig {
  const config = new KubeConfig();
  config.loadFromClusterAndUser(cluster, { ...user, exec: undefined });
  return config;
}

/** The file counts also beside `token`, if it can be read. */
function tokenIn({ tokenFile, token }: WholeUser): string | undefined {
  if (tokenFile === undefined) return undefined;
  try {
    return readSettings(tokenFile).toString().trim();
  } catch (error) {
    if (token) return token.trim();
    throw error;
  }
}

/** A header is sent with one byte for each character, and the API server reads UTF-8. */
const inUtf8 = (text: string): string => Buffer.from(text).toString("latin1");

function headersOf({ headers, auth }: RequestOptions): Record<string, string> {
  const result: Record<string, string> = {};
  for (const [name, value] of Object.entries((headers ?? {}) as Record<string, unknown>)) {
    // A token file usually ends with a line break, which is not allowed in a header.
    result[name.toLowerCase()] = inUtf8(String(value).trim());
  }
  if (auth) result["authorization"] = `Basic ${Buffer.from(auth).toString("base64")}`;
  return result;
}

export function impersonationOf(user: WholeUser): Identity["headers"] {
  const extra = Object.entries(user.impersonateExtra ?? {}).map(
    ([key, values]) =>
      [`impersonate-extra-${encodeURIComponent(key)}`, values.map(inUtf8)] as const,
  );
  return {
    ...(user.impersonateUid && { "impersonate-uid": user.impersonateUid }),
    ...(user.impersonateGroups && { "impersonate-group": user.impersonateGroups.map(inUtf8) }),
    ...Object.fromEntries(extra),
  };
}

function trustOf(
  { ca, rejectUnauthorized }: RequestOptions,
  { tlsServerName }: Cluster,
): ConnectionOptions {
  const name = tlsServerName || undefined;
  return {
    // Go trusts each certificate that it is given, also one that is no root. Without one, it takes those of the system.
    ca: ca ?? [...getCACertificates("default"), ...getCACertificates("system")],
    allowPartialTrustChain: true,
    ...present({ rejectUnauthorized }),
    // TLS does not allow an address as the name that the client sends.
    ...(name && isIP(name) === 0 && { servername: name }),
    ...(name && { checkServerIdentity: (_, found) => checkServerIdentity(name, found) }),
  };
}
