/** A pipeline on the page. This cluster has no nodes: a Job stays active, unless it needs no pod. */
import type { Locator, Page } from "playwright-core";
import { beforeAll, expect, inject, it } from "vitest";
import { NAME_LABEL } from "../../src/api/names.ts";
import { rfc3339 } from "../../src/base/text.ts";
import {
  FINISHES_AT_ONCE,
  manifest,
  NEVER_FINISHES,
  type SpecChange,
} from "../../tools/lab/lab.ts";
import { resources } from "../../src/kube/kinds.ts";
import { planRerun, requestRerun, retryFromHere } from "../../src/ui/actions/rerun.ts";
import { readRecords } from "../../src/ui/cluster/records.ts";
import { until } from "../../tools/until.ts";
import { operatorIn } from "../crd/operated.ts";
import { barriersOf, excessOf, pagesWith, PHONE } from "./pages.ts";

const SPACE = "ui-pipeline";
const REPORTS = ["sales", "stock", "taxes", "fees"];
const site = operatorIn(SPACE);

const create = (name: string, spec: SpecChange) => {
  const object = manifest(SPACE, name, spec);
  if (spec.after !== undefined) delete object.spec.schedule;
  return site.admin.create(resources.lockedCronJobs, object);
};

beforeAll(async () => {
  const lock = { semaphores: [{ name: "db", slots: 2 }] };
  await create("import", { schedule: "@manual" });
  for (const name of REPORTS) {
    await create(name, { after: [{ name: "import" }], lock, job: NEVER_FINISHES });
  }
  await create("summary", { after: REPORTS.map((name) => ({ name })) });
  await site.command("trigger", "import", "-n", SPACE);
});
const pages = pagesWith(() => [
  `--kubeconfig=${inject("cluster").kubeconfigPath}`,
  `--namespace=${SPACE}`,
]);

it("draws the jobs before and after a job, with their state for one time", async () => {
  const page = await pages.open(`/jobs/${SPACE}/sales`);
  const boxes = await until(
    "the states",
    () => page.locator(".pipeline li").allInnerTexts(),
    (texts) =>
      /import\s+Succeeded.*sales\s+(Running|Waiting).*summary\s+Waiting/s.test(texts.join()),
  );
  expect(boxes).toHaveLength(3);
  await page.locator(".pipeline").getByRole("link", { name: "summary" }).click();
  await until(
    "all jobs",
    () => page.locator(".pipeline li").count(),
    (count) => count === 6,
  );
  await page
    .locator(".job > header")
    .getByText(`After ${REPORTS.join(", ")}`)
    .waitFor();
  await until("its status names each of them", async () => {
    const { status } = await site.admin.get(resources.lockedCronJobs, {
      namespace: SPACE,
      name: "summary",
    });
    return status?.conditions?.some(({ message }) => message.includes(REPORTS.join(" and ")));
  });
  expect(await page.locator(".pipeline path").count()).toBe(8);
  expect(await barriersOf(page)).toEqual([]);
  await page.setViewportSize(PHONE);
  expect(await excessOf(page)).toBe(0);
});

it("shows who holds a slot, and who is next", async () => {
  const page = await pages.open("/locks");
  const lines = await until(
    "four runs",
    () => page.locator(".slots li").allInnerTexts(),
    (texts) => /holds.*holds.*next.*place 2/s.test(texts.join()),
  );
  expect(lines.map((line) => /\/(\w+)/.exec(line)?.[1] ?? "").toSorted()).toEqual(
    REPORTS.toSorted(),
  );
  expect(await barriersOf(page)).toEqual([]);
});

it("a run that waits for a failed one is repaired by a button, and status has the command", async () => {
  const time = rfc3339(Date.now() + 5_000);
  const load = manifest(SPACE, "load", {
    schedule: `@at ${time}`,
    job: { activeDeadlineSeconds: 1 },
  });
  const report = manifest(SPACE, "report", { after: [{ name: "load", waitSeconds: 3_600 }] });
  delete report.spec.schedule;
  for (const one of [load, report]) await site.admin.create(resources.lockedCronJobs, one);
  const { out } = await until(
    "the run waits",
    () => site.command("status", "report", "-n", SPACE),
    (said) => said.out.includes("To retry load:"),
  );
  expect(out).toMatch(
    new RegExp(
      `To retry load: +lockedcron retry load -n ${SPACE} --kubeconfig \\S+ --run ${time}$`,
      "m",
    ),
  );
  await using overview = await pages.open("/");
  await overview.getByRole("row", { name: "Blocked" }).getByText("Details").click();
  await overview.getByText(/A retry of that run counts/).waitFor();
  await using page = await pages.open(`/jobs/${SPACE}/report/runs/${time}`);
  await page.getByText("Details").click();
  await page.getByText(`load has failed run ${time}`).waitFor();
  await page.getByRole("button", { name: "Retry load" }).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByRole("button", { name: "Retry" }).click();
  await dialog.getByRole("link", { name: "See the run" }).click();
  await page.getByRole("heading", { name: /^load,/ }).waitFor();
});

