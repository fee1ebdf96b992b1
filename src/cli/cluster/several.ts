/** A command that changes one job, for several: it shows its plan, asks once, and then treats each job as if it was named alone. */
import { randomUUID } from "node:crypto";
import { keyOf } from "../../api/names.ts";
import type { Seen } from "../../client/facts/records.ts";
import { refuseNews } from "../../client/requests/news.ts";
import type { AskingChange } from "../../client/requests/question.ts";
import { commandFor } from "../../client/text/reader.ts";
import { upstreamNames } from "../../domain/after/graph.ts";
import { Refusal } from "../../domain/requests/change.ts";
import type { Call, CommandSpec, ExitCode, Flag, Io } from "../framework/command.ts";
import { onceEach } from "../framework/once.ts";
import { withCluster, type Cluster, type Named } from "./cluster.ts";
import { askToGoOn, promptOf, YES } from "./consent.ts";
import { forEachJob } from "./each.ts";
import { isSingle, select, type Selected } from "./selection.ts";

export interface JobCommand {
  name: string;
  /** What `run` would write now. @param id for its request */
  plan(named: Cluster & Named, call: Call, io: Io, id: string): Promise<Planned>;
  run(named: Cluster & Named, call: Call, io: Io, id: string): Promise<ExitCode>;
  /** The call for each of several jobs, if that is another one. */
  forSeveral?(call: Call): Call;
}

export interface Planned extends AskingChange, Seen {
  /** The command would only refuse, because there is nothing to do. */
  isIdle?: boolean;
}

export const YES_FOR_SEVERAL: Flag = { ...YES, help: "With several jobs: do not ask." };

/** For the help of each such command. */
export const SEVERAL_DETAILS =
  "With several names, --selector or --all-namespaces, it shows its plan and asks once. Without a terminal, it needs --yes. A job that refuses does not stop the others, and the exit code is then 1.";

interface Job extends Selected {
  id: string;
}

type Step = Job & { planned: Planned };

export const oneOrSeveral = (command: JobCommand): CommandSpec["run"] =>
  withCluster((cluster, call, io) =>
    isSingle(call)
      ? command.run({ ...cluster, name: call.operands[0] ?? "" }, call, io, randomUUID())
      : runForSeveral(command, cluster, command.forSeveral?.(call) ?? call, io),
  );

/** @param chosen in place of the jobs that the call selects */
export async function runForSeveral(
  command: JobCommand,
  cluster: Cluster,
  call: Call,
  io: Io,
  chosen?: readonly Selected[],
): Promise<ExitCode> {
  const jobs = (chosen ?? (await select(cluster, call))).map((job) => ({
    ...job,
    id: randomUUID(),
  }));
  const isDry = call.switches.has("dry-run");
  const steps = await agreedSteps(command, cluster, call, io, jobs);
  const isLive = call.switches.has("wait");
  let failed = jobs.length - steps.length;
  for (const wave of inWaves(steps.filter(({ planned }) => !planned.isIdle))) {
    // With --wait, each request has to be written before the first result is known.
    const each = { command: command.name, jobs: wave, isLive };
    const codes = await forEachJob(cluster, io, each, ({ namespace, name, id, planned }, own) => {
      // A question that the plan did not have gets a no.
      const ask = (prompt: string): Promise<string> =>
        Promise.resolve(planned.question && prompt === promptOf(planned.question) ? "y" : "n");
      const switches = new Set([...call.switches].filter((one) => one !== "yes"));
      const alone = { ...call, operands: [name], switches };
      return command.run({ ...cluster, namespace, name }, alone, { ...own, ask }, id);
    });
    failed += codes.filter((code) => code !== 0).length;
  }
  const changed = steps.filter(({ planned }) => planned.body !== undefined).length;
  const rest = failed === 0 ? "" : `; ${failed} refused, failed or incomplete`;
  const outcome = changed + failed === 0 ? "; none needs a request" : rest;
  await io.out(`${isDry ? "To change" : "Changed"}: ${changed} of ${jobs.length}${outcome}\n`);
  return failed > 0 ? 1 : 0;
}

/** A person reads the plan at 01:59 and answers at 02:05. So it is made again after each answer, and shown again if it differs. A job whose facts have changed is left out. */
async function agreedSteps(
  command: JobCommand,
  cluster: Cluster,
  call: Call,
  io: Io,
  jobs: readonly Job[],
): Promise<Step[]> {
  const isUnasked = call.switches.has("yes") || call.switches.has("dry-run");
  const error = onceEach((text) => io.error(text));
  /** By the id of a job: its state in the first plan that had it. */
  const shown = new Map<string, Seen>();
  async function stepOf(job: Job, own: Io): Promise<Step> {
    const { namespace, name, id } = job;
    const alone = { ...call, operands: [name] };
    const planned = await command.plan({ ...cluster, namespace, name }, alone, own, id);
    refuseNews(planned, shown.get(id));
    if (!shown.has(id)) shown.set(id, planned);
    const { repeats = [] } = planned.question ?? {};
    // A script needs --yes for each plan, so that flag cannot also accept that a customer is billed twice.
    if (repeats.length > 0 && call.switches.has("yes") && !call.switches.has("dry-run"))
      throw new Refusal(
        `${repeats.join("\n")}\nSo nothing is requested for this job. To decide, name this job alone. See ${commandFor(job, "status")}`,
      );
    return { ...job, planned };
  }
  for (let agreed = ""; ;) {
    const results = await forEachJob(
      cluster,
      { ...io, error },
      { command: command.name, jobs },
      stepOf,
    );
    const steps = results.filter((step) => step !== undefined);
    const plan = planText(steps, jobs.length);
    if (isUnasked || plan === "" || plan === agreed) return steps;
    if (io.ask === undefined)
      throw new Refusal(
        `${plan}\nNothing is requested, because there is no terminal to ask on. To carry this plan out, add --yes.`,
      );
    await askToGoOn(io.ask, plan);
    agreed = plan;
  }
}

/** Empty if no job would change. */
function planText(steps: readonly Step[], count: number): string {
  const lines = steps.flatMap(({ namespace, name, planned: { text, body, question } }) => {
    // A plan that is refused leaves no request, so its ids would name nothing.
    const [first] = text.replace(/ \(id [\w-]+\)/, "").split("\n");
    const own = [`  ${keyOf(namespace, name)}: ${first}`, ...(question?.repeats ?? [])];
    return body === undefined ? [] : own.join("\n    ");
  });
  if (lines.length === 0) return "";
  return [`This would change ${lines.length} of ${count} jobs. Afterwards:`, ...lines].join("\n");
}

/** A job comes after those in its spec.after. Otherwise its retry would be refused for a failure whose repair is about to be requested. */
function* inWaves(steps: readonly Step[]): Generator<Step[]> {
  for (let left = steps; left.length > 0;) {
    const keys = new Set(left.map(({ namespace, name }) => keyOf(namespace, name)));
    const waits = ({ namespace, planned }: Step): boolean =>
      upstreamNames(planned.object.spec).some((name) => keys.has(keyOf(namespace, name)));
    const later = left.filter(waits);
    const isCycle = later.length === left.length;
    yield left.filter((step) => isCycle || !waits(step));
    left = isCycle ? [] : later;
  }
}
