/** The page of `lockedcron ui` and of `lockedcron ui-server`. */
import { render } from "preact";
import { App, Failure } from "./app.tsx";
import { followAddress } from "./address.ts";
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
import { hasReason } from "../kube/errors.ts";

async function start(root: Element): Promise<void> {
  followToken();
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

const root = document.getElementById("page");
if (root !== null) {
  start(root).catch((error: unknown) => {
    if (hasReason(error, LOGIN_REQUIRED)) signIn(root);
    else render(<Failure error={error} />, root);
  });
}
