import { expect, test } from "vitest";
import type { Pod } from "../../src/api/types.ts";
import { sourcesIn } from "../../src/domain/history/container-log.ts";
import type { WatchEvent, WatchRequest } from "../../src/kube/verbs.ts";
import { durationText } from "../../src/ui/run/duration.ts";
import { partsOf } from "../../src/ui/run/ink.ts";
import { firstShown, idOf } from "../../src/ui/run/sources.ts";
import { addLines, EMPTY, MAX_LINES } from "../../src/ui/run/tail.ts";
import { watchJob } from "../../src/ui/run/watch-job.ts";
import type { Run } from "../../src/ui/runs/runs.ts";
import { aClient, ALL_SENT } from "../builders/client.ts";
import { at, MINUTE, NOON } from "../../tools/samples/objects.ts";
import { until } from "../../tools/until.ts";

const numbers = (from: number, to: number): string[] =>
  Array.from({ length: to - from + 1 }, (_, i) => `${from + i}`);

test("of a long log, the last lines stay, and what is drawn is not drawn again", () => {
  const short = addLines(addLines(EMPTY, ["1"]), numbers(2, 500));
  expect(short.isCut).toBe(false);
  expect(short.blocks.flatMap(({ lines }) => lines)).toEqual(numbers(1, 500));
  expect(addLines(short, ["501"]).blocks[0]).toBe(short.blocks[0]);
  const long = addLines(short, numbers(501, 20_000));
  const lines = long.blocks.flatMap((block) => block.lines);
  expect(long.isCut).toBe(true);
  expect(lines).toEqual(numbers(20_001 - lines.length, 20_000));
  expect(lines.length).toBeGreaterThanOrEqual(MAX_LINES);
  expect(lines.length).toBeLessThan(MAX_LINES * 1.1);
});

test("of an endless line, the beginning stays", () => {
  const [block] = addLines(EMPTY, ["x".repeat(1_000_000), "next"]).blocks;
  expect(block?.lines[0]?.slice(9_999)).toBe("x… (990000 more characters)");
  expect(block?.lines[1]).toBe("next");
});

test("colours hold until the program ends them, and other codes for a terminal are left out", () => {
  const lines = [
    "\u001B[1;31mno",
    "disk\u001B[0m left",
    "1%\r100%\r",
    "\u001B[2K\t[5m] \u001B[38;5;31mx",
  ];
  expect(partsOf(lines)).toEqual([
    { text: "no\n", ink: "red bold" },
    { text: "disk", ink: "red bold" },
    { text: " left\n", ink: "" },
    { text: "100%\n", ink: "" },
    { text: "\t[5m] ", ink: "" },
    { text: "x\n", ink: "" },
  ]);
});

test("a program that changes the colour all the time gets no colours in the end", () => {
  const parts = partsOf(numbers(1, 200).map((line) => `\u001B[31m${line}\u001B[0m`.repeat(300)));
  expect(parts.length).toBeLessThan(3_000);
  expect(parts.at(-1)).toEqual({ text: `${"200".repeat(300)}\n`, ink: "" });
});

test("only the events of the newest pods are watched", async () => {
  const open = new Set<string>();
  let onEvent: WatchRequest<Pod>["onEvent"] | undefined;
  const client = aClient({
    watch: (_: unknown, { fieldSelector: name, signal, ...request }: WatchRequest<Pod>) => {
      if (name === undefined) onEvent = request.onEvent;
      else open.add(name);
      signal?.addEventListener("abort", () => open.delete(name ?? ""));
      request.onEvent(ALL_SENT as WatchEvent<Pod>);
      return new Promise(() => {});
    },
  });
  const watched = watchJob(client, "team", "load-1");
  await until("the pods are watched", () => onEvent);
  for (const i of numbers(10, 30)) {
    const metadata = { name: `load-1-${i}`, namespace: "team", uid: i, resourceVersion: i };
    const object = { metadata: { ...metadata, creationTimestamp: at(NOON + Number(i) * MINUTE) } };
    onEvent?.({ type: "ADDED", object: object as Pod });
    await until(`pod ${i} is watched`, () => open.has(`involvedObject.name=load-1-${i}`));
  }
  expect(open.size).toBe(6);
  watched.close();
  expect(open.size).toBe(0);
});

const failed = { terminated: { exitCode: 1 } };
const running = { running: {} };

function podOf(name: string, containerStatuses: object[]): Pod {
  const initContainerStatuses = [{ name: "prepare", state: { terminated: { exitCode: 0 } } }];
  return { metadata: { name }, status: { initContainerStatuses, containerStatuses } } as Pod;
}

test("a container that starts again has a log before and after", () => {
  const of = (container: object) =>
    sourcesIn(podOf("x", [{ name: "main", ...container }]))
      .slice(1)
      .map((source) => [idOf(source), source.isPrevious]);
  expect(of({ state: failed, restartCount: 0 })).toEqual([["x/main/0", false]]);
  const waiting = { state: { waiting: {} }, lastState: failed, restartCount: 0 };
  expect(of(waiting)).toEqual([["x/main/0", false]]);
  expect(of({ state: running, lastState: failed, restartCount: 1 })).toEqual([
    ["x/main/0", true],
    ["x/main/1", false],
  ]);
});

test.each([
  [
    "the main container",
    [
      { name: "a", state: running },
      { name: "main", state: running },
    ],
    "main",
  ],
  [
    "the one that failed",
    [
      { name: "a", state: failed },
      { name: "main", state: running },
    ],
    "a",
  ],
  ["one that prepares the others", [{ name: "main", state: { waiting: {} } }], "prepare"],
])("the page shows the log of the newest pod, and there that of %s", (_, containers, name) => {
  const pods = [podOf("old", [{ name: "main", state: failed }]), podOf("new", containers)];
  const { pod, container } = firstShown(pods.flatMap(sourcesIn), "main") ?? {};
  expect([pod, container]).toEqual(["new", name]);
});

const runOf = (fields: Partial<Run>): Run => ({
  tick: NOON,
  state: "Succeeded",
  reason: "",
  replica: "",
  ...fields,
});

test("a run says how long it takes, and how long runs usually take", () => {
  const past = [1, 35, 36, 37, 38, 39, 38, 37, 36, 40, 300].map((minutes, i) =>
    runOf({ tick: NOON - (20 - i) * MINUTE, seconds: minutes * 60 }),
  );
  const say = (run: Partial<Run>, after = 0) => durationText(runOf(run), past, NOON + after);
  expect(say({ seconds: 42 * 60 })).toBe("It took 42 min, usually 35 to 40 min.");
  const short = [109, 130].map((seconds) => runOf({ tick: 0, seconds }));
  expect(durationText(runOf({ seconds: 5 }), short, NOON)).toBe("It took 5 s, usually 2 min.");
  const active = { state: "Running" } as const;
  const text = "It has run for 30 min, usually 35 to 40 min. It will probably end in 7 min.";
  expect(say(active, 30 * MINUTE)).toBe(text);
  expect(say(active, 50 * MINUTE)).toMatch("This is longer than usual.");
  expect(say({ state: "Missed" })).toBeUndefined();
  expect(say({ seconds: 5, tick: 0 })).toBeUndefined();
});
