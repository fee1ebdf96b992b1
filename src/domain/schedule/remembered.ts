/** So many answers are kept. Each scrape of the metrics asks about fewer instants. */
const ANSWERS_KEPT = 8;

/** The operator often asks about the same instants. A search through five years can take several milliseconds. */
export function remembered<T>(search: (at: number) => T): (at: number) => T {
  const questions: number[] = [];
  const answers: T[] = [];
  let oldest = 0;
  return (at) => {
    const place = questions.indexOf(at);
    if (place >= 0) return answers[place] as T;
    const answer = search(at);
    questions[oldest] = at;
    answers[oldest] = answer;
    oldest = (oldest + 1) % ANSWERS_KEPT;
    return answer;
  };
}
