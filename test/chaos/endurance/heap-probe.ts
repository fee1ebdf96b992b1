/** Loaded into a replica by `--import`, with `--expose-gc`: at SIGURG it collects its garbage, and writes its heap to a file, in bytes. */
import { renameSync, writeFileSync } from "node:fs";

const file = process.env["TEST_HEAP_FILE"] ?? "";

process.on("SIGURG", () => {
  // This kind also gives free pages back, so that the resident size does not depend on the last burst.
  gc!({ type: "major", execution: "sync", flavor: "last-resort" });
  writeFileSync(`${file}.new`, String(process.memoryUsage().heapUsed));
  renameSync(`${file}.new`, file);
});
