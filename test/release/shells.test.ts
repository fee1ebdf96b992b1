/** The completion scripts for the shells that set-up installs. */
import { expect, test } from "vitest";
import { runShell } from "../cli/shell.ts";

test("zsh completes", async () => {
  // A terminal inside of zsh, in which the TAB key is pressed.
  const script = `
      zmodload zsh/zpty
      zpty shell 'zsh -f -i'
      zpty -w shell 'autoload -Uz compinit && compinit -u -D && source <(lockedcron completion zsh) && echo re''ady'
      zpty -r shell line '*ready*'
      zpty -w -n shell $'lockedcron next --dst-policy Ru\\t'
      zpty -r shell line '*RunOnce*' && echo completed
      zpty -d shell`;
  expect(await runShell("zsh", "-f", "-c", script)).toBe("completed\n");
});

test("fish completes", async () => {
  const script =
    "lockedcron completion fish | source; complete -C 'lockedcron next --dst-policy Ru'";
  expect(await runShell("fish", "--no-config", "-c", script)).toBe("RunOnce\n");
});
