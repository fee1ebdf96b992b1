/** A log is whole, or says that it is not. */
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import type { LogSource } from "../../src/domain/history/container-log.ts";
import type { LogRequest } from "../../src/kube/verbs.ts";
import { downloadLog } from "../../src/ui/run/download.ts";
import { readLog, STATUS_LAG_MS } from "../../src/ui/run/read-log.ts";
import { aKubeError } from "../builders/client.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const RUNNING: LogSource = {
  pod: "a",
  container: "main",
  restarts: 0,
  isInit: false,
  isPrevious: false,
};
const ENDED: LogSource = { ...RUNNING, end: { exitCode: 0 } };
/** Longer than any pause between two reads. */
const LONG_MS = 11_000;

/** The test answers each read. */
function open(source: LogSource) {
  const pod: { source: LogSource | undefined } = { source };
  const reads: (LogRequest & PromiseWithResolvers<void>)[] = [];
  function log(_: object, request: LogRequest): Promise<void> {
    const read = { ...request, ...Promise.withResolvers<void>() };
    reads.push(read);
    return read.promise;
  }
  const { tail, state, close } = readLog({ log }, "team", () => pod.source);
  onTestFinished(close);
  const shown = () => [tail.value.blocks.flatMap(({ lines }) => lines).join(" "), state.value];
  /** @param how the newest read ends; undefined: it stays open */
  async function answer(text: string, how?: "end" | Error, ms = LONG_MS + STATUS_LAG_MS) {
    const read = reads.at(-1)!;
    if (text !== "") read.onLines(text.startsWith("unable") ? [text] : text.split(" "));
    if (how === "end") read.resolve();
    else if (how !== undefined) read.reject(how);
    await vi.advanceTimersByTimeAsync(ms);
    return shown();
  }
  return { pod, reads, tail, answer };
}

it("a log that ends before its container says so, and resumes with each line once", async () => {
  const { pod, reads, answer } = open(RUNNING);
  expect(await answer("1 2", "end")).toEqual(["1 2", "BrokenOff"]);
  expect(await answer("1 2 3")).toEqual(["1 2 3", "Reading"]);
  pod.source = ENDED;
  expect(await answer("4", "end")).toEqual(["1 2 3 4", "Reading"]);
  // It may have broken off just before the container ended.
  expect(await answer("1 2 3 4 5", "end")).toEqual(["1 2 3 4 5", "Ended"]);
  expect(reads).toHaveLength(3);
});

it("a status that lags behind the normal end of a log raises no alarm", async () => {
  const { pod, answer } = open(RUNNING);
  expect(await answer("1", "end", STATUS_LAG_MS - 1)).toEqual(["1", "Reading"]);
  pod.source = ENDED;
  expect(await answer("")).toEqual(["1", "Reading"]);
});

it("the log of a container that has ended is read once", async () => {
  const { reads, answer } = open(ENDED);
  expect(await answer("1 2", "end")).toEqual(["1 2", "Ended"]);
  expect(reads).toHaveLength(1);
});

it.each([
  [0, "ConnectionLost"],
  [400, "BadRequest"],
  [403, "Forbidden"],
  [404, "NotFound"],
])("a log is read again after %i %s", async (status, reason) => {
  const { answer } = open(ENDED);
  const error = aKubeError(status, reason);
  expect(await answer("1 2", error)).toEqual(["1 2", error]);
  expect(await answer("1 2 3", "end")).toEqual(["1 2 3", "Ended"]);
});

it("a log that is opened again keeps its lines until the new stream has as many", async () => {
  const { answer } = open(RUNNING);
  await answer("1 2 3", "end");
  expect(await answer("1")).toEqual(["1 2 3", "BrokenOff"]);
  expect(await answer("2 3 4")).toEqual(["1 2 3 4", "Reading"]);
});

it.each(["", "10", "10 2", "unable to retrieve container logs for containerd://a"])(
  "a later read that brings only %j takes no line away",
  async (text) => {
    const { answer } = open(ENDED);
    await answer("10 20 30", aKubeError(0, "ConnectionLost"));
    expect(await answer(text, "end")).toEqual(["10 20 30", "BrokenOff"]);
  },
);

it("a log that the node has rotated meanwhile says that its beginning is missing", async () => {
  const { tail, answer } = open(ENDED);
  await answer("1 2 3", aKubeError(0, "ConnectionLost"));
  await answer("8 9", "end");
  expect(await answer("8 9", "end")).toEqual(["8 9", "Ended"]);
  expect(tail.value.isCut).toBe(true);
});

it("a container that has restarted meanwhile gets its own log, and not that of the next one", async () => {
  const { pod, reads, answer } = open(RUNNING);
  pod.source = { ...ENDED, isPrevious: true };
  await answer("1", "end");
  expect(await answer("1 2", "end")).toEqual(["1 2", "Ended"]);
  expect(reads.map(({ previous }) => previous)).toEqual([false, true]);
});

it("a log whose pod is deleted before its end keeps its lines, and is not called whole", async () => {
  const { pod, answer } = open(RUNNING);
  pod.source = undefined;
  expect(await answer("1 2", "end")).toEqual(["1 2", "Gone"]);
});

it("a download that the kubelet has broken off is not saved", async () => {
  const log = async (_: object, { tailLines, onLines }: LogRequest): Promise<void> =>
    onLines(tailLines === 1 ? ["three"] : ["one", "two"]);
  await expect(downloadLog({ log }, "team", ENDED)).rejects.toThrow("broke off");
});
