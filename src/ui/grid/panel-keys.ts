/** The panel stands behind the whole grid. The Tab key leads from the chosen cell into it, and back. */
import type { RefObject } from "preact";
import { useEffect } from "preact/hooks";
import { tree } from "../tree.ts";

export const chosenCell = (): HTMLElement | null =>
  tree.querySelector<HTMLElement>("[role=gridcell][aria-selected=true]");

export function useKeys(panel: RefObject<HTMLElement | null>, close: () => void): void {
  useEffect(() => {
    const obey = (event: KeyboardEvent): void => {
      // A dialog has its own keys.
      if (event.defaultPrevented || tree.querySelector("dialog[open]") !== null) return;
      if (event.key === "Escape") close();
      if (event.key !== "Tab") return;
      const [from, first] = [tree.activeElement, panel.current?.querySelector("a, button")];
      const next = event.shiftKey ? from === first && chosenCell() : from === chosenCell() && first;
      if (!(next instanceof HTMLElement)) return;
      event.preventDefault();
      next.focus();
    };
    addEventListener("keydown", obey);
    return () => removeEventListener("keydown", obey);
  }, [panel, close]);
}
