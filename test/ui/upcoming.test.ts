/** Upcoming with a real operator. The cluster has no nodes, so a run with pods never ends. */
import type { Page } from "playwright-core";
import { expect, inject, it } from "vitest";
import { resources } from "../../src/kube/kinds.ts";
import { openCluster } from "../../tools/cluster/cluster.ts";
import { MINUTE, scheduleOf, WAITING } from "../../tools/lab/minutes.ts";
import { objectOfSample } from "../../tools/samples/jobs.ts";
import { operatorIn } from "../crd/operated.ts";
import { barriersOf, excessOf, pagesWith, PHONE } from "./pages.ts";

const SPACE = "upcoming";
const site = operatorIn(SPACE);
const { kubeconfigPath } = await openCluster(inject("cluster").name);
const pages = pagesWith(() => [`--kubeconfig=${kubeconfigPath}`, `--namespace=${SPACE}`]);

/** A zone without clock changes, in which it is about noon. So the next hours are today. */
const OFFSET = 12 - new Date().getUTCHours();
const ZONE = OFFSET === 0 ? "Etc/GMT" : `Etc/GMT${OFFSET > 0 ? "-" : "+"}${Math.abs(OFFSET)}`;
const NOW = Math.floor(Date.now() / MINUTE) * MINUTE;
const inMinutes = (minutes: number): number => NOW + minutes * MINUTE;
const clockIn = (minutes: number): string =>
  new Date(inMinutes(minutes + 60 * OFFSET)).toISOString().slice(11, 16);

async function create(name: string, spec: object): Promise<void> {
  const object = objectOfSample({ key: `${SPACE}/${name}`, schedule: WAITING, minutes: 1 });
  await site.admin.create(resources.lockedCronJobs, {
    ...object,
    spec: { ...object.spec, ...spec },
  });
}

async function command(...argv: string[]): Promise<void> {
  expect(await site.command(...argv)).toMatchObject({ code: 0 });
}

const rowSays = (page: Page, name: string, text: string | RegExp) =>
  page
    .getByRole("row", { name: `${SPACE}/${name}` })
    .locator(".state", { hasText: text })
    .waitFor();

it("has the rest of a window that has begun, with the run that is still active", async () => {
  await create("long", { lock: { mutexes: ["books"] } });
  await create("other", { lock: { mutexes: ["books"] } });
  await create("soon", { schedule: scheduleOf(inMinutes(90)) });
  await create("early", { schedule: scheduleOf(inMinutes(-60)) });
  await using page = await pages.open("/next", { timezoneId: ZONE, viewport: PHONE });
  await rowSays(page, "early", `tomorrow ${clockIn(-60)}`);
  await page.getByText(/^All times are in your time zone, /).waitFor();

  await command("trigger", "long", "-n", SPACE);
  await rowSays(page, "long", /^Running since \d\d:\d\d\. Its end is not known/);
  await command("trigger", "other", "-n", SPACE);
  await rowSays(page, "other", `Manual run: after a wait for Mutex ${SPACE}/books`);

  await page.getByText("Time window").click();
  await page.getByLabel("What runs from").fill(clockIn(-4));
  await page.getByLabel("to", { exact: true }).fill(clockIn(120));
  await page.getByText(`From now to ${clockIn(120)}: 3 of 4 jobs`).waitFor();
  expect(await page.getByRole("rowheader").allInnerTexts()).toEqual(
    ["long", "other", "soon"].map((name) => `${SPACE}/${name}`),
  );
  expect(await page.getByLabel("What runs from").inputValue()).toBe(clockIn(-4));
  expect([await barriersOf(page), await excessOf(page)]).toEqual([[], 0]);
});

it("moves a start to the end of a pause of the cluster", async () => {
  await using page = await pages.open("/next", { timezoneId: ZONE });
  const until = new Date(inMinutes(180)).toISOString().replace(".000", "");
  await command("suspend", "--cluster", "--operator-namespace", SPACE, "--until", until);
  await create("held", { schedule: scheduleOf(inMinutes(90)) });
  await rowSays(page, "held", `The cluster is paused until ${clockIn(180)}. Next: ${clockIn(180)}`);
  const bars = page.getByRole("row", { name: `${SPACE}/held` }).getByRole("img");
  expect(await bars.getAttribute("aria-label")).toBe(`${clockIn(180)} to ${clockIn(180)}`);
});
