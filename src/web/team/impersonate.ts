/** The API server as one person sees it: with the groups of the login, for as long as that lasts, and within a share of this replica. */
import { PERSON_EXTRA, UI_GROUP_PREFIX, UI_USER } from "../../api/names.ts";
import type { Clock, Timers } from "../../base/clock.ts";
import { LOGIN_REQUIRED } from "../../client/text/about.ts";
import { impersonationOf } from "../../kube/auth/identity.ts";
import { hasReason, type Transport } from "../../kube/index.ts";
import type { Logger } from "../../telemetry/logger.ts";
import { refusal } from "../answers.ts";
import { CHECK_MS } from "./lifetime.ts";
import type { Session } from "./session.ts";
import { valueAt } from "../../base/is-record.ts";

/** Sockets and requests that are open at once. A tab has three sockets for each watched namespace (ui/cluster/scope.ts), and about seven more with a failed job. */
export const MAX_OF_PERSON = 200;
export const MAX_OF_REPLICA = 1_000;

export const loginRequired = (): Error =>
  refusal(401, LOGIN_REQUIRED, "your login has ended. Sign in again");

export interface Impersonation {
  as(session: Session): Transport;
  /** @param id of a login that has ended */
  endStreams(this: void, id: string): void;
  /** Ends all streams, so that their pages go to another replica. */
  close(): void;
}

interface Parts {
  readonly transport: Transport;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Logger;
}

export function createImpersonation({ transport, clock, timers, log }: Parts): Impersonation {
  const open = new Map<AbortController, Session>();

  async function within<T>(session: Session, work: (ended: AbortSignal) => Promise<T>): Promise<T> {
    const { name, expiresAt } = session;
    if (expiresAt <= clock.now()) throw loginRequired();
    const own = [...open.values()].filter((one) => one.name === name).length;
    if (own >= MAX_OF_PERSON)
      throw refusal(429, "TooManyRequests", "you have too many tabs open. Close some");
    if (open.size >= MAX_OF_REPLICA) {
      throw refusal(
        429,
        "TooManyRequests",
        "too many tabs are open. Ask your administrator to raise ui.replicas",
      );
    }
    const ended = new AbortController();
    // This replica does not learn of a sign-out at another one, so each stream must show its cookie again.
    const leftMs = Math.min(expiresAt - clock.now(), CHECK_MS);
    const cancel = timers.after(leftMs, () => ended.abort(loginRequired()));
    open.set(ended, session);
    try {
      return await work(ended.signal);
    } catch (error) {
      throw hasReason(error, "Aborted") && ended.signal.aborted ? ended.signal.reason : error;
    } finally {
      cancel();
      open.delete(ended);
    }
  }

  return {
    as(session) {
      const headers = {
        "impersonate-user": UI_USER,
        ...impersonationOf({
          name: UI_USER,
          impersonateGroups: session.groups.map((group) => UI_GROUP_PREFIX + group),
          impersonateExtra: { [PERSON_EXTRA]: [session.name] },
        }),
      };
      return {
        // A change that is under way gets its answer.
        async call(request) {
          const answer = await within(session, () => transport.call({ ...request, headers }));
          if (request.method === "PATCH") {
            const fields = { event: "Changed", person: session.name, path: request.path };
            log.info("A person has changed a LockedCronJob", {
              ...fields,
              fields: fieldsIn(request.body),
            });
          }
          return answer;
        },
        stream: (request, _lane, reader) =>
          within(session, (ended) => {
            const signal = AbortSignal.any([ended, ...(request.signal ? [request.signal] : [])]);
            // In this lane each stream has its own connection, so a slow reader delays nobody else.
            return transport.stream({ ...request, headers, signal }, "logs", reader);
          }),
        [Symbol.asyncDispose]: () => Promise.resolve(),
      };
    },
    endStreams(id) {
      for (const [ended, session] of open) if (session.id === id) ended.abort(loginRequired());
    },
    close() {
      const reason = refusal(503, "ServiceUnavailable", "the page's server is being replaced");
      for (const ended of open.keys()) ended.abort(reason);
    },
  };
}

/** The values of annotations may be secret. */
const fieldsIn = (patch: unknown): object => ({
  spec: valueAt(patch, "spec"),
  annotations: Object.keys(valueAt(patch, "metadata.annotations") ?? {}),
});
