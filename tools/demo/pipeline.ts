/** The nightly pipeline of examples/. It runs beside the other scenes, so it meets their faults, and its scene tells the result. */
import { faultsOfNightly, mostReports, startNightly, type Change } from "../lab/nightly.ts";
import { playPods } from "./played-pods.ts";
import type { Show } from "./show.ts";
import type { Stage } from "./stage.ts";
import { clock } from "./table.ts";

const NAMESPACE = "nightly";
const PLAYED_MS = 3_000;

export interface Pipeline extends AsyncDisposable {
  /** The scene. @throws Error when the pipeline has broken a rule */
  tell(show: Show): Promise<void>;
}

export async function openPipeline({ cluster, client, mode }: Stage): Promise<Pipeline> {
  await using stack = new AsyncDisposableStack();
  await cluster.kubectl(["create", "namespace", NAMESPACE]);
  if (mode === "control-plane") stack.use(await playPods(client, NAMESPACE, PLAYED_MS));
  const nightly = stack.use(await startNightly(cluster, client, NAMESPACE));
  const held = stack.move();
  return {
    async tell(show) {
      await show.scene(
        "Meanwhile, examples/nightly: an import with retry, six reports after it that share two slots, and a summary.",
      );
      await show.when("the summary has ended", () => nightly.isOver());
      const { changes } = nightly;
      const of = (prefix: string): Change[] =>
        changes.filter(({ name }) => name.startsWith(prefix));
      const told = (some: Change[]): string =>
        some.map(({ is, at }) => `${is} ${clock(at)}`).join(", ");
      const starts = of("report-").filter(({ is }) => is === "starts");
      show.note(`import: ${told(of("import"))}.`);
      show.note(
        `reports: start ${starts.map(({ at }) => clock(at)).join(", ")}; at most ${mostReports(changes)} at once.`,
      );
      show.note(`summary: ${told(of("summary"))}.`);
      const faults = faultsOfNightly(changes);
      if (faults.length > 0) throw new Error(`examples/nightly: ${faults.join("; ")}`);
    },
    [Symbol.asyncDispose]: () => held.disposeAsync(),
  };
}
