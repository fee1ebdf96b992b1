/** Requests across the upgrade, with the controllers of earlier releases from the git history. */
import { describe, expect, it } from "vitest";
import {
  BACKFILL_ANNOTATION,
  QUEUED_REQUEST_PREFIX,
  QUEUED_TRIGGER_PREFIX,
  TRIGGER_ANNOTATION,
} from "../../../src/api/names.ts";
import { errorOfStatus } from "../../../src/kube/errors.ts";
import type { KubeClient } from "../../../src/kube/verbs.ts";
import { LAST_RELEASE, OLDER_FORMAT } from "../../lock/stored/source.ts";
import { releaseOf, untilMinute, withBilling } from "../fleet/billing.ts";
import { THIS_RELEASE } from "../fleet/world.ts";
import { personAt } from "../world/command-line.ts";
import { withJobs, type World } from "./world.ts";

const RELEASES = {
  "0.2.0": await releaseOf("e8655f6c"),
  "0.4.0": await releaseOf(OLDER_FORMAT),
  "0.5.0": await releaseOf(LAST_RELEASE),
};
const RANGE = { id: "december", from: "2026-12-01T00:00:00Z", to: "2026-12-06T23:59:59Z" };
const DAYS = [1, 2, 3, 4, 5, 6].map((day) => `12-0${day}T02:00`);
const BY_KUBECTL = { [BACKFILL_ANNOTATION]: JSON.stringify(RANGE) };

const install = (w: World, release: typeof THIS_RELEASE, meanwhile = (): unknown => undefined) =>
  w.withoutOperator(() => [Object.assign(w.replicas.release, release), meanwhile()]);

/** The daily job `bill`, whose runs take a minute, under an earlier release. */
const withOld = (release: keyof typeof RELEASES, play: (w: World) => Promise<unknown>) =>
  withJobs({}, async (w) => {
    await install(w, RELEASES[release]);
    w.pods("bill", { seconds: 60 });
    w.create("bill", { schedule: "0 2 * * *" });
    await w.wait();
    await play(w);
  });

describe.each(["0.2.0", "0.4.0", "0.5.0"] as const)(
  "a backfill that %s has half done",
  (release) => {
    it.each([
      ["its ledger", () => {}],
      ["its checkpoint and status", (w: World) => w.api.delete("ledgers", w.keyOf("bill"))],
    ])("goes on from %s", (_, lose) =>
      withOld(release, async (w) => {
        w.annotate("bill", BY_KUBECTL);
        await w.wait(150);
        expect(w.times("bill")).toEqual(DAYS.slice(0, 3));
        await install(w, THIS_RELEASE, () => lose(w));
        await w.wait(600);
        expect(w.times("bill")).toEqual(DAYS);
        expect(w.periods("bill").slice(1)).toEqual(
          DAYS.slice(1).map((to, n) => `${DAYS[n]} ${to}`),
        );
        expect(w.requests("bill")).toMatchObject([{ id: RANGE.id, state: "Done" }]);
      }),
    );
  },
);

it.each([
  ["before", true],
  ["after", false],
])(
  "what the command of 0.4.0 has written twice runs once, if the upgrade is %s its start",
  (_, isDown) =>
    withOld("0.4.0", async (w) => {
      const ask = () =>
        w.annotate("bill", {
          ...BY_KUBECTL,
          [`${QUEUED_REQUEST_PREFIX}1`]: JSON.stringify({
            ...RANGE,
            uid: w.get("bill").metadata.uid,
          }),
          [TRIGGER_ANNOTATION]: "now",
          [`${QUEUED_TRIGGER_PREFIX}1`]: JSON.stringify({ id: "now" }),
        });
      if (!isDown) {
        ask();
        await w.wait(150);
      }
      await install(w, THIS_RELEASE, () => isDown && ask());
      await w.wait(600);
      expect(w.times("bill").slice(1)).toEqual(DAYS);
    }),
);

