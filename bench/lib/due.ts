import type { KubeObject } from "../../src/kube/index.ts";
import { KINDS, type Kind } from "./cron.ts";
import { inParallel, nextMinute } from "./jobs.ts";
import { settled } from "./round.ts";
import type { Setup } from "./setup.ts";

/** To create an object, and for the operator to write its ledger and its first status, ms. */
const SET_UP_MS = { native: 12, ours: 75 };

/** Creates hourly jobs whose first runs are due at once, when nothing else is left to do. @returns that moment */
export async function dueTogether(
  s: Setup,
  kind: Kind,
  namespaces: readonly string[],
  n: number,
  object: (kind: Kind, name: string, namespace: string, schedule: string, i: number) => KubeObject,
): Promise<number> {
  const leadMs = (kind === "ours" ? 15_000 : 5_000) + n * SET_UP_MS[kind];
  // A CronJob knows no seconds.
  const at = kind === "ours" ? Math.ceil((Date.now() + leadMs) / 1000) * 1000 : nextMinute(leadMs);
  const date = new Date(at);
  const second = kind === "ours" ? `${date.getUTCSeconds()} ` : "";
  const hourly = `${second}${date.getUTCMinutes()} * * * *`;
  await inParallel(n, 16, (i) =>
    s.client.create(
      KINDS[kind],
      object(kind, `job-${i}`, namespaces[i % namespaces.length] ?? "", hourly, i),
    ),
  );
  if (kind === "ours") await Promise.all(namespaces.map((one) => settled(s, one)));
  if (Date.now() > at - 2_000) throw new Error("the set-up was too slow: raise SET_UP_MS");
  return at;
}
