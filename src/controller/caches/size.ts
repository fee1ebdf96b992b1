/** The size of a job. The API server decodes, stores and sends all of it for each call, and each replica's watch parses it again. */
import type { KubeObject } from "../../api/types.ts";
import type { Provided } from "../../domain/job/provider.ts";
import { templateLength } from "./templates.ts";

/** Characters of JSON. Below it, the size adds little to what each call costs anyway. */
const LARGE = 32_768;

interface Sized {
  largeSize?: number;
}

/**
 * For the kept copy of an object.
 * @param metadata as the API server has sent it
 * @param spec packed
 */
export function sizeFacts(metadata: object, spec: object): Sized {
  const size = lengthOf([metadata, spec]) + templateLength(spec);
  return size > LARGE ? { largeSize: size } : {};
}

/** Of a kept object, with the one that has its template. 0: neither is large. */
export function largeSizeOf(
  object: (KubeObject & Sized & Pick<Provided, "provider">) | undefined,
): number {
  return object === undefined ? 0 : (object.largeSize ?? 0) + largeSizeOf(object.provider?.object);
}

/** Quotes and separators. */
const SYNTAX = 4;

/** About that of its JSON, without a copy of its texts. No recursion, because a user chooses the depth of managedFields. */
function lengthOf(root: object): number {
  const open = [root];
  let length = 0;
  for (let object = open.pop(); object !== undefined; object = open.pop()) {
    // Object.entries would allocate several times the object's size, at each write of a status.
    for (const name in object) {
      if (!Object.hasOwn(object, name)) continue;
      const value = (object as Record<string, unknown>)[name];
      length += name.length + SYNTAX + (typeof value === "string" ? value.length : 0);
      if (typeof value === "object" && value !== null) open.push(value);
    }
  }
  return length;
}
