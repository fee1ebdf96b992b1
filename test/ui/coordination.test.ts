/** A pipeline on the page. This cluster has no nodes: a Job stays active, unless it needs no pod. */
import { beforeAll, expect, inject, it } from "vitest";
import { rfc3339 } from "../../src/base/text.ts";
import { itInAll } from "../harness/long.ts";
import { manifest, NEVER_FINISHES, type SpecChange } from "../../tools/lab/lab.ts";
import { resources } from "../../src/kube/kinds.ts";
import { until } from "../../tools/until.ts";
import { operatorIn } from "../crd/operated.ts";
import { barriersOf, excessOf, pagesWith, PHONE } from "./pages.ts";

const SPACE = "ui-pipeline";
const REPORTS = ["sales", "stock", "taxes", "fees"];
const site = operatorIn(SPACE);

beforeAll(async () => {
  const create = (name: string, spec: SpecChange) => {
    const object = manifest(SPACE, name, spec);
    if (spec.after !== undefined) delete object.spec.schedule;
    return site.admin.create(resources.lockedCronJobs, object);
  };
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

itInAll("a run that waits for a failed one is repaired by a button, or by a command", async () => {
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
    (said) => said.out.includes("To repair load:"),
  );
  expect(out).toMatch(
    new RegExp(
      `To repair load: +lockedcron retry load -n ${SPACE} --kubeconfig \\S+ --run ${time}$`,
      "m",
    ),
  );
  await using overview = await pages.open("/");
  await overview.getByText(/also needs: .*--kubeconfig/).waitFor();
  await using page = await pages.open(`/jobs/${SPACE}/report/runs/${time}`);
  await page.getByText(`lockedcron retry load -n ${SPACE} --run ${time}`).waitFor();
  await page.getByRole("button", { name: "Repair load" }).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByRole("button", { name: "Retry" }).click();
  await dialog.getByRole("link", { name: "See the run" }).click();
  await page.getByText("The backfill of").waitFor();
});

itInAll("a request that has missed its slot has no log", async () => {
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
