/** What the person may do. The API server is asked once for each namespace. */
import { signal, type Signal } from "@preact/signals";
import { GROUP, PLURAL } from "../../api/names.ts";
import { isAllowed } from "../../kube/auth/rights.ts";
import type { KubeClient } from "../../kube/verbs.ts";

const CHANGE = { verb: "patch", group: GROUP, resource: PLURAL };

type Answers = Map<string, Signal<boolean | undefined>>;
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

  const old = answers.get(namespace);
  if (old !== undefined) return old.value;
  const answer = signal<boolean>();
  answers.set(namespace, answer);
  isAllowed(client, { ...CHANGE, namespace }).then(
    (isIt) => (answer.value = isIt),
    // The API server refuses the action if need be.
    () => (answer.value = true),
  );
  return answer.value;
}
