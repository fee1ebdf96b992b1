import { AsyncLocalStorage } from "node:async_hooks";
import { setReader, type Reader } from "../../client/text/reader.ts";

/** Tests make several calls at once in one process. */
const calls = new AsyncLocalStorage<Reader>();

/** Each command that `work` suggests gets the flags of this reader, and of an enclosing one. */
export function withReader<T>(reader: Reader, work: () => T): T {
  setReader(() => calls.getStore() ?? {});
  return calls.run({ ...calls.getStore(), ...reader }, work);
}
