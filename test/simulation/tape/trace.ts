/** Records what a simulated cluster has stored, in order. The shadow follows that record afterwards, so it cannot change a history. */
import { RESTORE_LEASE } from "../../../src/api/names.ts";
import { variableOf, type Container } from "../quarter/programs.ts";
import type { Stored } from "../world/api-server.ts";
import { spectators, type Stage } from "../world/stage.ts";

const WATCHED = ["ledgers", "lockedcronjobs", "cronjobs", "configmaps", "leases", "jobs"] as const;
export type Plural = (typeof WATCHED)[number];

export type Sighting = { at: number; site: number } & (
  | { is: "stored"; plural: Plural; object: Stored; isNew: boolean }
  | { is: "deleted"; plural: Plural; object: Stored }
  | { is: "restored"; objects: [Plural, Stored][] }
  /** Without a text, Redis has lost all checkpoints. */
  | { is: "checkpoint"; key?: string; text?: string }
);

export interface Trace {
  sightings: Sighting[];
  programs: Stage["programs"];
}

const isOfInterest = (plural: Plural, { metadata }: Stored): boolean =>
  plural !== "leases" || metadata.name === RESTORE_LEASE;

function watch(stage: Stage, site: number, sightings: Sighting[]): void {
  const { api, time } = stage;
  for (const plural of WATCHED)
    api.on<Stored>(plural, ({ before, after, at }) => {
      const object = (after ?? before)!;
      const isOnlyStatus =
        plural === "lockedcronjobs" &&
        before?.spec === after?.spec &&
        before?.metadata.annotations === after?.metadata.annotations;
      if (isOnlyStatus || !isOfInterest(plural, object)) return;
      const change = after ? { is: "stored", isNew: !before } : { is: "deleted" };
      sightings.push({ at, site, plural, object, ...change } as Sighting);
    });
  const { restore } = api;
  api.restore = (...backup) => {
    restore(...backup);
    const objects = WATCHED.flatMap((plural) =>
      [...api.table(plural).objects.values()]
        .filter((object) => isOfInterest(plural, object))
        .map((object): [Plural, Stored] => [plural, object]),
    );
    sightings.push({ at: time.now, site, is: "restored", objects });
  };
  stage.onCheckpoint = (stored) =>
    sightings.push({ at: time.now, site, is: "checkpoint", ...stored });
}

/** The result of `play`, with the record of each cluster that it has set up. */
export async function traced<T>(play: () => Promise<T>): Promise<[T, Trace]> {
  const sightings: Sighting[] = [];
  const stages: Stage[] = [];
  const spectator = (stage: Stage): void => watch(stage, stages.push(stage) - 1, sightings);
  spectators.add(spectator);
  const result = await play().finally(() => spectators.delete(spectator));
  const programs = stages.flatMap((stage) => stage.programs);
  return [result, { sightings, programs }];
}

export type Storing = Extract<Sighting, { is: "stored" }>;

export const storingsOf = ({ sightings }: Trace, plural: Plural): Storing[] =>
  sightings.filter((one): one is Storing => one.is === "stored" && one.plural === plural);

/** @param name without `LOCKEDCRON_` */
export function variableOfJob({ spec }: Stored, name: string): string | undefined {
  const { template } = spec as { template: { spec: { containers: Container[] } } };
  return variableOf(template.spec.containers[0]!, name);
}

/** The date that each Job has got, by its name. */
export const datesOfJobs = (trace: Trace): Map<string, string> =>
  new Map(
    storingsOf(trace, "jobs").flatMap(({ object, isNew }) => {
      const date = isNew && variableOfJob(object, "SCHEDULED_DATE");
      return date ? [[object.metadata.name, date]] : [];
    }),
  );
