/** Says why the sentinels have confirmed no master, and what to do. */
import { quorumOf } from "../../quorum.ts";
import { NodeError } from "../../reasons.ts";
import { countKnown, quorumIn } from "./members.ts";
import { SENTINEL_RIGHTS, type View } from "./view.ts";
import type { Endpoint } from "../../options/node-config.ts";

/** How one address has answered. */
export interface Reply {
  readonly endpoint: Endpoint;
  /** The user gave this address. */
  readonly isListed: boolean;
  readonly view?: View;
  readonly error?: NodeError;
}

/** These errors need another configuration, ours or that of the sentinels. */
const REFUSED = /^(WRONGPASS|NOAUTH|NOPERM|PASSWORDFILE|TLSFILE)$/;

function describe({ endpoint: { host, port }, view, error }: Reply): string {
  const answer = view?.master === undefined ? "names no master" : "answers";
  return `${host}:${port} ${error?.code ?? answer}`;
}

function wayOut(views: readonly View[], size: number, masterName: string): string {
  const known = countKnown(views);
  const quorum = quorumIn(views);
  if (known < quorum) {
    return `They know fewer sentinels than their quorum of ${quorum}: start or reconnect the others, or lower the quorum`;
  }
  if (known < size) {
    return "They know fewer sentinels than are listed or were there before: reconnect the others. If those are gone for good, remove them from the list and restart this process";
  }
  if (views.some(({ peers }) => peers === undefined)) {
    return `List them all or give the user ${SENTINEL_RIGHTS}, and start any that are down`;
  }
  return `Start the others, or list them by addresses that this process can reach. If they are gone for good, run SENTINEL RESET ${masterName} on each remaining one in turn`;
}

/**
 * @param views one for each sentinel that has answered
 * @param size of the group
 */
export function noMaster(
  masterName: string,
  replies: readonly Reply[],
  views: readonly View[],
  size: number,
): NodeError {
  // An announced address may lead to a stranger by now, so its refusal says nothing of our configuration.
  const errors = replies.filter(({ isListed }) => isListed).flatMap(({ error }) => error ?? []);
  if (errors.some(({ message }) => /No such master/i.test(message))) {
    return new NodeError("NOMASTER", `no sentinel knows a master "${masterName}"`);
  }
  const refused = errors.find(({ code }) => REFUSED.test(code));
  if (refused !== undefined) {
    return new NodeError(refused.code, `a sentinel refuses the login: ${refused.message}`);
  }
  const all = [...new Set(replies.map(describe))].join(", ");
  if (errors.some(({ message }) => /unknown command/i.test(message)) && views.length === 0) {
    return new NodeError("SENTINEL", `these are no sentinels: ${all}. Their usual port is 26379`);
  }
  if (views.length === 0) {
    return new NodeError(
      "SENTINEL",
      `no sentinel answers: ${all}. Start them, or correct the list`,
    );
  }
  const needed = quorumOf(size);
  if (views.length >= needed) {
    return new NodeError("SENTINEL", `no majority of the sentinels names one master: ${all}`);
  }
  // The list is no mistake if it has a majority once the listed sentinels are back.
  const reason = views.length + errors.length >= needed ? "SENTINEL" : "MINORITY";
  const what = `only ${views.length} of ${size} sentinels can be reached, and ${needed} are needed`;
  return new NodeError(reason, `${what}: ${all}. ${wayOut(views, size, masterName)}`);
}
