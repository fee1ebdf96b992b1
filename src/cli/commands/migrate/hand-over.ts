/** The writes that both directions of a copy have. */
import { DONE_UNTIL_ANNOTATION, KIND, MOVED_BACK_ANNOTATION } from "../../../api/names.ts";
import { UNMARKED } from "../../../domain/objects/move-mark.ts";
import { MOVED_BACK } from "../../../domain/takeover/move.ts";
import type { KubeObject, ResourceType } from "../../../kube/index.ts";
import { retryConflicts } from "../../../client/cluster/ask.ts";
import { FIELD_MANAGER } from "../../cluster/cluster.ts";
import { asOther as convert, type Converted } from "../convert/kinds.ts";
import { lostOfTemplate } from "./lost.ts";
import { appliersOf, edit, releaseFields } from "./managers.ts";
import type { Move, Step } from "./state.ts";
import { commandFor } from "../../../client/text/reader.ts";

/** An object of the cluster as the other kind, and what people should know about it. */
export function asOther(
  source: KubeObject,
  now: number,
): Omit<Converted, "object"> & { object: KubeObject } {
  const { object, lost, notes } = convert({ ...source }, now);
  return {
    object: { ...object, metadata: object.metadata ?? {} },
    lost,
    notes: [...lost.map(({ message }) => message), ...notes],
  };
}

/** Creates `source` as the other kind, suspended at first. */
export async function createFrom(
  move: Move,
  source: KubeObject,
  type: ResourceType,
  { dryRun = false } = {},
): Promise<void> {
  const { object } = asOther(source, move.io.now());
  const body = { ...object, spec: { ...specOf(object), suspend: true } };
  const written = await move.client.create(type, body, { dryRun, fieldManager: FIELD_MANAGER });
  compare(move, body, written, dryRun);
  if (!dryRun) await releaseFields(move, type, written, appliersOf(source));
}

/**
 * In one write: gives an object what `source` runs, and when. The rest of its spec stays, because it may be right for
 * only one of the two kinds.
 */
export async function handOver(
  move: Move,
  source: KubeObject,
  type: ResourceType,
  {
    suspend,
    doneUntil,
    dryRun = false,
  }: { suspend: boolean; doneUntil?: string; dryRun?: boolean },
): Promise<void> {
  const { client, io } = move;
  const { schedule, timeZone, jobTemplate } = specOf(asOther(source, io.now()).object);
  const written = await retryConflicts(async () => {
    const target = await client.get(type, move);
    const { metadata } = target;
    // A LockedCronJob can say more of its times than a CronJob, such as H.
    const old = specOf(type.kind === KIND ? asOther(target, io.now()).object : target);
    const isSame = old.schedule === schedule && old.timeZone === timeZone;
    const times = isSame ? {} : { schedule, timeZone, schedules: undefined };
    const { [MOVED_BACK_ANNOTATION]: _, ...others } = metadata.annotations ?? {};
    const annotations = { ...others, [DONE_UNTIL_ANNOTATION]: doneUntil };
    const body = {
      ...target,
      metadata: { ...metadata, annotations },
      spec: { ...specOf(target), ...times, jobTemplate, suspend },
    };
    const stored = await client.update(type, body as KubeObject, {
      dryRun,
      fieldManager: FIELD_MANAGER,
    });
    compare(move, body as KubeObject, stored, dryRun);
    return stored;
  });
  if (!dryRun) await releaseFields(move, type, written);
}

/**
 * What a CronJob drops, the Jobs of this cluster have never had.
 *
 * @param isCheck nothing is changed yet. Later, after a deploy during the move, to stop would leave both objects suspended
 * @throws if the check finds a loss
 */
function compare(move: Move, sent: KubeObject, stored: KubeObject, isCheck: boolean): void {
  const lost = stored.kind === KIND ? lostOfTemplate(sent, stored) : undefined;
  if (lost === undefined) return;
  if (!isCheck)
    return move.io.error(`Warning: ${lost}. Upgrade the chart, and apply the template again.\n`);
  throw new Error(
    `${lost}. The CronJob is unchanged. Upgrade the chart, or take the CronJob over, which keeps each field: ${commandFor(move, "migrate", "--by", "reference")}`,
  );
}

/** The other direction was begun. The object that ran until then has the newest spec, and knows its last run. */
export const startAgain = ({ name }: Move, { kind }: ResourceType, act: Step["act"]): Step => ({
  text: `The move the other way had not ended. Start ${kind} ${name} again.`,
  effect: `start the ${kind} again`,
  act,
});

export const unmark = (move: Move, type: ResourceType): Step => ({
  text: `Remove the mark of the move from ${type.kind} ${move.name}.`,
  effect: "end the move",
  act: () =>
    edit(move, type, { metadata: { annotations: type.kind === KIND ? MOVED_BACK : UNMARKED } }),
});

const specOf = (object: KubeObject): Record<string, unknown> =>
  (object as { spec?: Record<string, unknown> }).spec ?? {};
