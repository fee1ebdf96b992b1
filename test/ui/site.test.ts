/** The site of `make docs`, in Chromium. */
import { existsSync, globSync } from "node:fs";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import type { Browser, BrowserContextOptions, Page } from "playwright-core";
import { afterAll, beforeAll, expect, it } from "vitest";
import { ROOT } from "../../tools/ci/command.ts";
import { startBrowser } from "../../tools/lab/browser.ts";
import { buildSite } from "../../tools/site/build.ts";
import { PATIENCE_MS, until } from "../../tools/until.ts";

/** No server listens there: the browser gets each answer from the folder. */
const SITE = "http://127.0.0.1:8099/manual/";
const PHONE = { viewport: { width: 360, height: 740 }, isMobile: true };

let dir: string;
let browser: Browser;
/** Errors of scripts, and requests for what the site lacks. */
const faults: string[] = [];

beforeAll(async () => {
  dir = await mkdtemp(path.join(tmpdir(), "lockedcron-site-"));
  await buildSite(dir, new URL(SITE).pathname);
  browser = await startBrowser();
});
afterAll(async () => {
  await browser?.close();
  await rm(dir, { recursive: true, force: true });
});

const fileOf = (url: string): string =>
  url.replace(/#.*/, "").replace(/\/$/, "/index.html").replace(SITE, "");

async function open(options: BrowserContextOptions = {}): Promise<Page> {
  const page = await browser.newPage(options);
  page.setDefaultTimeout(PATIENCE_MS);
  page.on("pageerror", (error) => faults.push(`${page.url()}: ${error.message}`));
  await page.route("**", (route) => {
    const file = path.join(dir, fileOf(route.request().url()));
    if (existsSync(file)) return route.fulfill({ path: file });
    faults.push(`${page.url()} asks for ${route.request().url()}`);
    return route.abort();
  });
  await page.goto(SITE);
  return page;
}

it("each page fits a phone, has its pictures, and links only to pages and headings that exist", async () => {
  await using page = await open(PHONE);
  const ids = new Map<string, string[]>();
  const links: [from: string, to: string][] = [];
  for (const file of globSync("**/*.html", { cwd: dir, exclude: ["404.html"] })) {
    await page.goto(SITE + file);
    const seen = await page.evaluate(() => ({
      ids: [...document.querySelectorAll("[id]")].map(({ id }) => id),
      links: [...document.links].map(({ href }) => href),
      broken: [...document.images].filter((one) => one.naturalWidth === 0).map(({ alt }) => alt),
      width: document.documentElement.scrollWidth,
      text: document.querySelector("main")!.textContent,
    }));
    expect({ file, ...seen }).toMatchObject({
      file,
      broken: [],
      width: PHONE.viewport.width,
      text: expect.not.stringMatching(/<!-- (run by|Generated)/),
    });
    ids.set(file, seen.ids);
    links.push(...seen.links.map((link): [string, string] => [file, link]));
  }
  const broken = links
    .filter(([, to]) => to.startsWith(new URL(SITE).origin))
    .filter(([, to]) => {
      const [, anchor] = to.split("#");
      const found = ids.get(fileOf(to));
      return found === undefined || (anchor !== undefined && !found.includes(anchor));
    });
  expect({ broken, faults }).toEqual({ broken: [], faults: [] });
  const pages = globSync("docs/**/!(README).md", { cwd: ROOT });
  expect(pages.filter((one) => !ids.has(one.replace(/md$/, "html")))).toEqual([]);
});

it("on a phone, the menu has a group for each reader, and leads to a whole example", async () => {
  await using page = await open(PHONE);
  await page.getByRole("button", { name: "Menu" }).click();
  const sidebar = page.locator(".VPSidebar");
  expect(await sidebar.locator("h2").allTextContents()).toEqual(
    expect.arrayContaining(["Job owner", "On call", "Platform team", "Contributor"]),
  );
  await sidebar.getByRole("link", { name: "Recipes" }).click();
  await page.getByRole("link", { name: "examples/recipes/backup.yaml" }).click();
  await page.getByRole("heading", { name: "examples/recipes/backup.yaml" }).waitFor();
  const manifest = await readFile(path.join(ROOT, "examples/recipes/backup.yaml"), "utf8");
  expect(await page.locator("main pre").textContent()).toBe(manifest.trimEnd());
});

it.each([
  ["permissions", "docs/install.html#permissions-of-the-operator"],
  ["dependent job", "docs/run-policies.html#run-b-after-a"],
  ["pg_dump", "docs/recipes.html#a-nightly-backup"],
  ["KubeJobFailed", "docs/questions.html#why-does-kubejobfailed-keep-firing-after-a-retry"],
  ["LockedCronJobMissed", "docs/on-call.html#lockedcronjobmissed"],
])("a search for %s leads to %s", async (words, wanted) => {
  await using page = await open();
  await page.getByRole("button", { name: "Search" }).click();
  await page.getByRole("searchbox").fill(words);
  await page.locator(`a.result[href$="${wanted}"]`).click();
  await page.locator(`#${wanted.split("#")[1]}`).waitFor();
  expect({ url: page.url(), faults }).toEqual({ url: SITE + wanted, faults: [] });
});

it("the site is dark if the system is, and the reader can switch", async () => {
  await using page = await open({ colorScheme: "dark" });
  const red = () =>
    page.evaluate(() => Number(/\d+/.exec(getComputedStyle(document.body).backgroundColor)));
  expect(await red()).toBeLessThan(50);
  await page.getByRole("switch", { name: /light theme/ }).click();
  expect(await until("it is light", red, (value) => value > 50)).toBe(255);
});

it("the site carries the licences of the code that browsers get", async () => {
  const licences = await readFile(path.join(dir, "THIRD-PARTY.md"), "utf8");
  expect(licences).toMatch(/^## @vue\/runtime-core .*^## minisearch .*^## vitepress /ms);
});
