import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { call } from "../../tools/lab/call.ts";
import { startFakeApi } from "../kube/fake-api.ts";

test("check names each custom resource that the cluster lacks", async () => {
  const resources = ["lockedcronjobs", "ledgers", "mutexes"].map((name) => ({ name }));
  await using api = await startFakeApi((_request, response) =>
    response.end(JSON.stringify({ resources, metadata: { resourceVersion: "1" }, items: [] })),
  );
  using dir = mkdtempDisposableSync(join(tmpdir(), "lockedcron-check-"));
  const kubeconfig = join(dir.path, "config");
  writeFileSync(kubeconfig, api.config().exportConfig());
  const { code, error } = await call([
    "check",
    "--lock-backend=kubernetes",
    "--kubeconfig",
    kubeconfig,
  ]);
  expect(code).toBe(1);
  expect(error).toContain(
    `lacks the custom resources histories, takeovers. Upgrade the chart, or run: kubectl apply -f crds/ --kubeconfig ${kubeconfig}`,
  );
});
