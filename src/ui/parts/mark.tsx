import type { State } from "../runs/runs.ts";

/** The sign of a state, as in page.css. */
export const Mark = ({
  state,
}: {
  state: State | "Done" | "Confirmed" | "Repeated" | "Unknown";
}) => <i class={`mark ${state}`} aria-hidden="true" />;
