/** What all parts of one simulated cluster share. */
import { mulberry32 } from "../../builders/random.ts";
import type { Disturbance } from "../plan.ts";
import { createApiServer, type Stored } from "./api-server.ts";
import { createTime } from "./time.ts";

export type Stage = ReturnType<typeof createStage>;

/** Gets the lines of the timeline. Without it they are never put together. */
export type Tell = ((at: number, line: string) => void) | undefined;

/** `hangs`: requests get no answer, not even a refusal. */
export type Ongoing = Disturbance & { until: number; hangs?: boolean };

/** Each gets every new stage, before anything has happened on it. */
export const spectators = new Set<(stage: Stage) => void>();

/** @param index of the cluster in its fleet */
export function createStage(seed: number, tell: Tell, time = createTime(), index = 0) {
  const disturbances = new Set<Ongoing>();
  const listeners: (() => void)[] = [];

  /** The disturbance of this kind that now hits this replica and this resource. */
  function fault(kind: Disturbance["do"], slot?: number, plural?: string) {
    if (disturbances.size === 0) return undefined;
    for (const one of disturbances) {
      const hits = (one.slot ?? slot) === slot && (one.only ?? plural) === plural;
      if (one.do === kind && hits) return one;
    }
    return undefined;
  }

  const draw = mulberry32(seed + index);
  const givenBack: number[] = [];
  let last = 0;

  const stage = {
    time,
    api: createApiServer(time, (plural) => plural !== "jobs" || !fault("jobUpdatesFail"), index),
    random: (): number => (last = givenBack.pop() ?? draw()),
    /** The next random number is the last one again. */
    giveBack: (): void => void givenBack.push(last),
    /** @returns how to end it */
    disturb(one: Ongoing): () => void {
      disturbances.add(one);
      if (one.do === "apiAway" && (one.slot ?? one.only) === undefined) stage.startedAt = one.until;
      for (const listener of listeners) listener();
      return () => {
        disturbances.delete(one);
        for (const listener of listeners) listener();
      };
    },
    /** A disturbance has begun or ended. */
    onChange: (listener: () => void): void => void listeners.push(listener),
    /** When the API server has last started. */
    startedAt: 0,
    /** What programs have really done, which Kubernetes may never learn. */
    programs: [] as { job: string; what: "finished" | "quit" | "lost"; at: number }[],
    onProgramFinished: undefined as ((job: string) => void) | undefined,
    /** Redis has stored a checkpoint, or has lost them all. */
    onCheckpoint: undefined as ((stored?: { key: string; text: string }) => void) | undefined,
    /** Without access reviews, the operator takes itself to lack the rights that keep a History after its job. */
    answersAccessReviews: false,
    /** How often etcd went down for a restore. No request outlasts that. */
    restores: 0,
    /** How often the operator has sent each kind of request, as "verb plural". */
    requests: new Map<string, number>(),
    fault,
    /** The admission policies of the chart. It throws the refusal of a Job. */
    admit: undefined as ((job: Stored) => void) | undefined,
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
  for (const spectator of spectators) spectator(stage);
  return stage;
}
