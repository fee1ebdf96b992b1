/** Does the work of a command for each of several jobs. */
import { keyOf } from "../../api/names.ts";
import { explain, isMissingObject, type Io } from "../framework/command.ts";
import type { Cluster } from "./cluster.ts";
import { missingText } from "./missing.ts";
import type { Selected } from "./selection.ts";

/** So many jobs are at work together. */
const AT_ONCE = 10;

export interface Each<Job> {
  /** For the error messages. */
  command: string;
  jobs: readonly Job[];
  /** The work may last for hours. So all jobs begin at once, and print as they go. */
  isLive?: boolean;
}

/**
 * A failure of one job is printed, and does not stop the others. What a job prints stays together, and comes in the order of the jobs.
 * @returns the results; undefined for a job that has failed
 */
export async function forEachJob<Job extends Selected, Result>(
  cluster: Cluster,
  io: Io,
  { command, jobs, isLive }: Each<Job>,
  work: (job: Job, io: Io) => Promise<Result>,
): Promise<(Result | undefined)[]> {
  const results: (Result | undefined)[] = [];
  const held = jobs.map((): (() => unknown)[] => []);
  const isOver = jobs.map(() => false);
  let turn = 0;
  function flush(): void {
    for (; turn < jobs.length; turn++) {
      for (const print of held[turn]?.splice(0) ?? []) print();
      if (!isOver[turn]) return;
    }
  }
  const waiting = jobs.entries();
  async function worker(): Promise<void> {
    for (const [index, job] of waiting) {
      const inTurn = (print: () => unknown): void => (held[index]?.push(print), flush());
      const own: Io = {
        ...io,
        out: (text) => (inTurn(() => io.out(text)), Promise.resolve(true)),
        error: (text) => inTurn(() => io.error(text)),
      };
      results[index] = await work(job, isLive ? io : own).catch(async (error: unknown) => {
        (isLive ? io : own).error(
          `lockedcron ${command}: ${await failureText(cluster, job, error)}\n`,
        );
        return undefined;
      });
      isOver[index] = true;
      flush();
    }
  }
  await Promise.all(Array.from({ length: isLive ? jobs.length : AT_ONCE }, worker));
  return results;
}

async function failureText(
  cluster: Cluster,
  { namespace, name }: Selected,
  error: unknown,
): Promise<string> {
  if (isMissingObject(error)) return missingText({ ...cluster, namespace }, error);
  const text = explain(error);
  const isNamed = text.startsWith(`${name}:`) || text.startsWith(`${name} `);
  return isNamed && namespace === cluster.namespace ? text : `${keyOf(namespace, name)}: ${text}`;
}
