/** The run of 12:05 cannot start, and a person edits the manifest. The next scheduled time is 12:10. */
import { expect, it } from "vitest";
import { TEMPLATE_HASH_ANNOTATION } from "../../src/api/names.ts";
import { resources } from "../../src/kube/kinds.ts";
import { withJobs, type World } from "./requests/world.ts";
import { MISSING_IMAGE } from "./world/kubelet.ts";
import { podSpecWith } from "./world/spec.ts";

const withImage = (image: string, pod: object = {}, job: object = {}): object => ({
  schedule: "*/5 * * * *",
  jobTemplate: { spec: { ...job, template: { spec: { ...podSpecWith(image), ...pod } } } },
});
const BROKEN = withImage(MISSING_IMAGE);
const CORRECTED = withImage("report:2", { nodeSelector: null });
const UNSCHEDULABLE = withImage("report:1", { nodeSelector: { pool: "new" } });
/** No replica keeps a template of this size. */
const LARGE = withImage(MISSING_IMAGE, { hostname: "x".repeat(20_000) });

const hasEnded = (w: World): boolean => w.ledgerText("load").includes("NeverStarted");
const correct = (w: World): unknown => w.edit("load", CORRECTED);

async function expectReplacement(w: World, edit: (w: World) => unknown): Promise<void> {
  await w.until("12:07:00");
  edit(w);
  await w.until("12:07:29");
  expect(hasEnded(w)).toBe(false);
  await w.until("12:07:45");
  expect(w.times("load")).toEqual(["12:05", "12:05"]);
}

it.each<[string, object]>([
  ["Forbid", { concurrencyPolicy: "Forbid" }],
  ["Queue", { concurrencyPolicy: "Queue" }],
  ["Allow", { concurrencyPolicy: "Allow" }],
  ["a large template", LARGE],
  ["a pod that no node takes", UNSCHEDULABLE],
])("with %s, a new Job does the run 30 seconds after the correction", (_, spec) =>
  withJobs({ load: { ...BROKEN, ...spec } }, async (w) => {
    await expectReplacement(w, correct);
    expect(await w.outcomes("load")).toEqual(["Failed", "Succeeded"]);
  }),
);

it("a corrected CronJob replaces the Job of its reference, whose pod a quota refuses", () =>
  withJobs({}, async (w) => {
    w.stage.disturb({ do: "podQuota", at: 0, forMs: Infinity, until: Infinity });
    w.api.create(resources.cronJobs, { metadata: w.keyOf("load"), spec: BROKEN } as never);
    w.create("load", { cronJobRef: { name: "load" }, jobTemplate: undefined });
    await expectReplacement(w, () => w.api.patch("cronjobs", w.keyOf("load"), { spec: CORRECTED }));
    expect(w.get("load").status?.openTimes?.ranges).toBeUndefined();
  }));

it.each(["Forbid", "Skip"])(
  "with %s, a correction after the next time ends the run 30 seconds later",
  (concurrencyPolicy) =>
    withJobs({ load: { ...BROKEN, concurrencyPolicy } }, async (w) => {
      await w.until("12:11:00");
      correct(w);
      await w.until("12:11:29");
      expect(hasEnded(w)).toBe(false);
      await w.until("12:11:33");
      expect(hasEnded(w)).toBe(true);
      expect(w.times("load").filter((time) => time === "12:05")).toHaveLength(1);
    }),
);

it("a pod that waits for a node stays if the next run would take the place of its restart", () =>
  withJobs({ load: { ...UNSCHEDULABLE, concurrencyPolicy: "Forbid" } }, async (w) => {
    await w.until("12:11:00");
    correct(w);
    await w.until("12:14:00");
    expect(hasEnded(w)).toBe(false);
  }));

it("in a suspended job, the new Job waits for the resume", () =>
  withJobs({ load: BROKEN }, async (w) => {
    await w.until("12:07:00");
    w.edit("load", { ...CORRECTED, suspend: true });
    await w.until("12:09:00");
    expect(w.times("load")).toEqual(["12:05"]);
    w.edit("load", { suspend: false });
    await w.until("12:09:10");
    expect(await w.outcomes("load")).toEqual(["Failed", "Succeeded"]);
  }));

function correctAfterUpgrade(w: World): void {
  const metadata = { annotations: { [TEMPLATE_HASH_ANNOTATION]: null } };
  w.api.patch("jobs", w.keyOf(w.get("load").status!.active![0]!.name), { metadata });
  correct(w);
}

it.each<[string, object, (w: World) => unknown]>([
  ["another field is edited", BROKEN, (w) => w.edit("load", { retry: { limit: 1 } })],
  ["a field beside a large template is edited", LARGE, (w) => w.edit("load", { queueLimit: 9 })],
  ["the operator restarts", BROKEN, (w) => w.withoutOperator(() => {})],
  ["an older release has made its Job", BROKEN, correctAfterUpgrade],
  ["its Job waits in a queue", withImage(MISSING_IMAGE, {}, { suspend: true }), correct],
])("the run stays if %s", (_, load, act) =>
  withJobs({ load }, async (w) => {
    await w.until("12:07:00");
    await act(w);
    await w.until("12:11:00");
    expect([hasEnded(w), w.times("load")]).toEqual([false, ["12:05"]]);
  }),
);