it("a request that has missed its slot has no log", async () => {
  await until(
    "both slots are held",
    () => site.admin.list(resources.jobs, { namespace: SPACE }),
    ({ items }) =>
      items.filter(({ metadata }) => REPORTS.some((name) => metadata.name.startsWith(name)))
        .length === 2,
  );
  const lock = { semaphores: [{ name: "db", slots: 2 }], waitSeconds: 0 };
  await site.admin.create(
    resources.lockedCronJobs,
    manifest(SPACE, "late", { schedule: "@manual", lock }),
  );
  const { out } = await site.command("trigger", "late", "-n", SPACE);
  await using page = await pages.open(`/jobs/${SPACE}/late/runs/${/late-\w+/.exec(out)?.[0]}`);
  await page.getByText("did not start").waitFor();
  expect(await page.getByRole("heading", { name: "Log" }).count()).toBe(0);
});

/** PREFIX-load has failed and is corrected. PREFIX-sum has missed that time, and PREFIX-wait still waits. */
async function failedPipeline(prefix: string): Promise<Page> {
  // The operator may write a status between the page's read and its request.
  pages.allow(/status of 409/);
  const [start, load] = [`${prefix}-start`, `${prefix}-load`];
  const specs: Record<string, SpecChange> = {
    start: { schedule: "@manual" },
    load: { after: [{ name: start }], job: { activeDeadlineSeconds: 1 } },
    wait: { after: [{ name: load, waitSeconds: 3_600 }] },
    sum: { after: [{ name: load, waitSeconds: 0 }, { name: `${prefix}-wait` }] },
  };
  for (const [name, spec] of Object.entries(specs)) await create(`${prefix}-${name}`, spec);
  await site.command("trigger", start, "-n", SPACE);
  const page = await pages.open(`/jobs/${SPACE}/${prefix}-sum`, { viewport: PHONE });
  await cellOf(page, "sum", "Missed").waitFor();
  await cellOf(page, "load", "Failed").waitFor();
  const body = {
    spec: { jobTemplate: { spec: { ...FINISHES_AT_ONCE, activeDeadlineSeconds: null } } },
  };
  await site.admin.patch(
    resources.lockedCronJobs,
    { namespace: SPACE, name: load },
    { type: "merge", body },
  );
  return page;
}

const cellOf = (page: Page, job: string, state: string): Locator =>
  page.getByRole("gridcell", { name: new RegExp(`-${job}, .*: ${state}`) });

async function askFromHere(page: Page): Promise<Locator> {
  await page
    .locator(".pipeline-run")
    .getByRole("button", { name: /Retry|Backfill/ })
    .click();
  expect(await page.locator(".stages, dialog .wrong[role=alert]").innerText()).toContain("-sum: ");
  return page.getByRole("dialog").getByRole("button", { name: /Retry|Backfill/ });
}

/** When nothing waits any more: how many Jobs the steps start, load, sum and wait have. */
async function jobCounts(prefix: string): Promise<number[]> {
  const names = ["start", "load", "sum", "wait"].map((name) => `${prefix}-${name}`);
  for (const name of names.slice(1)) {
    await until(
      `${name} has succeeded`,
      () => site.admin.get(resources.lockedCronJobs, { namespace: SPACE, name }),
      ({ status }) =>
        Boolean(
          status?.lastSuccessfulTime &&
          !status.waiting?.length &&
          !status.activeCount &&
          status.requests?.length &&
          status.requests.every(({ state }) => state !== "Open"),
        ),
    );
  }
  const { items } = await site.admin.list(resources.jobs, { namespace: SPACE });
  return names.map(
    (name) => items.filter(({ metadata }) => metadata.labels?.[NAME_LABEL] === name).length,
  );
}

it("repairs a pipeline from the page of its last job, and runs each step once", async () => {
  await using page = await failedPipeline("a");
  const confirm = await askFromHere(page);
  expect((await page.locator(".stages strong").allInnerTexts()).toSorted()).toEqual([
    "a-load",
    "a-sum",
    "a-wait",
  ]);
  await confirm.click();
  await page.getByText("The operator does the rest").waitFor();
  expect(await jobCounts("a")).toEqual([1, 2, 1, 1]);

  const [failed] = JSON.parse(
    (await site.command("history", "a-load", "-n", SPACE, "-o", "json")).out,
  );
  await using old = await pages.open(`/jobs/${SPACE}/a-load/runs/${failed.job}`);
  await old.getByText("Newer result: Succeeded").waitFor();
  expect(await old.getByRole("button", { name: /^Retry/ }).count()).toBe(0);
  await old.getByRole("link", { name: "a-load", exact: true }).click();
  await old.getByRole("button", { name: "Suspend" }).click();
  await old.getByText(/wait meanwhile.*a-wait/).waitFor();
});

