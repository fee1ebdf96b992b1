/** The namespaces that the page shows, and the form that adds one. */
import { useState } from "preact/hooks";
import { quote } from "../../base/text.ts";
import { readAddress, to, view } from "../address.ts";
import { useCluster } from "../cluster/cluster.ts";
import { stateOf } from "../cluster/gaps.tsx";
import { POLL_MS } from "../cluster/poll.ts";
import { isNamespace, namespaceIn, type Scope } from "../cluster/scope.ts";

export function Namespaces({ scope }: { scope: Scope }) {
  const gaps = useCluster().jobs.gaps.value;
  const noteOf = (name: string): string | undefined => {
    const gap = gaps.find(({ namespace }) => namespace === name);
    if (gap !== undefined) return stateOf(gap);
    return scope.watched.value.includes(name) ? undefined : `read every ${POLL_MS / 1000} s`;
  };
  const remove = (name: string): void => {
    if (namespaceIn(view.peek()) === name) {
      location.hash = to([]);
      readAddress();
    }
    scope.remove(name);
  };
  return (
    <>
      <ul class="namespaces">
        {scope.namespaces.value.map((name) => (
          <li key={name}>
            {name} <span class="quiet">{noteOf(name)}</span>
            {scope.isAdded(name) && (
              <button type="button" aria-label={`Hide ${name}`} onClick={() => remove(name)}>
                Hide
              </button>
            )}
          </li>
        ))}
      </ul>
      <AddNamespace scope={scope} />
    </>
  );
}

function AddNamespace({ scope }: { scope: Scope }) {
  const [wrong, setWrong] = useState<string>();
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    const form = event.target as HTMLFormElement;
    const name = (new FormData(form).get("namespace") as string).trim();
    if (!isNamespace(name)) return setWrong(name);
    setWrong(undefined);
    scope.add(name);
    form.reset();
  };
  return (
    <form class="chooser" onSubmit={submit}>
      <label>
        Add a namespace
        <input name="namespace" autocapitalize="none" spellcheck={false} required />
      </label>
      <button type="submit">Add</button>
      {wrong !== undefined && (
        <p class="broken" role="alert">
          {quote(wrong)} is not the name of a namespace. Write up to 63 lowercase letters, digits
          and inner hyphens.
        </p>
      )}
    </form>
  );
}
