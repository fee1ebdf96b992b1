/** The operator as a process: settings in, signals in, exit code out. */
import { configSecrets, loadConfig, type Config } from "./config.ts";
import { tzdataVersion } from "./domain/schedule/index.ts";
import { messageOf } from "./base/text.ts";
import { createOperator, type OperatorOptions } from "./operator.ts";
import {
  createHealth,
  HEALTH_CHECKS,
  createLogger,
  createMetrics,
  createRedactor,
  startServer,
} from "./telemetry/index.ts";
import { thisBuild, versionText } from "./version.ts";

/** Tests use these to cause failures at the steps of the protocol. */
export type Seams = Pick<
  OperatorOptions,
  "onStep" | "wrapClient" | "requestBoundMs" | "wrapMarkStore"
>;

/** Resolves with the exit code: 0 after a normal stop, 1 when it cannot continue, 2 when a setting is wrong. */
export async function runProcess(
  argv: readonly string[],
  env: Readonly<Record<string, string | undefined>>,
  seams: Seams = {},
): Promise<0 | 1 | 2> {
  const loaded = loadConfig({ argv, env });
  switch (loaded.kind) {
    case "help":
      process.stdout.write((await import("./config/usage.ts")).usage());
      return 0;
    case "version":
      process.stdout.write(versionText(argv, process.stdout.isTTY));
      return 0;
    case "invalid":
      process.stderr.write(loaded.text);
      return 2;
    case "config":
      return run(loaded.config, loaded.warnings, seams);
  }
}

/** Runs until a signal. A second signal ends the process at once. */
async function run(config: Config, warnings: readonly string[], seams: Seams): Promise<0 | 1> {
  const redact = createRedactor(configSecrets(config));
  await using log = createLogger({
    level: config.logLevel,
    format: config.logFormat,
    replica: config.replica,
    redact,
  });
  const build = thisBuild();
  log.info("the replica starts", { event: "Starting", ...build });
  for (const warning of warnings) log.warn(warning, { event: "Config" });
  const metrics = createMetrics({ ...build, tzdata: tzdataVersion });
  // The server answers before the operator starts. So each check fails until it has run.
  const health = createHealth(HEALTH_CHECKS);
  const server = await startServer({
    address: config.bindAddress,
    metrics,
    health,
    redact,
    onError: (error) =>
      log.warn("a request for metrics or health failed", { event: "Server", error }),
  }).catch((error: unknown) => log.error(messageOf(error), { event: "StartFailed" }));
  if (server === undefined) return 1;
  await using _server = server;
  const ended = Promise.withResolvers<0 | 1>();
  const onSuperseded = (): void => ended.resolve(1);
  const operator = createOperator({ config, log, metrics, health, onSuperseded, ...seams });
  for (const signal of ["SIGTERM", "SIGINT"] as const) {
    process.once(signal, () => {
      process.once(signal, () => process.exit(130));
      ended.resolve(0);
    });
  }
  process.on("unhandledRejection", (error) => {
    log.error("unexpected error", {
      event: "UnhandledRejection",
      error,
      next: "the operator continues; please report this error",
    });
  });
  const stop = new AbortController();
  operator.start(stop.signal).catch((error: unknown) => {
    if (stop.signal.aborted) return;
    log.error("the operator cannot start", {
      event: "StartFailed",
      error,
      next: "this process ends",
    });
    ended.resolve(1);
  });
  const exitCode = await ended.promise;
  stop.abort();
  await operator.stop();
  return exitCode;
}