it("cancels a pipeline on its first job, whose own part is done", async () => {
  await using page = await failedPipeline("b");
  const body = { spec: { jobTemplate: { spec: { completions: 1, parallelism: 1 } } } };
  await site.admin.patch(
    resources.lockedCronJobs,
    { namespace: SPACE, name: "b-load" },
    { type: "merge", body },
  );
  await (await askFromHere(page)).click();
  await page.getByRole("button", { name: "Close" }).click();
  const requests = page.locator(".requests");
  await requests.getByRole("link", { name: "b-load" }).click();
  await requests.getByText("Done here: 1 of 1 run started. It is open in b-sum, b-wait.").waitFor();
  await requests.getByRole("button", { name: "Cancel" }).click();
  await page.getByRole("button", { name: "Cancel the retry" }).click();
  expect(await page.locator(".said li").innerText()).toContain("also in the dependent jobs");
  await requests.getByText("Ended requests (1)").waitFor();
  await until(
    "the last job has cancelled its part",
    () => site.admin.get(resources.lockedCronJobs, { namespace: SPACE, name: "b-sum" }),
    ({ status }) => status?.requests?.[0]?.state === "Cancelled",
  );
});

it("keeps a plan when a later job has given up meanwhile", async () => {
  await using page = await failedPipeline("f");
  const confirm = await askFromHere(page);
  const body = { spec: { after: [{ name: "f-load", waitSeconds: 0 }] } };
  await site.admin.patch(
    resources.lockedCronJobs,
    { namespace: SPACE, name: "f-wait" },
    { type: "merge", body },
  );
  await page
    .locator(".pipeline li")
    .filter({ hasText: /f-wait\s*Missed/ })
    .waitFor();
  await confirm.click();
  expect(await page.locator(".said li").innerText()).toContain("are requested");
  expect(await jobCounts("f")).toEqual([1, 2, 1, 1]);
});

it("refuses a plan that another person has carried out meanwhile", async () => {
  await using page = await failedPipeline("c");
  await using other = await pages.open(`/jobs/${SPACE}/c-load`);
  for (const [round, refusal] of [/has succeeded/, /have changed since/].entries()) {
    await cellOf(page, "load", round === 0 ? "Failed" : "Succeeded").click();
    await cellOf(other, "load", round === 0 ? "Failed" : "Succeeded").click();
    const [late, early] = [await askFromHere(page), await askFromHere(other)];
    expect(await page.getByText("It succeeded before.").count()).toBe(3 * round);
    // The second round is a backfill over these successes.
    expect(await early.isDisabled()).toBe(round === 1);
    if (round === 1)
      for (const one of [page, other]) await one.getByLabel("even if work is done twice").check();
    await early.click();
    const counts = [1, 2 + round, 1 + round, 1 + round];
    await until(
      "the runs",
      () => jobCounts("c"),
      (found) => found.join() === counts.join(),
    );
    await late.click();
    expect(await page.locator(".said li").innerText()).toMatch(refusal);
    for (const one of [page, other]) await one.getByRole("button", { name: "Close" }).click();
  }
  await cellOf(page, "load", "Succeeded, 2 successes").waitFor();
});

it("names the failed job that a plan leaves out", async () => {
  await using _page = await failedPipeline("d");
  const object = await site.admin.get(resources.lockedCronJobs, {
    namespace: SPACE,
    name: "d-sum",
  });
  const { past } = await readRecords(site.admin, object);
  const wanted = retryFromHere(object, [past[0]?.tick ?? NaN], "one");
  expect((await planRerun(site.admin, wanted, Date.now())).obstacles).toEqual(["d-load"]);
});

it("a repair that has failed too can be repeated while a later job still waits", async () => {
  const object = await create("e-load", {
    schedule: `@at ${rfc3339(Date.now() + 5_000)}`,
    job: { activeDeadlineSeconds: 1 },
  });
  const follower = await create("e-wait", { after: [{ name: "e-load", waitSeconds: 3_600 }] });
  for (const failures of [1, 2]) {
    const { status } = await until(
      "the run has failed",
      () => site.admin.get(resources.lockedCronJobs, object.metadata),
      (load) => load.status?.consecutiveFailures === failures,
    );
    await until(
      "the later job waits for a repair",
      () => site.admin.get(resources.lockedCronJobs, follower.metadata),
      (later) => later.status?.waiting?.[0]?.reason === "UpstreamFailed",
    );
    const wanted = retryFromHere(
      object,
      [Date.parse(status?.lastScheduleTime ?? "")],
      `e${failures}`,
    );
    const plan = await planRerun(site.admin, wanted, Date.now());
    expect(await requestRerun(site.admin, plan, Date.now)()).toContain("are requested");
  }
});
