/** What each view must keep. A new one needs a line in the table. */
import type { Page } from "playwright-core";
import { beforeAll, describe, expect, inject, it } from "vitest";
import { until } from "../../tools/until.ts";
import { operatorIn } from "../crd/operated.ts";
import { barriersOf, DESKTOP, excessOf, pagesWith, PHONE } from "./pages.ts";
import { createSamples, pastRuns, samplesIn } from "../../tools/samples/jobs.ts";
import { variants } from "../../tools/ci/scope.ts";

const SPACE = "ui-views";

const NOW = Date.now();
const SAMPLES = samplesIn(SPACE);
/** A run that has failed. */
const [RUN] = SAMPLES.slice(0, 1).flatMap((sample) => pastRuns(sample, 1, NOW));

const VIEWS: readonly [address: string, heading: RegExp][] = [
  ["/", /jobs/],
  ["/next", /24 hours/],
  ["/locks", /run/],
  [`/jobs/${SPACE}/invoices`, /invoices/],
  [`/jobs/${SPACE}/invoices/runs/${RUN?.job}`, /invoices/],
  [`/?search=invoices&run=${SPACE}/invoices/${RUN?.job}`, /1 job/],
  ["/jobs/another-team/invoices", /only namespace ui-views/],
  ["/elsewhere", /nothing/],
];

const site = operatorIn(SPACE);
beforeAll(() => createSamples(site.admin, SAMPLES, { runs: 5, now: NOW }));
const pages = pagesWith(() => [
  `--kubeconfig=${inject("cluster").kubeconfigPath}`,
  `--namespace=${SPACE}`,
]);

/** One tab for all: each view comes by its address. */
let page: Page;
beforeAll(async () => {
  page = await pages.open();
});

describe.each(
  variants(VIEWS, ([address]) => address === "/" || address.startsWith(`/jobs/${SPACE}`)),
)("%s", (address, heading) => {
  it("has one heading, a title, and nothing that keeps people out", async () => {
    await page.goto(`${new URL(pages.ui.address).origin}/#${address}`);
    await page.getByRole("heading", { level: 1, name: heading }).waitFor();
    expect(await page.locator("h1").count()).toBe(1);
    expect(await page.title()).toContain("LockedCronJob");
    expect(await barriersOf(page)).toEqual([]);
  });

  it("fits on a phone", async () => {
    await page.setViewportSize(PHONE);
    expect(await excessOf(page)).toBe(0);
    await page.setViewportSize(DESKTOP);
  });
});

it("opens a job at its top, and returns to the same place in the list", async () => {
  await using phone = await pages.open("/", { viewport: PHONE });
  const scrolled = (): Promise<number> => phone.evaluate(() => scrollY);
  const job = phone.getByRole("link", { name: `${SPACE}/month-end` });
  await phone.getByRole("gridcell").first().waitFor();
  await phone.evaluate(() => scrollTo(0, 600));
  expect(await scrolled()).toBeGreaterThan(300);
  await job.dispatchEvent("click");
  await phone.getByRole("heading", { name: "month-end" }).waitFor();
  await until("the top of the job", scrolled, (y) => y === 0);
  await phone.goBack();
  // The operator may change the rows above it meanwhile.
  await until("the old place", scrolled, (y) => y > 300);
});
