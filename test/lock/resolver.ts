/** A stand-in for `dns.lookup`. No real resolver can be made slow without rights on the machine. */
import dns from "node:dns";
import { isIP } from "node:net";

export interface Answer {
  /** Default: 127.0.0.1. */
  readonly address?: string;
  /** In place of an address. */
  readonly code?: "ENOTFOUND" | "EAI_AGAIN";
  readonly afterMs?: number;
}

export interface Resolver extends Disposable {
  /** Asked when a look-up gets its thread. */
  rule: (name: string) => Answer | Promise<Answer>;
  /** The name of each look-up so far. */
  readonly asked: readonly string[];
  /** The names of the look-ups without an answer. */
  readonly open: readonly string[];
  /** The most look-ups that were open for one name. */
  readonly mostOfOneName: number;
}

/** Node.js gives half of its four threads to look-ups. */
const THREADS = 2;

type Done = (error: Error | null, ...found: unknown[]) => void;

/** It knows only names that end in `.test`, and asks no server. */
export function replaceResolver(): Resolver {
  const real = dns.lookup;
  const queue: (() => Promise<void>)[] = [];
  let running = 0;
  const resolver = {
    rule: (() => ({})) as Resolver["rule"],
    asked: [] as string[],
    open: [] as string[],
    mostOfOneName: 0,
    [Symbol.dispose]: () => void (dns.lookup = real),
  };

  function startOne(): void {
    const work = running < THREADS ? queue.shift() : undefined;
    if (work === undefined) return;
    running += 1;
    void work().then(() => {
      running -= 1;
      startOne();
    });
  }

  async function answer(name: string, all: boolean, done: Done): Promise<void> {
    const found: Answer = name.endsWith(".test")
      ? await resolver.rule(name)
      : { code: "ENOTFOUND" };
    const { address = "127.0.0.1", code, afterMs = 0 } = found;
    await new Promise((resolve) => setTimeout(resolve, afterMs));
    resolver.open.splice(resolver.open.indexOf(name), 1);
    if (code !== undefined) done(Object.assign(new Error(`getaddrinfo ${code} ${name}`), { code }));
    else if (all) done(null, [{ address, family: 4 }]);
    else done(null, address, 4);
  }

  dns.lookup = ((name: string, options: { all?: boolean }, done: Done) => {
    if (isIP(name) !== 0) return Reflect.apply(real, dns, [name, options, done]);
    resolver.asked.push(name);
    resolver.open.push(name);
    const open = resolver.open.filter((one) => one === name).length;
    resolver.mostOfOneName = Math.max(resolver.mostOfOneName, open);
    queue.push(() => answer(name, options.all === true, done));
    return startOne();
  }) as typeof dns.lookup;
  return resolver;
}
