import { type Clock, systemClock, systemTimers, type Timers } from "../../base/clock.ts";
import { messageOf } from "../../base/text.ts";
import { badAnswer, hasReason, isExpired, isKubeError } from "../errors.ts";
import { notify } from "../../base/notify.ts";
import { type KubeObject, objectKey, type ResourceType } from "../resources.ts";
import { createStore, type StoreHandlers } from "./store.ts";
import type { KubeClient, Selection, WatchEvent, WatchRequest } from "../verbs.ts";
import { pause, retryDelayMs } from "../transport/waiting.ts";

/**
 * Keeps a store equal to the server's objects of one resource. The first watch begins with all objects, and the next one where
 * the last one ended. It begins with all objects again when the server no longer knows that place (410). It reports each
 * failure and tries again without end: a missing CRD, a missing right or an unreachable server costs time, never a restart.
 */
export interface Reflector<T extends KubeObject> extends AsyncDisposable {
  /** The known objects by key. They are shared: readers must not change them. */
  readonly store: ReadonlyMap<string, T>;
  health(): ReflectorHealth;
  /** Resolves when all objects are known. */
  synced(): Promise<void>;
  start(): void;
}

export interface ReflectorHealth {
  resource: string;
  /** A watch is open now. */
  watching: boolean;
  /** Monotonic ms of the last answer, event, bookmark or normal end of a watch; -Infinity when there was none. */
  lastContact: number;
  /**
   * Removed by the next success. Among consecutive failures, `shouldLog` marks the first of each reason, and each tenth: an API
   * server that is down for an hour must not fill the disk.
   */
  lastError?: { reason: string; message: string; consecutive: number; shouldLog: boolean };
}

export interface ReflectorOptions<T extends KubeObject>
  extends Selection, StoreHandlers<T>, Pick<WatchRequest<T>, "batchMs"> {
  client: Pick<KubeClient, "list" | "watch">;
  type: ResourceType<T>;
  /**
   * Reduces an object to what is needed, before it is stored. Must keep name, namespace, uid and resourceVersion. `known` is the
   * version in the store. `isListed`: the object comes with all objects and not as a change, so anything may have happened since `known`.
   */
  transform?: (object: T, known: T | undefined, isListed: boolean) => T;
  clock?: Clock;
  timers?: Timers;
  random?: () => number;
  /** An installation may lack the right for good, so a refusal is tried again ever more slowly. */
  mayBeForbidden?: boolean;
  /** Called when the store has all objects of this version. What another cache still has from before is deleted. */
  onAll?: (all: ReadonlyMap<string, T>, resourceVersion: string) => void;
  /** Called after each failure, and after the first success that follows. The normal end of a watch is no failure. */
  onHealth?: (health: ReflectorHealth) => void;
}

/**
 * Kubernetes promises no bookmarks, so the end of a watch may be its only sign of life. It comes well before WATCH_SILENCE_MS, and
 * before a proxy closes a stream that was idle for a minute. The time is random, so that not all watches end together.
 */
const WATCH_SECONDS = { least: 40, most: 55 };
/**
 * While the server was away, its etcd may have been restored. A watch that goes on then skips changes without an error. So with
 * `rewound` it only catches up, and the next one begins with all objects.
 */
const DOUBT_SECONDS = { least: 15, most: 30 };
/** The server may need this long to send all objects. After the last one, we end such a watch at the usual time. */
const FIRST_WATCH_SECONDS = 600;
/** How a server refuses to begin a watch with all objects: the feature is off, or its etcd is too old for it. */
const NO_STREAMING = ["Invalid", "InternalError"];
const WATCH_START_MS = 10_000;
/** Marks the bookmark that follows when the server has sent all objects. */
const ALL_SENT = "k8s.io/initial-events-end";
/** For each page, and for the start of a watch that begins with all objects. */
const LIST_TIMEOUT_MS = 15_000;
const BACKOFF = { baseMs: 200, maxMs: 5000 };
const REFUSED_BACKOFF = { ...BACKOFF, maxMs: 300_000 };
/** A watch that the server ends sooner, without an event, is a failure. Otherwise we would open one after the other. */
const SHORT_WATCH_MS = 1000;
/** Only a watch that lasted this long, or delivered something, ends the back-off. An open watch alone proves little. */
const LONG_WATCH_MS = 10_000;

