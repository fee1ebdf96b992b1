/** The KubeClient of one process: the way to the API server and back, with all that can go wrong on it. */
import { OPTIONS } from "../../../src/config/options.ts";
import { errorOfStatus, noAnswer } from "../../../src/kube/errors.ts";
import type { ResourceType } from "../../../src/kube/resources.ts";
import { waitMs } from "../../../src/kube/watch/batches.ts";
import type { CallOptions, KubeClient, WatchRequest } from "../../../src/kube/verbs.ts";
import { isManual } from "../judge/model.ts";
import type { Change, Stored } from "./api-server.ts";
import type { Host } from "./host.ts";
import { matchOf, matchOfWatch } from "./selectors.ts";
import type { Stage } from "./stage.ts";

type Verb = "get" | "create" | "update" | "delete";

export const WEBHOOK = "policy.example.com";
export const LEDGER_REFUSAL = "etcdserver: mvcc: database space exceeded";
export const QUOTA = "exceeded quota";
const QUOTA_REFUSAL = `jobs.batch is forbidden: ${QUOTA}: jobs, requested: count/jobs.batch=1`;
/** The default of Kubernetes for a webhook. */
const WEBHOOK_TIMEOUT_MS = 10_000;
const WATCH_MS = 3;
/** So long the watch cache of a busy cluster keeps the changes of pods. */
export const POD_HISTORY_MS = 75_000;

const webhookFailed = (why: string) =>
  errorOfStatus({
    code: 500,
    reason: "InternalError",
    message: `Internal error occurred: failed calling webhook "${WEBHOOK}": failed to call webhook: Post "https://policy.webhooks.svc:443/validate?timeout=10s": ${why}`,
  });
const denied = (why: string) =>
  errorOfStatus({
    code: 403,
    message: `admission webhook "${WEBHOOK}" denied the request: ${why}`,
  });
const unreachable = () =>
  noAnswer("ConnectionRefused", "no answer from the API server: connect ECONNREFUSED", "rejected");
const expired = (message = "too old") => errorOfStatus({ code: 410, reason: "Expired", message });
const connectionLost = () =>
  noAnswer("ConnectionLost", "no answer from the API server: socket hang up", "unknown");

/** Why the API server does not store this write now. */
function refusalOf(
  { fault }: Stage,
  verb: Verb,
  plural: string,
  object?: Stored,
): Error | undefined {
  if (plural === "ledgers" && fault("ledgerFull") !== undefined) {
    return errorOfStatus({ code: 500, message: LEDGER_REFUSAL });
  }
  if (plural !== "jobs") return undefined;
  if (verb === "update" && fault("jobUpdatesFail") !== undefined) {
    const message = "Job.batch is invalid: spec.template: Invalid value: field is immutable";
    return errorOfStatus({ code: 422, reason: "Invalid", message });
  }
  if (verb !== "create") return undefined;
  if (fault("jobQuota") !== undefined) {
    return errorOfStatus({ code: 403, reason: "Forbidden", message: QUOTA_REFUSAL });
  }
  if (fault("manualRefused") !== undefined && isManual({ job: object?.metadata.name ?? "" })) {
    return denied("no Jobs with such a name");
  }
  if (fault("webhookDown") !== undefined) return webhookFailed("connect: connection refused");
  return fault("webhookRefuses") === undefined ? undefined : denied("no Jobs now");
}

const onlyMetadata = ({ apiVersion, kind, metadata }: Stored) => ({ apiVersion, kind, metadata });
const shaped = (object: Stored, how: { metadataOnly?: boolean | undefined }) =>
  how.metadataOnly === true ? onlyMetadata(object) : object;

const NEARBY = { distanceMs: 0, timeoutMs: OPTIONS.kubeTimeoutMs.fallback };

