/** Compares the clock of this replica with those of the API servers, and reports what differs (docs/design/scheduling.md#clocks). */
import { Reason } from "../api/reasons.ts";
import { clockSkewMessage, isClockWrong } from "../domain/replicas/clock.ts";
import type { KubeClient } from "../kube/index.ts";
import type { SkewMeter } from "../kube/transport/clock-skew.ts";
import type { Health, Logger, Metrics } from "../telemetry/index.ts";

export interface ClockWatch {
  /** Before the first decision. The first answers may all have come from the one server whose clock is wrong. */
  settle(signal: AbortSignal): Promise<void>;
  /** Once a second. */
  beat(): void;
}

interface Parts {
  client: Pick<KubeClient, "raw">;
  skew: SkewMeter;
  health: Health;
  metrics: Metrics;
  log: Logger;
}

/** With one wrong server of two, one start in a million meets only that one. */
const FIRST_PROBES = 20;
const PROBE_MS = 2_000;

export function createClockWatch({ client, skew, health, metrics, log }: Parts): ClockWatch {
  let [wasWrong, wereApart] = [false, false];
  // It asks each time, because a clock that was set is right or wrong at once.
  health.watch("clock", "readyz", () => {
    const skewMs = skew.skewMs();
    return isClockWrong({ clockSkewMs: skewMs })
      ? { ok: false, reason: clockSkewMessage(skewMs) }
      : { ok: true };
  });

  /** The usual requests keep their connection, and so their server. A refusal tells the time, too. */
  const probe = (signal?: AbortSignal): Promise<unknown> =>
    client
      .raw({ method: "GET", path: "/version" }, { isAlone: true, timeoutMs: PROBE_MS, signal })
      .catch(() => undefined);

  function reportOwn(skewMs: number): void {
    metrics.clockSkew(skewMs / 1000);
    const isWrong = isClockWrong({ clockSkewMs: skewMs });
    if (isWrong === wasWrong) return;
    wasWrong = isWrong;
    const event = Reason.ClockSkew;
    if (isWrong) log.error("the clock is wrong", { event, reason: clockSkewMessage(skewMs) });
    else log.info("the clock is right again: this replica starts runs", { event });
  }

  function reportServers(spreadMs: number): void {
    metrics.apiServerClockSpread(spreadMs / 1000);
    const areApart = spreadMs > 0;
    if (areApart === wereApart) return;
    wereApart = areApart;
    const event = "ApiServerClocks";
    if (!areApart) return log.info("the clocks of the API servers agree again", { event });
    log.warn("the clocks of the API servers differ", {
      event,
      reason: `they are ${Math.round(spreadMs / 1000)} s apart. Check NTP on the nodes of the control plane`,
      next: "this replica goes by the one that is nearest to its own",
    });
  }

  return {
    async settle(signal) {
      for (let n = 0; n < FIRST_PROBES && skew.skewMs() !== 0; n++) await probe(signal);
    },
    beat() {
      if (skew.isDisputed()) void probe();
      reportOwn(skew.skewMs());
      reportServers(skew.spreadMs());
    },
  };
}
