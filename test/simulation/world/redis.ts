/** Keys with leases, in the place of the quorum lock, and the marks. */
import type { Locks, MarkStore } from "../../../src/controller/ports/interfaces.ts";
import type { Host } from "./host.ts";
import type { Stage } from "./stage.ts";

const ANSWER_MS = 1;
/** How long the lock needs to find that most nodes do not answer. */
const GIVE_UP_MS = 250;

export function createRedis(stage: Stage, isAway: () => boolean) {
  const { time } = stage;
  const keys = new Map<string, { value: string; until: number }>();
  /** As the real lock does, a process repeats the releases that the nodes have missed. */
  let missedReleases: (() => void)[] = [];

  function holderOf(key: string): string | undefined {
    const entry = keys.get(key);
    return entry !== undefined && entry.until > time.now ? entry.value : undefined;
  }

  const marks = new Map<string, string>();
  /** A test replaces it, so that Redis refuses the marks of the replica in a slot. */
  const answers = { refusalFor: (_slot: number): string | undefined => undefined };
  const isLater = (a: string, b: string): boolean => {
    const [x, y] = [a, b].map((text) => text.split(" ", 2).map(Number));
    return (x![0]! - y![0]! || x![1]! - y![1]!) > 0;
  };

  const marksOf = (host: Host): MarkStore => ({
    read: (key) =>
      new Promise((resolve) =>
        host.whenAwake(() => {
          const texts = isAway() || !marks.has(key) ? [] : [marks.get(key)!];
          const answer = { texts, isSure: !isAway() };
          host.after(isAway() ? GIVE_UP_MS : ANSWER_MS, () => resolve(answer));
        }),
      ),
    raise: (key, text, _, replaces, answered) =>
      new Promise((resolve) =>
        host.whenAwake(() => {
          const old = marks.get(key) ?? text;
          const refusal = isAway() ? undefined : answers.refusalFor(host.slot);
          const isTaken = !isAway() && refusal === undefined;
          if (isTaken && (old === replaces || !isLater(old, text))) {
            marks.set(key, text);
            stage.onCheckpoint?.({ key, text });
          }
          queueMicrotask(() => answered?.(refusal));
          resolve();
        }),
      ),
  });

  function locksOf(host: Host): Locks {
    const ask = <T>(command: () => T, without: () => T): Promise<T> =>
      new Promise((resolve) =>
        host.whenAwake(() => {
          const answer = isAway() ? without() : command();
          host.after(isAway() ? GIVE_UP_MS : ANSWER_MS, () => resolve(answer));
        }),
      );
    return {
      tryAcquire: (key, value, leaseMs) =>
        ask<Awaited<ReturnType<Locks["tryAcquire"]>>>(
          () => {
            const holder = holderOf(key) ?? value;
            if (holder !== value) return { outcome: "held", holder, isValid: () => false };
            const until = time.now + leaseMs;
            keys.set(key, { value, until });
            return { outcome: "won", isValid: () => time.now < until };
          },
          () => ({ outcome: "noQuorum", isValid: () => false }),
        ),
      extendMany: (entries) =>
        ask<("renewed" | "lost" | "noQuorum")[]>(
          () =>
            entries.map(({ key, value, leaseMs }) => {
              if (holderOf(key) !== value) return "lost";
              keys.set(key, { value, until: time.now + leaseMs });
              return "renewed";
            }),
          () => entries.map(() => "noQuorum"),
        ),
      release(key, value) {
        const release = (): void => void (holderOf(key) === value && keys.delete(key));
        return ask(release, () => void missedReleases.push(() => host.whenAwake(release)));
      },
    };
  }

  return {
    locksOf,
    marksOf,
    answers,
    comeBack(isEmpty: boolean): void {
      if (isEmpty) {
        [keys, marks].forEach((all) => all.clear());
        stage.onCheckpoint?.();
      }
      for (const release of missedReleases) release();
      missedReleases = [];
    },
  };
}
