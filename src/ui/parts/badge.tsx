import type { Headline } from "../../client/view/headline.ts";
import { Mark } from "./mark.tsx";

export type Tone = Headline["tone"] | "Unknown";

const MARKS = {
  Problem: "Failed",
  Running: "Running",
  Waiting: "Waiting",
  Idle: "Skipped",
  Healthy: "Done",
  Unknown: "Unknown",
} as const;

/** The state of a job. */
export const Badge = ({ tone, title }: { tone: Tone; title: string }) => (
  <span class="badge" data-tone={tone}>
    <Mark state={MARKS[tone]} />
    {title}
  </span>
);
