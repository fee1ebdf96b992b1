/** Moves many jobs side by side, or shows what that would do. A failure of one does not stop the others. */
import { keyOf } from "../../../api/names.ts";
import { namespacesOf, runsIn } from "../../../domain/replicas/replica.ts";
import { NO_REPLICA } from "../../../client/view/presence.ts";
import { table, type Cluster } from "../../cluster/cluster.ts";
import { explain, type ExitCode, type Io } from "../../framework/command.ts";
import { workingReplicas } from "../../cluster/presence.ts";
import { ownerOf } from "./owner.ts";
import { checkAll, planOf, wayOf, type Wish } from "./plan.ts";
import { REMOVE_FROM_GIT } from "./reference.ts";
import { risksOf } from "./risks.ts";
import { readAgain, type Found, type Subject } from "./select.ts";
import type { Step } from "./state.ts";

/** A move waits most of the time. */
const AT_ONCE = 100;

/** The results are in the order of the subjects. */
async function each<T>(
  subjects: readonly Subject[],
  work: (one: Subject) => Promise<T>,
): Promise<T[]> {
  const results: T[] = [];
  const open = subjects.entries();
  const worker = async (): Promise<void> => {
    for (const [i, subject] of open) results[i] = await work(subject);
  };
  await Promise.all(Array.from({ length: AT_ONCE }, worker));
  return results;
}

type Outcome = "moved" | "moved already" | "failed";

export async function moveMany(
  cluster: Cluster,
  { subjects }: Found,
  wish: Wish,
  io: Io,
): Promise<ExitCode> {
  const { client } = cluster;
  const working = await workingReplicas(cluster);
  let ended = 0;
  let hasRemoved = false;
  const counter = (): string => `[${++ended}/${subjects.length}]`;
  await io.out(`Moving ${subjects.length}.\n`);
  const outcomes = await each(subjects, async (listed): Promise<Outcome> => {
    const { namespace, name } = listed;
    const key = keyOf(namespace, name);
    const out = (text: string): Promise<boolean> => io.out(`${key}: ${text.trimStart()}`);
    try {
      const subject = await readAgain(client, listed);
      const steps = await planOf({ client, namespace, name, io: { ...io, out } }, subject, wish);
      if (steps.length === 0) {
        await io.out(`${counter()} ${key}: moved already\n`);
        return "moved already";
      }
      if (working?.some((lease) => runsIn(namespacesOf(lease), namespace)) === false) {
        throw new Error(`${NO_REPLICA}. Start the operator, and repeat this command`);
      }
      await checkAll(steps);
      for (const { act } of steps) await act();
      const how = wish.isBack ? "back" : `by ${wayOf(subject, wish)}`;
      const all = steps.flatMap(({ notes = [] }) => notes);
      hasRemoved ||= all.includes(REMOVE_FROM_GIT);
      const notes = all.filter((note) => note !== REMOVE_FROM_GIT).map((note) => `   ${note}\n`);
      await io.out(`${counter()} ${key}: moved ${how}\n${notes.join("")}`);
      return "moved";
    } catch (error) {
      io.error(`${counter()} ${key}: failed: ${explain(error)}\n`);
      return "failed";
    }
  });
  if (hasRemoved)
    await io.out(
      `Each LockedCronJob with cronJobRef was deleted with its history. ${REMOVE_FROM_GIT}\n`,
    );
  const count = (outcome: Outcome): number => outcomes.filter((one) => one === outcome).length;
  const next = count("failed") > 0 ? " Remove the causes, and repeat this command." : "";
  await io.out(
    `${count("moved")} moved, ${count("moved already")} moved already, ${count("failed")} failed.${next}\n`,
  );
  return count("failed") > 0 ? 1 : 0;
}

export async function showMany(
  { client }: Cluster,
  found: Found,
  wish: Wish,
  io: Io,
): Promise<ExitCode> {
  let refused = 0;
  const rows = await each(found.subjects, async (subject) => {
    const { namespace, name, cronJob } = subject;
    let change: string;
    try {
      const steps = await planOf({ client, namespace, name, io }, subject, wish);
      if (found.isInstalled) await checkAll(steps);
      for (const { trial } of steps) await trial?.();
      change = changeOf(steps);
    } catch (error) {
      refused++;
      change = `cannot be moved: ${explain(error)}`;
    }
    const owner = (cronJob && ownerOf(cronJob)) ?? "-";
    const risks = risksOf(subject, io.now());
    return [namespace, name, owner, wayOf(subject, wish), risks.join(", ") || "-", change];
  });
  await io.out(table([["NAMESPACE", "NAME", "OWNER", "WAY", "AT RISK TODAY", "CHANGE"], ...rows]));
  const failures = refused > 0 ? `${refused} of ${rows.length} cannot be moved. ` : "";
  await io.out(`${failures}Nothing was changed, because of --dry-run.\n`);
  return refused > 0 ? 1 : 0;
}

function changeOf(steps: readonly Step[]): string {
  if (steps.length === 0) return "none: moved already";
  const effects = steps.flatMap(({ effect }) => effect ?? []).join(", ");
  const lost = new Set(
    steps.flatMap((step) => step.lost ?? []).flatMap(({ field }) => field ?? []),
  );
  const retries = steps.flatMap((step) => step.retries?.brief ?? []);
  const losses = lost.size === 0 ? [] : [`loses ${[...lost].join(", ")}`];
  return [effects, ...retries, ...losses].join("; ");
}
