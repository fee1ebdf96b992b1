/** What all parts of one simulated history share. */
import { mulberry32 } from "../../builders/random.ts";
import type { Disturbance } from "../plan.ts";
import { createApiServer } from "./api-server.ts";
import { createTime } from "./time.ts";

export type Stage = ReturnType<typeof createStage>;

/** @param tell gets the lines of the timeline. Without it they are never put together */
export function createStage(seed: number, tell: ((at: number, line: string) => void) | undefined) {
  const time = createTime();
  const disturbances = new Set<Disturbance & { until: number }>();

  /** The disturbance of this kind that now hits this replica and this resource. */
  function fault(kind: Disturbance["do"], slot?: number, plural?: string) {
    if (disturbances.size === 0) return undefined;
    for (const one of disturbances) {
      const hits = (one.slot ?? slot) === slot && (one.only ?? plural) === plural;
      if (one.do === kind && hits) return one;
    }
    return undefined;
  }

  const stage = {
    time,
    api: createApiServer(time, (plural) => plural !== "jobs" || !fault("jobUpdatesFail")),
    random: mulberry32(seed),
    disturbances,
    /** How often etcd went down for a restore. No request outlasts that. */
    restores: 0,
    fault,
    say: tell && ((line: string): void => tell(time.now, line)),
    /** While the API server carries out a request of the operator: when that request left. */
    sentAt: undefined as number | undefined,
    asOperator<T>(sentAt: number, serve: () => T): T {
      stage.sentAt = sentAt;
      try {
        return serve();
      } finally {
        stage.sentAt = undefined;
      }
    },
  };
  return stage;
}
