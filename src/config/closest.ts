import distance from "damerau-levenshtein";

const MOST_LETTERS = 2;

/** The most similar one of `names`, if it differs in two letters at most. Two swapped letters count as one, so `lsit` is `list`, not `lint`. */
export function closest(wrong: string, names: Iterable<string>): string | undefined {
  const ranked = [...names]
    .filter((name) => Math.abs(name.length - wrong.length) <= MOST_LETTERS)
    .map((name) => ({ name, far: distance(wrong, name).steps }))
    .toSorted((a, b) => a.far - b.far);
  const best = ranked[0];
  return best !== undefined && best.far <= MOST_LETTERS ? best.name : undefined;
}
