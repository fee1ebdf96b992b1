/** A request with --downstream that has not reached a later job yet. */
import { expect, it } from "vitest";
import { QUEUED_REQUEST_PREFIX } from "../../../src/api/names.ts";
import { RUN_MS } from "../../../src/controller/status/timing.ts";
import { resources } from "../../../src/kube/kinds.ts";
import { NAMESPACE } from "../world/replicas.ts";
import { withJobs, type World } from "./world.ts";

const EACH_MINUTE = "* * * * *";
const CALENDAR = { namespace: "lockedcron-system", name: "holidays" };
const JOBS = {
  bill: { schedule: EACH_MINUTE },
  book: { schedule: EACH_MINUTE, after: [{ name: "bill" }] },
  mail: { schedule: "3 * * * *", after: [{ name: "book" }] },
};

const degradedOf = (w: World) =>
  w.get("mail").status!.conditions!.find(({ type }) => type === "Degraded");

/** `book` has done 12:03, and `mail` is due. Two jobs before it, a request waits for a deleted calendar. */
async function withStuckRequest(w: World) {
  const calendar = { ...CALENDAR, labels: { "lockedcron.io/calendar": "true" } };
  w.api.create(resources.configMaps, {
    metadata: calendar,
    data: { dates: "2027-12-25" },
  } as never);
  w.edit("bill", { excludes: [{ calendar: "holidays" }] });
  await w.until("12:02:30");
  await w.ask("suspend mail");
  await w.until("12:03:20");
  await w.withoutOperator(async () => {
    await w.ask("backfill bill --from 2027-01-14T12:02Z --to 2027-01-14T12:02Z --downstream --yes");
    await w.client.delete(resources.configMaps, CALENDAR);
  });
  await w.wait(10);
  await w.ask("resume mail");
  await w.wait(60);
}

it("a request that cannot be accepted holds a later job, which is Degraded and writes no more status", () =>
  withJobs(JOBS, async (w) => {
    await withStuckRequest(w);
    expect(w.times("mail")).toEqual([]);
    expect(degradedOf(w)).toMatchObject({ status: "True", reason: "RunOverdue" });
    const [wait] = w.get("mail").status!.waiting!;
    expect(wait).toMatchObject({ reason: "UpstreamPending", on: { name: "bill" } });
    expect(await w.ask("status mail")).toContain("lockedcron status bill");
    const { resourceVersion } = w.get("mail").metadata;
    await w.wait(60);
    expect(w.get("mail").metadata.resourceVersion).toBe(resourceVersion);
  }));

it("the later job starts at once when that request is cancelled", () =>
  withJobs(JOBS, async (w) => {
    await withStuckRequest(w);
    await w.ask("cancel bill");
    await w.wait(2);
    expect(w.times("mail")).toEqual(["12:03"]);
    // The status follows a start after this time.
    await w.wait(RUN_MS / 1000);
    expect(degradedOf(w)).toBeUndefined();
  }));

const removeAnnotations = (w: World, prefix: string) => {
  const names = Object.keys(w.get("bill").metadata.annotations!);
  const removed = names.filter((name) => name.startsWith(prefix));
  w.annotate("bill", Object.fromEntries(removed.map((name) => [name, null])));
};

const deleteBill = async (w: World) => {
  await w.client.delete(resources.lockedCronJobs, w.keyOf("bill"));
  await w.wait(2);
};

it.each<[string, (w: World) => unknown]>([
  ["the annotations of that request are deleted", (w) => removeAnnotations(w, "")],
  [
    "only the annotation with --downstream is deleted",
    (w) => removeAnnotations(w, QUEUED_REQUEST_PREFIX),
  ],
  [
    "the job with that request is deleted and created again",
    (w) => deleteBill(w).then(() => w.create("bill", JOBS.bill)),
  ],
  [
    "the job with that request is deleted and leaves spec.after",
    (w) => deleteBill(w).then(() => w.edit("book", { after: null })),
  ],
])("the later job starts at once when %s", (_, end) =>
  withJobs(JOBS, async (w) => {
    await withStuckRequest(w);
    await end(w);
    await w.wait(2);
    expect(w.times("mail")).toEqual(["12:03"]);
    await w.wait(10);
    expect(degradedOf(w)).toBeUndefined();
  }),
);

it("a restore cancels that request, and the later job starts the time that a person releases", () =>
  withJobs(JOBS, async (w) => {
    await withStuckRequest(w);
    await w.withoutOperator(() => w.ask(`restored --declare --operator-namespace ${NAMESPACE}`));
    await w.wait(10);
    expect(w.requests("bill")).toMatchObject([{ state: "Cancelled", reason: "MayHaveRun" }]);
    expect(w.get("mail").status!.waiting).toBeUndefined();
    expect(w.times("mail")).toEqual([]);
    await w.ask("restored mail --start --from 2027-01-14T12:03Z --to 2027-01-14T12:03Z");
    await w.wait(20);
    expect(w.times("mail")).toEqual(["12:03"]);
  }));

it("the later job starts at once when its earlier job is restored from before that request", () =>
  withJobs(JOBS, async (w) => {
    const { spec, metadata } = w.get("bill");
    const contents = w.ledgerText("bill");
    await withStuckRequest(w);
    w.api.patch("ledgers", w.keyOf("bill"), { spec: { contents } });
    await w.client.update(resources.lockedCronJobs, {
      ...w.get("bill"),
      metadata: { ...w.get("bill").metadata, annotations: metadata.annotations ?? {} },
      spec,
    });
    await w.wait(2);
    expect(w.times("mail")).toEqual(["12:03"]);
  }));
