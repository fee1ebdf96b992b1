/** Tells receivers outside of the cluster about runs: heartbeats for those that want them, CloudEvents for all. */
import { keyOf } from "../../api/names.ts";
import { EventReason } from "../../api/reasons.ts";
import type { KubeObject, LockedCronJob } from "../../api/types.ts";
import { systemClock, systemTimers } from "../../base/clock.ts";
import type { Config } from "../../config.ts";
import { lacksToken } from "../../config/receivers.ts";
import type { EventSink, Observer } from "../../controller/ports/interfaces.ts";
import type { Logger, Metrics } from "../../telemetry/index.ts";
import { createReportTrouble } from "../controller-reports.ts";
import { cloudEventOf, hasHeartbeat, hearsStarts, heartbeatOf, type Notice } from "./messages.ts";
import { createOutbox, type Result } from "./outbox.ts";
import { createPost, type Letter } from "./post.ts";

export interface Notifier extends Pick<Observer, "started" | "past"> {
  /** Gives the receivers so much time for the rest. */
  stop(timeoutMs: number): Promise<void>;
}

export interface NotifierOptions {
  config: Pick<Config, "heartbeatUrl" | "cloudEventsUrl">;
  /** Name of the cluster in CloudEvents. */
  cluster: string;
  log: Logger;
  metrics: Pick<Metrics, "notification">;
  events: EventSink;
}

export function createNotifier(o: NotifierOptions): Notifier {
  const { heartbeatUrl, cloudEventsUrl } = o.config;
  const post = createPost(systemTimers);
  const heartbeats =
    heartbeatUrl && outboxFor("heartbeat", (notice) => heartbeatOf(heartbeatUrl, notice));
  const cloudEvents =
    cloudEventsUrl &&
    outboxFor("cloudevent", (notice) => cloudEventOf(cloudEventsUrl, o.cluster, notice));

  function outboxFor(kind: "heartbeat" | "cloudevent", letterOf: (notice: Notice) => Letter) {
    const report = createReportTrouble(`${kind} not sent`, o.log);
    return createOutbox<Notice>({
      clock: systemClock,
      timers: systemTimers,
      random: Math.random,
      count: (outcome) => o.metrics.notification({ kind, outcome }),
      send: (notice) => resultOf(() => post.send(letterOf(notice))),
      onTrouble(notice, trouble) {
        if ("later" in trouble) return report(keyFor(notice), trouble.later);
        report(keyFor(notice), trouble.failed, "it is not sent again");
        if (kind === "heartbeat") {
          const message = `The heartbeat was refused: ${trouble.failed}. Check that the monitoring service expects this LockedCronJob`;
          o.events.event(notice.owner, "Warning", EventReason.HeartbeatFailed, message);
        }
      },
    });
  }

  function enqueue(
    owner: LockedCronJob | undefined,
    what: Notice["what"],
    run: Notice["run"],
    isRetried = false,
  ): void {
    if (owner === undefined) return;
    const notice = { owner: withoutSpec(owner), at: systemClock.now(), what, run };
    if (cloudEvents) cloudEvents.add(keyFor(notice), notice);
    if (owner.spec.heartbeat !== true || isRetried || !hasHeartbeat(owner, notice)) return;
    if (heartbeats && !lacksToken(heartbeatUrl, owner.metadata)) {
      if (what !== "Started" || hearsStarts(heartbeatUrl)) heartbeats.add(keyFor(notice), notice);
    } else if (what === "Started") {
      const why = heartbeats
        ? `the URL for heartbeats has no token for this LockedCronJob. Ask your administrator to add &${keyFor(notice)}=TOKEN at its end`
        : "the operator has no URL for heartbeats. Ask your administrator to set heartbeat.existingSecret in the chart";
      const message = `spec.heartbeat has no effect, because ${why}`;
      o.events.event(owner, "Warning", EventReason.HeartbeatFailed, message);
    }
  }

  return {
    started: ({ owner, run }) => enqueue(owner, "Started", run),
    past: ({ owner, run: { outcome, ...run }, isRetried }) =>
      enqueue(owner, outcome, run, isRetried),
    async stop(timeoutMs) {
      const boxes = [heartbeats, cloudEvents].filter((box) => typeof box === "object");
      const left = await Promise.all(boxes.map((box) => box.stop(timeoutMs)));
      post.close();
      const count = left.reduce((sum, each) => sum + each, 0);
      if (count === 0) return;
      const fields = { event: "ReportTrouble", count };
      o.log.warn("the operator stops before all heartbeats and CloudEvents were sent", fields);
    },
  };
}

async function resultOf(send: () => Promise<number>): Promise<Result> {
  try {
    const status = await send();
    if (status >= 200 && status < 300) return "sent";
    const why = `the receiver answered with status ${status}`;
    // A redirect is a refusal, too: it is not followed.
    return status >= 500 || status === 429 || status === 408 ? { later: why } : { failed: why };
  } catch (error) {
    return { later: error };
  }
}

const keyFor = ({ owner }: Notice): string => keyOf(owner.metadata.namespace, owner.metadata.name);

/** A notice may wait for long, and a Job template needs much memory. */
function withoutSpec({ apiVersion, kind, metadata }: LockedCronJob): KubeObject {
  const { namespace, name, uid, resourceVersion, creationTimestamp } = metadata;
  return {
    apiVersion,
    kind,
    metadata: { namespace, name, uid, resourceVersion, creationTimestamp },
  };
}
