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
const CORRECTED = withImage("report:2");
/** No replica keeps a template of this size. */
const LARGE = withImage(MISSING_IMAGE, { hostname: "x".repeat(20_000) });

const hasEnded = (w: World): boolean => w.ledgerText("load").includes("NeverStarted");
const correct = (w: World): unknown => w.edit("load", CORRECTED);

async function expectEndAtNextTime(w: World, edit: (w: World) => unknown): Promise<void> {
  await w.until("12:07:00");
  edit(w);
  await w.until("12:09:59");
  expect(hasEnded(w)).toBe(false);
  await w.until("12:10:15");
  expect(hasEnded(w)).toBe(true);
}

it.each<[string, object]>([
  ["Forbid", { concurrencyPolicy: "Forbid" }],
  ["Queue", { concurrencyPolicy: "Queue" }],
  ["Allow", { concurrencyPolicy: "Allow" }],
  ["a large template", LARGE],
])("with %s, the run fails at the next time, and that time succeeds", (_, spec) =>
  withJobs({ load: { ...BROKEN, ...spec } }, async (w) => {
    await expectEndAtNextTime(w, correct);
    expect(w.times("load")).toEqual(["12:05", "12:10"]);
    expect((await w.outcomes("load")).toSorted()).toEqual(["Failed", "Succeeded"]);
  }),
);

it("a corrected CronJob ends the run of its reference, whose pod a quota refuses", () =>
  withJobs({}, async (w) => {
    w.stage.disturb({ do: "podQuota", at: 0, forMs: Infinity, until: Infinity });
    w.api.create(resources.cronJobs, { metadata: w.keyOf("load"), spec: BROKEN } as never);
    w.create("load", { cronJobRef: { name: "load" }, jobTemplate: undefined });
    await expectEndAtNextTime(w, () =>
      w.api.patch("cronjobs", w.keyOf("load"), { spec: CORRECTED }),
    );
    expect(w.times("load")).toEqual(["12:05", "12:10"]);
    expect(w.get("load").status?.openTimes?.ranges).toMatchObject([{ count: 1, state: "Failed" }]);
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
    }),
);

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
  ["the job is suspended", BROKEN, (w) => w.edit("load", { ...CORRECTED, suspend: true })],
  ["its pod waits for a node", withImage("report:1", { nodeSelector: { pool: "new" } }), correct],
  ["its Job waits in a queue", withImage(MISSING_IMAGE, {}, { suspend: true }), correct],
])("the run stays if %s", (_, load, act) =>
  withJobs({ load }, async (w) => {
    await w.until("12:07:00");
    await act(w);
    await w.until("12:11:00");
    expect([hasEnded(w), w.times("load")]).toEqual([false, ["12:05"]]);
  }),
);
