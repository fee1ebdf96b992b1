/** What the person may do. The API server is asked for each namespace, until it says yes. */
import { signal, type Signal } from "@preact/signals";
import { GROUP, PLURAL } from "../../api/names.ts";
import { isAllowed } from "../../kube/auth/rights.ts";
import type { KubeClient } from "../../kube/verbs.ts";
import { pauseAfterMs } from "../cluster/ask-again.ts";

const CHANGE = { verb: "patch", group: GROUP, resource: PLURAL };

interface Answer {
  readonly isIt: Signal<boolean | undefined>;
  /** How often it should have been asked by now. Only a component that is drawn asks, so a closed page asks nothing. */
  readonly due: Signal<number>;
  asked: number;
}

type Answers = Map<string, Answer>;
const known = new WeakMap<KubeClient, Answers>();

/** False until the answer is there. Then the component that asked is drawn again. */
export function mayChange(client: KubeClient, namespace: string): boolean {
  // Administrators may do it everywhere. One answer is enough for them.
  const everywhere = answerTo(client, "");
  return (everywhere === false ? answerTo(client, namespace) : everywhere) === true;
}

function answerTo(client: KubeClient, namespace: string): boolean | undefined {
  const answers: Answers = known.get(client) ?? new Map();
  known.set(client, answers);

  const answer = answers.get(namespace) ?? { isIt: signal<boolean>(), due: signal(1), asked: 0 };
  answers.set(namespace, answer);
  if (answer.asked < answer.due.value) void ask(client, namespace, answer);
  return answer.isIt.value;
}

async function ask(client: KubeClient, namespace: string, answer: Answer): Promise<void> {
  answer.asked++;
  const isIt = await isAllowed(client, { ...CHANGE, namespace }).catch(() => undefined);
  // Without any answer the page offers the action, which the API server refuses if need be.
  answer.isIt.value = isIt ?? answer.isIt.peek() ?? true;
  if (isIt !== true) setTimeout(() => answer.due.value++, pauseAfterMs(answer.asked));
}
