/** A real registry with a login, on the address by which the nodes of a cluster reach this machine. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { stringify } from "yaml";
import type { NodesCluster } from "../../tools/cluster/cluster.ts";
import { ensureProgram } from "../../tools/cluster/packages.ts";
import { CLUSTER_MARK } from "../../tools/cluster/proc.ts";
import { freePort } from "../../tools/redis/ports.ts";
import { until } from "../../tools/until.ts";

export const USER = "tester";
export const PASSWORD = "only-for-this-test";
export const LOGIN = btoa(`${USER}:${PASSWORD}`);
/** Of the password. The registry takes only bcrypt, which Node lacks. */
const HASH = "$2b$04$sPVptaAH4BhvbKc5EGmxuOtrWpfimjQ3cMtbUqy94cjICMEYoA5wO";

export interface Registry extends AsyncDisposable {
  /** HOST:PORT, without TLS. */
  readonly host: string;
  /** The JSON at a path below /v2/. */
  read<T>(path: string): Promise<T>;
}

export async function startRegistry(cluster: NodesCluster): Promise<Registry> {
  const program = await ensureProgram("docker-registry", console.error);
  const host = `${new URL(cluster.server).hostname}:${await freePort()}`;
  const dir = join(cluster.dir, "registries", host);
  await mkdir(dir, { recursive: true });
  await writeFile(join(dir, "hosts.toml"), `server = "http://${host}"\n[host."http://${host}"]\n`);
  await writeFile(join(dir, "htpasswd"), `${USER}:${HASH}\n`);
  const config = {
    version: "0.1",
    http: { addr: host },
    storage: { filesystem: { rootdirectory: join(dir, "data") } },
    auth: { htpasswd: { realm: "test", path: join(dir, "htpasswd") } },
  };
  await writeFile(join(dir, "config.yaml"), stringify(config));
  // With the mark it ends with the cluster, also when the test is killed.
  const env = { [CLUSTER_MARK]: cluster.dir };
  const child = spawn(program, ["serve", join(dir, "config.yaml")], { env, stdio: "ignore" });
  const ended = once(child, "exit");

  async function read<T>(path: string): Promise<T> {
    const types = ["index", "manifest"].map((kind) => `application/vnd.oci.image.${kind}.v1+json`);
    const headers = { authorization: `Basic ${LOGIN}`, accept: types.join(",") };
    const answer = await fetch(`http://${host}/v2/${path}`, { headers });
    if (!answer.ok) throw new Error(`${path}: ${answer.status} ${await answer.text()}`);
    return (await answer.json()) as T;
  }

  await until("the registry answers", () => {
    if (child.exitCode !== null) throw new Error(`docker-registry ended with ${child.exitCode}`);
    return read("").catch(() => false);
  });
  return {
    host,
    read,
    async [Symbol.asyncDispose]() {
      child.kill("SIGKILL");
      await ended;
    },
  };
}
