/**
 * Equal values get equal numbers, so that a state of the world is compared and remembered as a few of them. With two
 * replicas that differ in nothing but their names, a state and its mirror image count as one.
 */
import { FAULTS, type Cluster } from "./types.ts";

export interface Identities {
  /** The number of a value; values of equal content share it. */
  of(value: object): number;
  /** The one object that stands for all of this content. */
  one<T extends object>(value: T): T;
  /** The number of the same value with the names of the twins exchanged. */
  mirror(number: number): number;
  /** The number of a cluster, or of its mirror image. Clusters in which the same can happen share it. */
  ofCluster(cluster: Cluster, mirrored?: boolean): number;
}

/** Before the number of a part, in the text of a value. JSON never has it. */
const PART = "\u0001";

/** @param twins names of the two processes that may change places; none for no symmetry */
export function createIdentities(twins?: readonly [string, string]): Identities {
  const numbers = new Map<string, number>();
  /** Number 0 is for what is not there. */
  const texts = [""];
  const mirrors = [0];
  const stands: (object | undefined)[] = [];
  const known = new WeakMap<object, number>();
  const names = new RegExp([`${PART}(\\d+)`, ...(twins ?? [])].join("|"), "g");

  function numberOf(text: string): number {
    let number = numbers.get(text);
    if (number === undefined) {
      number = texts.length;
      numbers.set(text, number);
      texts.push(text);
    }
    return number;
  }

  /** With the numbers of its parts: an object of the API server is written once, however much it is part of. */
  function textOf(value: object): string {
    if ("metadata" in value) return JSON.stringify(value);
    if (Array.isArray(value)) return `[${value.map(partOf).join()}]`;
    let text = "{";
    for (const [name, part] of Object.entries(value)) {
      if (part !== undefined) text += `${name}:${partOf(part)},`;
    }
    return text;
  }

  function partOf(part: unknown): string {
    return typeof part === "object" && part !== null ? PART + of(part) : JSON.stringify(part);
  }

  function of(value: object): number {
    let number = known.get(value);
    if (number === undefined) {
      number = numberOf(textOf(value));
      stands[number] ??= value;
      known.set(value, number);
    }
    return number;
  }

  function mirror(number: number): number {
    if (twins === undefined) return number;
    return (mirrors[number] ??= numberOf(
      (texts[number] ?? "").replace(names, (name, part?: string) => {
        if (part !== undefined) return PART + mirror(Number(part));
        return name === twins[0] ? twins[1] : twins[0];
      }),
    ));
  }

  return {
    of,
    one(value) {
      return (stands[of(value)] ?? value) as typeof value;
    },
    mirror,
    ofCluster(c, mirrored = false) {
      const side = (value: object | undefined): number => {
        const number = value === undefined ? 0 : of(value);
        return mirrored ? mirror(number) : number;
      };
      /** The order within a set says nothing. */
      const set = (values: readonly object[]): number[] => [
        values.length,
        ...values.map(side).toSorted((a, b) => a - b),
      ];
      const { owner, record, fences, rival, dead, past, created } = c;
      return numberOf(
        write([
          Math.floor(c.now / 1000),
          c.ownersMade,
          Math.floor((c.declaredAt ?? 0) / 1000),
          ...FAULTS.map((fault) => c.faults[fault]),
          ...[owner, record, fences, rival, dead, past, created].map(side),
          ...[c.recorded, c.forgotten, c.owed, c.ended, c.redis, c.backup].map(side),
          ...[c.jobs, c.pods, c.flights].flatMap(set),
          ...c.watches.flatMap((queue = []) => [queue.length, ...queue.map(side)]),
        ]),
      );
    },
  };
}

/** Numbers as characters: exact, and short. */
export function write(numbers: readonly number[]): string {
  const codes: number[] = [];
  for (const number of numbers) codes.push(number & 0xffff, number >>> 16);
  return String.fromCharCode(...codes);
}
