/** The thread that in-worker.ts starts. It reads the files that it gets, and answers once. */
import { parentPort, workerData } from "node:worker_threads";
import type { CalendarFiles } from "./files.ts";
import { readCalendar } from "./read.ts";

const { files, now } = workerData as { files: CalendarFiles; now: number };
parentPort?.postMessage(readCalendar(files, now));
