/** Long names and long errors, on screens of each size. */
import type { Page } from "playwright-core";
import { beforeAll, describe, expect, inject, it } from "vitest";
import { operatorIn } from "../crd/operated.ts";
import { makeTrouble, NOTE, PULL_ERROR, TROUBLED, usualJob } from "../../tools/samples/company.ts";
import { DESKTOP, pagesWith, PHONE } from "./pages.ts";
import { createSamples } from "../../tools/samples/jobs.ts";

const SPACE = "ui-whole-texts-of-a-team-with-a-long-name";

/** More than a screen holds. They are suspended, so that no run changes their order. */
const USUAL = Array.from({ length: 40 }, (_, n) => {
  const job = usualJob(n);
  return { ...job, key: `${job.key}-${n}`, spec: { suspend: true } };
});
/** Hours away, so that no scheduled run hides a trouble. */
const LATER = `0 ${(new Date().getUTCHours() + 12) % 24} * * *`;
const IDLE = TROUBLED.map((job) =>
  job.spec === undefined ? { ...job, schedule: LATER, timeZone: "UTC" } : job,
);
const JOBS = [...IDLE, ...USUAL].map((job) => ({
  ...job,
  key: job.key.replace(/^[^/]+/, SPACE),
}));
const KEYS = JOBS.map(({ key }) => key);

const site = operatorIn(SPACE);
beforeAll(async () => {
  await createSamples(site.admin, JOBS, { runs: 12 });
  await makeTrouble(site.admin, SPACE);
});
const pages = pagesWith(() => [
  `--kubeconfig=${inject("cluster").kubeconfigPath}`,
  `--namespace=${SPACE}`,
]);

/** The texts that reach beyond a box around them, or beyond the screen. So they are cut, or cover others. */
const cutIn = (page: Page): Promise<string[]> =>
  page.evaluate(() => {
    const places =
      ":is(.row:not(.headings, .top-of-plans), .job header, .state-card, .periods, .run-table, .why-panel)";
    const elements = document.querySelectorAll(`${places} :not(.unseen, svg *)`);
    const texts = [...elements].flatMap(({ childNodes }) => [...childNodes]);
    const isCut = (text: Node): boolean => {
      const range = new Range();
      range.selectNode(text);
      const { left, right, bottom, width } = range.getBoundingClientRect();
      if (width === 0 || !text.parentElement?.checkVisibility()) return false;
      for (let box: Element | null = text.parentElement; box !== null; box = box.parentElement) {
        const { display, overflowY } = getComputedStyle(box);
        if (display === "inline" || display === "contents") continue;
        const edge = box.getBoundingClientRect();
        if (left < edge.left - 1 || right > edge.right + 1) return true;
        // People can scroll to the rest.
        if (overflowY === "auto") return false;
        if (bottom > edge.bottom + 1) return true;
      }
      return false;
    };
    return texts.flatMap((text) => (text instanceof Text && isCut(text) ? text.data : []));
  });

/** Scrolls from the first row to the last one. @returns the names that were on the screen */
async function readAll(page: Page): Promise<string[]> {
  await page.evaluate(() => scrollTo(0, 0));
  const seen = new Set<string>();
  for (let isEnd = false; !isEnd;) {
    expect(await cutIn(page)).toEqual([]);
    const found = await page.evaluate(async () => {
      const names = [...document.querySelectorAll("[role=rowheader] a")].filter((name) => {
        const { top, bottom } = name.getBoundingClientRect();
        return top >= 0 && bottom <= innerHeight;
      });
      const isEnd = scrollY + innerHeight >= document.documentElement.scrollHeight - 1;
      scrollBy(0, innerHeight - 200);
      // The rows are drawn after the scroll event, and their runs a step later.
      await new Promise(requestAnimationFrame);
      await new Promise(requestAnimationFrame);
      return { names: names.map(({ textContent }) => textContent), isEnd };
    });
    for (const name of found.names) seen.add(name);
    isEnd = found.isEnd;
  }
  return [...seen].toSorted();
}

describe.each([{ width: 1920, height: 1080 }, DESKTOP, { width: 940, height: 800 }, PHONE])(
  "on a screen of $width pixels",
  (viewport) => {
    it("no name and no error is cut", async () => {
      await using page = await pages.open("/", { viewport });
      const go = (address: string) => page.evaluate((hash) => (location.hash = hash), address);
      await page.getByText("Pod cannot start").waitFor();
      for (const name of ["settlement", "sepa"])
        await page.getByRole("row", { name }).getByText("Details").click();
      await page.getByText(PULL_ERROR).waitFor();
      await page.getByText("OOMKilled: It needed more memory than its limit.").waitFor();
      await page.getByText("there is no calendar bank-holidays").waitFor();
      expect(await readAll(page)).toEqual(KEYS.toSorted());

      await page.getByLabel("Search").fill("carrier");
      await page.getByText(NOTE).waitFor();
      await page.getByLabel("Search").fill("settlement");
      await page.getByRole("gridcell", { name: "Running" }).click();
      await page.getByRole("complementary").getByText(PULL_ERROR).waitFor();
      expect(await cutIn(page)).toEqual([]);

      await go(`/jobs/${KEYS[0]}`);
      await page.getByRole("table", { name: "Runs" }).getByText(PULL_ERROR).waitFor();
      expect(await cutIn(page)).toEqual([]);

      await go("/next");
      await page.locator(".plan .bars").first().waitFor({ state: "attached" });
      expect(await readAll(page)).toEqual(KEYS.toSorted());
    });
  },
);

it("one jump leads to the last row, although rows are higher than expected", async () => {
  await using page = await pages.open("/", { viewport: { ...PHONE, height: 400 } });
  await page.getByText("Pod cannot start").waitFor();
  await page.evaluate(() => scrollTo(0, document.body.scrollHeight));
  const last = page.locator(`[aria-rowindex="${KEYS.length + 1}"]`);
  await last.getByRole("gridcell").first().waitFor();
  expect(
    await last.evaluate((row) => innerHeight - row.getBoundingClientRect().bottom),
  ).toBeGreaterThan(0);
});

it("a row has the schedule and the last run, and the job has a table of its runs", async () => {
  await using page = await pages.open("/?search=embeddings");
  const row = page.getByRole("row", { name: "embeddings" });
  await row.getByRole("cell", { name: /^Failed \d+[smh] ago$/ }).waitFor();
  await row.getByText(/^At \d\d:00 each day, UTC$/).waitFor();
  await row.getByRole("rowheader").getByRole("link").click();
  const runs = page.getByRole("table", { name: "Runs" }).locator("tbody tr");
  await page.getByRole("button", { name: "Show 2 older runs" }).click();
  await runs.nth(11).waitFor();
  expect(await runs.first().getByRole("cell").allInnerTexts()).toEqual([
    expect.stringContaining("Failed"),
    expect.stringMatching(/^\d\d min$/),
    expect.stringMatching(/^feature-store-rebuild-embeddings-\d+$/),
    expect.stringMatching(/^Exit code 137, OOMKilled: /),
  ]);
  await runs.first().getByRole("link").click();
  await page.getByText("failed after").waitFor();
});
