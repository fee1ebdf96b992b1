/** Reads calendars so that a hostile file can neither block nor crash the operator. */
import { extname } from "node:path";
import { Worker } from "node:worker_threads";
import type { CalendarResult } from "../domain/schedule/index.ts";
import { messageOf } from "../base/text.ts";
import type { CalendarFiles } from "./files.ts";
import { needsThread, readPlain } from "./plain.ts";

/** A calendar of ten years takes milliseconds. */
export const LIMIT_SECONDS = 10;
const MEMORY_MB = 64;

/** The bundle has it under the same name, as JavaScript. */
const WORKER = new URL(`./calendar-worker${extname(import.meta.url)}`, import.meta.url);

/** `unfinished`: the thread gave no answer. That says nothing about the files, so another read may succeed. */
export type ReadResult = CalendarResult | { ok: false; message: string; unfinished: true };

/**
 * Reads iCalendar files in another thread, which has little time and memory. Never rejects.
 *
 * @param now in ms
 * @param signal ends the thread
 */
export async function readInWorker(
  files: CalendarFiles,
  now: number,
  limitSeconds = LIMIT_SECONDS,
  signal?: AbortSignal,
): Promise<ReadResult> {
  if (!needsThread(files)) return readPlain(files);
  let worker: Worker;
  try {
    worker = new Worker(WORKER, {
      workerData: { files, now },
      resourceLimits: { maxOldGenerationSizeMb: MEMORY_MB },
    });
  } catch (error) {
    return unfinished(`the thread that reads it cannot start: ${messageOf(error)}`);
  }
  let answer: CalendarResult | undefined;
  let trouble = "the thread that reads it has ended";
  const ended = new Promise((resolve) => worker.once("exit", resolve));
  const end = (): void => void worker.terminate();
  worker.once("message", (result: CalendarResult) => void (answer = result));
  worker.once("error", (error) => void (trouble = messageOf(error)));
  const timer = setTimeout(() => {
    trouble = `it takes longer than ${limitSeconds} seconds to read`;
    end();
  }, limitSeconds * 1000);
  signal?.addEventListener("abort", end);
  await ended;
  clearTimeout(timer);
  signal?.removeEventListener("abort", end);
  return answer ?? unfinished(trouble);
}

const unfinished = (message: string): ReadResult => ({ ok: false, message, unfinished: true });
