/** What programs import, and what npm installs. */
import about from "../../package.json" with { type: "json" };
import { entry } from "./entry.ts";
import type { Types } from "./types.ts";

export function libraryEntries(types: Types): string[] {
  const { bin, engines } = about;
  return [
    entry("package.json node", engines.node),
    ...Object.keys(bin).map((name) => `package.json bin ${name}`),
    ...types.ofModule("lockedcron-lock", "src/lock/index.ts"),
  ];
}
