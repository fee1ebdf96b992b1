import { expect, it, vi } from "vitest";
import type { JobTemplate, LockedCronJob, LockedCronJobSpec } from "../../../src/api/types.ts";
import { packed } from "../../../src/controller/caches/templates.ts";
import { createSemaphores } from "../../../src/controller/relations/semaphores.ts";
import { createConflictCheck } from "../../../src/controller/status/conflicts.ts";
import { aLockedCronJob, NOON } from "../../../tools/samples/objects.ts";

const KEY = "team/report";

function setUp() {
  const jobs = new Map<string, LockedCronJob>();
  const owners = { cached: (key: string) => jobs.get(key) };
  const woken: string[] = [];
  const relations = createSemaphores(
    () => owners,
    [],
    (_, users) => void woken.push(...users),
  );
  const check = createConflictCheck({ owners, relations });
  function apply(key: string, spec: LockedCronJobSpec): void {
    jobs.set(key, { ...aLockedCronJob(), spec });
    relations.ownerChanged(key);
  }
  return { apply, woken, message: () => check(KEY, jobs.get(KEY)!, NOON) };
}

const templateOf = (characters: number): JobTemplate => ({
  spec: {
    podFailurePolicy: {
      rules: [{ action: "FailJob", onExitCodes: { operator: "NotIn", values: [0] } }],
    },
    template: { spec: { containers: [{ name: "main", args: ["x".repeat(characters)] }] } },
  },
});

it.each([10, 20_000, 300_000])(
  "the status knows the podFailurePolicy of a template of %i characters",
  (size) => {
    const { apply, message } = setUp();
    apply(KEY, packed({ schedule: "@daily", retry: { limit: 1 }, jobTemplate: templateOf(size) }));
    expect(message()).toContain("podFailurePolicy has FailJob");
  },
);

it("the rules do not run again for the same spec", () => {
  const { apply, message } = setUp();
  const get = vi.fn(() => templateOf(10));
  apply(
    KEY,
    Object.defineProperty({ schedule: "@daily", retry: { limit: 1 } }, "jobTemplate", { get }),
  );
  message();
  get.mockClear();
  expect(message()).toContain("podFailurePolicy has FailJob");
  expect(get).not.toHaveBeenCalled();
});

it("a conflict follows the edits of the job that gives the times", () => {
  const { apply, message } = setUp();
  apply(KEY, { after: [{ name: "load", waitSeconds: 7200 }] });
  apply("team/load", { after: [{ name: "import" }] });
  expect(message()).toBeUndefined();
  apply("team/import", { schedule: "@hourly" });
  expect(message()).toContain("within 3600 s");
  apply("team/import", { schedule: "@daily" });
  expect(message()).toBeUndefined();
});

it("a semaphore that comes or goes wakes the jobs with a mutex of its name", () => {
  const { apply, message, woken } = setUp();
  apply(KEY, { schedule: "@daily", lock: { mutexes: ["db"] } });
  expect(message()).toBeUndefined();
  apply("team/other", { lock: { semaphores: [{ name: "db", slots: 2 }] } });
  expect(woken.splice(0)).toContain(KEY);
  expect(message()).toContain("team/db is also the name of a semaphore");
  apply("team/other", {});
  expect(woken).toContain(KEY);
  expect(message()).toBeUndefined();
});
