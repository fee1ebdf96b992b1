import { Counter, Gauge, Histogram, type Registry } from "prom-client";

/** A label may have this many different values. Further values count as "other". */
const MAX_VALUES = 100;

/** Words, constants, codes and addresses (`0/redis-0.redis.ns.svc:6379`), but no free text. */
const PLAIN = /^[\w.:/[\]-]{1,300}$/;

type Labels<L extends string> = Readonly<Record<L, string>>;

/**
 * Defines metrics, each as a function that records a value. The number of time series stays limited, whatever a caller passes:
 * free text, or one value too many for its label, becomes "other". So does an address with a password, because of its `@`.
 */
export function createMeters(registry: Registry) {
  const { limited, labelsOf } = createLabelLimit();

  /** For each counter and histogram, by name: makes a series exist before it counts. */
  const starters = new Map<string, (labels: Labels<string>) => void>();

  const describe = <L extends string>(name: string, help: string, labelNames: L[]) => ({
    name: `lockedcron_${name}`,
    help,
    labelNames,
    registers: [registry],
  });

  function distribution<L extends string = never>(
    name: string,
    buckets: number[],
    help: string,
    ...names: L[]
  ) {
    const { start, observe } = seriesOf(new Histogram({ ...describe(name, help, names), buckets }));
    starters.set(name, (from) => start(labelsOf(names, from)));
    return (value: number, labels = {} as Labels<L>): void =>
      observe(labelsOf(names, labels), value);
  }

  return {
    /** Starts the series of a counter or histogram with one label at 0. A series that has counted stays as it is. */
    startAtZero(name: string, label: string, values: readonly string[]): void {
      const start = starters.get(name);
      if (start === undefined) throw new Error(`${name} is no counter or histogram with labels`);
      for (const value of values) start({ [label]: value });
    },
    distribution,
    duration<L extends string = never>(...definition: Parameters<typeof distribution<L>>) {
      const record = distribution(...definition);
      return (o: Labels<L> & { readonly seconds: number }): void => record(o.seconds, o);
    },
    /** Counts its calls. */
    calls(name: string, help: string): () => void {
      const metric = new Counter(describe(name, help, []));
      return () => metric.inc();
    },
    counter<L extends string>(name: string, help: string, ...names: L[]) {
      const metric = new Counter(describe(name, help, names));
      starters.set(name, (from) => metric.inc(labelsOf(names, from), 0));
      return (o: Labels<L> & { readonly count?: number }): void =>
        metric.inc(labelsOf(names, o), o.count);
    },
    gauge<L extends string = never>(name: string, help: string, ...names: L[]) {
      const metric = new Gauge(describe(name, help, names));
      return (value: number, labels = {} as Labels<L>): void =>
        metric.set(labelsOf(names, labels), value);
    },
    /** A gauge with one label. Each call sets all of its series, and ends those that it does not name. */
    gauges(name: string, help: string, label: string) {
      const metric = new Gauge(describe(name, help, [label]));
      return (values: ReadonlyMap<string, number>): void => {
        metric.reset();
        for (const [one, value] of values) metric.set({ [label]: limited(label, one) }, value);
      };
    },
  };
}

function createLabelLimit() {
  const seen = new Map<string, Set<string>>();

  function limited(label: string, value: string): string {
    let values = seen.get(label);
    if (values === undefined) seen.set(label, (values = new Set()));
    if (values.has(value)) return value;
    if (values.size >= MAX_VALUES || !PLAIN.test(value)) return "other";
    values.add(value);
    return value;
  }

  function labelsOf<L extends string>(names: readonly L[], from: Labels<L>): Record<L, string> {
    const labels = {} as Record<L, string>;
    for (const name of names) labels[name] = limited(name, from[name]);
    return labels;
  }

  return { limited, labelsOf };
}

/** Remembers which series exist, because `zero` of prom-client would erase what one has counted. */
function seriesOf(metric: Histogram) {
  const started = new Set<string>();
  function start(labels: Labels<string>): void {
    const key = Object.values(labels).join();
    if (!started.has(key)) metric.zero(labels);
    started.add(key);
  }
  return {
    start,
    observe(labels: Labels<string>, value: number): void {
      start(labels);
      metric.observe(labels, value);
    },
  };
}
