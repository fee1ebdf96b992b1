/** The hint of `lint` for a job whose failed runs nothing repeats. */
import { describe, expect, test } from "vitest";
import { call, lockedCronJob, TEMPLATE } from "../../tools/lab/call.ts";

const LINE = "retry: { limit: 6, delaySeconds: 10 }";

async function hints(...documents: string[]): Promise<string[]> {
  const { code, out } = await call(["lint", "--strict", "-"], documents.join("---\n"));
  expect(code).toBe(0);
  return out.split("\n").filter((line) => line !== "");
}

const job = (...spec: string[]): string =>
  lockedCronJob("schedule: '@daily'", "concurrencyPolicy: Allow", ...spec);
const withJob = (text: string, ...fields: string[]): string =>
  text.replace("    spec:\n", `    spec:\n${fields.map((field) => `      ${field}\n`).join("")}`);
const dated = (text: string): string =>
  `${text}              args: ["$(LOCKEDCRON_SCHEDULED_DATE)"]\n`;

test("a job without any retries gets a hint with the line to add, and that line ends it", async () => {
  expect(await hints(job())).toEqual([
    `-:9: hint: spec.jobTemplate: a failed run of team/report is not repeated, while a CronJob would get six retries. To repeat it after an error, add ${LINE} to spec. To keep it as it is, write backoffLimit: 0 into the Job template`,
  ]);
  expect(await hints(job(LINE))).toEqual([]);
});

test.each([
  ["backoffLimit: 0", withJob(job(), "backoffLimit: 0")],
  ["OnFailure", job().replace("Never", "OnFailure")],
  ["OnFailure and a retry", job(LINE).replace("Never", "OnFailure")],
  ["its date", dated(job())],
])("a job with %s gets no hint", async (_, text) => {
  expect(await hints(text)).toEqual([]);
});

test.each([
  ["fleet", job("fleet: {}"), "backoffLimit: 6"],
  ["several pods", withJob(job(), "parallelism: 2"), "backoffLimit: 6"],
  [
    "indexes",
    withJob(job(), "completions: 2", "completionMode: Indexed"),
    "backoffLimitPerIndex: 6",
  ],
])("a job with %s is advised a limit in its template", async (_, text, line) => {
  const found = await hints(text);
  expect(found).toEqual([expect.stringContaining(`write ${line} into the Job template, because`)]);
  expect(await hints(withJob(text, line))).toEqual([]);
});

describe("a takeover", () => {
  const takeover = (...spec: string[]): string =>
    lockedCronJob("cronJobRef: {name: old}", ...spec).replace(/ {2}jobTemplate:.*/s, "");
  const HEAD = "apiVersion: batch/v1\nkind: CronJob\nmetadata: {name: old, namespace: team}\nspec:";
  const CRON_JOB = [HEAD, ...TEMPLATE].join("\n");
  const UNSEEN = /^-:7: hint: spec\.cronJobRef: if the Job template of CronJob old has .* too$/;

  test.each([
    [
      "relies on Kubernetes' retries",
      CRON_JOB,
      [/^-:7: hint: spec\.cronJobRef: a failed run .* add retry/],
    ],
    ["has a limit", withJob(CRON_JOB, "backoffLimit: 0"), []],
    ["names its date", dated(CRON_JOB), []],
    ["is in another namespace", CRON_JOB.replace("team", "other"), [UNSEEN]],
    ["is not among the files", "", [UNSEEN]],
  ])("whose CronJob %s gets the hint that is true of it", async (_, cronJob, found) => {
    expect(await hints(takeover(), cronJob)).toEqual(
      found.map((one) => expect.stringMatching(one)),
    );
  });

  test("with a retry gets no hint", async () => {
    expect(await hints(takeover(LINE), CRON_JOB)).toEqual([]);
  });
});
