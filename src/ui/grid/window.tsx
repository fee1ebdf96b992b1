/** Only the rows that fit on the screen are drawn, so that thousands of jobs scroll as fast as ten. */
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";

/** A row is as high as its texts need. One that was never drawn counts as a plain one. */
const LINE_PX = 56;
/** Beyond the edges of the screen, so that fast scrolling shows no gap. */
const SPARE_ROWS = 5;

/** The heights outlive a view, so that the Back button finds each row where it was. */
const known = { runs: new Map<string, number>(), plans: new Map<string, number>() };

interface WindowProps<T> {
  readonly name: keyof typeof known;
  readonly items: readonly T[];
  readonly keyOf: (item: T) => string;
  /** One element for each item. */
  readonly children: (item: T, index: number) => ComponentChildren;
}

export function Window<T>({ name, items, keyOf, children }: WindowProps<T>) {
  const above = useRef<HTMLDivElement>(null);
  const drawn = useRef<HTMLDivElement>(null);
  const heights = known[name];
  const [[first, last], setRange] = useState([0, Math.ceil(innerHeight / LINE_PX)]);
  const heightOf = (item: T): number => heights.get(keyOf(item)) ?? LINE_PX;
  const shown = items.slice(first, last);

  function measure(): void {
    for (const [i, item] of shown.entries()) {
      const height = drawn.current?.children[i]?.getBoundingClientRect().height;
      if (height !== undefined) heights.set(keyOf(item), height);
    }
    let bottom = above.current?.getBoundingClientRect().top ?? 0;
    const bottoms = items.map((item) => (bottom += heightOf(item)));
    const from = Math.max(0, bottoms.findLastIndex((y) => y < 0) - SPARE_ROWS);
    const to = bottoms.findLastIndex((y) => y < innerHeight) + 1 + SPARE_ROWS;
    if (from !== first || to !== last) setRange([from, to]);
  }
  useLayoutEffect(measure, [items]);
  useLayoutEffect(() => {
    // Also when not the page scrolls, but a part of it that we are in.
    addEventListener("scroll", measure, { passive: true, capture: true });
    addEventListener("resize", measure);
    return () => {
      removeEventListener("scroll", measure, { capture: true });
      removeEventListener("resize", measure);
    };
  });

  const roomFor = (left: readonly T[]) => ({
    height: `${left.reduce((sum, item) => sum + heightOf(item), 0)}px`,
  });
  return (
    <>
      <div ref={above} class="left-out" style={roomFor(items.slice(0, first))} />
      <div ref={drawn} role="rowgroup">
        {shown.map((item, i) => children(item, first + i))}
      </div>
      <div class="left-out" style={roomFor(items.slice(last))} />
      <div class="end-of-rows" />
    </>
  );
}
