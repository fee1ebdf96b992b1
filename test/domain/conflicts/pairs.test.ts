/** Each pair of the coordination fields has a rule, or is stated to be compatible. */
import { expect, it } from "vitest";
import { COORDINATION_FIELDS } from "../../../src/api/spec/coordination.ts";
import { RULES } from "../../../src/cli/commands/lint/rules.ts";
import { conflictsIn } from "../../../src/domain/wiring/conflicts.ts";
import { aLockedCronJob } from "../../../tools/samples/objects.ts";
import { EXAMPLES, factsOf, type Example } from "./examples.ts";

/**
 * W: some values get a warning. R: the API server refuses some. A dot: compatible. A dash: two values of one field.
 *
 * Why some pairs are compatible that may not look so:
 * - retry and the deadlines: startingDeadlineSeconds bounds only the first try, and a try is still of use after the alert of
 *   successDeadlineSeconds.
 * - retry and pauseAfterFailures: only the last failure of a time counts.
 * - retry and the locks: they are free between tries, and each try has its own time limit.
 * - Allow and maxActiveRuns or a semaphore: to bound Allow is what they are for.
 * - Queue and lock.waitSeconds: the user has asked for both bounds.
 * - `@at` and the limits of a backlog or of failures: one time does not reach them, and nothing is lost by that.
 */
const TABLE = `
                           a b c d e f g h i j k l m n o p q r
a after
b after.0.waitSeconds      W
c retry                    W .
d maxActiveRuns            . . .
e lock.mutexes             . . . W
f lock.semaphores          . . . W W
g lock.waitSeconds         . . . . . .
h lock.atMostSeconds       . . . . . . .
i lock.atLeastSeconds      W . . W . . . R
j concurrencyPolicy        W W W . W . . . W
k queueLimit               . . . . . . . . . R
l catchUp                  W W W . . . W . . W W
m startingDeadlineSeconds  W W . . . . W . . W W W
n successDeadlineSeconds   W . . . . . . . . . . . .
o pendingTimeoutSeconds    . . . . . . . W . . . . . .
p pauseAfterFailures       . . . . . . . . . . . . . . .
q @manual                  W W . . . . . . . W W W W W . W
r @at                      . . . . . . . . . . . . . . . . -
s cronJobRef               W W W W W W . . W W . W R . . . R R
`;

/** A usual value of each field, with what that field needs. */
const USUAL: Readonly<Record<string, Example>> = {
  after: { after: [{ name: "daily-queue" }] },
  "after.0.waitSeconds": { after: [{ name: "daily-queue", waitSeconds: 600 }] },
  retry: { retry: { limit: 3 } },
  maxActiveRuns: { maxActiveRuns: 2 },
  "lock.mutexes": { lock: { mutexes: ["books"] } },
  "lock.semaphores": { lock: { semaphores: [{ name: "pool", slots: 2 }] } },
  "lock.waitSeconds": { lock: { waitSeconds: 600, semaphores: [{ name: "pool", slots: 2 }] } },
  "lock.atMostSeconds": { lock: { atMostSeconds: 3600 } },
  "lock.atLeastSeconds": { lock: { atLeastSeconds: 60 } },
  concurrencyPolicy: { concurrencyPolicy: "Queue" },
  queueLimit: { concurrencyPolicy: "Queue", queueLimit: 5 },
  catchUp: { catchUp: { policy: "All" } },
  startingDeadlineSeconds: { startingDeadlineSeconds: 600 },
  successDeadlineSeconds: { successDeadlineSeconds: 600 },
  pendingTimeoutSeconds: { pendingTimeoutSeconds: 600 },
  pauseAfterFailures: { pauseAfterFailures: 3 },
  "@manual": { schedule: "@manual" },
  "@at": { schedule: "@at 2027-01-04T06:00:00Z" },
  cronJobRef: { cronJobRef: { name: "report" } },
};

const REFUSED: readonly Example[] = [
  { lock: { atLeastSeconds: 61, atMostSeconds: 60 } },
  { concurrencyPolicy: "Forbid", queueLimit: 5 },
  ...["startingDeadlineSeconds", "@manual", "@at"].map((field) => usualPair(field, "cronJobRef")),
];
const WARNED = Object.values(EXAMPLES).flatMap(({ broken }) => broken.map(([example]) => example));

const FIELDS = Object.keys(USUAL);
const ROWS = TABLE.trim()
  .split("\n")
  .slice(1)
  .map((line) => line.split(/ +/).slice(1));

const pairsWith = (mark: string): [string, string][] =>
  ROWS.flatMap(([field = "", ...marks]) =>
    FIELDS.filter((_, column) => marks[column] === mark).map((other): [string, string] => [
      other,
      field,
    ]),
  );

function usualPair(one: string, other: string): Example {
  return { ...USUAL[one], ...USUAL[other], lock: { ...USUAL[one]?.lock, ...USUAL[other]?.lock } };
}

function has(example: Example, field: string): boolean {
  if (field.startsWith("@")) return example.schedule?.startsWith(field) === true;
  const step = (value: unknown, name: string): unknown =>
    (value as Record<string, unknown> | undefined)?.[name];
  return field.split(".").reduce(step, example) !== undefined;
}

function isRefused(example: Example): boolean {
  const { written } = factsOf(example);
  const { jobTemplate } = aLockedCronJob().spec;
  const spec = written.cronJobRef || !jobTemplate ? written : { ...written, jobTemplate };
  return RULES.some(({ find }) => find(spec).length > 0);
}

it("the table has a mark for each pair", () => {
  expect(FIELDS).toEqual(expect.arrayContaining(Object.keys(COORDINATION_FIELDS)));
  expect(
    ROWS.map(([field, ...marks]) => [field, marks.join("").match(/[WR.-]/g)?.length ?? 0]),
  ).toEqual(FIELDS.map((field, index) => [field, index]));
});

it.each([
  ...pairsWith("W"),
  ["retry", "job.podFailurePolicy"],
  ["lock.atMostSeconds", "job.activeDeadlineSeconds"],
])("%s with %s has a rule", (one, other) => {
  const examples = WARNED.filter((example) => has(example, one) && has(example, other));
  expect(examples.flatMap((example) => conflictsIn(factsOf(example)))).not.toEqual([]);
});

it.each(pairsWith("R"))("%s with %s can be refused", (one, other) => {
  expect(
    REFUSED.filter((example) => has(example, one) && has(example, other)).map(isRefused),
  ).toEqual([true]);
});

it.each(pairsWith("."))("%s is compatible with %s", (one, other) => {
  const example = usualPair(one, other);
  expect(conflictsIn(factsOf(example))).toEqual([]);
  expect(isRefused(example)).toBe(false);
});

it("each spec that gets a warning stays accepted", () => {
  expect(WARNED.filter(isRefused)).toEqual([]);
});
