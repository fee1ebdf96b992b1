/** `make setup-all` puts the module k8s.io/kubernetes into the cache of Go. */
import { readFile } from "node:fs/promises";
import { expect, test } from "vitest";
import { EXTRACT, extractFromModule } from "../../tools/crd/source.ts";

test("the extract of the OpenAPI document is that of the Go module", async () => {
  expect(extractFromModule()).toEqual({ text: await readFile(EXTRACT, "utf8") });
});
