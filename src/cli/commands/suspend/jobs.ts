/** Pauses the jobs of a call, or ends their pauses, and counts what has changed. */
import { randomUUID } from "node:crypto";
import type { LockedCronJob } from "../../../api/types.ts";
import { stillRunning } from "../../../client/advice/fleet.ts";
import { readCurrent, refuseBesideCronJob } from "../../../client/cluster/ask.ts";
import { ownPauses } from "../../../client/facts/pauses.ts";
import { resumed } from "../../../client/requests/resume.ts";
import { suspended } from "../../../client/requests/suspend.ts";
import { clockOf } from "../../../client/time/local.ts";
import { readWindow, refuseSeveralWindows } from "../../../client/time/window.ts";
import { isTemplate } from "../../../domain/ledger/scheduled-runs.ts";
import type { Change } from "../../../domain/requests/change.ts";
import { isPaused } from "../../../domain/suspend/pause.ts";
import { alikeText } from "../../cluster/alike.ts";
import type { Cluster } from "../../cluster/cluster.ts";
import { forEachJob } from "../../cluster/each.ts";
import { warnIfUnheard } from "../../cluster/presence.ts";
import { readSelected, select } from "../../cluster/selection.ts";
import { namespaceReader, readSurroundings } from "../../cluster/surroundings.ts";
import { writeAsked } from "../../cluster/write.ts";
import { quote, type Call, type ExitCode, type Io } from "../../framework/command.ts";
import { awaitQuiet } from "./wait.ts";

const EVERYWHERE =
  "To stop all runs, repeat the command with --context for each cluster, or set suspend: true in git.";
export const NOTHING_CHANGED = "This was a dry run, so nothing was changed.\n";

async function write(
  { client }: Cluster,
  { switches }: Call,
  io: Io,
  { object, body }: Change & { object: LockedCronJob },
): Promise<void> {
  if (body !== undefined && !switches.has("dry-run")) await writeAsked(client, object, body, io);
}

/** Such as `Resumed: 38 of 40; 2 still paused`. A count of 0 is left out. */
const summary = (what: string, count: number, all: number, more: Record<string, number>): string =>
  [
    `${what}: ${count} of ${all}`,
    ...Object.entries(more).flatMap(([text, n]) => (n === 0 ? [] : `${n} ${text}`)),
  ].join("; ") + "\n";

export async function suspendJobs(cluster: Cluster, call: Call, io: Io): Promise<ExitCode> {
  const [{ values, switches }, now] = [call, io.now()];
  const isBulk = call.operands.length === 0;
  const chosen = { command: "suspend", jobs: await select(cluster, call) };
  const found = await forEachJob(cluster, io, chosen, async (job) => ({
    ...job,
    object: await readSelected(cluster, job),
  }));
  const jobs = found.filter((job) => job !== undefined);
  refuseSeveralWindows(
    values,
    jobs.map(({ object }) => clockOf(object, now)),
  );
  const jobsIn = namespaceReader(cluster.client);
  const results = await forEachJob(cluster, io, { ...chosen, jobs }, async (job, own) => {
    const object = await readCurrent(cluster.client, job.object, now);
    const window = readWindow(values, clockOf(object, now));
    const wanted = { ...window, note: values.note, isBulk, id: randomUUID() };
    const around = await readSurroundings(cluster.client, object);
    const neighbors = window.until === Infinity ? [] : await jobsIn(object.metadata.namespace);
    const change = suspended(object, wanted, now, around, neighbors);
    await write(cluster, call, own, { ...change, object });
    return { object, window, text: change.text, isNew: change.body !== undefined };
  });
  const done = results.filter((one) => one !== undefined);
  await io.out(alikeText(done));
  const [failed, added] = [found.length - done.length, done.filter(({ isNew }) => isNew)];
  if (isBulk) {
    const more = { "had this pause already": done.length - added.length, failed };
    await io.out(summary("Suspended", added.length, found.length, more));
  }
  const elsewhere = stillRunning(done.map(({ object }) => object));
  if (elsewhere !== undefined) io.error(`${elsewhere} ${EVERYWHERE}\n`);
  if (switches.has("dry-run")) await io.out(NOTHING_CHANGED);
  else if (switches.has("wait"))
    return (await awaitQuiet(cluster, done, io)) || (failed > 0 ? 1 : 0);
  else {
    // Without an operator, nothing else starts a run. But the CronJob controller knows no pause.
    const fallBack = added
      .map(({ object }) => object)
      .filter(({ spec }) => spec.cronJobRef?.fallback);
    if (await warnIfUnheard(cluster, fallBack, io))
      io.error("Until then, the controller of a CronJob with fallback still starts its runs.\n");
  }
  return failed > 0 ? 1 : 0;
}

export async function resumeJobs(cluster: Cluster, call: Call, io: Io): Promise<ExitCode> {
  const [{ client }, { note }] = [cluster, call.values];
  const isBulk = call.operands.length === 0;
  const jobs = await select(cluster, call);
  const results = await forEachJob(cluster, io, { command: "resume", jobs }, async (job, own) => {
    const [object, now] = [await readSelected(cluster, job), io.now()];
    // The status of a job that was just created again lacks the pauses of its ledger.
    const mayHavePause =
      ownPauses({ object }, now).length > 0 ||
      isPaused(object.spec, object.status) ||
      object.status?.token === undefined;
    const around = mayHavePause ? await readSurroundings(client, object) : {};
    const change = resumed(object, { note, isBulk, id: randomUUID() }, now, around);
    // A CronJob that only serves as a template is meant to stay suspended.
    const staysPaused = change.staysPaused && !isTemplate(object);
    if (change.body !== undefined && !change.staysPaused) await refuseBesideCronJob(client, object);
    await write(cluster, call, own, { ...change, object });
    return { ...change, object, staysPaused };
  });
  const done = results.filter((one) => one !== undefined);
  await io.out(alikeText(done.filter(({ body, staysPaused }) => !isBulk || body || staysPaused)));
  const failed = jobs.length - done.filter(({ fallsShort }) => !fallsShort).length;
  const written = done.filter(({ body }) => body !== undefined);
  const paused = done.filter(({ staysPaused }) => staysPaused).length;
  const count = written.filter(
    ({ object, staysPaused }) => !staysPaused && !isTemplate(object),
  ).length;
  if (isBulk)
    await io.out(summary("Resumed", count, jobs.length, { "still paused": paused, failed }));
  if (call.switches.has("dry-run")) await io.out(NOTHING_CHANGED);
  else
    await warnIfUnheard(
      cluster,
      written.map(({ object }) => object),
      io,
    );
  const isInVain = isBulk && written.length + failed === 0 && (Boolean(note) || paused > 0);
  if (isInVain)
    io.error(
      `No job has a pause from suspend --all or --selector ${note ? `with the note ${quote(note)}` : "without a note"}. Give the --note of that command, or name the jobs.\n`,
    );
  return failed > 0 || isInVain ? 1 : 0;
}