/** @param onWrite a write has left the process */
export function createClient(
  stage: Stage,
  host: Host,
  onWrite: (plural: string) => void,
  way = NEARBY,
) {
  const { time, api, fault, random } = stage;
  const randomWayMs = (): number => way.distanceMs + 1 + random() * 6;

  const count = (what: string): void =>
    void stage.requests.set(what, (stage.requests.get(what) ?? 0) + 1);

  function call(
    verb: Verb,
    { plural }: ResourceType,
    how: CallOptions,
    serve: (sentAt: number) => unknown,
    object?: Stored,
  ): Promise<never> {
    const { promise, resolve, reject } = Promise.withResolvers<never>();
    count(`${verb} ${plural}`);
    // A read of CronJobs draws no random number. So each rare plan stays the history that it was kept for.
    const wayMs = verb === "get" && plural === "cronjobs" ? () => WATCH_MS : randomWayMs;
    const timeoutMs = how.timeoutMs ?? way.timeoutMs;
    const timeOut = (): void => {
      const message = `no answer from the API server within ${timeoutMs} ms`;
      host.after(timeoutMs, () => reject(noAnswer("DeadlineExceeded", message, "unknown")));
    };
    const fail = (ms: number, error: unknown): void => void host.after(ms, () => reject(error));

    function arrive(sentAt: number, isAnswered: boolean): void {
      try {
        const refusal = verb === "get" ? undefined : refusalOf(stage, verb, plural, object);
        if (verb === "create" && plural === "jobs") stage.admit?.(object!);
        if (refusal !== undefined) throw refusal;
        const answer = serve(sentAt) as never;
        if (isAnswered) host.after(wayMs(), () => resolve(answer));
      } catch (error) {
        if (isAnswered) fail(wayMs(), error);
      }
    }

    host.whenAwake(() => {
      const sentAt = time.now;
      const away = fault("apiAway", host.slot);
      let delayMs = wayMs();
      let isAnswered = true;
      if (away?.hangs === true) return timeOut();
      if (away !== undefined) {
        // The real client repeats a read until its time is over.
        if (verb !== "get") return fail(delayMs, unreachable());
        if (away.until - sentAt >= timeoutMs) return fail(timeoutMs, unreachable());
        delayMs += away.until - sentAt;
      } else if (verb !== "get") {
        if (verb === "create" && plural === "jobs" && fault("webhookHangs") !== undefined) {
          timeOut();
          return fail(WEBHOOK_TIMEOUT_MS + delayMs, webhookFailed("context deadline exceeded"));
        }
        const late = fault("lateRequests", host.slot, plural);
        const lost = fault("lostAnswers", host.slot, plural);
        delayMs += late?.delayMs ?? 0;
        isAnswered = lost === undefined && delayMs < timeoutMs;
        if (lost !== undefined && random() < 0.7) fail(2 * wayMs(), connectionLost());
        else if (!isAnswered) timeOut();
        // The process cannot tell a lost request from a lost answer.
        if (lost !== undefined && random() < 0.3) return;
      }
      const { restores } = stage;
      time.after(delayMs, () => {
        if (stage.restores === restores) arrive(sentAt, isAnswered);
        else if (isAnswered) fail(wayMs(), connectionLost());
      });
      if (verb !== "get") onWrite(plural);
    });
    return promise;
  }

  const watches = new Set<(error: Error) => void>();

  function watch(type: ResourceType, request: WatchRequest<Stored>): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const { objects, changes, listeners } = api.table(type.plural);
    count(`watch ${type.plural} ${request.labelSelector ?? ""}`.trim());
    // As for a read of CronJobs. The reflector has just drawn the length of this watch.
    if (type.plural === "cronjobs") stage.giveBack();
    const matches = matchOfWatch(request);
    let isOpen = true;
    let lastAt = 0;
    let sentAt = -Infinity;
    let cancelEnd: (() => void) | undefined;

    function close(error?: Error): void {
      isOpen = false;
      listeners.delete(report);
      watches.delete(close);
      cancelEnd?.();
      request.signal?.removeEventListener("abort", onAbort);
      host.whenAwake(() => (error === undefined ? resolve() : reject(error)));
    }
    const onAbort = (): void => close(ABORTED);

    /** In order. An old watch holds everything back until its fault ends. */
    function deliver(run: () => void): void {
      if (host.state === "dead") return close();
      const old = fault("oldWatches", host.slot, type.plural);
      const onItsWayMs =
        WATCH_MS + way.distanceMs + waitMs(time.now, sentAt, request.batchMs?.() ?? 0);
      sentAt = time.now;
      lastAt = Math.max(lastAt, time.now + onItsWayMs, old?.until ?? 0);
      host.after(lastAt - time.now, () => {
        if (!isOpen) return;
        if (old?.expires !== true) run();
        else close(expired());
      });
    }

    function send(kind: "ADDED" | "MODIFIED" | "DELETED", object: Stored): void {
      // A reflector deletes the field managers, and only pods have some.
      const own = object.kind === "Pod" ? { ...object, metadata: { ...object.metadata } } : object;
      deliver(() => request.onEvent({ type: kind, object: shaped(own, request) as Stored }));
    }

    function report({ version, before, after }: Change): void {
      // After a restore without a bump, a watch waits until the old version comes again.
      if (version <= Number(request.resourceVersion)) return;
      const was = before !== undefined && matches(before);
      if (after !== undefined && matches(after)) send(was ? "MODIFIED" : "ADDED", after);
      else if (was) {
        const metadata = { ...before.metadata, resourceVersion: String(version) };
        send("DELETED", { ...before, metadata });
      }
    }

    function open(): void {
      if (!isOpen) return;
      if (fault("apiAway", host.slot) !== undefined) return close(unreachable());
      const since = Math.max(time.now - POD_HISTORY_MS, stage.startedAt);
      const forgotten =
        type.plural === "pods" ? changes.findLast(({ at }) => at < since) : undefined;
      const oldest = Math.max(api.compacted(), forgotten?.version ?? 0);
      if (Number(request.resourceVersion) < oldest)
        return close(expired(`too old resource version: ${request.resourceVersion} (${oldest})`));
      request.onOpen?.();
      if (request.resourceVersion === undefined) {
        for (const object of objects.values()) if (matches(object)) send("ADDED", object);
        const annotations = { "k8s.io/initial-events-end": "true" };
        const object = { metadata: { resourceVersion: String(api.version()), annotations } };
        deliver(() => request.onEvent({ type: "BOOKMARK", object: object as unknown as Stored }));
      } else {
        const from = Number(request.resourceVersion);
        const seen = changes.findLastIndex(({ version }) => version <= from);
        for (const change of changes.slice(seen + 1)) report(change);
      }
      listeners.add(report);
      cancelEnd = time.after(request.timeoutSeconds * 1000, () => deliver(close));
    }

    watches.add(close);
    request.signal?.addEventListener("abort", onAbort);
    // Like the search for twins, a watch of pods draws no random number.
    host.after(type.plural === "pods" ? WATCH_MS : randomWayMs(), open);
    return promise;
  }

  const unused = (): Promise<never> => Promise.reject(new Error("the simulation has no logs"));
  const client: KubeClient = {
    get: (type, key, how = {}) => call("get", type, how, () => api.get(type.plural, key)),
    list: (type, how = {}) =>
      call("get", type, how, () => ({
        items: [...api.table(type.plural).objects.values()]
          .filter(matchOf(how))
          .map((object) => shaped(object, how) as never)
          .map((object) => how.map?.(object) ?? object),
        resourceVersion: String(api.version()),
      })),
    create: (type, object, how = {}) =>
      call(
        "create",
        type,
        how,
        (sentAt) =>
          shaped(
            stage.asOperator(sentAt, () => api.create(type, object as Stored, how.dryRun)),
            how,
          ),
        object as Stored,
      ),
    update: (type, object, how = {}) =>
      call("update", type, how, () => shaped(api.update(type.plural, object as Stored), how)),
    patch: (type, key, { body }, how = {}) =>
      call("update", type, how, () =>
        shaped(how.dryRun ? api.get(type.plural, key) : api.patch(type.plural, key, body), how),
      ),
    delete: (type, key, how = {}) =>
      call("delete", type, how, (sentAt) =>
        stage.asOperator(sentAt, () => api.delete(type.plural, key, how)),
      ),
    watch: watch as unknown as KubeClient["watch"],
    log: unused,
    raw: ({ path }) =>
      stage.answersAccessReviews && path.endsWith("/selfsubjectaccessreviews")
        ? Promise.resolve({ status: { allowed: true } })
        : unused(),
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };

  return {
    client,
    breakWatches(): void {
      for (const close of watches) close(connectionLost());
    },
  };
}

/** Each watch ends like this once a minute, and nothing reads the error. */
const ABORTED = noAnswer("Aborted", "the call was aborted", "unknown");
