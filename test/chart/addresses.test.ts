/** Where the operator's image comes from: never from a name that a stranger could register. */
import { cpSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, inject, it } from "vitest";
import { addressesOf } from "../../tools/package/addresses.ts";
import { copyChart } from "../../tools/package/chart.ts";
import { variants } from "../../tools/ci/scope.ts";
import { itInAll } from "../harness/long.ts";
import { run } from "../../tools/cluster/run.ts";
import { openHelm, render } from "../../tools/chart/helm.ts";
import { PLACEHOLDER_IMAGE, STATIC_MANIFEST } from "../../tools/chart/static.ts";

const folder = () => mkdtempDisposableSync(join(tmpdir(), "lockedcron-addresses-"));

/** Those of the operator, without their tag. */
const imagesIn = (text: string) => [...new Set(text.match(/(?<= image: )\S+cron(?=:)/g))];

const IMAGES: [object, string][] = [
  [{}, "localhost/lockedcron/lockedcron"],
  [{ repository: "example/cron" }, "ghcr.io/example/cron"],
  [{ registry: "example.com" }, "example.com/lockedcron/lockedcron"],
  [{ repository: "example.com/team/cron" }, "example.com/team/cron"],
  [{ repository: "registry:5000/cron" }, "registry:5000/cron"],
  [{ repository: "localhost/cron" }, "localhost/cron"],
  [{ registry: "example.com", repository: "example.com/cron" }, "example.com/cron"],
  [
    { registry: "mirror.example", repository: "example.com/cron" },
    "mirror.example/example.com/cron",
  ],
];

it.each(variants(IMAGES, (_, i) => i === 0 || i === 3))(
  "the chart of a clone with the image %j runs %s",
  async (image, name) => {
    expect(imagesIn(await render(await openHelm(), { image }))).toEqual([name]);
  },
);

it("the chart of a release has the image and the runbooks of its repository", async () => {
  using dir = folder();
  await copyChart(dir.path, addressesOf("1.2.3", { RELEASE_REPOSITORY: "Example/cron" }));
  const helm = await openHelm();
  const text = await helm(["template", dir.path, "--set=monitoring.prometheusRule.enabled=true"]);
  expect(imagesIn(text)).toEqual(["ghcr.io/example/cron"]);
  expect(new Set(text.match(/(?<=runbook_url: )[^#]+/g))).toEqual(
    new Set(["https://github.com/Example/cron/blob/v1.2.3/docs/on-call.md"]),
  );
});

it.each(variants(["example.com/cron:1.2", "https://example.com/cron"], (_, i) => i === 0))(
  "the repository %s is refused",
  async (repository) => {
    await expect(render(await openHelm(), { image: { repository } })).rejects.toThrow(
      `"${repository}" has a scheme or a tag`,
    );
  },
);

itInAll("the images of Redis may begin with a host, too", async () => {
  const redis = {
    image: { repository: "example.com/valkey" },
    exporter: { enabled: true, image: { repository: "example.com/exporter" } },
  };
  const text = await render(await openHelm(), { redis });
  expect(new Set(text.match(/(?<= image: )\S*example.com\S+(?=:)/g))).toEqual(
    new Set(["example.com/valkey", "example.com/exporter"]),
  );
});

itInAll("the chart of a clone has a runbook_url only when it is given an address", async () => {
  const urlsWith = async (runbookUrl: string) => {
    const monitoring = { prometheusRule: { enabled: true, runbookUrl } };
    return new Set(
      (await render(await openHelm(), { monitoring })).match(/(?<=runbook_url: )[^#]+/g),
    );
  };
  expect(await urlsWith("")).toEqual(new Set());
  expect(await urlsWith("https://example.com/on-call")).toEqual(
    new Set(["https://example.com/on-call"]),
  );
});

it("a repository that is no OWNER/NAME is refused", () => {
  expect(() => addressesOf("1", { RELEASE_REPOSITORY: "https://example.com/a" })).toThrow(
    "RELEASE_REPOSITORY=https://example.com/a: write the repository on GitHub as OWNER/NAME",
  );
});

it.each([
  ["this version", PLACEHOLDER_IMAGE],
  ["an earlier version", PLACEHOLDER_IMAGE.replace(":", ".")],
])("a kustomization for %s replaces the image of deploy/install", async (_, name) => {
  using dir = folder();
  cpSync(dirname(STATIC_MANIFEST), join(dir.path, "base"), { recursive: true });
  const own = { resources: ["base"], images: [{ name, newName: "example.com/cron" }] };
  writeFileSync(join(dir.path, "kustomization.yaml"), JSON.stringify(own));
  const text = await run(inject("cluster").kubectlPath, ["kustomize", dir.path]);
  expect(imagesIn(text)).toEqual(["example.com/cron"]);
});
