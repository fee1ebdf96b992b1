/** Keeps a login alive: see web/team/refresh.ts. */
import { LOGIN_REQUIRED } from "../../client/text/about.ts";
import { hasReason, KubeError } from "../../kube/errors.ts";
import type { Transport } from "../../kube/transport/transport.ts";

/** Names the lock of all tabs, and the entry that is stored while one of them waits for the answer. */
const REFRESHING = "lockedcron-refreshing";
const RETRY_MS = 5_000;
const TIMEOUT_MS = 60_000;
/** A timer stands still while the device sleeps. */
const MAX_WAIT_MS = 30_000;

async function post(): Promise<number | undefined> {
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  // With keepalive, the browser stores the new cookie even if this tab is closed meanwhile.
  const answer = await fetch("refresh", { method: "POST", keepalive: true, signal });
  const { reason, nextInMs } = (await answer.json()) as { reason?: string; nextInMs?: number };
  return reason === LOGIN_REQUIRED ? undefined : (nextInMs ?? RETRY_MS);
}

/** @returns the ms until the next refresh; undefined if the login has ended */
export const refreshLogin = (): Promise<number | undefined> =>
  navigator.locks
    .request(REFRESHING, async () => {
      // A tab that is closed or reloaded releases the lock, although its request is still under way.
      const waitMs = Number(localStorage.getItem(REFRESHING)) + RETRY_MS - Date.now();
      if (waitMs > 0) await new Promise((done) => setTimeout(done, Math.min(waitMs, RETRY_MS)));
      localStorage.setItem(REFRESHING, String(Date.now()));
      const nextInMs = await post();
      localStorage.removeItem(REFRESHING);
      return nextInMs;
    })
    .catch(() => RETRY_MS);

/** @returns whether the login may go on */
export type Refresh = () => Promise<boolean>;

/** Refreshes whenever that is due, until the login ends. @returns what refreshes at once */
export function keepRefreshed(onEnded: () => void): Refresh {
  let running: Promise<boolean> | undefined;
  let timer: ReturnType<typeof setTimeout> | undefined;
  function plan(at: number): void {
    const wake = (): void => (Date.now() < at ? plan(at) : void refresh());
    timer = setTimeout(wake, Math.min(at - Date.now(), MAX_WAIT_MS));
  }
  const refresh: Refresh = () =>
    (running ??= refreshLogin().then((nextInMs) => {
      running = undefined;
      clearTimeout(timer);
      if (nextInMs === undefined) onEnded();
      else plan(Date.now() + nextInMs);
      return nextInMs !== undefined;
    }));
  plan(Date.now() + RETRY_MS);
  return refresh;
}

/** The server refuses an expired login before it passes anything on, so even a change can be sent again. */
export const withRefresh = <T>(ask: () => Promise<T>, refresh: Refresh): Promise<T> =>
  ask().catch(async (error: unknown) => {
    if (hasReason(error, LOGIN_REQUIRED) && (await refresh())) return ask();
    throw error;
  });

/** The reason of the error of a log that can be opened again at once. */
export const REFRESHED = "LoginRefreshed";

export const refreshing = (transport: Transport, refresh: Refresh): Transport => ({
  ...transport,
  call: (request) => withRefresh(() => transport.call(request), refresh),
  stream: (request, lane, reader) =>
    transport.stream(request, lane, reader).catch(async (error: unknown) => {
      if (!hasReason(error, LOGIN_REQUIRED) || !(await refresh())) throw error;
      // A watch is opened again after a normal end, but a log would count as complete.
      if (lane !== "logs") return;
      const message = "the login was refreshed meanwhile";
      throw new KubeError({ status: 0, reason: REFRESHED, message, outcome: "unknown" });
    }),
});
