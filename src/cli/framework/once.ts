/** Prints each text only the first time, for a command that looks again and again. */
export function onceEach(print: (text: string) => void): (text: string) => void {
  const told = new Set<string>();
  return (text) => {
    if (!told.has(text)) print(text);
    told.add(text);
  };
}
