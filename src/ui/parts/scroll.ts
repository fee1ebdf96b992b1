/** A link opens its view at the top, and the Back button returns to where the person was. */
import type { RefObject } from "preact";
import { useLayoutEffect } from "preact/hooks";
import { view } from "../address.ts";

/** In Headlamp, an element around the shadow tree scrolls, and not the document. */
function ancestorsOf(node: Node): Element[] {
  const parent = node instanceof ShadowRoot ? node.host : node.parentNode;
  return [
    ...(node instanceof Element ? [node] : []),
    ...(parent === null ? [] : ancestorsOf(parent)),
  ];
}

export function useScrollMemory(main: RefObject<HTMLElement | null>): void {
  useLayoutEffect(() => (main.current === null ? undefined : keepPositions(main.current)), [main]);
}

/** @returns what ends it */
function keepPositions(main: HTMLElement): () => void {
  const around = ancestorsOf(main);
  const positions = new Map<string, number[]>();
  let shown = view.peek().path.join("/");
  // A view may get its height later than its first rendering.
  const restoring = new ResizeObserver(() => {
    const tops = positions.get(shown) ?? [];
    for (const [i, element] of around.entries()) element.scrollTop = tops[i] ?? 0;
    if (around.every(({ scrollTop }, i) => scrollTop + 1 >= (tops[i] ?? 0))) restoring.disconnect();
  });
  // ORDER: a subscriber runs before the new view is rendered, so the old one still has its position.
  const unsubscribe = view.subscribe(({ path }) => {
    // Only a new entry of the browser's history has no state.
    const isNew = history.state === null;
    if (isNew) history.replaceState({}, "");
    if (path.join("/") === shown) return;
    positions.set(
      shown,
      around.map(({ scrollTop }) => scrollTop),
    );
    shown = path.join("/");
    if (isNew) positions.delete(shown);
    restoring.disconnect();
    restoring.observe(main);
  });
  const ended = new AbortController();
  const options = { capture: true, passive: true, signal: ended.signal };
  for (const input of ["wheel", "pointerdown", "keydown"])
    addEventListener(input, () => restoring.disconnect(), options);
  // The browser would scroll the old view, before the page hears of the new address.
  const before = history.scrollRestoration;
  history.scrollRestoration = "manual";
  return () => {
    history.scrollRestoration = before;
    ended.abort();
    unsubscribe();
    restoring.disconnect();
  };
}
