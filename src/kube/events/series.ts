import { StringDecoder } from "node:string_decoder";
import type { Clock } from "../../base/clock.ts";
import { hash32 } from "../../base/hash.ts";
import { createRecent } from "../../base/recent.ts";
import { rfc3339 } from "../../base/text.ts";
import { type KubeObject, objectKey } from "../resources.ts";

/**
 * Finds the event that an occurrence belongs to. Equal occurrences are one event with a count. Many that differ only in their
 * message are combined into one, too. client-go does the same, so `kubectl describe` shows it for every controller.
 */
export type EventType = "Normal" | "Warning";

export interface CoreEvent extends KubeObject {
  involvedObject: Record<string, string | undefined>;
  reason: string;
  message: string;
  type: EventType;
  source: { component: string };
  reportingComponent: string;
  reportingInstance: string;
  /** RFC 3339, whole seconds. */
  firstTimestamp: string;
  lastTimestamp: string;
  count: number;
}

export interface Occurrence {
  regarding: KubeObject;
  type: EventType;
  reason: string;
  message: string;
}

/** An event that may repeat. The fields after `lastSeen` belong to the writer. */
export interface Series {
  event: CoreEvent;
  lastSeen: number;
  /** The server has the event. */
  exists: boolean;
  /** Something must be written. */
  dirty: boolean;
  /** In the queue or being written. An entry is there only once, or counts would be lost. */
  queued: boolean;
  lastWritten: number;
  tries: number;
}

/** Equal occurrences within this time are one event. */
const WINDOW_MS = 600_000;
/** When one object and reason has more different messages than this within the window, the rest is combined. */
const MAX_SIMILAR = 10;
const MAX_REMEMBERED = 5000;
/** The limit of the API server. */
const MAX_MESSAGE_BYTES = 1024;

export function createEventSeries(options: {
  component: string;
  instance: string;
  clock: Clock;
}): (occurrence: Occurrence) => Series {
  const { component, instance, clock } = options;
  const known = createRecent<Series>(MAX_REMEMBERED);
  const similar = createRecent<{ messages: Set<string>; lastSeen: number }>(MAX_REMEMBERED);
  const replica = (hash32(instance) & 0xffff).toString(16).padStart(4, "0");
  let sequence = 0;

  function tooManySimilar(group: string, message: string, now: number): boolean {
    let seen = similar.get(group);
    if (seen === undefined || now - seen.lastSeen >= WINDOW_MS) {
      seen = { messages: new Set(), lastSeen: now };
      similar.set(group, seen);
    }
    seen.lastSeen = now;
    if (seen.messages.has(message)) return false;
    if (seen.messages.size >= MAX_SIMILAR) return true;
    seen.messages.add(message);
    return false;
  }

  function build({ regarding, type, reason }: Occurrence, message: string): CoreEvent {
    const { name = "", namespace, uid, resourceVersion } = regarding.metadata;
    const { apiVersion, kind } = regarding;
    const at = rfc3339(clock.now());
    // "<object>.<hex>" as client-go names them. Counter and replica make names of the same moment different.
    const count = (sequence++ % 4096).toString(16).padStart(3, "0");
    const suffix = clock.now().toString(16) + count + replica;
    return {
      apiVersion: "v1",
      kind: "Event",
      // Events of cluster-wide objects belong to "default".
      metadata: { name: `${name.slice(0, 200)}.${suffix}`, namespace: namespace ?? "default" },
      involvedObject: { apiVersion, kind, name, namespace, uid, resourceVersion },
      reason,
      message,
      type,
      source: { component },
      reportingComponent: component,
      reportingInstance: instance.slice(0, 128),
      firstTimestamp: at,
      lastTimestamp: at,
      count: 1,
    };
  }

  return (occurrence) => {
    const { regarding, type, reason } = occurrence;
    const message = cut(occurrence.message);
    const now = clock.monotonic();
    const group = [regarding.metadata.uid ?? objectKey(regarding), type, reason].join("\n");
    const combined = tooManySimilar(group, message, now);
    // Combined events share one series, which shows the newest message.
    const text = combined ? cut(`(combined from similar events): ${message}`) : message;
    const id = combined ? group : `${group}\n${message}`;
    const present = known.get(id);
    if (present !== undefined && now - present.lastSeen < WINDOW_MS) {
      present.event.count++;
      present.event.lastTimestamp = rfc3339(clock.now());
      present.event.message = text;
      present.lastSeen = now;
      return present;
    }
    const event = build(occurrence, text);
    const unwritten = { exists: false, dirty: false, queued: false, lastWritten: -Infinity };
    const series = { event, lastSeen: now, ...unwritten, tries: 0 };
    known.set(id, series);
    return series;
  };
}

/** Cuts a text to 1,024 bytes of UTF-8, between two characters. */
function cut(message: string): string {
  const bytes = Buffer.from(message);
  if (bytes.length <= MAX_MESSAGE_BYTES) return message;
  // The decoder leaves out half a character at the end.
  return `${new StringDecoder().write(bytes.subarray(0, MAX_MESSAGE_BYTES - 3))}...`;
}
