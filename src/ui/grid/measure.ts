/** How many runs fit into their column. */
import type { RefObject } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";

/** As in grid.css. */
const CELL_PX = 18;
const MIN_CELLS = 5;

/** @param heading of the column */
export function useCells(heading: RefObject<HTMLElement | null>): number {
  const [cells, setCells] = useState(MIN_CELLS);
  useLayoutEffect(() => {
    const element = heading.current;
    if (element === null) return;
    const measure = (): void =>
      setCells(Math.max(MIN_CELLS, Math.floor(element.clientWidth / CELL_PX)));
    const observer = new ResizeObserver(measure);
    observer.observe(element);
    measure();
    return () => observer.disconnect();
  }, [heading]);
  return cells;
}