it.each(["0.2.0", "0.4.0"] as const)("commands change no job of %s, and still read", (release) =>
  withOld(release, async (w) => {
    const before = w.get("bill");
    for (const line of [
      "trigger bill",
      "backfill bill --from 2026-12-01 --to 2026-12-02 --yes",
      "skip bill --next",
      "suspend bill",
    ]) {
      const { code, error } = await w.run(line);
      expect([code, error]).toEqual([1, expect.stringContaining("its operator is older")]);
    }
    expect(w.get("bill")).toEqual(before);
    for (const line of ["status bill", "history bill", "list"]) await w.ask(line);
    await install(w, THIS_RELEASE);
    await w.wait(60);
    await w.ask("trigger bill");
  }),
);

it.each([
  { commands: "this version", operator: "0.5.0", cli: THIS_RELEASE, runs: RELEASES["0.5.0"] },
  { commands: "0.5.0", operator: "this version", cli: RELEASES["0.5.0"], runs: THIS_RELEASE },
])("the commands of $commands work with the operator of $operator", ({ cli, runs }) =>
  withOld("0.5.0", async (w) => {
    await install(w, runs);
    const { command } = personAt(w.stage, w.keyOf("bill").namespace, cli.runCli);
    for (const line of [
      "backfill bill --from 2026-12-01 --to 2026-12-02 --yes",
      "trigger bill",
      "skip bill --next",
      "suspend bill",
      "status bill",
      "history bill",
      "resume bill",
    ]) {
      expect({ line, ...(await command(...line.split(" "))) }).toMatchObject({ line, code: 0 });
      await w.wait(150);
    }
    expect(w.times("bill")).toEqual([...DAYS.slice(0, 2), expect.any(String)]);
  }),
);

describe("a backfill of a user who may not read ledgers, which tell the operator's age", () => {
  function backfill(w: World) {
    const list: KubeClient["list"] = (type, ...rest) =>
      type.plural === "ledgers"
        ? Promise.reject(errorOfStatus({ code: 403, reason: "Forbidden" }))
        : w.client.list(type, ...rest);
    const argv = "backfill bill --from 2026-12-01 --to 2026-12-02 --yes".split(" ");
    return w.commandThrough({ ...w.client, list }, argv);
  }

  it("fails under 0.4.0", () =>
    withOld("0.4.0", async (w) => {
      const { code, error } = await backfill(w);
      expect([code, error]).toEqual([1, expect.stringContaining("was cancelled")]);
    }));

  it("says that it waits under 0.2.0, and runs once after the upgrade", () =>
    withOld("0.2.0", async (w) => {
      expect((await backfill(w)).error).toContain("It is stored, and waits");
      expect(w.times("bill")).toEqual([]);
      await install(w, THIS_RELEASE);
      await w.wait(600);
      expect(w.times("bill")).toEqual(DAYS.slice(0, 2));
    }));
});

it.each(["eu", "us"] as const)(
  "a backfill moves between two clusters of which %s has 0.5.0",
  (old) =>
    withBilling(
      {},
      async (billing) => {
        const { eu, us, periods, work } = billing;
        await untilMinute(0.3);
        billing[old === "eu" ? "us" : "eu"].install(THIS_RELEASE);
        work.lastsMs = 15_000;
        await untilMinute(1.5);
        const range = { id: "morning", from: "2027-01-14T11:01:00Z", to: "2027-01-14T11:20:00Z" };
        const metadata = { annotations: { [BACKFILL_ANNOTATION]: JSON.stringify(range) } };
        for (const { api } of [eu, us])
          api.patch("lockedcronjobs", { namespace: "team", name: "bill" }, { metadata });
        for (const [n, site] of [eu, us, eu].entries()) {
          site.order("drained");
          await untilMinute(3 + 1.5 * n);
          site.order(null);
        }
        await untilMinute(15);
        const past = periods.filter((period) => period.includes("--"));
        expect(past.map((period) => period.slice(3))).toEqual(
          Array.from({ length: 20 }, (_, n) => `${n - 60}-${n - 59}`),
        );
        expect(new Set(past.map((period) => period.slice(0, 2))).size).toBe(2);
      },
      RELEASES["0.5.0"],
    ),
);
