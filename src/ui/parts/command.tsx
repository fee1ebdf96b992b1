import { useState } from "preact/hooks";

/** A command to paste into a terminal. */
export function Command({ text, purpose }: { text: string; purpose?: string }) {
  const [isCopied, setCopied] = useState(false);
  const copy = async (): Promise<void> => {
    await navigator.clipboard.writeText(text);
    setCopied(true);
  };
  return (
    <div class="command">
      {purpose !== undefined && `To ${purpose}:`}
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
