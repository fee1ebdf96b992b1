/** `suspend --wait`: returns when nothing of the paused jobs runs any more. */
import { setTimeout as sleep } from "node:timers/promises";
import type { LockedCronJob } from "../../../api/types.ts";
import { goesOnElsewhere } from "../../../client/advice/fleet.ts";
import type { PauseWindow } from "../../../client/time/window.ts";
import { ownPauses } from "../../../client/facts/pauses.ts";
import { whyNotQuiet } from "../../../client/view/quiet.ts";
import { MAX_CLOCK_SKEW_MS } from "../../../domain/replicas/clock.ts";
import { withReference } from "../../../domain/takeover/reference.ts";
import { undefinedIfGone } from "../../../kube/errors.ts";
import { objectKey } from "../../../kube/resources.ts";
import { MOST_NAMED } from "../../cluster/alike.ts";
import { lockedCronJobs, type Cluster } from "../../cluster/cluster.ts";
import { absenceText, presenceFor, workingReplicas } from "../../cluster/presence.ts";
import { readSurroundings } from "../../cluster/surroundings.ts";
import type { ExitCode, Io } from "../../framework/command.ts";
import { onceEach } from "../../framework/once.ts";

const LOOK_MS = 1_000;

interface Paused {
  object: LockedCronJob;
  window: PauseWindow;
}

/** @returns 0 when all jobs were quiet in one round. A trigger may come for the first job while the last one still runs */
export async function awaitQuiet(
  cluster: Cluster,
  jobs: readonly Paused[],
  io: Io,
): Promise<ExitCode> {
  const tell = onceEach((text) => io.error(text));
  for (let watched = jobs; ;) {
    const looks = await Promise.all(watched.map((job) => look(cluster, job)));
    const ended = looks.find(({ hasEnded }) => hasEnded);
    if (ended !== undefined) {
      io.error(
        `lockedcron suspend: the pause of ${objectKey(ended.object)} has ended, so its runs start again.\n`,
      );
      return 1;
    }
    const busy = looks.filter(({ why }) => why !== undefined);
    const [first] = busy;
    if (first === undefined && watched === jobs) return tellQuiet(looks, io);
    watched = first === undefined ? jobs : busy;
    if (first === undefined) continue;
    if (presenceFor(first.object, await workingReplicas(cluster), io.now()) === "absent")
      tell(absenceText("absent", "The command goes on waiting."));
    const lasting = busy.filter(({ isBrief }) => !isBrief);
    if (lasting.length > MOST_NAMED) tell(`Waiting for more than ${MOST_NAMED} jobs.\n`);
    else for (const { object, why } of lasting) tell(`Waiting for ${objectKey(object)}: ${why}.\n`);
    await sleep(LOOK_MS);
  }
}

interface Look extends Paused {
  why?: string | undefined;
  hasEnded?: boolean;
  /** The first look at a job comes before the operator's answer. */
  isBrief?: boolean;
  wasSeen?: true;
}

async function look({ client, now: clock }: Cluster, job: Look): Promise<Look> {
  const stored = await undefinedIfGone(client.get(lockedCronJobs, job.object.metadata));
  if (stored === undefined) return { ...job, why: undefined };
  const object = withReference(stored);
  const [{ ledger, named }, now] = [await readSurroundings(client, object), clock()];
  const from = Math.max(job.window.from ?? 0, now);
  const holds = ownPauses({ object, ledger }, now).some(
    (pause) => pause.from <= from + MAX_CLOCK_SKEW_MS,
  );
  const why = whyNotQuiet({ object, ledger }, now, named);
  return { ...job, object, why, hasEnded: !holds, isBrief: !job.wasSeen, wasSeen: true };
}

async function tellQuiet(jobs: readonly Paused[], io: Io): Promise<ExitCode> {
  if (!jobs.some(({ object }) => goesOnElsewhere(object))) {
    await io.out("No run is active any more.\n");
    return 0;
  }
  io.error("No run is active in this cluster, but another cluster of the fleet can start one.\n");
  return 1;
}
