/** The page's form of the rule for asking: a dialog says what may run twice, and its button works only after a tick. */
import { useState } from "preact/hooks";
import { Check } from "./fields.tsx";

export interface Consent {
  repeats: readonly string[];
  agreed: readonly string[];
  isGiven: boolean;
  agree: (isOn: boolean) => void;
  /** For what the check before the write has found. */
  askAbout: (repeats: readonly string[]) => void;
  /** A tick for Friday says nothing of Saturday, although the words may be the same. So each edit of the form takes it back. */
  forget: () => void;
}

export function useConsent(known: readonly string[] = []): Consent {
  const [found, setFound] = useState<readonly string[]>();
  const [agreed, setAgreed] = useState<readonly string[]>([]);
  const repeats = found ?? known;
  return {
    repeats,
    agreed,
    isGiven: repeats.every((one) => agreed.includes(one)),
    agree: (isOn) => setAgreed(isOn ? repeats : []),
    askAbout: setFound,
    forget() {
      setFound(undefined);
      setAgreed([]);
    },
  };
}

export function Repeats({ consent: { repeats, isGiven, agree } }: { consent: Consent }) {
  if (repeats.length === 0) return null;
  return (
    <div class="repeats" onInput={(event) => event.stopPropagation()}>
      <div role="alert">
        {repeats.map((text) => (
          <p key={text}>{text}</p>
        ))}
      </div>
      <Check label="Run it, even if work is done twice" isOn={isGiven} change={agree} />
    </div>
  );
}
