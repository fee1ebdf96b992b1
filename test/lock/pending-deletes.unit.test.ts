import { expect, it } from "vitest";
import { createPendingDeletes } from "../../src/lock/node/pending-deletes.ts";
import { type NodeOp, requestOf } from "../../src/lock/node/op.ts";

const release = (key: string) => requestOf("release", { key, value: "v", leaseMs: 60_000 });
const AWAY = { node: "n", outcome: "unavailable", reason: "ECONNREFUSED", message: "" } as const;

/** A node that is away, then back. */
function awayThenBack() {
  const sent: NodeOp[] = [];
  let away = true;
  const deletes = createPendingDeletes((op) => {
    if (away) op.settle(AWAY);
    else sent.push(op);
  });
  return {
    deletes,
    keysDeleted() {
      away = false;
      deletes.connected(true);
      const keys = sent.map(({ request }) => request.key);
      deletes.close();
      return keys;
    },
  };
}

it("of the deletes for a node that is away, the newest ten thousand are kept, and at most twice as many", () => {
  const { deletes, keysDeleted } = awayThenBack();
  for (let i = 0; i < 35_000; i += 1) deletes.delete(release(String(i)));
  expect(deletes.size).toBeLessThanOrEqual(20_000);
  const deleted = new Set(keysDeleted());
  const newest = Array.from({ length: 10_000 }, (_, i) => String(25_000 + i));
  expect(newest.filter((key) => !deleted.has(key))).toEqual([]);
});

it("a set that may still arrive is remembered, however many deletes follow", () => {
  const { deletes, keysDeleted } = awayThenBack();
  const set = requestOf("acquire", { key: "landing", value: "v", leaseMs: 60_000 });
  deletes.orphaned([{ request: set, settle: () => undefined }]);
  deletes.delete(release("landing"));
  for (let i = 0; i < 35_000; i += 1) deletes.delete(release(String(i)));
  expect(keysDeleted()).toContain("landing");
});

it("sets that may still arrive are limited, too", () => {
  const { deletes } = awayThenBack();
  for (let i = 0; i < 21_000; i += 1) {
    const request = requestOf("acquire", { key: String(i), value: "v", leaseMs: 60_000 });
    deletes.orphaned([{ request, settle: () => undefined }]);
  }
  expect(deletes.size).toBeLessThanOrEqual(20_000);
  deletes.close();
});

it("a cancelled delete is not sent again, and its late answer does not affect a newer delete", () => {
  const sent: NodeOp[] = [];
  const deletes = createPendingDeletes((op) => sent.push(op));
  deletes.delete(release("again"));
  for (let i = 0; i < 10_000; i += 1) deletes.delete(release(String(i)));
  deletes.cancel(release("again").pair);
  deletes.delete(release("again"));
  const before = deletes.size;
  // The answer to the cancelled delete.
  sent[0]!.settle({ node: "n", outcome: "yes" });
  expect(deletes.size).toBe(before);
  sent.at(-1)!.settle({ node: "n", outcome: "yes" });
  expect(deletes.size).toBe(before - 1);
  deletes.close();
});