/** What one reflector knows. */
type State<T extends KubeObject> = ReturnType<typeof newState<T>>;

function newState<T extends KubeObject>(options: ReflectorOptions<T>, signal: AbortSignal) {
  const { type, clock = systemClock, random = Math.random } = options;
  const resource = `${type.plural}.${type.apiVersion}`;
  const health: ReflectorHealth = { resource, watching: false, lastContact: -Infinity };
  return {
    options,
    signal,
    clock,
    random,
    health,
    store: createStore(options),
    /** Where the next watch begins. Undefined: with all objects. */
    resourceVersion: undefined as string | undefined,
    complete: Promise.withResolvers<void>(),
    failures: 0,
    /** The reasons of those failures. */
    reasons: new Set<string>(),
    /** It has lost the server since it last read all objects. */
    isInDoubt: false,
  };
}

export function createReflector<T extends KubeObject>(options: ReflectorOptions<T>): Reflector<T> {
  const { timers = systemTimers } = options;
  const stop = new AbortController();
  const { signal } = stop;
  const state = newState(options, signal);
  let running: Promise<void> | undefined;

  async function run(): Promise<void> {
    /** After a watch that could not begin with all objects. A list works without this feature, and while a watch is too slow. */
    let isListNext = false;
    let endedWell = false;
    while (!signal.aborted) {
      const isRenewal = endedWell;
      endedWell = false;
      const isList: boolean = isListNext;
      isListNext = false;
      try {
        if (isList) await list(state);
        else await watch(state);
        endedWell = !isList;
        if (state.isInDoubt) state.resourceVersion = undefined;
      } catch (error) {
        if (signal.aborted) return;
        isListNext = !isList && state.resourceVersion === undefined;
        if (isListNext && NO_STREAMING.some((reason) => hasReason(error, reason))) continue;
        if (isExpired(error)) state.resourceVersion = undefined;
        // Without bookmarks, the version of a healthy watch gets too old.
        if (isExpired(error) && isRenewal) continue;
        state.isInDoubt = options.rewound !== undefined;
        reportFailure(state, error);
        const isRefused = options.mayBeForbidden === true && hasReason(error, "Forbidden");
        const backoff = isRefused ? REFUSED_BACKOFF : BACKOFF;
        await pause(retryDelayMs(error, state.failures, backoff, state.random), timers, signal);
      }
    }
  }

  return {
    store: state.store.objects,
    health: () => ({ ...state.health }),
    synced: () => state.complete.promise,
    start() {
      running ??= run();
    },
    async [Symbol.asyncDispose]() {
      stop.abort();
      await running;
    },
  };
}

async function list<T extends KubeObject>(state: State<T>): Promise<void> {
  const { options, signal } = state;
  const { items, resourceVersion } = await options.client.list(options.type, {
    ...selectionOf(options),
    signal,
    timeoutMs: LIST_TIMEOUT_MS,
    priority: "high",
    map: (object) => prepare(state, object, true),
  });
  takeAll(state, items, resourceVersion);
}

function takeAll<T extends KubeObject>(
  state: State<T>,
  objects: T[],
  version: string | undefined,
): void {
  if (state.signal.aborted) return;
  if (version === undefined) throw badAnswer("all objects came without a resourceVersion");
  reportContact(state);
  state.store.replace(objects);
  state.resourceVersion = version;
  state.isInDoubt = false;
  notify(state.options.onAll, state.store.objects, version);
  state.complete.resolve();
}

