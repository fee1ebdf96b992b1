/** The token of `lockedcron ui`: see web/local/guard.ts. */
import { askAbout } from "./about.ts";

const TOKEN = "lockedcron-token";

export const storedToken = (): string => localStorage.getItem(TOKEN) ?? "";

/**
 * The printed address has it behind the #, which a browser sends nowhere. Then it leaves the address, so that people can share that.
 * @param before the address that the page had, for a person who opened a shared one first
 * @returns whether there is a new one
 */
export async function takeToken(before: string): Promise<boolean> {
  const [, given] = /^#token=([\w-]+)$/.exec(location.hash) ?? [];
  if (given === undefined) return false;
  history.replaceState(null, "", before);
  // SECURITY: any web site can lead people to an address with a wrong token. That must not replace the right one.
  if (!(await askAbout(given).catch(() => false))) return false;
  localStorage.setItem(TOKEN, given);
  return true;
}

/** `lockedcron ui` was started again, and its new address is open in this tab or in another one. */
export function followToken(): void {
  addEventListener("hashchange", ({ oldURL }) => {
    void takeToken(new URL(oldURL).hash).then((isNew) => {
      if (isNew) location.reload();
    });
  });
  addEventListener("storage", ({ key }) => {
    if (key === TOKEN) location.reload();
  });
}
