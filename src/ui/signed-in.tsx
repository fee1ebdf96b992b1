/** The page for a person who has signed in, until that login ends. */
import { render, type JSX } from "preact";
import { useState } from "preact/hooks";
import type { AboutLogin } from "../client/text/about.ts";
import { noAnswer } from "../kube/errors.ts";
import { App } from "./app.tsx";
import { openCluster } from "./cluster/cluster.ts";
import { openScope } from "./cluster/scope.ts";
import { createPageTransport, type Link } from "./cluster/transport.ts";
import { askAbout } from "./login/about.ts";
import { keepNote } from "./login/note.ts";
import { keepRefreshed, refreshing, withRefresh, type Refresh } from "./login/refresh.ts";
import { noteSignedIn, SIGNED_OUT, SignIn } from "./login/sign-in.tsx";

/** After a broken connection the page asks again, and another replica answers. */
function linkByLogin(refresh: Refresh): Link {
  return {
    lost(cause) {
      // A browser does not tell why a socket was refused.
      withRefresh(askAbout, refresh).catch(() => undefined);
      return noAnswer(
        "ConnectionLost",
        "the connection to the page's server broke",
        "unknown",
        cause,
      );
    },
  };
}

export function showSignedIn(
  root: Element,
  { where, user, namespaces, now, logsUrl }: AboutLogin,
): void {
  noteSignedIn();
  const skewMs = Date.now() - now;
  const refresh = keepRefreshed(() => {
    if (!isOver) end("Your login has expired");
  });
  const transport = refreshing(createPageTransport(linkByLogin(refresh)), refresh);
  const scope = namespaces && openScope(`${location.pathname} ${user}`, namespaces);
  const cluster = openCluster(transport, scope, { skewMs, logsUrl, user });
  let isOver = false;
  let hasNote = false;

  function end(why: string): void {
    hasNote ||= keepNote();
    render(<SignIn why={why} hasNote={hasNote} />, root);
    if (!isOver) cluster.close();
    isOver = true;
  }
  // A sign-out ends the streams, so a tab can take it for an expiry until this corrects it.
  const onSignedOut = (): void => end("You have signed out");
  addEventListener("storage", ({ key, newValue }) => {
    if (key === SIGNED_OUT && newValue !== null) onSignedOut();
  });

  const account = <Account user={user} onSignedOut={onSignedOut} />;
  render(<App cluster={cluster} context={where} account={account} />, root);
}

function Account({ user, onSignedOut }: { user: string; onSignedOut: () => void }): JSX.Element {
  const [hasFailed, setHasFailed] = useState(false);
  async function signOut(): Promise<void> {
    const answer = await fetch("logout", { method: "POST" }).catch(() => undefined);
    if (answer?.ok !== true) return setHasFailed(true);
    localStorage.setItem(SIGNED_OUT, "yes");
    onSignedOut();
  }
  return (
    <>
      <span>{user}</span>
      <button type="button" onClick={() => void signOut()}>
        {hasFailed ? "Still signed in. Try again" : "Sign out"}
      </button>
    </>
  );
}
