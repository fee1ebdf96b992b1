import * as v from "valibot";
import { expect, it } from "vitest";
import {
  closedObject,
  number,
  openObject,
  problemIn,
  text,
} from "../../src/domain/formats/schema.ts";

interface Sample {
  kind: "a" | "b";
  n?: number;
}

const kind = v.picklist(["a", "b"]);
const n = v.optional(number);

it("an unknown field fits an open object, and is named by a closed one", () => {
  const value = [{ kind: "a", later: 1 }];
  const schemas = [openObject<Sample>()({ kind, n }), closedObject<Sample>()({ kind, n })];
  expect(schemas.map((schema) => problemIn(v.array(schema), value, "list"))).toEqual([
    undefined,
    'list[0] has the unknown field "later"',
  ]);
});

// The type check fails when one of these compiles.
const sample = openObject<Sample>();
// @ts-expect-error an optional field has no schema
sample({ kind });
// @ts-expect-error the type has no such field
sample({ kind, n, other: text });
// @ts-expect-error an optional field is required
sample({ kind, n: number });
// @ts-expect-error a required field is optional
sample({ kind: v.optional(kind), n });
// @ts-expect-error a value of the type is refused
sample({ kind: v.picklist(["a"]), n });
// @ts-expect-error a value outside of the type fits
sample({ kind: text, n });
