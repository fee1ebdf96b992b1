/** Where the bytes of a person's file become text. */
import { legacyHookDecode } from "@exodus/bytes/encoding-lite.js";

/**
 * A byte order mark names the encoding, as for kubectl, and is no part of the text. Bytes that do not fit become U+FFFD. For the
 * encodings of East Asia, the caller imports `@exodus/bytes/encoding.js`, whose tables the operator does not need.
 *
 * @param encoding of a file without a mark; the default is UTF-8
 * @throws RangeError if there is no such encoding
 */
export const textOf = (bytes: Uint8Array, encoding?: string): string =>
  legacyHookDecode(bytes, encoding);
