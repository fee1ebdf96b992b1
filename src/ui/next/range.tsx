import { setQuery } from "../address.ts";
import { utc, type OffsetAt } from "../parts/clock.ts";
import type { Period } from "./period.ts";
import { endsOn, type Ends } from "./window.ts";

interface RangeProps {
  /** In UTC. */
  readonly ends: Ends;
  readonly clock: OffsetAt;
  readonly period: Period;
  /** What runs in the range; undefined without a range. */
  readonly children: string | undefined;
}

/** For people who plan a maintenance window. It also chooses on which clock all times are. */
export function Range({ ends, clock, period, children }: RangeProps) {
  const isUtc = clock === utc;
  const shown = endsOn(clock, ends, utc, period);
  const input = (name: keyof Ends) => (
    <input
      type="time"
      value={shown[name]}
      onChange={({ currentTarget: { value } }) =>
        setQuery(endsOn(utc, { ...shown, [name]: value }, clock, period))
      }
    />
  );
  return (
    <div class="filters range">
      <label>What runs from {input("from")}</label>
      <label>to {input("to")}</label>
      {children !== undefined && (
        <>
          <button type="button" onClick={() => setQuery({ from: "", to: "" })}>
            Clear
          </button>
          <strong role="status">{children}</strong>
        </>
      )}
      <button
        type="button"
        aria-pressed={isUtc}
        onClick={() => setQuery({ clock: isUtc ? "" : "utc" })}
      >
        Times in UTC
      </button>
    </div>
  );
}
