import { hash } from "node:crypto";

import type { KubeConfig } from "@kubernetes/client-node";

import type { Clock, Timers } from "../../base/clock.ts";
import { messageOf } from "../../base/text.ts";
import { type KubeError, noAnswer } from "../errors.ts";
import { runExecPlugin, type ExecPlugin, type Login } from "./exec-plugin.ts";
import { identityOf, type Identity } from "./identity.ts";
import type { WholeCluster } from "./kubeconfig.ts";
import { within } from "../within.ts";

/**
 * The address of the API server and our credentials. This module keeps them for a while. When the server answers 401, it starts
 * again from the files.
 */
export interface Credentials extends Identity {
  /** scheme://host:port */
  origin: string;
  /** Path in front of every request. "" unless a gateway has one. */
  basePath: string;
  proxy: string | undefined;
  /** Equal when the same connections can be used. */
  identity: string;
}

export interface CredentialSource {
  current(): Promise<Credentials>;
  /** The server refused these with 401. The next `current` starts again from the files. */
  refused(credentials: Credentials): void;
}

/** Token files are read again this often, in the background. The kubelet replaces them long before they expire. */
const REFRESH_MS = 30_000;
/** While a server refuses everything, an exec plugin must not run for each call. */
const RELOAD_INTERVAL_MS = 1000;
/** After a pause of this length, a token from a file may have expired. So the next call waits for the file. */
const STALE_MS = 120_000;
/** The time limit for an exec plugin, and for one that asks a person to log in. */
const LOAD_TIMEOUT_MS = { alone: 30_000, attended: 900_000 };

export function createCredentialSource(
  config: () => KubeConfig,
  { clock, timers, isAttended = false }: { clock: Clock; timers: Timers; isAttended?: boolean },
): CredentialSource {
  let kubeConfig: KubeConfig | undefined;
  let cached: { credentials: Credentials; at: number } | undefined;
  let loading: Promise<Credentials> | undefined;
  let reloadedAt = -Infinity;
  let login: Login | undefined;
  const ms = isAttended ? LOAD_TIMEOUT_MS.attended : LOAD_TIMEOUT_MS.alone;
  const late = `no credentials after ${ms / 1000} s; check the exec plugin of the kubeconfig`;
  const limit = { ms, timers, failure: () => credentialsFailure(late) };

  function load(): Promise<Credentials> {
    if (loading !== undefined) return loading;
    const over = new AbortController();
    loading = within(read(over.signal), limit).finally(() => {
      loading = undefined;
      over.abort();
    });
    return loading;
  }

  async function read(signal: AbortSignal): Promise<Credentials> {
    async function logIn(plugin: ExecPlugin, cluster: WholeCluster): Promise<Login> {
      if (login === undefined || login.expiresAt <= clock.now())
        login = await runExecPlugin(plugin, { cluster, isAttended, signal });
      return login;
    }
    try {
      kubeConfig ??= config();
      const credentials = await credentialsOf(kubeConfig, logIn);
      cached = { credentials, at: clock.monotonic() };
      return credentials;
    } catch (cause) {
      kubeConfig = undefined;
      throw credentialsFailure(messageOf(cause), cause);
    }
  }

  return {
    async current() {
      if (cached === undefined || cached.credentials.expiresAt <= clock.now()) return await load();
      const { credentials, at } = cached;
      if (clock.monotonic() - at > REFRESH_MS) {
        // ORDER: before the answer. An exec plugin that fails must not run for each call.
        cached.at = clock.monotonic();
        // The old credentials may still be valid. If not, the server refuses them, and that is reported.
        const fresh = load().catch(() => credentials);
        if (clock.monotonic() - at > STALE_MS) return await fresh;
      }
      return credentials;
    },
    refused(credentials) {
      if (cached?.credentials !== credentials) return;
      if (clock.monotonic() - reloadedAt < RELOAD_INTERVAL_MS) return;
      reloadedAt = clock.monotonic();
      cached = undefined;
      login = undefined;
      kubeConfig = undefined;
    },
  };
}

async function credentialsOf(
  kubeConfig: KubeConfig,
  logIn: (plugin: ExecPlugin, cluster: WholeCluster) => Promise<Login>,
): Promise<Credentials> {
  const cluster = kubeConfig.getCurrentCluster();
  if (cluster === null) throw new Error(missingCluster(kubeConfig));
  if (!/^https?:\/\//i.test(cluster.server) || !URL.canParse(cluster.server)) {
    // SECURITY: the value may have a password.
    throw new Error(
      `the server of cluster ${JSON.stringify(cluster.name)} in the kubeconfig is no address. Write it as https://HOST:PORT`,
    );
  }
  const server = new URL(cluster.server);
  const proxy = proxyOf(cluster);
  const way = { origin: server.origin, basePath: server.pathname.replace(/\/+$/u, ""), proxy };
  // `kubectl proxy`. Nothing is encrypted, so, like kubectl, we send no credentials.
  const who =
    server.protocol === "http:" && !cluster.skipTLSVerify
      ? { headers: {}, tls: {}, expiresAt: Infinity }
      : await identityOf(kubeConfig, cluster, (plugin) => logIn(plugin, cluster));
  const route = [server.origin, proxy, who.tls, cluster.tlsServerName];
  // Hashed, because the private key is part of it.
  return { ...way, ...who, identity: hash("sha256", JSON.stringify(route)) };
}

function proxyOf({ proxyUrl }: WholeCluster): string | undefined {
  if (!proxyUrl) return undefined;
  if (/^(https?|socks5h?):$/.test(URL.parse(proxyUrl)?.protocol ?? "")) return proxyUrl;
  // SECURITY: it may have a password.
  throw new Error(
    "proxy-url of the kubeconfig, or HTTPS_PROXY, must begin with http://, https:// or socks5://",
  );
}

function missingCluster(kubeConfig: KubeConfig): string {
  const context = kubeConfig.getCurrentContext() as string | undefined;
  const names = kubeConfig.getContexts().map(({ name }) => name);
  const what = context
    ? `the context "${context}" of the kubeconfig is missing, or has no cluster with a server`
    : "the kubeconfig has no current context";
  return `${what}; set --context to ${names.length > 0 ? `one of ${names.join(", ")}` : "another one"}`;
}

function credentialsFailure(message: string, cause?: unknown): KubeError {
  return noAnswer("CredentialsFailure", message, "rejected", cause);
}
