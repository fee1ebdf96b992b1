/** The connection to one sentinel. It stays open, so that a master is confirmed without DNS. */
import type { Clock } from "../../../base/clock.ts";
import type { Login } from "../../options/options.ts";
import { dial, discard, type Line } from "../dial.ts";
import { CLOSED, NodeError } from "../../reasons.ts";
import { type Limit, within } from "../within.ts";
import { readView, type View } from "./view.ts";
import type { Endpoint } from "../../options/node-config.ts";

/**
 * For so long after the sentinels named a master, its votes count, milliseconds. The next master waits for this time, too. So
 * votes of the two never count together.
 */
export const TRUST_MS = 5_000;

/** So often the name of a connected sentinel is looked up again, ms. It may be connected to one of another group. */
const NAME_CHECK_MS = 30_000;

export type Sentinel = ReturnType<typeof connectSentinel>;

export function connectSentinel(
  endpoint: Endpoint,
  access: Login,
  masterName: string,
  clock: Clock,
) {
  let open: Line | undefined;
  let opening: Promise<Line> | undefined;
  let checkedAt = 0;
  let isClosed = false;
  const question = (client: Line["client"]): Promise<View> => readView(client, masterName);
  const disconnect = (): void => open && discard(open.client);

  async function connect(limit: Limit): Promise<Line> {
    try {
      // Some refusals, as of a client certificate, come only with the first command.
      const { line } = await dial(endpoint, access, limit, question);
      // close() may have come too early to find the connection.
      if (isClosed || limit.signal.aborted) discard(line.client);
      open = line;
      checkedAt = clock.monotonic();
      return line;
    } finally {
      opening = undefined;
    }
  }

  async function call(line: Line, limit: Limit): Promise<View> {
    try {
      return await within(question(line.client), limit);
    } catch (error) {
      // All questions to a silent sentinel fail together, and only the first closes the connection.
      if (open === line) {
        disconnect();
        open = undefined;
      }
      const { reason, message } = line.explain(error);
      throw new NodeError(reason, message);
    }
  }

  async function checkName(line: Line): Promise<void> {
    checkedAt = clock.monotonic();
    if (await line.hasMoved()) discard(line.client);
  }

  return {
    endpoint,
    /** ORDER: each call sends its own question, because TRUST_MS counts from before the call. */
    async ask(limit: Limit): Promise<View> {
      if (open && clock.monotonic() - checkedAt >= NAME_CHECK_MS) void checkName(open);
      // A sentinel that is slow for a moment keeps its connection. If that has ended, a new one may work.
      const patient = { ...limit, timeoutMs: Math.max(limit.timeoutMs, TRUST_MS) };
      const view = open && (await call(open, patient).catch(() => undefined));
      if (view !== undefined) return view;
      if (isClosed) throw new NodeError(CLOSED.reason, CLOSED.message);
      return call(open ?? (await (opening ??= connect(limit))), limit);
    },
    /** Address and port of the open connection. */
    remote: () => open && `${open.client.stream.remoteAddress}:${open.client.stream.remotePort}`,
    /** The next question opens a new connection. */
    disconnect,
    close(): void {
      isClosed = true;
      disconnect();
    },
  };
}
