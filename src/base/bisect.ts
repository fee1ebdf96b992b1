/** The index of the first item that matches, or the length. Each item after a match has to match, too. */
export function bisect<T>(sorted: readonly T[], matches: (item: T) => boolean): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (matches(sorted[middle] as T)) high = middle;
    else low = middle + 1;
  }
  return low;
}
