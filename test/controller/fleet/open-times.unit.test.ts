/** Open times and skips belong to the job, whichever cluster has it. */
import { expect, it } from "vitest";
import { at, HOUR, MINUTE } from "../../../tools/samples/objects.ts";
import { createFleetWorld } from "./fleet.ts";

const hour = (count: number) => Date.UTC(2026, 9, 18) + count * HOUR;

it("the next owner repairs an open time and obeys a skip, and the first one learns of both", async () => {
  const up = [
    [hour(0), hour(0.5)],
    [hour(1.5), hour(24)],
  ] as const;
  const fleet = createFleetWorld({
    spec: { schedule: "0 * * * *", concurrencyPolicy: "Queue", startingDeadlineSeconds: 600 },
    fates: [
      { up, linked: up, drained: [[hour(2.6), hour(4.6)]] },
      { up, linked: up },
    ],
    lasts: () => MINUTE,
    begin: hour(0),
  });
  async function ask(index: number, id: string, fields: object) {
    const cluster = fleet.clusters[index]!;
    const { owner: uid, token } = cluster.ledger();
    cluster.annotate({
      [`lockedcron.io/request.${id}`]: JSON.stringify({ uid, id, token, ...fields }),
    });
    await cluster.look();
  }
  const all = { from: at(hour(0)), to: at(hour(2)), onlyOpen: true };
  const open = () => fleet.clusters.map((cluster) => cluster.ledger().openTimes?.ranges);

  await fleet.live(hour(2.5));
  await ask(0, "a", { action: "Skip", from: hour(3), to: hour(3) });
  await fleet.live(hour(4.2));
  const missed = [{ first: hour(1), ms: HOUR, count: 1, state: "Missed" }];
  expect(open()).toEqual([missed, missed]);

  await ask(0, "b", all);
  await ask(1, "c", all);
  await fleet.live(hour(5.5));
  expect(open()).toEqual([undefined, undefined]);
  expect(fleet.runs().map(({ cluster, tick }) => `${cluster} ${(tick - hour(0)) / HOUR}`)).toEqual([
    "eu-1 2",
    "us-1 4",
    "us-1 1",
    "eu-1 5",
  ]);
});
