/** Scrapes the operator's gauges of the alerts each minute. test/chart/alerts.test.ts shows that each fires its alert. */
import { JOB_GAUGES } from "../../../src/domain/status/job-gauges.ts";
import { withJobs, type World } from "../requests/world.ts";

export interface Watched extends World {
  /** `name from..to` of each alert so far. One that still fires has no end. */
  alerts(): string[];
  /** The last column of `list --problems`; undefined if no job is listed. */
  listed(): Promise<string | undefined>;
}

export function watch<W extends World>(w: W): W & Watched {
  const fired: { name: string; from: string; to?: string }[] = [];
  function scrape(): void {
    const clock = new Date(w.stage.time.now).toISOString().slice(11, 16);
    const firing = [...w.replicas.factsOf(0)].flatMap((job) =>
      JOB_GAUGES.flatMap((gauge) => {
        const name = /^alert_(\w+)_timestamp/.exec(gauge.name)?.[1];
        return name === undefined || gauge.of(job) === undefined ? [] : [name];
      }),
    );
    const open = fired.filter(({ to }) => to === undefined);
    for (const one of open) if (!firing.includes(one.name)) one.to = clock;
    for (const name of firing)
      if (!open.some((one) => one.name === name)) fired.push({ name, from: clock });
    w.stage.time.after(60_000, scrape);
  }
  // At second 48 of each minute, when the short runs are over.
  w.stage.time.after(45_000, scrape);
  return {
    ...w,
    alerts: () => fired.map(({ name, from, to = "" }) => `${name} ${from}..${to}`),
    async listed() {
      const lines = (await w.run("list --problems")).out.trim().split("\n");
      return lines.length > 1 ? lines.at(-1)?.split(/\s+/).at(-1) : undefined;
    },
  };
}

/** Jobs with the default policy, unless their spec has another. */
export function withAlerts(specs: Record<string, object>, play: (w: Watched) => Promise<unknown>) {
  const ordinary = Object.entries(specs).map(([name, spec]) => [
    name,
    { concurrencyPolicy: undefined, ...spec },
  ]);
  const options = { stepMs: 5000, mostTimers: 1e9 };
  return withJobs(Object.fromEntries(ordinary), (w) => play(watch(w)), options);
}

export const DRAINED = {
  seconds: 20,
  stopsMs: 5000,
  onTerm: "finishes",
  disruption: { how: "drain", afterMs: 10_000 },
} as const;
