/** The real command line and the real controller, on the simulated API server and virtual time. */
import type { Io } from "../../../src/cli/framework/command.ts";
import { lendTime } from "./stand-ins.ts";
import type { Job } from "../../../src/api/types.ts";
import { COMMANDS } from "../../../src/cli/dispatch/table.ts";
import type { runCli } from "../../../src/cli/dispatch/run.ts";
import type { KubeClient } from "../../../src/kube/verbs.ts";
import { call } from "../../../tools/lab/call.ts";
import type { Seen } from "../judge/seen.ts";
import type { Work } from "../plan.ts";
import { createClient } from "./client.ts";
import { createHost } from "./host.ts";
import { startNodes } from "./nodes.ts";
import { createReplicas } from "./replicas.ts";
import { createStage, type Stage, type Tell } from "./stage.ts";
import { createTime, type Time } from "./time.ts";

export interface SimulatedOptions {
  /** That of a command without `-n`. */
  namespace: string;
  /** What the next pod of a Job does. By default it runs until it is stopped. */
  workOf?: (job: Job) => Work;
  tell?: Tell;
  /** Decides the delays of the network. */
  seed?: number;
  /** Time passes in such steps, also beyond the end of `play`. Long ones make idle weeks cheap. */
  stepMs?: number;
  /** For a play that keeps its replica for days. */
  mostTimers?: number;
}

export type Simulated = ReturnType<typeof createSimulated>;

const ENDLESS: Work = { lastsMs: Infinity, stopsMs: 100, fails: false };
/** No replica has this slot, so no fault of a replica hits a command. */
const PERSON_SLOT = -1;
const STEP_MS = 100;

/** Node takes real time to load a command, during which virtual time would pass by chance. */
export async function loadAll(commands: typeof COMMANDS): Promise<void> {
  for (const entry of commands) {
    const loaded = await entry.load();
    Object.assign(entry, { load: async () => loaded });
  }
}
await loadAll(COMMANDS);

/**
 * The client and the commands of a person.
 * @param run the command line of another release
 */
export function personAt(stage: Stage, namespace: string, run?: typeof runCli) {
  const { client } = createClient(stage, createHost(stage.time, "person", PERSON_SLOT), () => {});
  // Commands ask for the name and the rights of their user.
  client.raw = async ({ path }) => {
    if (!/\/selfsubject\w*reviews$/.test(path)) throw new Error(`the simulation has no ${path}`);
    return { status: { allowed: true, userInfo: { username: "admin" } } };
  };
  const now = (): number => stage.time.now;

  function commandThrough(own: KubeClient, argv: string[], ask?: Io["ask"]) {
    const connected = Promise.withResolvers<void>();
    const result = call(
      argv,
      "",
      now,
      (values) => {
        connected.resolve();
        return {
          client: own,
          now,
          namespace: values.namespace ?? namespace,
          [Symbol.asyncDispose]: async () => {},
        };
      },
      ask,
      run,
    );
    stage.time.pauseFor(Promise.race([connected.promise, result]));
    return result;
  }

  return {
    client,
    /** Runs `lockedcron`. Commands that read kubeconfigs or settings by themselves, such as `fleet` and `locks`, need a real cluster. */
    command: (...argv: string[]) => commandThrough(client, argv),
    commandThrough,
  };
}

function createSimulated({
  namespace,
  workOf = () => ENDLESS,
  tell,
  seed = 1,
  mostTimers,
}: SimulatedOptions) {
  const stage = createStage(seed, tell, createTime(mostTimers));
  const seen: Seen = { end: 0, subjects: [], faults: [], errors: [], warnings: [] };
  const person = personAt(stage, namespace);
  const nodes = startNodes(stage, workOf);
  return { ...person, stage, seen, nodes, replicas: createReplicas(stage, seen) };
}

export async function runUntilSettled(
  time: Time,
  played: Promise<unknown>,
  stepMs = STEP_MS,
): Promise<void> {
  const state = { isOver: false };
  void Promise.allSettled([played]).then(() => (state.isOver = true));
  while (!state.isOver) await time.runUntil(time.now + stepMs);
  await played;
}

/**
 * Gives `play` a new cluster with one ready replica. Virtual time passes whenever `play` waits: for a request, a command, `until` or
 * a timer. It must wait for nothing real, such as a file.
 */
export async function withSimulated(
  options: SimulatedOptions,
  play: (cluster: Simulated) => Promise<unknown>,
): Promise<void> {
  const cluster = createSimulated(options);
  const { time, random } = cluster.stage;
  using stack = new DisposableStack();
  stack.defer(lendTime(time, random));
  cluster.replicas.start(0);
  await time.runUntil(time.now + 1_500);
  await runUntilSettled(time, play(cluster), options.stepMs);
  const { errors } = cluster.seen;
  if (errors.length > 0) throw new Error(`the controller has thrown: ${errors.join("; ")}`);
}
