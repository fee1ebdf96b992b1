/** Passwords are made once, and replaced in steps between which both sides can read. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { CHART } from "../../tools/chart/helm.ts";
import { runCli } from "../../src/cli/dispatch/run.ts";
import type { Secret } from "../../src/cli/cluster/secret.ts";
import { useSecrets } from "./secrets.ts";

const { where, emptySecret, secretOf, patchSecret } = useSecrets("credentials");

/** Runs the command; `onStep` is called with the data that each step has left. */
async function run(
  name: string,
  argv: readonly string[],
  onStep: (data: Secret["data"], text: string) => unknown = () => {},
) {
  let out = "";
  let error = "";
  const code = await runCli(["redis-password", ...where(), `--secret=${name}`, ...argv], {
    stdin: (async function* () {})(),
    async out(text) {
      out += text;
      await onStep((await secretOf(name)).data, text);
      return true;
    },
    error(text) {
      error += text;
    },
    now: Date.now,
    env: {},
  });
  return { code, out, error };
}

const decoded = (text = ""): string => Buffer.from(text, "base64").toString();

test("a key that is missing gets 256 random bits, one that is there stays", async () => {
  await emptySecret("fill");
  expect(await run("fill", [])).toEqual({ code: 0, out: "passwords created\n", error: "" });
  const first = (await secretOf("fill")).data;
  expect(decoded(first?.["password"])).toMatch(/^[\w-]{43}$/);
  const again = await run("fill", ["--keys=password,exporter-password"]);
  expect(again.out).toBe("passwords created\n");
  const second = (await secretOf("fill")).data;
  expect(second?.["password"]).toBe(first?.["password"]);
  expect(second?.["exporter-password"]).not.toBe(first?.["password"]);
  const third = await run("fill", ["--keys=password,exporter-password"]);
  expect(third.out).toBe("all passwords exist already\n");
  expect((await secretOf("fill")).data).toEqual(second);
});

test("two at once make one password", async () => {
  await emptySecret("race");
  const both = await Promise.all([run("race", []), run("race", [])]);
  expect(both.map(({ code }) => code)).toEqual([0, 0]);
  const made = (await secretOf("race")).data;
  await run("race", []);
  expect((await secretOf("race")).data).toEqual(made);
});

test("a rotation announces, replaces and forgets, once for each word", async () => {
  await emptySecret("rotate");
  await run("rotate", []);
  const old = (await secretOf("rotate")).data?.["password"];
  const steps: Secret["data"][] = [];
  const argv = ["--rotation=one", "--settle-seconds=0"];
  const { code, out } = await run("rotate", argv, (data) => steps.push(data));
  expect(code).toBe(0);
  expect(out.split("\n")).toEqual([
    "all passwords exist already",
    "passwords announced",
    "passwords replaced",
    "passwords done",
    'rotation "one" is complete',
    "",
  ]);
  const [, announced, replaced, done] = steps;
  const next = announced?.["next-password"];
  expect(next).not.toBe(old);
  expect(announced).toEqual({ password: old, "next-password": next });
  expect(replaced).toEqual({ password: next, "previous-password": old });
  expect(done).toEqual({ password: next });

  await run("rotate", argv);
  expect((await secretOf("rotate")).data).toEqual({ password: next });
  await run("rotate", ["--rotation=two", "--settle-seconds=0"]);
  expect((await secretOf("rotate")).data?.["password"]).not.toBe(next);
});

test("a first installation keeps its new passwords, also when its Job runs again", async () => {
  await emptySecret("first");
  const argv = ["--rotation=one", "--settle-seconds=0"];
  expect((await run("first", argv)).out).toBe('passwords created\nrotation "one" is complete\n');
  const { data } = await secretOf("first");
  await run("first", argv);
  expect((await secretOf("first")).data).toEqual(data);
});

test("a rotation keeps a password that it has just created, and replaces the others", async () => {
  await emptySecret("added");
  await run("added", []);
  const steps: Secret["data"][] = [];
  const argv = ["--keys=password,exporter-password", "--rotation=one", "--settle-seconds=0"];
  await run("added", argv, (data) => steps.push(data));
  const [first, last] = [steps[0], steps.at(-1)];
  expect(last?.["password"]).not.toBe(first?.["password"]);
  expect(last?.["exporter-password"]).toBe(first?.["exporter-password"]);
});

const encoded = (text: string): string => Buffer.from(text).toString("base64");

/** A Secret whose rotation "one" has stopped after a step. */
async function interrupted(name: string, step: string, other: string): Promise<void> {
  await emptySecret(name);
  const annotations = {
    "lockedcron.io/redis-password-rotation": "one",
    "lockedcron.io/redis-password-step": step,
  };
  const data = { password: encoded("current"), [other]: encoded("other") };
  await patchSecret(name, { metadata: { annotations }, data });
}

test("a rotation that was interrupted continues where it stopped", async () => {
  await interrupted("resume", "announced", "next-password");
  await run("resume", ["--rotation=one", "--settle-seconds=0"]);
  expect((await secretOf("resume")).data).toEqual({ password: encoded("other") });
});

test.each([
  ["announced", "next-password", {}],
  ["replaced", "previous-password", { "previous-password": encoded("other") }],
])(
  "a new rotation waits only twice after one that stopped at %s, and keeps what clients may use",
  async (step, other, kept) => {
    await interrupted(step, step, other);
    const steps: Secret["data"][] = [];
    await run(step, ["--rotation=two", "--settle-seconds=0"], (data) => steps.push(data));
    const next = steps[1]?.["next-password"];
    expect(decoded(next)).toMatch(/^[\w-]{43}$/);
    expect(steps.slice(1, -1)).toEqual([
      { password: encoded("current"), "next-password": next, ...kept },
      { password: next, "previous-password": encoded("current") },
      { password: next },
    ]);
  },
);

test("a rotation stops when a newer one has begun", async () => {
  await interrupted("newer", "announced", "next-password");
  const annotations = { "lockedcron.io/redis-password-rotation": "two" };
  const { out } = await run("newer", ["--rotation=one", "--settle-seconds=0"], (_data, text) =>
    text.includes("announced") ? patchSecret("newer", { metadata: { annotations } }) : undefined,
  );
  expect(out).toMatch(/a newer rotation has replaced "one"\n$/);
  expect((await secretOf("newer")).data?.["password"]).toBe(encoded("current"));
});

test("by default, each wait outlasts the kubelet, and both leave a minute of Flux's timeout", () => {
  const values = parse(readFileSync(join(CHART, "values.yaml"), "utf8"));
  const seconds: number = values.redis.auth.rotationStepSeconds;
  // The kubelet syncs a pod every 60 to 90 s, and files/redis/start.sh looks every 5 s.
  expect(seconds).toBeGreaterThan(90 + 5);
  expect(2 * seconds).toBeLessThan(300 - 60);
});

test("a Secret that is not there is one error, exit code 1", async () => {
  const { code, error } = await run("absent", []);
  expect(code).toBe(1);
  expect(error).toMatch(/^lockedcron redis-password: .*"absent" not found/);
});
