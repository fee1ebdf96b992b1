export { LOG_FORMATS, LOG_LEVELS, createLogger } from "./logger.ts";
export type { LogFormat, Logger, LogLevel } from "./logger.ts";
export { createRedactor } from "./redact.ts";
export { deletedJobsText, jobMetricsText } from "./job-metrics.ts";
export { createMetrics } from "./metrics.ts";
export type { Metrics } from "./metrics.ts";
export { createHealth, HEALTH_CHECKS } from "./health.ts";
export type { Health } from "./health.ts";
export { startServer } from "./server.ts";
