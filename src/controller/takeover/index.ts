/** CronJobs that LockedCronJobs take over (docs/design/extensions.md#takeovers). The rest of the controller uses only this file. */
import { keyOf, splitKey, type Key } from "../../api/names.ts";
import type { Job } from "../../api/types.ts";
import { isUnderWay } from "../../domain/objects/move-mark.ts";
import { ranUntil } from "../../domain/takeover/hold.ts";
import { givesWay } from "../../domain/takeover/move.ts";
import type { Reference } from "../../domain/takeover/reference.ts";
import { isCopy } from "../../domain/takeover/takeover.ts";
import { undefinedIfGone } from "../../kube/errors.ts";
import { resources } from "../../kube/index.ts";
import type { Watches } from "../caches/watches.ts";
import type { StepExtensions } from "../context/context.ts";
import type { SharedOptions } from "../context/options.ts";
import { createKeeper, type KeeperParts } from "./keeper.ts";
import { createLabelTakeovers, type LabelOptions } from "./labels.ts";
import { createBeforePost } from "./post-hooks.ts";
import { createReferences } from "./references.ts";

type TakeoverOptions = LabelOptions & Pick<SharedOptions, "takeoverByLabel" | "fleet">;

export interface Takeovers {
  /** The same watches, with resolved references. */
  watches: Watches;
  ownerChanged(key: Key): void;
  ledgerChanged(key: Key): void;
  jobChanged(key: Key): void;
  registerChanged(key: Key): void;
  clusterPaused(): void;
  beforePost: StepExtensions["beforePost"];
  originalRanUntil: StepExtensions["ranUntil"];
  /** With its template; undefined if it cannot be read. */
  readJob(job: { namespace: string; name: string }): Promise<Job | undefined>;
  /** How many CronJobs no LockedCronJob has taken over. */
  uncovered(): number;
  twinOf(key: Key): Reference | undefined;
  /** What its status says of a CronJob is not known yet. */
  isLoading(key: Key): boolean;
  /** From now on it writes. */
  start(): void;
  /** Once a second. */
  beat(): void;
}

export function createTakeovers(
  o: TakeoverOptions,
  watches: Watches,
  { ledgers, jobs, members, calendars, clusterPause }: Omit<KeeperParts, "references">,
  changed: (owner: Key) => void,
): Takeovers {
  const references = createReferences(o, watches.owners, jobs, {
    ownerChanged: changed,
    cronJobChanged: (key) => [keeper, labels].forEach((part) => part?.changed(key)),
  });
  const keeper = createKeeper(o, { ledgers, jobs, members, calendars, clusterPause, references });
  const labels =
    o.takeoverByLabel === true ? createLabelTakeovers(o, references, members) : undefined;
  const refers = (key: Key): boolean => watches.owners.cached(key)?.spec.cronJobRef !== undefined;
  const needsCronJob = (key: Key): boolean => {
    const owner = watches.owners.cached(key);
    return refers(key) || (owner !== undefined && givesWay(owner));
  };
  /** The CronJob that a LockedCronJob names, or else the one with its name. */
  const cronJobOf = (key: Key): Key => {
    const { namespace, name } = splitKey(key);
    return keyOf(namespace, watches.owners.cached(key)?.spec.cronJobRef?.name ?? name);
  };
  return {
    watches: {
      ...watches,
      owners: references.owners,
      knows: (key) => watches.knows(key) && !(needsCronJob(key) && references.isLoading(key)),
      async [Symbol.asyncDispose]() {
        await Promise.all([
          watches[Symbol.asyncDispose](),
          keeper.stop(0),
          labels?.stop(),
          references.stop(),
        ]);
      },
    },
    ownerChanged: references.observe,
    ledgerChanged(key) {
      if (refers(key) || isUnderWay(watches.owners.cached(key))) references.observe(key);
    },
    jobChanged(key) {
      const cronJob = cronJobOf(key);
      if (references.objectsOf(cronJob)?.cronJob !== undefined) keeper.changed(cronJob);
    },
    registerChanged(key) {
      if (refers(key)) keeper.changed(cronJobOf(key));
    },
    clusterPaused: () =>
      [...watches.owners.keys()].filter(refers).map(cronJobOf).forEach(keeper.changed),
    uncovered: references.uncovered,
    beforePost: createBeforePost(o, references, keeper),
    originalRanUntil(key, owner) {
      if (!isCopy(owner) || owner.spec.cronJobRef !== undefined) return 0;
      if (references.isLoading(key)) return undefined;
      const cronJob = references.twinOf(key)?.cronJob;
      return cronJob === undefined ? 0 : ranUntil(owner, cronJob);
    },
    readJob: ({ namespace, name }) =>
      undefinedIfGone(o.client.get(resources.jobs, { namespace, name })),
    twinOf: references.twinOf,
    isLoading: (key) => references.isLoading(key),
    start: () => [references, keeper, labels].forEach((part) => part?.start()),
    beat: keeper.beat,
  };
}
