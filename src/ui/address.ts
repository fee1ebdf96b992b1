/** Which view is shown. It stands behind the # of the page's address, so that an address can be shared. */
import { computed, signal } from "@preact/signals";

/** Such as `/jobs/team/report?run=…`. */
const address = signal("/");
/** Between the # and our address. Only Headlamp's desktop app has something there: its own address. */
let before = "";

export interface View {
  /** `["jobs", "team", "report"]`. */
  readonly path: readonly string[];
  readonly query: URLSearchParams;
}

export const view = computed<View>(() => {
  const [path = "", query = ""] = address.value.split(/[?;]/, 2);
  const parts = path.split("/").filter((part) => part !== "");
  return { path: parts.map(decode), query: new URLSearchParams(query) };
});

/** People also type addresses. */
function decode(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

/** The address of a view, for a link. Empty values of the query are left out. */
export function to(path: readonly string[], query: Record<string, string> = {}): string {
  const given = Object.entries(query).filter(([, value]) => value !== "");
  const text = new URLSearchParams(given).toString();
  // Headlamp would take a query behind its address for its own.
  const mark = text === "" ? "" : before === "" ? "?" : ";";
  return `#${before}/${path.map(encodeURIComponent).join("/")}${mark}${text}`;
}

/** The address of a LockedCronJob, or of its run with this id. */
export const toJob = (job: { namespace: string; name: string }, run?: string): string =>
  to(["jobs", job.namespace, job.name, ...(run === undefined ? [] : ["runs", run])]);

/** They open a panel, and the Back button closes it. */
const PANELS = ["run", "range"];

/** Changes parts of the query. The Back button does not lead through each letter of a search. */
export function setQuery(change: Record<string, string>): void {
  const { path, query } = view.value;
  const address = to(path, { ...Object.fromEntries(query), ...change });
  if (PANELS.some((name) => Boolean(change[name]) && !query.has(name))) {
    history.pushState(null, "", address);
  } else history.replaceState(history.state, "", address);
  readAddress();
}

export function readAddress(): void {
  const text = location.hash.slice(1);
  address.value = text.startsWith(`${before}/`) ? text.slice(before.length) : "/";
}

export function followAddress(behind = ""): void {
  before = behind;
  readAddress();
  addEventListener("hashchange", readAddress);
}
