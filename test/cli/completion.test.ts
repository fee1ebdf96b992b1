/** The TAB key: what is offered, and that bash offers it. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { call } from "../../tools/lab/call.ts";
import { runShell } from "./shell.ts";

/** Without explanations. */
async function offers(...words: string[]): Promise<string[]> {
  const { out } = await call(["__complete", ...words]);
  const lines = out.trimEnd().split("\n");
  expect(lines.at(-1)).toMatch(/^:[04]$/);
  return lines.map((line) => line.split("\t")[0] ?? "");
}

describe("completion offers", () => {
  test.each([
    [["su"], ["suspend", ":4"]],
    [["fl"], ["fleet", ":4"]],
    [
      ["fleet", "d"],
      ["drain", ":4"],
    ],
    [
      ["fleet", "drain", "--lo"],
      ["--lost", ":4"],
    ],
    [["fleet", "nonsense", ""], [":4"]],
    [
      ["completion", ""],
      ["bash", "zsh", "fish", ":4"],
    ],
    [
      ["next", "--dst-policy", "Ru"],
      ["RunOnce", ":4"],
    ],
    [
      ["next", "--dst-policy=Ru"],
      ["--dst-policy=RunOnce", ":4"],
    ],
    // As bash splits it.
    [
      ["next", "--dst-policy", "=", "Ru"],
      ["RunOnce", ":4"],
    ],
    [
      ["next", "--dst-policy", "="],
      ["RunOnce", "WallClock", "Kubernetes", ":4"],
    ],
    [
      ["next", "--time-zone", "Europe/Berl"],
      ["Europe/Berlin", ":4"],
    ],
    [
      ["check", "--lock-back"],
      ["--lock-backend", ":4"],
    ],
    [
      ["check", "--lock-backend", "k"],
      ["kubernetes", ":4"],
    ],
    [["lint", "a.y"], [":0"]],
    [["convert", "-f", ""], [":0"]],
    [["nonsense", ""], [":4"]],
  ])("for %j %j", async (words, want) => {
    expect(await offers(...words)).toEqual(want);
  });

  test("each flag once", async () => {
    expect(await offers("list", "-A", "--")).not.toContain("--all-namespaces");
    expect(await offers("list", "--")).toContain("--all-namespaces");
  });
});

describe("with a cluster", () => {
  const asked: string[] = [];
  const server = createServer((request, response) => {
    asked.push(request.url ?? "");
    const name = request.url?.startsWith("/api/v1/namespaces") ? "team" : "report";
    const items = [{ metadata: { name, namespace: "team", uid: "1" } }];
    const kind = "PartialObjectMetadataList";
    response.setHeader("content-type", "application/json");
    response.end(
      JSON.stringify({
        kind,
        apiVersion: "meta.k8s.io/v1",
        metadata: { resourceVersion: "1" },
        items,
      }),
    );
  });
  const dir = mkdtempSync(join(tmpdir(), "lockedcron-completion-"));
  const kubeconfig = join(dir, "kubeconfig");
  beforeAll(async () => {
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const { port } = server.address() as AddressInfo;
    const config = {
      clusters: [
        {
          name: "c",
          cluster: { server: `http://127.0.0.1:${port}`, "insecure-skip-tls-verify": true },
        },
      ],
      users: [{ name: "u", user: {} }],
      contexts: [{ name: "here", context: { cluster: "c", user: "u", namespace: "other" } }],
      "current-context": "here",
    };
    writeFileSync(kubeconfig, JSON.stringify(config));
  });
  afterAll(() => {
    server.close();
    rmSync(dir, { recursive: true });
  });

  test("completion offers namespaces, names and contexts", async () => {
    const here = ["--kubeconfig", kubeconfig];
    expect(await offers("list", ...here, "--namespace", "")).toEqual(["team", ":4"]);
    expect(await offers("status", ...here, "--context", "")).toEqual(["here", ":4"]);
    expect(await offers("status", ...here, "-n", "team", "re")).toEqual(["report", ":4"]);
    expect(asked.at(-1)).toContain("/namespaces/team/lockedcronjobs");
    // One name is all that it takes; suspend takes more, but not the same twice.
    expect(await offers("status", ...here, "report", "")).toEqual([":4"]);
    expect(await offers("suspend", ...here, "other", "")).toEqual(["report", ":4"]);
    expect(await offers("suspend", ...here, "report", "")).toEqual([":4"]);
  });

  test("without one it offers nothing, and says nothing", async () => {
    expect(await call(["__complete", "status", "--kubeconfig=/nowhere/config", ""])).toEqual({
      code: 0,
      out: ":4\n",
      error: "",
    });
  });
});

test("bash completes", async () => {
  const script = [
    "source <(lockedcron completion bash)",
    "complete -p lockedcron",
    'COMP_WORDS=(lockedcron next --dst-policy = Ru) COMP_CWORD=4; _lockedcron; echo "${COMPREPLY[@]}"',
    'touch "a b.yaml"; COMP_WORDS=(lockedcron lint a) COMP_CWORD=2; _lockedcron; echo "${COMPREPLY[@]}"',
  ];
  expect(await runShell("bash", "--norc", "-c", script.join("\n"))).toBe(
    "complete -F _lockedcron lockedcron\nRunOnce\na b.yaml\n",
  );
});
