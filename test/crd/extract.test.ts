/**
 * The committed schemas of Kubernetes against a real API server. That of the pinned version must give the same files. Where set-up
 * has taken the older one of conda-forge, the files may have more than it publishes.
 */
import { beforeAll, expect, test } from "vitest";
import { fetchPublished, filesOf, type Published } from "../../tools/crd/published.ts";
import {
  EXTRACT,
  originOf,
  readExtract,
  renderExtract,
  type Extract,
} from "../../tools/crd/source.ts";
import { staleness } from "../../tools/generated.ts";
import { onlyMerges, readDefinitions, SCHEMA } from "../../tools/kustomize/schema.ts";

let published: Published;
beforeAll(async () => {
  published = await fetchPublished();
});

const isSameVersion = (): boolean => readExtract().from === originOf(published.version);

/** Without what a later version may change in a field that stays. A field that is called `description` is an object, and stays. */
function lasting(schemas: object): object {
  const text = JSON.stringify(schemas, (key, value: unknown) => {
    const isText = key === "description" && typeof value === "string";
    return isText || (key === "required" && Array.isArray(value)) ? undefined : value;
  });
  return JSON.parse(text) as object;
}

test("the extract has the job template that the API server publishes", () => {
  const { components } = JSON.parse(renderExtract(published.batch, published.version)) as Extract;
  expect(lasting(readExtract().components), "run: make kubernetes-schema").toMatchObject(
    lasting(components),
  );
  if (isSameVersion())
    expect(
      staleness(EXTRACT, filesOf(published)[EXTRACT]!),
      "run: make kubernetes-schema",
    ).toBeUndefined();
});

test("the schema for Kustomize has the lists that the API server merges", () => {
  const kinds = Object.entries(onlyMerges(published.definitions));
  // A later version may have dropped an alpha API.
  const kept = kinds.filter(([name]) => !/\.v\d+alpha\d+\./.test(name));
  expect(kept.map(([name]) => name)).toContain("io.k8s.api.core.v1.PodSpec");
  expect(readDefinitions(), "run: make kubernetes-schema").toMatchObject(
    lasting(Object.fromEntries(kept)),
  );
  if (isSameVersion())
    expect(
      staleness(SCHEMA, filesOf(published)[SCHEMA]!),
      "run: make kubernetes-schema",
    ).toBeUndefined();
});
