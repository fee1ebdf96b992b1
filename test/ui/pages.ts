/** What the tests of the page share: the browser, `lockedcron ui`, and the rule that the browser complains of nothing. */
import { readFile } from "node:fs/promises";
import { createRequire } from "node:module";
import type Axe from "axe-core";
import type { Browser, BrowserContextOptions, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect } from "vitest";
import { PATIENCE_MS, until } from "../../tools/until.ts";
import { startBrowser, startUi, type Ui } from "../../tools/lab/browser.ts";

export const DESKTOP = { width: 1280, height: 800 };
export const PHONE = { width: 390, height: 800 };

export interface Pages {
  browser: Browser;
  ui: Ui;
  /** A fresh tab of a person who has opened the printed address before. `address`: such as `/jobs/team/report`. */
  open(address?: string, options?: BrowserContextOptions, ui?: Ui): Promise<Page>;
  /** What the browser may complain of in this test. */
  allow(complaint: RegExp): void;
}

/** A new API server says so of resources that it has just learned. The page asks again. */
const BUSY = /status of 429/;

/**
 * Call it at the top of a test file, behind what makes the cluster ready.
 * @param flags of `lockedcron ui`, known when the first test begins
 */
export function pagesWith(flags: () => readonly string[]): Pages {
  let complaints: string[] = [];
  let allowed = [BUSY];
  const pages = {
    async open(address = "/", options = {}, ui = pages.ui) {
      const { origin, hash } = new URL(ui.address);
      const localStorage = [{ name: "lockedcron-token", value: hash.replace("#token=", "") }];
      const context = await pages.browser.newContext({
        viewport: DESKTOP,
        storageState: { cookies: [], origins: [{ origin, localStorage }] },
        ...options,
      });
      context.setDefaultTimeout(PATIENCE_MS);
      // A violation of the content security policy is an error in the console, too.
      context.on("console", (said) => {
        if (said.type() === "error") complaints.push(said.text());
      });
      context.on("weberror", (error) => complaints.push(String(error.error().stack)));
      const page = await context.newPage();
      await page.goto(`${origin}/#${address}`);
      return page;
    },
    allow: (complaint) => void allowed.push(complaint),
  } as Pages;
  beforeAll(async () => {
    [pages.browser, pages.ui] = await Promise.all([startBrowser(), startUi(flags())]);
  });
  afterEach(() => {
    const found = complaints.filter((text) => !allowed.some((one) => one.test(text)));
    [complaints, allowed] = [[], [BUSY]];
    expect(found).toEqual([]);
  });
  afterAll(async () => {
    await pages.browser?.close();
    await pages.ui?.[Symbol.asyncDispose]();
  });
  return pages;
}

/** How far the page scrolls sideways. Charts get their new width a moment later than the page. */
export const excessOf = (page: Page): Promise<number> =>
  until(
    "the page is as wide as the screen",
    () => page.evaluate(() => document.documentElement.scrollWidth - innerWidth),
    (excess) => excess === 0,
  );

const AXE = createRequire(import.meta.url).resolve("axe-core/axe.min.js");

/** These depend on the colours and on the width. */
const LOOKS = ["color-contrast", "scrollable-region-focusable"];

/** What keeps people with a screen reader, weak eyes or no mouse from using the page, at its width and on a phone, in light and dark. */
export async function barriersOf(page: Page): Promise<string[]> {
  // Not by a <script>, which the content security policy forbids.
  await page.evaluate(await readFile(AXE, "utf8"));
  const found = [await violationsIn(page)];
  await page.emulateMedia({ colorScheme: "dark" });
  found.push(await violationsIn(page, LOOKS));
  const size = page.viewportSize() ?? DESKTOP;
  if (size.width > PHONE.width) {
    await page.setViewportSize(PHONE);
    found.push(await violationsIn(page, LOOKS));
    await page.emulateMedia({ colorScheme: "light" });
    found.push(await violationsIn(page, LOOKS));
    await page.setViewportSize(size);
  } else await page.emulateMedia({ colorScheme: "light" });
  return found.flat();
}

const violationsIn = (page: Page, rules?: readonly string[]): Promise<string[]> =>
  page.evaluate(async (runOnly) => {
    const { axe } = globalThis as unknown as { axe: typeof Axe };
    const { violations } = await axe.run({
      resultTypes: ["violations"],
      preload: false,
      ...(runOnly && { runOnly: [...runOnly] }),
    });
    return violations
      .filter(({ impact }) => impact === "serious" || impact === "critical")
      .flatMap(({ nodes }) =>
        nodes.map(({ html, failureSummary }) => `${html}: ${failureSummary}`),
      );
  }, rules);
