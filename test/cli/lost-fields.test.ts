import { expect, it } from "vitest";
import { lostOfTemplate } from "../../src/cli/commands/migrate/lost.ts";

const objectWith = (spec: object, metadata: object = {}) =>
  ({ metadata: {}, spec: { jobTemplate: { metadata, spec: { template: { spec } } } } }) as never;

it.each<[string, object, object]>([
  ["hostUsers", { hostUsers: false }, {}],
  ["volumes[0].newKind", { volumes: [{ name: "a", newKind: {} }] }, { volumes: [{ name: "a" }] }],
])("a copy that has lost %s names it", (field, sent, stored) => {
  expect(lostOfTemplate(objectWith(sent), objectWith(stored))).toContain(
    `spec.jobTemplate.spec.template.spec.${field},`,
  );
});

it("defaults, changes of a webhook and metadata without effect are no loss", () => {
  const sent = objectWith(
    { nodeName: "a", affinity: null },
    { name: "a", creationTimestamp: null },
  );
  expect(lostOfTemplate(sent, objectWith({ nodeName: "b", dnsPolicy: "Default" }))).toBeUndefined();
});
