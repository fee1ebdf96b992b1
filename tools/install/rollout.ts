/** Waits for the release and tests it. If either fails, it says why, which `helm --wait` does not. */
import { setTimeout as sleep } from "node:timers/promises";
import { ClusterError } from "../cluster/errors.ts";
import { reasonOf } from "../cluster/run.ts";
import type { Target } from "./target.ts";
import { failWith, quoted, redact, type Say } from "./texts.ts";
import { isRolledOut, troublesOf, type Item, type Trouble } from "./troubles.ts";

export const RELEASE = "lockedcron";

const OURS = `--selector=app.kubernetes.io/instance=${RELEASE},app.kubernetes.io/component`;
const WORKERS = `${OURS}!=check`;
const CHECK = `${OURS}=check`;
const STAYS = "The release stays installed. Remove the cause, and run make install again.";

/** In this time the kubelet tries a pull three times. */
const HOPELESS_MS = 30_000;

export interface Clock {
  now(): number;
  pause(): Promise<unknown>;
}

const REAL_CLOCK: Clock = { now: () => performance.now(), pause: () => sleep(2_000) };

async function list(target: Target, kinds: string, selector: string): Promise<Item[]> {
  const text = await target.kubectl("get", kinds, selector, "--output=json");
  return (JSON.parse(text) as { items: Item[] }).items;
}

/** The uids of the pods that the release has now. */
export async function podsOf(target: Target): Promise<Set<string | undefined>> {
  return new Set((await list(target, "pods", WORKERS)).map(({ metadata }) => metadata.uid));
}

const nameOf = ({ kind, metadata }: Item): string => `${kind.toLowerCase()}/${metadata.name}`;

const lineOf = ({ item, reason, message }: Trouble): string =>
  redact(`  ${nameOf(item)}: ${reason}${message ? `: ${message}` : ""}`);

function adviceFor(target: Target, { item, cause }: Trouble): string {
  const describe = target.command("kubectl", "describe", nameOf(item));
  const advice: Record<Trouble["cause"], string> = {
    pull: `The node cannot pull the image. It must reach the registry under this name. If the registry needs a login, create a Secret in the namespace ${target.namespace}, and name it under imagePullSecrets in your VALUES file (docs/install.md#a-registry-with-a-login).\nMore: ${describe}`,
    crash: `The container ends again and again. Its log says why: ${target.command("kubectl", "logs", "--previous", nameOf(item))}`,
    schedule:
      "No node takes the pod. Add one, or change resources, nodeSelector or tolerations in your VALUES file.",
    refused: "The cluster refuses the pods. Change the quota or the policy, or your VALUES file.",
    unready: `If the cluster is only slow, write a larger TIMEOUT= in seconds. More: ${describe}`,
  };
  return advice[cause];
}

/** The troubles that tell the most come first, and the advice is for the first. */
function explain(target: Target, troubles: readonly Trouble[]): string[] {
  const rank = ({ cause, item }: Trouble): number =>
    cause !== "unready" ? 0 : item.kind === "Pod" ? 1 : 2;
  const sorted = troubles.toSorted((a, b) => rank(a) - rank(b));
  return [...sorted.map(lineOf), ...sorted.slice(0, 1).map((first) => adviceFor(target, first))];
}

export interface WaitOptions {
  readonly timeoutSeconds: number;
  /** Pods from before this run. It may be about to replace them, so their troubles do not end the wait. */
  readonly oldPods: ReadonlySet<string | undefined>;
  readonly say: Say;
  readonly clock?: Clock;
}

export async function waitUntilReady(target: Target, o: WaitOptions): Promise<void> {
  const { clock = REAL_CLOCK } = o;
  const deadline = clock.now() + o.timeoutSeconds * 1_000;
  const late = `The release is not ready after ${o.timeoutSeconds} seconds:`;
  const told = new Set<string>();
  let hopefulAt = clock.now();
  for (; ; await clock.pause()) {
    const isLate = clock.now() >= deadline;
    // One lost request must not end the wait.
    const items = await list(target, "deployments,statefulsets,pods", WORKERS).catch(
      isLate ? failWith(late, STAYS) : () => undefined,
    );
    if (items === undefined) continue;
    if (isRolledOut(items)) return;
    const troubles = troublesOf(items);
    const stuck = troubles.filter(
      ({ cause, item }) => ["pull", "crash"].includes(cause) && !o.oldPods.has(item.metadata.uid),
    );
    if (stuck.length === 0) hopefulAt = clock.now();
    if (clock.now() - hopefulAt >= HOPELESS_MS) {
      throw new ClusterError(["Pods do not start:", ...explain(target, stuck), STAYS].join("\n"));
    }
    if (isLate) throw new ClusterError([late, ...explain(target, troubles), STAYS].join("\n"));
    for (const { item, cause, reason } of troubles) {
      const line = `  ${nameOf(item)}: ${reason}`;
      if (cause !== "unready" && !told.has(line)) o.say(line);
      told.add(line);
    }
  }
}

/** `helm test`. @returns the log of its pod */
export async function check(target: Target, timeoutSeconds: number): Promise<string> {
  const log = async (): Promise<string> =>
    quoted(await target.kubectl("logs", CHECK, "--tail=40").catch(reasonOf), 40);
  try {
    await target.helm("test", RELEASE, `--timeout=${timeoutSeconds}s`);
  } catch (error) {
    const troubles = troublesOf(await list(target, "pods", CHECK).catch(() => []));
    const hasRun = troubles.some(({ item }) => item.status?.phase === "Failed");
    const why = hasRun ? ["The log of the test:", await log()] : explain(target, troubles);
    const lines = ["helm test failed:", quoted(reasonOf(error)), ...why, STAYS];
    throw new ClusterError(lines.join("\n"));
  }
  return log();
}
