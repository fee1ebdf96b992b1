/** What the other LockedCronJob does that shares the mutex. */
import { API_VERSION, LAUNCH_FINALIZER, MUTEX_KIND } from "../../../src/api/names.ts";
import type { StoredRecord } from "../../../src/api/types.ts";
import { slotsOf } from "../../../src/domain/ledger/slots.ts";
import { parseToken, tokenText } from "../../../src/domain/formats/mark-json.ts";
import { tokenFromClock } from "../../../src/domain/ledger/ledger.ts";
import { fenceNamed, writeFence } from "./api-server.ts";
import { once } from "./memo.ts";
import { blame, may, type Move } from "./move.ts";
import { raise } from "./redis.ts";
import { brokenByUs, rivalHolder } from "./rival.ts";
import type { Rival, Scenario, Cluster } from "./types.ts";

export function rivalMoves(cluster: Cluster, scenario: Scenario): Move[] {
  const { rival } = cluster;
  const { rivalRuns = 0 } = scenario;
  if (rivalRuns === 0) return [];
  if (rival === undefined || (rival.phase === "over" && rival.run < rivalRuns)) {
    const run = (rival?.run ?? 0) + 1;
    const next: Rival = { run, phase: "claimed", ledgerLost: false, token: rival?.token ?? 0 };
    return [move("the rival claims", { ...cluster, rival: same(next) })];
  }
  switch (rival.phase) {
    case "claimed": {
      const { slots } = cluster;
      const names = slots === undefined ? ["db"] : slotsOf({ name: "db", slots });
      return names
        .filter((name) => fenceNamed(cluster, name)?.spec.holder === undefined)
        .map((name) => {
          const { fenced, token } = take(cluster, rival, name);
          const next = { ...fenced, rival: same({ ...rival, phase: "fenced", token }) };
          return move(`the rival takes the fence ${name}`, next);
        });
    }
    case "fenced": {
      const broken = brokenByUs(cluster, rival.token);
      const next = { ...cluster, rival: same({ ...rival, phase: "running" }) };
      return [move("the rival's pods start", broken === undefined ? next : { ...next, broken })];
    }
    case "running": {
      const list = [move("the rival's pods are gone", to(cluster, rival, "finished"))];
      if (!rival.ledgerLost && may(cluster, scenario, "rivalDeleted")) {
        const lost = { ...cluster, rival: same({ ...rival, ledgerLost: true }) };
        list.push(fault("the rival's ledger is deleted", blame(lost, "rivalDeleted")));
      }
      return list;
    }
    case "finished": {
      const over = to(cluster, rival, "over");
      const list = [move("the rival is over, and frees the fence", free(over, rival))];
      if (may(cluster, scenario, "rivalCrashed")) {
        list.push(fault("the rival is over, and its fence is left", blame(over, "rivalCrashed")));
      }
      return list;
    }
    case "over":
      return [];
  }
}

const move = (label: string, cluster: Cluster): Move => ({ label, cluster, fault: false });
const fault = (label: string, cluster: Cluster): Move => ({ label, cluster, fault: true });

const ROOT = {};

/** Equal rivals are one object. */
function same(rival: Rival): Rival {
  return once(ROOT, JSON.stringify(rival), () => rival);
}

function to(cluster: Cluster, rival: Rival, phase: Rival["phase"]): Cluster {
  return { ...cluster, rival: same({ ...rival, phase }) };
}

function take(cluster: Cluster, rival: Rival, name: string): { fenced: Cluster; token: number } {
  const last = fenceNamed(cluster, name)?.spec.token ?? 0;
  const mark = parseToken(cluster.redis?.mutexMark ?? "");
  // Its own ledger has leapt at a restore that was declared.
  const token = Math.max(
    last < mark ? tokenFromClock(mark, cluster.now) : last + 1,
    cluster.declaredAt ?? 0,
  );
  const fenced = put(cluster, name, rivalHolder(rival), token, [LAUNCH_FINALIZER]);
  return { fenced: raise(fenced, { of: "mutexMark", text: tokenText(token) }), token };
}

function free(cluster: Cluster, rival: Rival): Cluster {
  const fence = cluster.fences.find(({ spec }) => spec.holder === rivalHolder(rival));
  return fence ? put(cluster, fence.metadata.name, undefined, fence.spec.token ?? 0, []) : cluster;
}

function put(
  cluster: Cluster,
  name: string,
  holder: string | undefined,
  token: number,
  finalizers: string[],
): Cluster {
  const fence = fenceNamed(cluster, name);
  const body = once(fence ?? ROOT, `${name} ${holder} ${token}`, () =>
    fenceOf(fence, name, holder, token, finalizers),
  );
  return writeFence(cluster, body, fence === undefined ? "create" : "update").cluster;
}

function fenceOf(
  old: StoredRecord | undefined,
  name: string,
  holder: string | undefined,
  token: number,
  finalizers: string[],
): StoredRecord {
  return {
    apiVersion: API_VERSION,
    kind: MUTEX_KIND,
    metadata: {
      uid: "",
      resourceVersion: "",
      creationTimestamp: "",
      ...old?.metadata,
      name,
      namespace: "team",
      finalizers,
    },
    spec: holder === undefined ? { token } : { holder, token },
  };
}
