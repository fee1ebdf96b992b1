import { expect, it } from "vitest";
import { createOutbox, MAX_WAITING, type Result } from "../../src/operator/notifier/outbox.ts";
import { manualTime } from "../controller/manual-time.ts";

/** The receiver is dead at first. */
function stage() {
  const receiver = { dead: true, arrived: new Array<number>() };
  const send = async (message: number): Promise<Result> => {
    if (receiver.dead) return { later: "dead" };
    receiver.arrived.push(message);
    return "sent";
  };
  const time = manualTime();
  const counts = { sent: 0, failed: 0, dropped: 0 };
  const count = (outcome: keyof typeof counts): void => void counts[outcome]++;
  const outbox = createOutbox({
    send,
    count,
    onTrouble: () => undefined,
    random: () => 1,
    ...time,
  });
  return { receiver, time, counts, outbox };
}

it("when a receiver is dead and too many messages wait, the oldest are dropped", async () => {
  const { receiver, time, counts, outbox } = stage();
  for (let i = 0; i < MAX_WAITING + 2; i++) outbox.add(`team/${i % 3}`, i);
  await time.pass(60_000);
  expect(counts).toEqual({ sent: 0, failed: 0, dropped: 2 });
  receiver.dead = false;
  await time.pass(60_000);
  expect(receiver.arrived.toSorted((a, b) => a - b)).toEqual(
    Array.from({ length: MAX_WAITING }, (_, i) => i + 2),
  );
  expect(receiver.arrived.filter((i) => i % 3 === 0)).toEqual(
    receiver.arrived.filter((i) => i % 3 === 0).toSorted((a, b) => a - b),
  );
  expect(await outbox.stop(0)).toBe(0);
  expect(time.pendingTimers()).toBe(0);
});

it("a message that is older than an hour is never sent, and makes way for the next one of its job", async () => {
  const { receiver, time, counts, outbox } = stage();
  outbox.add("team/report", 1);
  outbox.add("team/report", 2);
  await time.pass(3_600_000);
  expect(counts).toEqual({ sent: 0, failed: 0, dropped: 0 });
  outbox.add("team/report", 3);
  receiver.dead = false;
  await time.pass(60_000);
  expect(receiver.arrived).toEqual([3]);
  expect(counts).toEqual({ sent: 1, failed: 2, dropped: 0 });
});
