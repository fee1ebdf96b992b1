/** "A request lets one scheduled run go first", also in a cluster that does not own the job. */
import { allowed } from "../allows.ts";
import type { Span } from "../faults.ts";
import { mostActive, type Asked, type Model } from "../model.ts";
import { requestsInTurn } from "../requests.ts";
import { activeSpan, type Violation } from "../seen.ts";

export function requestsInTurnOfFleet(job: Model): Iterable<Violation> {
  const asked = job.asked.filter((one) => behindOwner(job, one).length === 0);
  return requestsInTurn({ ...job, asked });
}

/** With maxActiveRuns, or Allow and a mutex: from the start of each run in another cluster that passes the request, until the request is decided. */
export function behindOwner({ rules, runs }: Model, asked: Asked): Span[] {
  const { request, decidedAt: to } = asked;
  const others = runs.filter(({ site }) => site !== request.site).map(activeSpan);
  const passing = others.filter(({ from }) => request.at < from && from < to);
  const mayOverlap = mostActive(rules) > 1 && (rules.maxActive ?? rules.mutexes) !== undefined;
  return allowed("ownerLeavesNoGap", mayOverlap ? passing.map(({ from }) => ({ from, to })) : []);
}
