/**
 * Host names to addresses. A look-up cannot be cancelled, and Node.js runs only two at a time for the whole process. So all locks
 * of a process share their look-ups (docs/design/lock.md#names).
 */
import dns, { type LookupAddress } from "node:dns";
import { performance } from "node:perf_hooks";
import { NodeError } from "../reasons.ts";
import { type Limit, within } from "./within.ts";

export type Addresses = readonly LookupAddress[];

/** How long an attempt to connect waits for a look-up, ms. A resolver repeats a lost query after five seconds. */
export const LOOK_UP_MS = 6_000;
/** A name hangs if its last look-up failed after so many milliseconds. */
const HANGS_MS = 1_000;
/** The system always answers, but a resolver of the program may not. After so many milliseconds the name is asked again. */
const GIVE_UP_MS = 60_000;

interface LookUp {
  readonly answer: Promise<Addresses>;
  waiters: number;
  /** On `performance.now()`: until then, later callers get the same answer. */
  validUntil: number;
}

const lookUps = new Map<string, LookUp>();
const hanging = new Set<string>();
/** Names that hang are looked up one after the other, so that they leave a thread for all other names. */
let hangingQueue: Promise<unknown> = Promise.resolve();

/** @throws NodeError EAI_AGAIN when the time is over; the error of `dns.lookup` */
export async function addressesOf(name: string, limit: Limit): Promise<Addresses> {
  const known = lookUps.get(name);
  const lookUp = known !== undefined && known.validUntil > performance.now() ? known : begin(name);
  const text = `DNS has not answered for ${name} within ${limit.timeoutMs} ms`;
  lookUp.waiters += 1;
  try {
    return await within(lookUp.answer, limit, () => new NodeError("EAI_AGAIN", text));
  } finally {
    lookUp.waiters -= 1;
  }
}

function begin(name: string): LookUp {
  const hangs = hanging.has(name);
  const turn = hangs ? hangingQueue : Promise.resolve();
  const lookUp: LookUp = {
    answer: turn.then(() => run(name, lookUp)),
    waiters: 0,
    validUntil: Infinity,
  };
  lookUps.set(name, lookUp);
  const over = lookUp.answer.catch(() => lookUps.delete(name));
  if (hangs) hangingQueue = over;
  return lookUp;
}

async function run(name: string, lookUp: LookUp): Promise<Addresses> {
  // A look-up for a lock that was closed meanwhile would keep the process from ending.
  if (lookUp.waiters === 0) throw new NodeError("EAI_AGAIN", `${name} is not needed any more`);
  const began = performance.now();
  hanging.delete(name);
  try {
    const addresses = await askSystem(name);
    // An answer stays for as long as it took, so a slow one is not lost between two attempts to connect.
    lookUp.validUntil = 2 * performance.now() - began;
    return addresses;
  } catch (error) {
    if (performance.now() - began >= HANGS_MS) hanging.add(name);
    throw error;
  }
}

/** As `net.connect` asks. Programs replace `dns.lookup` with their own resolvers, so it is read at each call. */
function askSystem(name: string): Promise<Addresses> {
  const hints = process.platform === "win32" ? 0 : dns.ADDRCONFIG;
  return new Promise((resolve, reject) => {
    const silent = new NodeError("EAI_AGAIN", `DNS has not answered for ${name}`);
    const timer = setTimeout(reject, GIVE_UP_MS, silent).unref();
    dns.lookup(name, { all: true, hints }, (error, addresses) => {
      clearTimeout(timer);
      if (error) reject(error);
      else if (addresses.length === 0) reject(new NodeError("ENOTFOUND", `${name} has no address`));
      else resolve(addresses);
    });
  });
}
