import { useState } from "preact/hooks";
import { inShownCluster } from "./commands.ts";

/** A command to paste into a terminal. */
export function Command({ text: written }: { text: string }) {
  const text = inShownCluster(written);
  const [isCopied, setCopied] = useState(false);
  const copy = async (): Promise<void> => {
    await navigator.clipboard.writeText(text);
    setCopied(true);
  };
  return (
    <div class="command">
      <code>
        {text.split(" ").map((word, i) => (
          <>
            {i > 0 && " "}
            <span>{word}</span>
          </>
        ))}
      </code>
      {/* Over plain HTTP, a browser has no clipboard. */}
      {isSecureContext && (
        <button type="button" onClick={() => void copy()}>
          {isCopied ? "Copied" : "Copy"}
        </button>
      )}
    </div>
  );
}
