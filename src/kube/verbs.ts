import type { KubeConfig } from "@kubernetes/client-node";

import type { Clock, Timers } from "../base/clock.ts";
import type { KubeObject, ObjectKey, ResourceType } from "./resources.ts";

/** Which calls go first; see transport/gate.ts. */
export type CallPriority = "high" | "normal" | "low";

/** When the server made an answer, by its clock and by ours. */
export interface ServerTime {
  /** The Date header, ms since the epoch. */
  date: number;
  /** Monotonic ms: before the request was sent, and when its answer was complete. */
  sentAt: number;
  receivedAt: number;
}

/**
 * The verbs of the Kubernetes API on raw JSON. Every call has a deadline, can be aborted and fails with KubeError.
 * Reads are repeated within their deadline when that can help. A write is sent at most once.
 */
export interface CallOptions {
  signal?: AbortSignal | undefined;
  /** For the whole call with its repetitions. Default: that of the client. */
  timeoutMs?: number;
  /** "high" for calls that create a Job, "low" for reports. Default "normal". */
  priority?: CallPriority;
  /** On a connection of its own, which a load balancer may give to another API server. */
  isAlone?: boolean;
  /** Gets each warning of the answer, as kubectl would print it. Not for watches and logs. */
  onWarning?: (text: string) => void;
}

export interface Selection {
  /** Default: all namespaces. */
  namespace?: string | undefined;
  labelSelector?: string | undefined;
  fieldSelector?: string | undefined;
  /** The server sends only metadata (PartialObjectMetadata). */
  metadataOnly?: boolean | undefined;
}

export interface ListOptions<T extends KubeObject> extends CallOptions, Selection {
  /** Objects per request, default 500. */
  pageSize?: number;
  /** The list may end when it has so many. Default: all. */
  atMost?: number;
  /** Applied to each object as its page arrives, so that unneeded parts are never kept in memory. */
  map?: (object: T) => T;
}

export interface WriteOptions extends CallOptions {
  dryRun?: boolean;
  fieldManager?: string;
  fieldValidation?: "Strict" | "Warn" | "Ignore";
  subresource?: "status";
  /** The server answers only with metadata (PartialObjectMetadata). */
  metadataOnly?: boolean;
}

export interface DeleteOptions extends CallOptions {
  preconditions?: { uid?: string; resourceVersion?: string };
  propagationPolicy?: "Background" | "Foreground" | "Orphan";
  gracePeriodSeconds?: number;
  dryRun?: boolean;
}

export interface Patch {
  type: "merge" | "strategic" | "apply";
  body: unknown;
}

export interface WatchEvent<T extends KubeObject = KubeObject> {
  type: "ADDED" | "MODIFIED" | "DELETED" | "BOOKMARK";
  object: T;
}

export interface WatchRequest<T extends KubeObject> extends CallOptions, Selection {
  /** Undefined: the server first sends all objects as they are now. Old servers refuse that (Invalid). */
  resourceVersion: string | undefined;
  /** The server ends the watch after this time. */
  timeoutSeconds: number;
  /** While events follow each other closely, each may wait so long for more, ms. Default: 0. */
  batchMs?: (() => number) | undefined;
  /** The server has accepted the watch. */
  onOpen?: () => void;
  onEvent: (event: WatchEvent<T>) => void;
}

export interface LogRequest extends Pick<CallOptions, "signal"> {
  container: string;
  /** Continues until the container has ended, however long it is silent. */
  follow: boolean;
  /** Of the container before its last restart. */
  previous?: boolean;
  /** Begins with so many lines before the end. Default: the whole log. */
  tailLines?: number;
  /** Without their line breaks. */
  onLines(lines: readonly string[]): void;
}

export interface RawRequest {
  method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  path: string;
  query?: Record<string, string>;
  body?: unknown;
}

export interface KubeClient extends AsyncDisposable {
  get<T extends KubeObject>(
    type: ResourceType<T>,
    key: ObjectKey,
    options?: CallOptions,
  ): Promise<T>;
  /** All pages of the newest state of the cluster (a linearizable read). */
  list<T extends KubeObject>(
    type: ResourceType<T>,
    options?: ListOptions<T>,
  ): Promise<{ items: T[]; resourceVersion: string }>;
  create<T extends KubeObject>(
    type: ResourceType<T>,
    object: T,
    options?: WriteOptions,
  ): Promise<T>;
  /** PUT. TypeError without metadata.resourceVersion, because that would overwrite any other change. */
  update<T extends KubeObject>(
    type: ResourceType<T>,
    object: T,
    options?: WriteOptions,
  ): Promise<T>;
  patch<T extends KubeObject>(
    type: ResourceType<T>,
    key: ObjectKey,
    patch: Patch,
    options?: WriteOptions,
  ): Promise<T>;
  delete(type: ResourceType, key: ObjectKey, options?: DeleteOptions): Promise<void>;
  /** Resolves when the server ended the watch normally. `timeoutMs` is for its start. */
  watch<T extends KubeObject>(type: ResourceType<T>, request: WatchRequest<T>): Promise<void>;
  /** Resolves at the end of the log. */
  log(pod: ObjectKey, request: LogRequest): Promise<void>;
  raw(request: RawRequest, options?: CallOptions): Promise<unknown>;
}

/** For metrics. `result` is "ok" or the reason of the error. */
export interface CallReport {
  verb: string;
  resource: string;
  result: string;
  ms: number;
}

export interface KubeClientOptions {
  /** Called again when the server refuses the credentials. */
  config: () => KubeConfig;
  /** A person is at the terminal. An exec plugin may ask for a login, and the time limit of a call begins after that. */
  isAttended?: boolean;
  clock?: Clock;
  timers?: Timers;
  random?: () => number;
  /** The most parallel calls, and connections for them. Watches do not count. Default 32. */
  maxInFlight?: number;
  userAgent?: string;
  /** The default time limit of a call, ms. Default 10,000. */
  timeoutMs?: number;
  onCall?: (report: CallReport) => void;
  /** Called with each answer that has a Date header, refusals included. Not called for watches. */
  onServerTime?: (time: ServerTime) => void;
}
