/** kubectl reads back each text of the YAML that we write. */
import * as fc from "fast-check";
import { expect, inject, test } from "vitest";
import { yamlOf } from "../../src/client/yaml/write.ts";
import { openCluster } from "../../tools/cluster/cluster.ts";

/** What has a meaning in some YAML. */
const PIECES = [
  ..."0 1 7 8 0x 0X 0o 0O 0b 0B 1F e E _ . + - : , # ~ = << ! & * ? | > % @ ` ' \" \\ [ ] { } a".split(
    " ",
  ),
  ..."y N yes Off TRUE null .inf .NaN --- ... 2027-01-01 T10:00:00Z 1:30 é 🥚".split(" "),
  ..." |  |\n|\n|\r|\t|: | #|- ".split("|"),
  ...[0, 0x1b, 0x7f, 0x85, 0xa0, 0x200b, 0x2028, 0x2029, 0x202b, 0xfeff, 0xfffd, 0xffff].map(
    (code) => String.fromCharCode(code),
  ),
];

const textOf = (most: number) =>
  fc.array(fc.constantFrom(...PIECES), { maxLength: most }).map((pieces) => pieces.join(""));

test.each([1, 2, 3, 4, 5])("as a value, an item and a key, seed %d", async (seed) => {
  const { kubectl } = await openCluster(inject("cluster").name);
  const texts = await fc.sample(fc.oneof(textOf(2), textOf(4), textOf(40)), {
    seed,
    numRuns: 5_000,
  });
  const spec = [...PIECES, ...texts].map((text) => ({
    value: text,
    list: [text],
    map: { [text]: 1 },
  }));
  const object = { apiVersion: "example.com/v1", kind: "Texts", metadata: { name: "a" }, spec };
  for (const indentSeq of [true, false]) {
    const stdin = yamlOf(object, { indentSeq });
    const read = JSON.parse(await kubectl("label --local -f - a=b -o json".split(" "), { stdin }));
    expect(
      spec.filter(
        (one, i) =>
          JSON.stringify(one) !==
          JSON.stringify({
            value: read.spec[i].value,
            list: read.spec[i].list,
            map: read.spec[i].map,
          }),
      ),
    ).toEqual([]);
  }
});
