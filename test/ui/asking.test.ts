/** The page asks what the commands ask, in the same words, and requests nothing without a tick. */
import type { Page } from "playwright-core";
import { expect, inject, it } from "vitest";
import { rfc3339 } from "../../src/base/text.ts";
import type { PastRun } from "../../src/domain/formats/past-run.ts";
import { triggeredJob } from "../../src/domain/ledger/run-kind.ts";
import { requestsOf } from "../../src/domain/requests/taken.ts";
import { readLedger } from "../../src/client/cluster/ask.ts";
import { resources } from "../../src/kube/kinds.ts";
import { createSamples, type Sample } from "../../tools/samples/jobs.ts";
import { operatorIn } from "../crd/operated.ts";
import { barriersOf, pagesWith, PHONE } from "./pages.ts";

const SPACE = "ui-asking";
const DAY = 86_400_000;
const NOW = Date.now();
/** The last scheduled time. The next one does not come during the test. */
const LAST = Math.floor(NOW / 3_600_000) * 3_600_000 - DAY / 2;

const site = operatorIn(SPACE);
const pages = pagesWith(() => [`--kubeconfig=${inject("cluster").kubeconfigPath}`]);

const night = (daysAgo: number, outcome: PastRun["outcome"]): PastRun => {
  const tick = LAST - daysAgo * DAY;
  const job = `night-${daysAgo}`;
  return {
    tick,
    previous: tick - DAY,
    outcome,
    reason: "",
    job,
    startedAt: tick,
    seconds: 1,
    replica: "a",
  };
};

async function open(name: string, past: PastRun[], more: Partial<Sample> = {}) {
  // The operator has written the status meanwhile, and the page reads again.
  pages.allow(/status of 409/);
  const sample: Sample = {
    key: `${SPACE}/${name}`,
    schedule: `0 ${new Date(LAST).getUTCHours()} * * *`,
    minutes: 1,
    spec: { concurrencyPolicy: "Queue", manualRuns: { args: true } },
    past: () => past,
    ...more,
  };
  await createSamples(site.admin, [sample], { now: NOW });
  return pages.open(`/jobs/${sample.key}`, { viewport: PHONE });
}

const partsOf = (page: Page, verb: string) => {
  const dialog = page.getByRole("dialog");
  return {
    dialog,
    words: dialog.locator(".repeats p"),
    tick: dialog.getByLabel("even if work is done twice"),
    button: dialog.getByRole("button", { name: verb, exact: true }),
  };
};

/** The kinds of the requests that were made. The operator removes the annotation of a request that it has taken. */
async function requests(name: string): Promise<string[]> {
  const object = await site.admin.get(resources.lockedCronJobs, { namespace: SPACE, name });
  // ORDER: after the object, so that a request is in one of the two.
  const { triggers = [], requests: accepted = [] } = (await readLedger(site.admin, object)) ?? {};
  const all = [
    ...triggers.map((id) => ({ kind: "trigger", id })),
    ...requestsOf(object),
    ...accepted.map(({ id }) => ({ kind: "backfill", id })),
  ];
  return [...new Map(all.map(({ id, kind }) => [id, kind])).values()];
}

/** The last sentence of the command's question, after any time, which the page writes in its own form. */
async function wordsOf(...argv: string[]): Promise<string> {
  const { code, error } = await site.command(...argv, "-n", SPACE);
  expect(code).toBe(1);
  return error
    .split("\n")
    .findLast((line) => !/^(To |Nothing is|$)/.test(line))!
    .replace(/.*:00Z /, "");
}

it("a backfill over a success needs a tick, which each edit takes back", async () => {
  await using page = await open("fill", [night(1, "Succeeded"), night(0, "Succeeded")]);
  const { dialog, words, tick, button } = partsOf(page, "Backfill");
  await page.getByRole("button", { name: "Backfill", exact: true }).first().click();
  const time = rfc3339(LAST);
  for (const label of ["First run", "Last run"]) await dialog.getByLabel(label).fill(time);
  await words.getByText(await wordsOf("backfill", "fill", "--from", time, "--to", time)).waitFor();
  expect(await button.isDisabled()).toBe(true);
  expect(await barriersOf(page)).toEqual([]);
  await dialog.getByLabel("Last run").press("Enter");
  await tick.check();
  await dialog.getByLabel("Start at once").check();
  expect([await tick.isChecked(), await button.isDisabled()]).toEqual([false, true]);
  expect(await requests("fill")).toEqual([]);
  await tick.check();
  await button.click();
  await dialog.getByText("starts again").and(dialog.getByRole("listitem")).waitFor();
  expect(await requests("fill")).toEqual(["backfill"]);
});

it("a run that gets a date needs a tick, also with other arguments", async () => {
  const command = "bill --date=$LOCKEDCRON_SCHEDULED_DATE";
  await using page = await open("dated", [night(0, "Succeeded")], { command });
  const { dialog, words, tick, button } = partsOf(page, "Run now");
  await page.getByRole("button", { name: "Run now" }).click();
  await words.getByText(await wordsOf("trigger", "dated")).waitFor();
  expect(await button.isDisabled()).toBe(true);
  await dialog.getByLabel("Arguments").fill("--version");
  expect(await button.isDisabled()).toBe(true);
  await tick.check();
  await button.click();
  await dialog.getByText("run requested").waitFor();
  expect(await requests("dated")).toEqual(["trigger"]);
});

it("a retry of several times names a manual run of unknown work", async () => {
  const job = triggeredJob("repaired", "by-hand");
  const tick = LAST + DAY / 4;
  const repair: PastRun = {
    tick,
    outcome: "Succeeded",
    reason: "",
    job,
    requested: { args: true },
    replica: "a",
  };
  await using page = await open("repaired", [night(1, "Failed"), night(0, "Failed"), repair]);
  const parts = partsOf(page, "Retry");
  await page.getByRole("button", { name: "Retry all 2" }).first().click();
  const words = await wordsOf("retry", "repaired", "--all");
  expect(words).toContain(job);
  await parts.words.getByText(words).waitFor();
  expect(await parts.button.isDisabled()).toBe(true);
  await parts.tick.check();
  await parts.button.click();
  await parts.dialog.getByText("retry requested").waitFor();
});

it("a retry asks when it is sent, if the newest state shows a manual run that the page lacks", async () => {
  await using page = await open("late", [night(0, "Failed")]);
  const { dialog, words, tick, button } = partsOf(page, "Retry");
  await page.getByRole("button", { name: "Retry", exact: true }).first().click();
  // A colleague's trigger arrives between the click and the check.
  await page.route(
    "**/lockedcronjobs/late",
    async (route) => {
      await site.command("trigger", "late", "-n", SPACE, "--args=yesterday", "--id=by-hand");
      await route.continue();
    },
    { times: 1 },
  );
  await button.click();
  await words.getByText(triggeredJob("late", "by-hand")).waitFor();
  expect([await button.isDisabled(), await requests("late")]).toEqual([true, ["trigger"]]);
  await tick.check();
  await button.click();
  await dialog.getByText("retry requested").waitFor();
  expect(await requests("late")).toEqual(["trigger", "backfill"]);
});
