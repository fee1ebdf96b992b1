import { expect, it } from "vitest";
import { exitOf } from "../../../src/controller/jobs/pods.ts";
import { aClient } from "../../builders/client.ts";
import { at, NOON } from "../../../tools/samples/objects.ts";

/** Containers of a failed pod, as `[name, exit code, seconds after noon]`. */
type Ends = readonly (readonly [name: string, exitCode: number, seconds: number])[];

function aFailedPod(name: string, main: Ends, init: Ends = []) {
  const statusesOf = (ends: Ends) =>
    ends.map(([container, exitCode, seconds]) => ({
      name: container,
      state: { terminated: { exitCode, finishedAt: at(NOON + seconds * 1_000) } },
    }));
  const status = { initContainerStatuses: statusesOf(init), containerStatuses: statusesOf(main) };
  return { metadata: { name }, status };
}

it.each([
  [
    "the container, not the sidecar that is stopped after it",
    [aFailedPod("a", [["main", 1, 3]], [["proxy", 143, 5]])],
    { container: "main", exitCode: 1 },
  ],
  [
    "the init container, not the sidecar that is stopped in the same second",
    [
      aFailedPod(
        "a",
        [],
        [
          ["proxy", 143, 3],
          ["migrate", 2, 3],
        ],
      ),
    ],
    { container: "migrate", exitCode: 2 },
  ],
  [
    "the newest pod, whatever its name",
    [aFailedPod("b", [["main", 2, 9]]), aFailedPod("c", [["main", 1, 3]])],
    { pod: "b", exitCode: 2 },
  ],
])("a Job failed because of %s", async (_, items, exit) => {
  const client = aClient({ list: async () => ({ items, resourceVersion: "1" }) });
  expect(await exitOf(client, "team", "job-1")).toMatchObject(exit);
});