async function watch<T extends KubeObject>(state: State<T>): Promise<void> {
  const { options, clock, random, signal, health } = state;
  const startedAt = clock.monotonic();
  const { timers = systemTimers } = options;
  const { least, most } = state.isInDoubt ? DOUBT_SECONDS : WATCH_SECONDS;
  const seconds = Math.round(least + (most - least) * random());
  const over = new AbortController();
  let stopTimer: (() => void) | undefined;
  let events = 0;
  /** What the server has sent, until it has sent all objects. */
  let first = state.resourceVersion === undefined ? createStore<T>({}) : undefined;
  try {
    await options.client.watch(options.type, {
      ...selectionOf(options),
      resourceVersion: state.resourceVersion,
      batchMs: () => (first === undefined ? (options.batchMs?.() ?? 0) : 0),
      timeoutSeconds: first === undefined ? seconds : FIRST_WATCH_SECONDS,
      signal: first === undefined ? signal : AbortSignal.any([signal, over.signal]),
      timeoutMs: first === undefined ? WATCH_START_MS : LIST_TIMEOUT_MS,
      onOpen() {
        // Until all objects are here, what the store has is old.
        if (first !== undefined) return;
        health.watching = true;
        reportContact(state);
      },
      onEvent(event) {
        if (first === undefined) {
          events++;
          return take(state, event);
        }
        change(state, first, event);
        const { annotations, resourceVersion } = event.object.metadata;
        if (event.type !== "BOOKMARK" || annotations?.[ALL_SENT] !== "true") return;
        events++;
        health.watching = true;
        takeAll(state, [...first.objects.values()], resourceVersion);
        first = undefined;
        stopTimer = timers.after(seconds * 1000, () => over.abort());
      },
    });
  } catch (error) {
    if (!over.signal.aborted) throw error;
  } finally {
    stopTimer?.();
    health.watching = false;
    const isLong = first === undefined && clock.monotonic() - startedAt > LONG_WATCH_MS;
    if (events > 0 || isLong) state.failures = 0;
  }
  if (first !== undefined) {
    throw new Error("the server ended the watch before it had sent all objects");
  }
  if (events === 0 && clock.monotonic() - startedAt < SHORT_WATCH_MS) {
    throw new Error("the server ended the watch at once");
  }
  // Otherwise the store of a quiet watch would count as old until the next watch is open.
  health.lastContact = clock.monotonic();
}

function take<T extends KubeObject>(state: State<T>, event: WatchEvent<T>): void {
  if (state.signal.aborted) return;
  reportContact(state);
  change(state, state.store, event);
  state.resourceVersion = event.object.metadata.resourceVersion ?? state.resourceVersion;
}

function change<T extends KubeObject>(
  state: State<T>,
  store: State<T>["store"],
  { type, object }: WatchEvent<T>,
): void {
  const isListed = store !== state.store;
  if (type === "DELETED") store.remove(prepare(state, object, isListed));
  else if (type !== "BOOKMARK") store.put(prepare(state, object, isListed));
}

function prepare<T extends KubeObject>(
  { options, store }: State<T>,
  object: T,
  isListed: boolean,
): T {
  const kept =
    options.transform?.(object, store.objects.get(objectKey(object)), isListed) ?? object;
  // By far the largest part of most objects. A transform may have taken what it needs.
  delete object.metadata.managedFields;
  return kept;
}

function selectionOf(selection: Selection): Selection {
  const { namespace, labelSelector, fieldSelector, metadataOnly } = selection;
  return { namespace, labelSelector, fieldSelector, metadataOnly };
}

/** An answer, an event or a bookmark has arrived. */
function reportContact<T extends KubeObject>({ options, clock, health }: State<T>): void {
  health.lastContact = clock.monotonic();
  if (health.lastError === undefined) return;
  delete health.lastError;
  notify(options.onHealth, { ...health });
}

function reportFailure<T extends KubeObject>(state: State<T>, error: unknown): void {
  const { options, health, reasons } = state;
  const reason = isKubeError(error) ? error.reason : "Error";
  if (state.failures === 0) reasons.clear();
  const consecutive = ++state.failures;
  const shouldLog = !reasons.has(reason) || consecutive % 10 === 1;
  health.lastError = { reason, message: messageOf(error), consecutive, shouldLog };
  reasons.add(reason);
  notify(options.onHealth, { ...health });
}
