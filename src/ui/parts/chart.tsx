import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type Plot from "uplot";
import { offsetsOf } from "../../client/time/readable.ts";
import { STEPS, timeLabels } from "./axis.ts";
import { zonedTimeText } from "./time.tsx";

export interface Line {
  readonly name: string;
  /** Of a colour in page.css, such as `--work`. */
  readonly colour: string;
  /** Points without a line between them. */
  readonly isPoints?: boolean;
  /** How the legend and the axis show a value, which is then in seconds. */
  readonly text?: (value: number) => string;
}

interface ChartProps {
  /** What it shows, for people who cannot see it. */
  readonly label: string;
  /** Seconds since the epoch, then the values of each line. */
  readonly data: Plot.AlignedData;
  readonly lines: readonly Line[];
  readonly timeZone: string;
}

const HEIGHT = 200;

/** Values over time. */
export function Chart({ label, data, lines, timeZone }: ChartProps) {
  const place = useRef<HTMLDivElement>(null);
  const [library, setLibrary] = useState<{ default: typeof Plot }>();
  // uPlot uses Intl as soon as it is loaded, which would delay the first view of each page.
  useLayoutEffect(() => void import("uplot").then(setLibrary), []);
  useLayoutEffect(() => {
    const element = place.current;
    if (element === null || library === undefined) return;
    const dark = matchMedia("(prefers-color-scheme: dark)");
    let plot: Plot | undefined;
    const draw = (): void => {
      plot?.destroy();
      plot = new library.default(optionsOf(element, lines, timeZone), data, element);
    };
    const observer = new ResizeObserver(() =>
      plot?.setSize({ width: element.clientWidth, height: HEIGHT }),
    );
    draw();
    observer.observe(element);
    dark.addEventListener("change", draw);
    return () => {
      dark.removeEventListener("change", draw);
      observer.disconnect();
      plot?.destroy();
    };
  }, [library, data, lines, timeZone]);
  return <div ref={place} role="img" aria-label={label} />;
}

function optionsOf(element: HTMLElement, lines: readonly Line[], timeZone: string): Plot.Options {
  /** A canvas does not know the variables of the page, nor light-dark(). */
  const probe = element.appendChild(document.createElement("i"));
  const colourOf = (name: string): string => {
    probe.style.color = `var(${name})`;
    return getComputedStyle(probe).color;
  };
  const axis = { stroke: colourOf("--quiet"), grid: { stroke: colourOf("--line"), width: 1 } };
  const text = lines[0]?.text;
  const options: Plot.Options = {
    width: element.clientWidth,
    height: HEIGHT,
    // From zero, so that a chart shows by how much a value has grown.
    scales: { y: { range: (_, _min, max) => [0, max * 1.1 || 1] } },
    axes: [
      {
        ...axis,
        incrs: STEPS,
        space: 70,
        values: (_, marks, _axis, _space, step) => timeLabels(marks, step, offsetsOf(timeZone)),
      },
      {
        ...axis,
        ...(text !== undefined && {
          size: 80,
          incrs: STEPS,
          values: (_, marks) => marks.map(text),
        }),
      },
    ],
    series: [
      {
        label: "Time",
        value: (_, at) => (at === null ? "–" : zonedTimeText(1_000 * at, timeZone)),
      },
      ...lines.map(({ name, colour, isPoints, text }): Plot.Series => ({
        label: name,
        stroke: colourOf(colour),
        points: { show: isPoints === true, size: 6, fill: colourOf(colour) },
        ...(isPoints === true && { paths: () => null }),
        ...(text !== undefined && { value: (_, value) => (value === null ? "–" : text(value)) }),
      })),
    ],
  };
  probe.remove();
  return options;
}
