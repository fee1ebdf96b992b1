import { describe, expect, it } from "vitest";
import type { Condition, LockedCronJob } from "../../../src/api/types.ts";
import { createTemplateCheck } from "../../../src/controller/status/template-check.ts";
import { createJobState } from "../../../src/controller/caches/job-state.ts";
import type { CallOptions } from "../../../src/kube/verbs.ts";
import { aClient, rejected } from "../../builders/client.ts";
import { aLockedCronJob, at, NOON } from "../../../tools/samples/objects.ts";
import { manualTime } from "../manual-time.ts";

const KEY = "team/report";
const ACCEPTED = { accepted: true, message: "the API server accepts the Job of this template" };

function setUp() {
  const time = manualTime(NOON);
  const calls: { name: string; options: unknown }[] = [];
  const events: string[] = [];
  const server: { answer: (how: CallOptions) => Promise<unknown> } = {
    answer: () => Promise.resolve({}),
  };
  const check = createTemplateCheck({
    jobState: createJobState(),
    client: aClient({
      create: (_: unknown, { metadata }: { metadata: { name: string } }, options: CallOptions) => {
        calls.push({ name: metadata.name, options });
        return server.answer(options);
      },
    }),
    correctedClock: time.correctedClock,
    events: { event: (_, type, reason, message) => events.push(`${type} ${reason} ${message}`) },
  });
  return { time, calls, events, server, check };
}

function told(fields: Partial<Condition>): LockedCronJob {
  const condition: Condition = {
    type: "TemplateAccepted",
    status: "True",
    reason: "TemplateTaken",
    message: "told",
    lastTransitionTime: at(NOON),
    observedGeneration: 1,
    ...fields,
  };
  return { ...aLockedCronJob(), status: { conditions: [condition] } };
}

describe("a template", () => {
  it("with a field of a newer Kubernetes says that runs go on without it", async () => {
    const { server, check } = setUp();
    const message = 'strict decoding error: unknown field "spec.template.spec.resources"';
    server.answer = () =>
      rejected(400, "BadRequest").catch((error: unknown) => {
        throw Object.assign(error as Error, { message });
      });
    const verdict = await check.verdict(KEY, aLockedCronJob());
    expect(verdict?.message).toContain(`${message}. This alone stops no run`);
  });

  it("is tried by a dry run, strictly, and once", async () => {
    const { calls, check } = setUp();
    expect(await check.verdict(KEY, aLockedCronJob())).toEqual(ACCEPTED);
    expect(await check.verdict(KEY, aLockedCronJob())).toEqual(ACCEPTED);
    expect(calls).toMatchObject([
      {
        name: "report-dry-run",
        options: { dryRun: true, fieldValidation: "Strict", priority: "low", metadataOnly: true },
      },
    ]);
    expect(check.recheckAt(KEY)).toBeUndefined();
  });

  it.each([
    ["was edited", { generation: 2 }],
    ["is a namesake's", { uid: "owner-2" }],
  ])("is tried again when it %s", async (_, metadata) => {
    const { calls, check } = setUp();
    await check.verdict(KEY, aLockedCronJob());
    await check.verdict(KEY, aLockedCronJob({}, metadata));
    expect(calls).toHaveLength(2);
  });

  it("that was accepted before a restart, as the status tells, is not tried again", async () => {
    const { calls, check } = setUp();
    expect(await check.verdict(KEY, told({}))).toEqual({ accepted: true, message: "told" });
    expect(calls).toEqual([]);
  });

  it.each<[string, Partial<Condition>]>([
    ["refused", { status: "False" }],
    ["accepted in another generation", { observedGeneration: 0 }],
  ])("that was %s, as the status tells, is tried", async (_, fields) => {
    const { calls, check } = setUp();
    expect(await check.verdict(KEY, told(fields))).toEqual(ACCEPTED);
    expect(calls).toHaveLength(1);
  });

  it("that is refused is tried again after a minute; its event comes once for each message", async () => {
    const { time, calls, events, server, check } = setUp();
    server.answer = () => rejected(403, "Forbidden");
    const verdict = await check.verdict(KEY, aLockedCronJob());
    expect(verdict).toMatchObject({ accepted: false });
    expect(verdict?.message).toContain("Forbidden");
    expect(check.recheckAt(KEY)).toBe(NOON + 60_000);
    await time.pass(59_999);
    await check.verdict(KEY, aLockedCronJob());
    expect(calls).toHaveLength(1);
    await time.pass(1);
    await check.verdict(KEY, aLockedCronJob());
    expect(calls).toHaveLength(2);
    expect(events).toEqual([
      `Warning TemplateRejected The API server refuses the Job of this template: ${verdict?.message}`,
    ]);
    server.answer = () => Promise.resolve({});
    await time.pass(60_000);
    expect(await check.verdict(KEY, aLockedCronJob())).toEqual(ACCEPTED);
  });

  it("with warnings is accepted, and keeps them until a later dry run has none", async () => {
    const { time, server, check } = setUp();
    server.answer = async ({ onWarning }) => ["b", "a"].map((text) => onWarning?.(text));
    const message = `${ACCEPTED.message}, but warns: a; b`;
    const warned = { accepted: true, hasWarnings: true, message };
    expect(await check.verdict(KEY, aLockedCronJob())).toEqual(warned);
    expect(await setUp().check.verdict(KEY, told({ message, reason: "TemplateDoubtful" }))).toEqual(
      warned,
    );
    server.answer = () => rejected(500, "InternalError");
    await time.pass(600_000);
    expect(await check.verdict(KEY, aLockedCronJob())).toEqual(warned);
    server.answer = () => Promise.resolve({});
    await time.pass(600_000);
    expect(await check.verdict(KEY, aLockedCronJob())).toEqual(ACCEPTED);
  });

  it("whose dry run meets a Job of that name is well", async () => {
    const { server, check } = setUp();
    server.answer = () => rejected(409, "AlreadyExists");
    expect(await check.verdict(KEY, aLockedCronJob())).toEqual(ACCEPTED);
  });

  it.each([
    [429, "TooManyRequests"],
    [500, "InternalError"],
  ])("has no verdict when the API server says %d, and is tried again", async (status, reason) => {
    const { events, server, check } = setUp();
    server.answer = () => rejected(status, reason);
    expect(await check.verdict(KEY, aLockedCronJob())).toBeUndefined();
    expect(check.recheckAt(KEY)).toBe(NOON + 60_000);
    expect(events).toEqual([]);
  });
});
