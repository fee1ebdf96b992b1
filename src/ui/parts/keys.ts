/** Arrow keys move through the grid. With the shift key they choose several runs. The Tab key reaches the name of each row, and ArrowRight goes from there to the newest run. */
const STEPS: Readonly<Record<string, readonly [rows: number, cells: number]>> = {
  ArrowUp: [-1, 0],
  ArrowDown: [1, 0],
  ArrowLeft: [0, -1],
  ArrowRight: [0, 1],
  Home: [0, -Infinity],
  End: [0, Infinity],
};

export function moveFocus(event: KeyboardEvent): void {
  const step = STEPS[event.key];
  const from = (event.target as Element).closest("[role=gridcell], [role=rowheader] a");
  const row = from?.closest("[role=row]");
  if (step === undefined || !from || !row) return;
  event.preventDefault();
  const [rows, cells] = step;
  const other = rows === 0 ? row : rows < 0 ? row.previousElementSibling : row.nextElementSibling;
  const there = cellsIn(other);
  const place = cellsIn(row).indexOf(from);
  // Rows end with the newest run, and may have different lengths.
  const fromEnd = cellsIn(row).length - place;
  const fromName = cells > 0 ? Infinity : 0;
  const wanted = place === 0 ? fromName : rows === 0 ? place + cells : there.length - fromEnd;
  const next = there[Math.min(Math.max(0, wanted), there.length - 1)];
  if (!(next instanceof HTMLElement) || next === from) return;
  next.focus();
  if (event.shiftKey && rows === 0) {
    for (const cell of [from, next].filter(({ role }) => role === "gridcell")) {
      cell.dispatchEvent(new MouseEvent("click", { bubbles: true, shiftKey: true }));
    }
    // The panel follows.
  } else if (from.ariaSelected === "true" && next.role === "gridcell") next.click();
}

const cellsIn = (row: Element | null): Element[] =>
  row === null ? [] : [...row.querySelectorAll("[role=gridcell], [role=rowheader] a")];
