/**
 * When each LockedCronJob is next to be looked at. One pulse a second takes from it what is due by the wall clock. A late pulse
 * loses nothing, it only finds more.
 */
export interface Agenda {
  /** Wall clock, ms. Replaces the moment that the key had before. */
  set(key: string, at: number): void;
  delete(key: string): void;
  /** Removes and returns the keys that are due, earliest first. */
  due(now: number): string[];
  /** The keys that will be due by then, earliest first. They stay in the agenda. */
  peek(until: number): string[];
}

/** To look at ten thousand moments takes less than a millisecond, so they need no order. */
export function createAgenda(): Agenda {
  const moments = new Map<string, number>();
  /** No moment is earlier. */
  let earliest = Infinity;

  /** The keys that are due by then, earliest first, and the earliest moment of the others. */
  function split(until: number): { due: string[]; next: number } {
    if (until < earliest) return { due: [], next: earliest };
    const found: [key: string, at: number][] = [];
    let next = Infinity;
    moments.forEach((at, key) => {
      if (at <= until) found.push([key, at]);
      else next = Math.min(next, at);
    });
    return { due: found.sort(([, a], [, b]) => a - b).map(([key]) => key), next };
  }

  return {
    peek: (until) => split(until).due,
    set(key, at) {
      // NaN is never due, so the key would wait for ever.
      if (Number.isNaN(at)) throw new RangeError(`agenda: the moment of ${key} is not a number`);
      moments.set(key, at);
      earliest = Math.min(earliest, at);
    },
    delete: (key) => void moments.delete(key),
    due(now) {
      const { due, next } = split(now);
      for (const key of due) moments.delete(key);
      earliest = next;
      return due;
    },
  };
}
