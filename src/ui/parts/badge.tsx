import type { Headline } from "../../client/view/headline.ts";
import { Mark } from "./mark.tsx";
const MARKS = {
  Problem: "Failed",
  Running: "Running",
  Waiting: "Waiting",
  Idle: "Skipped",
  Healthy: "Done",
} as const;

/** The state of a job. */
export const Badge = ({ tone, title }: Pick<Headline, "tone" | "title">) => (
  <span class="badge" data-tone={tone}>
    <Mark state={MARKS[tone]} />
    {title}
  </span>
);
