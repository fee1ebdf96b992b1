import { useMemo } from "preact/hooks";
import { duration } from "../../base/text.ts";
import { Chart, type Line } from "../parts/chart.tsx";
import { durationsOf } from "./durations.ts";

export function DurationChart({ lines, timeZone }: { lines: readonly string[]; timeZone: string }) {
  const found = useMemo(() => durationsOf(lines), [lines]);
  const chart = useMemo(() => linesIn(found?.unit ?? ""), [found?.unit]);
  if (found === undefined) return null;
  const { data, usual, longest } = found;
  const words = [
    ...(usual === undefined ? [] : [`Usually ${duration(1_000 * usual)}`]),
    `${usual === undefined ? "At" : "at"} most ${duration(1_000 * longest)}`,
  ].join(", ");
  return (
    <section>
      <h2>How long runs take</h2>
      <p>{words}.</p>
      {data[0].length > 1 && (
        <Chart
          label={`How long each run took. ${words}.`}
          data={data}
          lines={chart}
          timeZone={timeZone}
        />
      )}
    </section>
  );
}

function linesIn(unit: string): Line[] {
  const text = (value: number): string => `${Math.round(10 * value) / 10} ${unit}`;
  return [
    { name: "Succeeded", colour: "--well", isPoints: true, text },
    { name: "Failed or stopped", colour: "--wrong", isPoints: true, text },
    { name: "Usual", colour: "--quiet", text },
  ];
}
