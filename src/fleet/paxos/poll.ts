/** Asks all votes at once, and goes on as soon as a majority has agreed. */
import type { Timers } from "../../base/clock.ts";

/** What one vote does with a request. `refused`: it has promised a higher ballot. */
export type Outcome<A> = { agreed: A } | "refused";

/** No majority of the votes answered in time. The change may have happened, or may still happen. */
export class NoMajority extends Error {
  override readonly name = "NoMajority";

  /** @param silent why each of the others did not answer */
  constructor(votes: number, silent: ReadonlyMap<string, string>) {
    const reasons = Array.from(silent, ([vote, why]) => `${vote} (${why})`).join(", ");
    super(`${silent.size} of the ${votes} voters of the fleet do not answer: ${reasons}`);
  }
}

/** How long to wait for more than a majority, ms. */
const MORE_MS = 1_000;

export const majorityOf = (votes: number): number => Math.floor(votes / 2) + 1;

/**
 * @param o.needsMore the answers of the others are worth a short wait
 * @param o.last this vote is asked only when enough others have answered to make a majority with it
 * @returns what a majority agreed to; undefined when enough votes refused
 * @throws NoMajority
 */
export function poll<A>(
  votes: readonly { name: string }[],
  ask: (vote: number) => Promise<Outcome<A>>,
  o: {
    timers: Timers;
    timeoutMs: number;
    needsMore?: ((agreed: readonly A[]) => boolean) | undefined;
    last?: string | undefined;
  },
): Promise<readonly A[] | undefined> {
  const { timers, timeoutMs } = o;
  const needed = majorityOf(votes.length);
  const agreed: A[] = [];
  const silent = new Map<string, string>();
  let refused = 0;
  let isLastCall = false;
  let open = votes.length;
  const { promise, resolve, reject } = Promise.withResolvers<readonly A[] | undefined>();

  function judge(): void {
    // A vote that hangs must not hold up a process that can try again at once.
    const wantsMore = agreed.length < needed || o.needsMore?.(agreed) === true;
    const mayHelp = open > 0 && agreed.length + open >= needed;
    if (agreed.length + refused >= needed && wantsMore && mayHelp) {
      if (isLastCall) return;
      isLastCall = true;
      cancel();
      cancel = timers.after(MORE_MS, giveUp);
      return;
    }
    if (agreed.length >= needed) resolve([...agreed]);
    else if (agreed.length + open >= needed) return;
    else if (agreed.length + refused >= needed) resolve(undefined);
    else if (agreed.length + refused + open >= needed) return;
    else reject(new NoMajority(votes.length, silent));
    cancel();
  }

  function giveUp(): void {
    open = 0;
    judge();
  }

  let cancel = timers.after(timeoutMs, giveUp);
  const othersAnswered = Promise.withResolvers<void>();
  const askOne = async ({ name }: { name: string }, i: number): Promise<void> => {
    if (name === o.last && needed > 1) await othersAnswered.promise;
    silent.set(name, "no answer in time");
    try {
      const outcome = await ask(i);
      silent.delete(name);
      if (outcome === "refused") refused += 1;
      else agreed.push(outcome.agreed);
    } catch (error) {
      silent.set(name, error instanceof Error ? error.message : String(error));
    }
    open -= 1;
    if (agreed.length + refused >= needed - 1) othersAnswered.resolve();
    judge();
  };
  votes.forEach((vote, i) => void askOne(vote, i));
  return promise;
}
