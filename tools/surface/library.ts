/** What programs import, and what npm installs. */
import about from "../../package.json" with { type: "json" };
import { entry } from "./entry.ts";
import type { Types } from "./types.ts";

const MODULES: Readonly<Record<string, string>> = {
  "lockedcron-lock": "src/lock/index.ts",
  "lockedcron/lock": "src/lock/compat/index.ts",
};

export function libraryEntries(types: Types): string[] {
  const { bin, engines, exports } = about;
  return [
    entry("package.json node", engines.node),
    ...Object.keys(bin).map((name) => `package.json bin ${name}`),
    ...Object.keys(exports).map((name) => `package.json exports ${name}`),
    ...Object.entries(MODULES).flatMap(([module, file]) => types.ofModule(module, file)),
  ];
}
