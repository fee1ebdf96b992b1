/** The files of the page. A build makes them from src/ui (tools/ui/build.ts). */
import { readFile } from "node:fs/promises";

export interface PageFile {
  readonly type: string;
  readonly body: Buffer;
}

const TYPES = {
  "index.html": "text/html; charset=utf-8",
  "page.js": "text/javascript; charset=utf-8",
  "page.css": "text/css; charset=utf-8",
};

/** Beside the program in a package; in a checkout, where `make ui` puts them. */
const PLACES = ["./ui/", "../../dist/ui/"];

/** By the path of their address. */
export async function readFiles(): Promise<ReadonlyMap<string, PageFile>> {
  for (const place of PLACES) {
    try {
      const files = await Promise.all(
        Object.entries(TYPES).map(async ([name, type]) => {
          const body = await readFile(new URL(place + name, import.meta.url));
          return [`/${name}`, { type, body }] as const;
        }),
      );
      return new Map(files);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
    }
  }
  throw new Error("the page is not built. Run: make ui");
}
