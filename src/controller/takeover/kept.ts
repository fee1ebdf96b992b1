/** What is kept of a CronJob. */
import { IGNORE_HEALTH_ANNOTATION, isToCover, type CronJob } from "../../api/cron-job.ts";
import { TAKEOVER_LABEL } from "../../api/names.ts";
import type { KubeObject } from "../../api/types.ts";
import { orNone, present } from "../../base/present.ts";
import { clipped, cut } from "../../base/text.ts";
import { workOf } from "../../domain/objects/work.ts";
import { MAX_EXPRESSION } from "../../domain/schedule/index.ts";
import { handedOverIn } from "../../domain/takeover/collect.ts";
import { holdIn, lastTimeOf, type HeldCronJob, type Hold } from "../../domain/takeover/hold.ts";
import { imagesOf } from "../../domain/takeover/reference.ts";
import { retryOfMove } from "../../domain/takeover/retry.ts";
import { identityOf, keptMetadata } from "../caches/kept.ts";
import { packed } from "../caches/templates.ts";
import { sizeFacts } from "../caches/size.ts";

/** The parser refuses a longer schedule, and so also its kept beginning. */
const MAX_KEPT_SCHEDULE = MAX_EXPRESSION + 1;

/**
 * @param known the version before
 * @param isListed the watch has not shown what happened since `known`
 */
export function keptOfCronJob(
  { apiVersion, kind, metadata, spec, status = {} }: CronJob,
  known?: HeldCronJob,
  isListed = false,
): HeldCronJob {
  const before = known?.metadata.uid === metadata.uid ? known : undefined;
  const { lastScheduleTime, lastSuccessfulTime } = status;
  const active = status.active?.map(({ name, uid }) => ({ name, uid }));
  const ttlSeconds = spec.jobTemplate?.spec["ttlSecondsAfterFinished"] as number | undefined;
  const wish = isToCover({ metadata } as KubeObject) ? metadata.labels?.[TAKEOVER_LABEL] : "false";
  const kept = {
    apiVersion,
    kind,
    metadata: {
      ...keptMetadata(metadata),
      labels: { ...identityOf(metadata).labels, ...present({ [TAKEOVER_LABEL]: wish }) },
    },
    spec:
      before && before.metadata.generation === metadata.generation
        ? before.spec
        : packed({ ...spec, schedule: clipped(spec.schedule, MAX_KEPT_SCHEDULE) }),
    status: present({ lastScheduleTime, lastSuccessfulTime, active }),
    ...present({ ttlSeconds, retryOfMove: retryOfMove(spec) }),
    ...(metadata.annotations?.[IGNORE_HEALTH_ANNOTATION] && { hasHealthAnnotation: true as const }),
    ...(spec.suspend === true && { work: workOf({ metadata, spec }) }),
    images: cut(imagesOf({ spec })),
  };
  const fits = (hold: Hold | undefined): boolean => hold?.until === lastTimeOf(kept);
  // The hold has written 03:00 ahead. A restore of etcd takes that back, and the CronJob controller starts 03:00 and writes it itself.
  // In a list, that looks as if a tool had put an old annotation back. So only a watched change leaves the time with the holder.
  const lostHold =
    before && !isListed && !fits(holdIn(kept)) && [holdIn(before), before.lostHold].find(fits);
  const handedOver = orNone(handedOverIn(kept, before));
  return {
    ...kept,
    ...sizeFacts(metadata, kept.spec),
    ...(lostHold && { lostHold }),
    ...present({ handedOver }),
  };
}
