import { once } from "node:events";
import { createLogger as createWinston, format, transports } from "winston";
import { systemClock, systemTimers, type Clock, type Timers } from "../base/clock.ts";
import { createLineBuffer } from "./line-buffer.ts";
import { createRedactor, type Redactor } from "./redact.ts";

export const LOG_LEVELS = ["error", "warn", "info", "debug"] as const;
export type LogLevel = (typeof LOG_LEVELS)[number];

export const LOG_FORMATS = ["json", "text"] as const;
export type LogFormat = (typeof LOG_FORMATS)[number];

/** The other fields of a line. One line reports one event. */
export interface LogFields {
  /** What happened: a reason constant or a CamelCase name. */
  event?: string;
  /** namespace/name of the LockedCronJob. */
  key?: string;
  /** The scheduled time. */
  tick?: Date | string;
  reason?: string;
  /** What happens next, or what to do next. */
  next?: string;
  /** Reduced to name, message, code, status and causes. The stack is shown at level debug only. */
  error?: unknown;
  [field: string]: unknown;
}

/** The message comes first, as in winston and klog. Never throws. A Redactor removes secrets from each line. */
export interface Logger {
  error(msg: string, fields?: LogFields): void;
  warn(msg: string, fields?: LogFields): void;
  info(msg: string, fields?: LogFields): void;
  debug(msg: string, fields?: LogFields): void;
}

export interface RootLogger extends Logger, AsyncDisposable {
  /** Hands all lines to the output, and does not wait for its reader. Later lines are dropped. */
  close(): Promise<void>;
}

export interface LoggerOptions {
  level: LogLevel;
  format: LogFormat;
  /** A field of every line. */
  replica: string;
  redact?: Redactor;
  clock?: Clock;
  timers?: Timers;
  output?: NodeJS.WritableStream;
}

/** Each line starts with these fields, in this order. Another field of the same name gets an underscore. */
interface Line {
  time: string;
  level: LogLevel;
  replica: string;
  event: string;
  msg: string;
  [field: string]: unknown;
}

/** Winston passes the finished text to its transports under this symbol (its `MESSAGE`). */
const MESSAGE = Symbol.for("message");
const LINE = Symbol("line");

function oneWord(text: string): string {
  return /^[^\s"=\p{C}]+$/u.test(text) ? text : JSON.stringify(text);
}

function plainText(line: Line): string {
  const { time, level, replica, event, msg, ...fields } = line;
  const pairs = Object.entries({ ...fields, replica }).map(([name, value]) => {
    const text = typeof value === "string" ? value : JSON.stringify(value);
    return `${oneWord(name)}=${oneWord(text)}`;
  });
  // A line break or an escape sequence in a message must not look like another line.
  const safe = /\p{C}/u.test(msg) ? JSON.stringify(msg) : msg;
  return [time, level.toUpperCase().padEnd(5), oneWord(event), safe, ...pairs].join(" ");
}

/** Writes one line per event to `output`, as JSON or as text for people. */
export function createLogger(options: LoggerOptions): RootLogger {
  const { level: threshold, replica, clock = systemClock, redact = createRedactor() } = options;
  const output = options.output ?? process.stdout;
  const render: (line: Line) => string = options.format === "json" ? JSON.stringify : plainText;
  const buffer = createLineBuffer(output, options.timers ?? systemTimers);
  const winston = createWinston({
    level: threshold,
    format: format((info) => ({ ...info, [MESSAGE]: render(info[LINE] as Line) }))(),
    transports: [new transports.Stream({ stream: buffer.stream, eol: "\n" })],
  });
  process.on("exit", buffer.flush);
  let closed = false;
  // When the reader ends (EPIPE), the "error" event must not end the operator, too.
  const ignore = (): void => {};
  output.on("error", ignore);

  function toLine(level: LogLevel, msg: string, fields: LogFields): Line {
    const safe = redact.value(fields, { stack: threshold === "debug" });
    const line: Line = {
      time: new Date(clock.now()).toISOString(),
      level,
      replica,
      event: redact.text(fields.event ?? "Log"),
      msg: redact.text(msg),
    };
    const entries = Object.entries(typeof safe === "object" && safe !== null ? safe : { safe });
    for (const [name, value] of entries) {
      if (name === "event" || value === undefined) continue;
      line[name in line ? `${name}_` : name] = value;
    }
    return line;
  }

  function at(level: LogLevel): (msg: string, fields?: LogFields) => void {
    if (!winston.isLevelEnabled(level)) return () => {};
    return (msg, fields = {}) => {
      if (closed) return;
      winston.log({ level, message: msg, [LINE]: toLine(level, msg, fields) });
      // Problems are written at once, because the process may end right after them.
      if (level === "warn" || level === "error") buffer.flush();
    };
  }

  async function close(): Promise<void> {
    if (closed) return;
    closed = true;
    const finished = once(winston, "finish");
    winston.end();
    await finished;
    process.off("exit", buffer.flush);
    buffer.flush();
  }

  return {
    error: at("error"),
    warn: at("warn"),
    info: at("info"),
    debug: at("debug"),
    close,
    [Symbol.asyncDispose]: close,
  };
}
