/** The page of `lockedcron ui`. */
import { render } from "preact";
import { App, Failure } from "./app.tsx";
import { followAddress } from "./address.ts";
import { openCluster } from "./cluster/cluster.ts";
import { createPageTransport } from "./cluster/transport.ts";
import { timeText } from "./parts/time.tsx";
import { setReader, type Reader } from "../client/reader.ts";

/** See cli/commands/ui/index.ts. */
interface About {
  where: string;
  namespace?: string;
  skewMs: number;
  cluster: Reader;
}

const TOKEN = "lockedcron-token";

const askAbout = (token: string): Promise<Response> =>
  fetch("/about", { headers: { authorization: `Bearer ${token}` } });

/**
 * The printed address has it behind the #, which a browser sends nowhere. Then it leaves the address, so that people can share that.
 * @param before the address that the page had, for a person who opened a shared one first
 * @returns whether there is a new one
 */
async function takeToken(before: string): Promise<boolean> {
  const [, given] = /^#token=([\w-]+)$/.exec(location.hash) ?? [];
  if (given === undefined) return false;
  history.replaceState(null, "", before);
  // SECURITY: any web site can lead people to an address with a wrong token. That must not replace the right one.
  if (!(await askAbout(given)).ok) return false;
  localStorage.setItem(TOKEN, given);
  return true;
}

/** `lockedcron ui` was started again, and its new address is open in this tab or in another one. */
function followToken(): void {
  addEventListener("hashchange", ({ oldURL }) => {
    void takeToken(new URL(oldURL).hash).then((isNew) => {
      if (isNew) location.reload();
    });
  });
  addEventListener("storage", ({ key }) => {
    if (key === TOKEN) location.reload();
  });
}

async function start(root: Element): Promise<void> {
  followToken();
  await takeToken("#/");
  const token = localStorage.getItem(TOKEN) ?? "";
  const answer = await askAbout(token);
  if (!answer.ok) throw new Error(((await answer.json()) as { message: string }).message);
  const { where, namespace, skewMs, cluster: choice } = (await answer.json()) as About;
  setReader(() => ({ ...choice, timeText }));
  followAddress();
  const cluster = openCluster(createPageTransport(token), namespace, skewMs);
  render(<App cluster={cluster} context={where} />, root);
}

const root = document.getElementById("page");
if (root !== null) {
  start(root).catch((error: unknown) => render(<Failure error={error} />, root));
}
