/** The page of `lockedcron ui` and of `lockedcron ui-server`. */
import { render } from "preact";
import { App, Failure } from "./app.tsx";
import { followAddress } from "./address.ts";
import { pauseAfterMs } from "./cluster/ask-again.ts";
import { openCluster } from "./cluster/cluster.ts";
import { openScope } from "./cluster/scope.ts";
import { createPageTransport, linkByToken } from "./cluster/transport.ts";
import { askAbout } from "./login/about.ts";
import { refreshLogin, withRefresh } from "./login/refresh.ts";
import { showSignedIn } from "./signed-in.tsx";
import { signIn } from "./login/sign-in.tsx";
import { followToken, storedToken, takeToken } from "./login/token.ts";
import { zonedTimeText } from "./parts/time.tsx";
import { LOGIN_REQUIRED } from "../client/text/about.ts";
import { setReader } from "../client/text/reader.ts";
import { hasReason, isKubeError } from "../kube/errors.ts";

async function start(root: Element): Promise<void> {
  await takeToken("#/");
  const token = storedToken();
  const about = await withRefresh(
    () => askAbout(token),
    async () => (await refreshLogin()) !== undefined,
  );
  setReader(() => ({ ...("cluster" in about && about.cluster), timeText: zonedTimeText }));
  followAddress();
  if ("user" in about) return showSignedIn(root, about);
  const { where, namespace, namespaces, skewMs } = about;
  const scope = namespaces && openScope(`${where} ${namespace}`, namespaces);
  const cluster = openCluster(createPageTransport(linkByToken(token)), scope, { skewMs });
  render(<App cluster={cluster} context={where} />, root);
}

/** For a login, the page's server asks the API server, which may be down or starting. A wrong token stays wrong. */
const mayPass = (error: unknown): boolean => isKubeError(error) && error.status !== 401;

function keepStarting(root: Element, failures = 0): void {
  start(root).catch((error: unknown) => {
    if (hasReason(error, LOGIN_REQUIRED)) return signIn(root);
    render(<Failure error={error} triesAgain={mayPass(error)} />, root);
    if (mayPass(error)) setTimeout(keepStarting, pauseAfterMs(failures + 1), root, failures + 1);
  });
}

const root = document.getElementById("page");
if (root !== null) {
  followToken();
  keepStarting(root);
}
