/** The same views in Headlamp, the web page for Kubernetes. */
import { render } from "preact";
import { seesAll } from "../../client/cluster/ask.ts";
import { followAddress, readAddress } from "../address.ts";
import { App } from "../app.tsx";
import { askAgain } from "../cluster/ask-again.ts";
import { openCluster, type Cluster } from "../cluster/cluster.ts";
import { openScope } from "../cluster/scope.ts";
import { standIn } from "../tree.ts";
import { Expired, OtherClusters } from "./notices.tsx";
import { namespacesInSettings } from "./settings.ts";
import { createHeadlampTransport } from "./transport.ts";
import { zonedTimeText } from "../parts/time.tsx";
import { setReader } from "../../client/text/reader.ts";

/** page.css; see tools/ui/build.ts. */
declare const STYLES: string;

const NAME = "LockedCronJobs";
const PATH = "/lockedcronjobs";
/** Headlamp's own address stands behind the # in the desktop app. Ours follows it there. */
const BEHIND_HASH = new RegExp(`^#(/c/[^/]+${PATH})`);

const { ApiProxy, K8s, React, ReactRouter, registerRoute, registerSidebarEntry } = pluginLib;

const styles = new CSSStyleSheet();
styles.replaceSync(STYLES);

registerSidebarEntry({ parent: null, name: NAME, label: NAME, url: PATH, icon: "mdi:calendar" });
registerRoute({ path: PATH, sidebar: NAME, name: NAME, isFullWidth: true, component: Views });

/** Headlamp draws this by React, and everything in it is ours. */
function Views() {
  const place = React.useRef(null);
  const cluster = K8s.useCluster() ?? "";
  const selected = K8s.useSelectedClusters?.() ?? [];
  React.useEffect(() => {
    if (place.current !== null) return show(place.current, cluster, selected);
  }, [cluster, selected.join()]);
  // A click in Headlamp changes the address without an event for the page.
  React.useEffect(readAddress, [ReactRouter.useLocation()]);
  // The hyphen: Headlamp's shortcuts ignore keys that are pressed in a text field, and look for it only in such elements.
  return React.createElement("lockedcron-views", { ref: place });
}

/** @returns what ends it */
function show(place: HTMLElement, cluster: string, selected: readonly string[]): () => void {
  const root = place.shadowRoot ?? place.attachShadow({ mode: "open" });
  root.adoptedStyleSheets = [styles];
  standIn(root);
  const inDesktopApp = BEHIND_HASH.exec(location.hash)?.[1];
  followAddress(inDesktopApp);
  // Only the desktop app has its names from the person's kubeconfig. A Headlamp in a cluster calls that one "main".
  setReader(() => ({ context: inDesktopApp && cluster, timeText: zonedTimeText }));
  const transport = createHeadlampTransport(ApiProxy, cluster, expire);
  const ended = new AbortController();
  let opened: Cluster | undefined;

  function close(): void {
    render(null, root);
    opened?.close();
  }

  function expire(): void {
    if (ended.signal.aborted) return;
    ended.abort();
    close();
    render(<Expired cluster={cluster} />, root);
  }

  function open(isAll: boolean): void {
    if (ended.signal.aborted) return;
    close();
    const scope = isAll ? undefined : openScope(cluster, namespacesInSettings(cluster));
    opened = openCluster(transport, scope);
    render(
      <>
        <OtherClusters cluster={cluster} selected={selected} />
        <App cluster={opened} context={cluster} />
      </>,
      root,
    );
  }

  seesAll(transport).then(open, async () => {
    // Until there is an answer, the views say what is wrong with the connection.
    open(true);
    if ((await askAgain(() => seesAll(transport), ended.signal)) === false) open(false);
  });
  return () => {
    ended.abort();
    close();
  };
}
