import { expect, it } from "vitest";
import { requestedIn } from "../../../src/domain/takeover/job-changes.ts";

const MAIN = { name: "main", image: "bill:1", env: [{ name: "MODE", value: "real" }] };
const specOf = (containers: object[], initContainers?: object[]) => ({
  template: { spec: { containers, initContainers } },
});

/** @param names the variables that the template names */
function requested(changes: object, names: string[] = []) {
  const usual = { ...MAIN, args: names.map((name) => `$(LOCKEDCRON_${name})`) };
  const job = { metadata: {}, spec: specOf([{ ...usual, ...changes }]) };
  return requestedIn(job as never, { jobTemplate: { spec: specOf([usual]) } } as never);
}

const given = (values: Record<string, string>) => ({
  env: [
    ...MAIN.env,
    ...Object.entries(values).map(([name, value]) => ({ name: `LOCKEDCRON_${name}`, value })),
  ],
});
const [FRIDAY, SATURDAY] = ["2027-01-15T02:00:00Z", "2027-01-16T02:00:00Z"];
const ALL = { SCHEDULED_DATE: "2027-01-16", SCHEDULED_TIME: SATURDAY, PREVIOUS_TIME: FRIDAY };

it.each([
  ["another image", { image: "bill:2" }, [], undefined],
  ["another command", { command: ["sh"] }, [], { args: true }],
  ["another container", { name: "shell" }, [], { args: true }],
  ["a removed variable", { env: [] }, [], { env: ["MODE"] }],
  ["another source of variables", { envFrom: [{}] }, [], { env: ["envFrom"] }],
  ["no date", {}, ["SCHEDULED_DATE"], { lacksDate: true }],
  ["no time", {}, ["SCHEDULED_TIME"], { lacksDate: true }],
  ["no period", {}, ["SCHEDULED_TIME", "PREVIOUS_TIME"], undefined],
  [
    "a time with an offset",
    given({ SCHEDULED_TIME: "2027-01-16T03:00:00+01:00" }),
    [],
    { date: SATURDAY },
  ],
  ["all three, for a date", given(ALL), ["SCHEDULED_DATE"], { date: "2027-01-16" }],
  ["all three, for a period", given(ALL), ["PREVIOUS_TIME"], { date: `${FRIDAY}/${SATURDAY}` }],
])("a Job with %s", (_, changes, names, expected) => {
  expect(requested(changes, names)).toEqual(expected);
});

it.each([
  { SCHEDULED_DATE: "16.01.2027" },
  { SCHEDULED_DATE: "2027-02-30" },
  { SCHEDULED_DATE: "9999-01-01" },
  { SCHEDULED_DATE: "" },
  { PREVIOUS_TIME: FRIDAY },
  { PREVIOUS_TIME: SATURDAY, SCHEDULED_TIME: FRIDAY },
  { TRY: "2" },
] as Record<string, string>[])("%j is no date, so only the names are kept", (values) => {
  const env = Object.keys(values).map((name) => `LOCKEDCRON_${name}`);
  expect(requested(given(values))).toEqual({ env });
});

it("sees the command of an init container, and no added sidecar", () => {
  const dump = { name: "dump", args: ["all"] };
  const spec = { jobTemplate: { spec: specOf([MAIN], [dump]) } } as never;
  const of = (job: object) => requestedIn({ metadata: {}, spec: job } as never, spec);
  expect(of(specOf([MAIN, { name: "proxy" }], [dump]))).toBeUndefined();
  expect(of(specOf([MAIN], [{ ...dump, args: ["--version"] }]))).toEqual({ args: true });
});

const DATE = { name: "LOCKEDCRON_SCHEDULED_DATE", value: "2027-01-16" };
const DAY = { name: "DAY", value: "$(LOCKEDCRON_SCHEDULED_DATE)" };

it.each([
  ["before the variable that refers to it", [DATE, DAY], [], { date: DATE.value }],
  ["after that variable", [DAY, DATE], [], { env: [DATE.name], lacksDate: true }],
  ["in another container", [DAY], [DATE], { env: [DATE.name], lacksDate: true }],
])("a date %s", (_, env, ofInit, expected) => {
  const spec = { jobTemplate: { spec: specOf([{ ...MAIN, env: [DAY] }], [{ name: "init" }]) } };
  const job = { metadata: {}, spec: specOf([{ ...MAIN, env }], [{ name: "init", env: ofInit }]) };
  expect(requestedIn(job as never, spec as never)).toEqual(expected);
});
