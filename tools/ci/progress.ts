/** Something that set-up makes once. */
export interface Part {
  readonly name: string;
  /** About so long on two cores. */
  readonly seconds: number;
  readonly make: () => Promise<unknown>;
}

export interface Failure {
  readonly part: Part;
  readonly error: unknown;
}

/** A line this often during long work, so that it does not look like a hang. */
const BEAT_MS = 30_000;

/** "40 s", "3 min": as exact as an estimate is. */
export function inWords(seconds: number): string {
  return seconds < 90 ? `${Math.max(1, Math.round(seconds))} s` : `${Math.round(seconds / 60)} min`;
}

/** Says what is still running, until it is disposed. */
export function showRunning(
  what: () => string,
  say: (line: string) => void = console.log,
): Disposable {
  const start = performance.now();
  const beat = setInterval(
    () => say(`… after ${Math.round((performance.now() - start) / 1_000)} s: ${what()}`),
    BEAT_MS,
  );
  return { [Symbol.dispose]: () => clearInterval(beat) };
}

/** Makes the parts in turn, says what is left, and yields those that failed. */
export async function* showProgress(
  parts: readonly Part[],
  say: (line: string) => void = console.log,
): AsyncGenerator<Failure> {
  /** How much slower than estimated this machine is. */
  let pace = 1;
  let estimated = 0;
  let spent = 0;
  for (const [index, part] of parts.entries()) {
    const start = performance.now();
    const elapsed = (): number => (performance.now() - start) / 1_000;
    const later = parts.slice(index + 1).reduce((sum, { seconds }) => sum + seconds, 0);
    const left = (): string => {
      const seconds = pace * later + Math.max(0, pace * part.seconds - elapsed());
      return seconds > 0 ? `${inWords(seconds)} left` : "slower than expected";
    };
    const number = `[${index + 1}/${parts.length}]`;
    say(`${number} ${part.name}; ${left()}`);
    const beat = setInterval(
      () => say(`${number} … after ${Math.round(elapsed())} s; ${left()}`),
      BEAT_MS,
    );
    try {
      await part.make();
    } catch (error) {
      yield { part, error };
    } finally {
      clearInterval(beat);
    }
    estimated += part.seconds;
    spent += elapsed();
    pace = spent / estimated;
  }
}
