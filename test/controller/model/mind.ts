/**
 * What a process does next, as the real code has it. A step is a function of what the process knows and of the answers it
 * gets, so each situation is put to the code once and remembered: the same few thousand situations make up millions of
 * states of the world.
 */
import type { Identities } from "./identity.ts";
import { begin, type Session, type Standing } from "./session.ts";
import { learn } from "./stores.ts";
import type {
  Answer,
  Cluster,
  Item,
  Known,
  Process,
  Program,
  Request,
  Scenario,
  Start,
  Tamper,
  WatchEvent,
} from "./types.ts";

export interface Mind {
  /** The request that the process waits for, or would begin its next step with; undefined when it has nothing to do. */
  request(process: Process, cluster: Cluster, program?: Program): Promise<Request | undefined>;
  /** The process after its request was answered. */
  answered(process: Process, cluster: Cluster, answer: Answer, program?: Program): Promise<Process>;
  /** The process whose request was answered, before the answer has reached it. */
  waiting(
    process: Process,
    cluster: Cluster,
    request: Request,
    answer: Answer,
    program?: Program,
  ): Process;
  /** The process after its watch has told it something; the same object when that was no news. */
  told(process: Process, event: WatchEvent, now: number): Process;
  /** How many situations were put to the code. */
  situations(): number;
}

/** What a step reads of the cluster without a request. */
const around = ({ now, declaredAt, past }: Cluster): string =>
  `${now} ${declaredAt} ${past.join()}`;

export function createMind(ids: Identities, scenario: Scenario, tamper: Tamper): Mind {
  const requests = new Map<string, Request | undefined>();
  const processes = new Map<string, Process>();
  const learned = new Map<string, Known>();
  let situations = 0;
  /** Asked on when the next question goes one answer further: to begin anew means to give it all answers again. */
  let last: { at: string; session: Session } | undefined;

  async function play(name: string, start: Start, items: readonly Item[]): Promise<Standing> {
    situations++;
    const said = [name, ids.of(start), ...items.map(ids.of)];
    const session = last?.at === said.slice(0, -1).join() ? last.session : undefined;
    const played = session ?? begin(name, start, scenario, tamper);
    for (const item of session === undefined ? items : items.slice(-1)) await played.tell(item);
    last = { at: said.join(), session: played };
    return played.standing();
  }

  const startOf = (process: Process, cluster: Cluster, program?: Program): Start =>
    process.busy?.start ?? {
      ...(program === undefined ? {} : { program }),
      known: process.known,
      notes: process.notes,
      now: cluster.now,
      past: cluster.past,
      declaredAt: cluster.declaredAt,
    };

  function afterwards(process: Process, start: Start, standing: Standing, items: object): Process {
    const { name } = process;
    if (!("request" in standing)) return ids.one({ name, dead: false, ...standing });
    const { known, notes } = process;
    const busy = { start, items: items as never[], request: standing.request };
    return ids.one({ name, dead: false, known, notes, busy });
  }

  return {
    async request(process, cluster, program) {
      if (process.busy !== undefined) return process.busy.request;
      const key = `${ids.of(process)} ${around(cluster)} ${program}`;
      if (requests.has(key)) return requests.get(key);
      const standing = await play(process.name, startOf(process, cluster, program), []);
      const request = "request" in standing ? standing.request : undefined;
      requests.set(key, request);
      return request;
    },

    async answered(process, cluster, answer, program) {
      const start = startOf(process, cluster, program);
      const key = `${ids.of(process)} ${ids.of(answer)} ${around(cluster)} ${program}`;
      let next = processes.get(key);
      if (next === undefined) {
        const items = [...(process.busy?.items ?? []), { answer }];
        next = afterwards(process, start, await play(process.name, start, items), items);
        processes.set(key, next);
      }
      return next;
    },

    waiting(process, cluster, request, answer, program) {
      const { known, notes } = process;
      const items = process.busy?.items ?? [];
      const busy = { start: startOf(process, cluster, program), items, request, answer };
      return ids.one({ name: process.name, dead: false, known, notes, busy });
    },

    told(process, event, now) {
      if (process.busy !== undefined) {
        const items = [...process.busy.items, { event }];
        return ids.one({ ...process, busy: { ...process.busy, items } });
      }
      const key = `${ids.of(process.known)} ${ids.of(event)} ${now}`;
      let known = learned.get(key);
      if (known === undefined)
        learned.set(key, (known = ids.one(learn(process.known, [event], now))));
      return ids.one({ ...process, known });
    },
    situations: () => situations,
  };
}
