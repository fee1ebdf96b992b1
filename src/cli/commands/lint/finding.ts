/** One line of `lockedcron lint`. */
import type { Problem } from "../../manifests/input.ts";

export interface Finding {
  line: number;
  /** A note finds no fault. It says what the manifest means. */
  severity: "error" | "warning" | "hint" | "note";
  text: string;
}

export interface PlacedFinding extends Problem, Pick<Finding, "severity"> {
  /** `next -f` also prints this hint or note, because a cluster may have other times than it shows. */
  affectsTimes?: true;
}

export const placed = (file: string, findings: readonly Finding[]): PlacedFinding[] =>
  findings.map(({ line, severity, text }) => ({
    place: `${file}:${line}`,
    severity,
    message: text,
  }));

export const findingText = ({ place, severity, message }: PlacedFinding): string =>
  `${place}: ${severity}: ${message}\n`;
