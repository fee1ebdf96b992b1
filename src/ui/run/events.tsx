/** What Kubernetes says about the Job and its pods. */
import type { Event } from "../../api/types.ts";
import { rfc3339 } from "../../base/text.ts";
import type { ReadError } from "../cluster/mirror.ts";
import { shortOf } from "./sources.ts";
import { timeOf } from "./watch-job.ts";

interface EventsProps {
  readonly events: readonly Event[];
  readonly job: string;
}

/** Warnings are seen at once. */
export function Events({ events, job, error }: EventsProps & { error: ReadError | undefined }) {
  const warnings = events.filter(({ type }) => type === "Warning");
  if (error?.reason === "Forbidden") {
    return (
      <p>You may not see them. You need permission to list events, which the role view grants.</p>
    );
  }
  if (events.length === 0) {
    if (error !== undefined) return <p class="broken">They cannot be read: {error.message}.</p>;
    return <p class="quiet">There are none. Kubernetes deletes events after an hour.</p>;
  }
  return (
    <>
      <List events={warnings} job={job} />
      {warnings.length < events.length && (
        <details>
          <summary>{countText(events.length)}</summary>
          <List events={events} job={job} />
        </details>
      )}
    </>
  );
}

/** More would take long to draw. */
const MAX_EVENTS = 100;

function countText(count: number): string {
  if (count === 1) return "1 event";
  return count > MAX_EVENTS ? `The newest ${MAX_EVENTS} of ${count} events` : `All ${count} events`;
}

function List({ events, job }: EventsProps) {
  return (
    <ul class="events">
      {events.slice(-MAX_EVENTS).map((event) => {
        const { metadata, type, reason, message, count = 1, involvedObject } = event;
        const { kind = "", name = "" } = involvedObject;
        const time = rfc3339(timeOf(event));
        return (
          <li key={metadata.uid} class={type}>
            <time dateTime={time} title={time}>
              {new Date(time).toLocaleTimeString("en-GB")}
            </time>
            <span>
              <strong>{reason}</strong> {message}{" "}
              <span class="quiet">
                ({kind}
                {name !== job && ` ${shortOf(name, job)}`}
                {count > 1 && `, ${count} times`})
              </span>
            </span>
          </li>
        );
      })}
    </ul>
  );
}
