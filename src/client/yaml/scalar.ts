/** What kubectl reads in YAML text without quotes: YAML 1.1 with the changes of its Go library. */

type Plain = string | number | boolean | null;

const WORDS = new Map<string, Plain>(
  (
    [
      [null, "~ null"],
      [true, "y yes true on"],
      [false, "n no false off"],
      [Infinity, ".inf +.inf"],
      [-Infinity, "-.inf"],
    ] as const
  ).flatMap(([value, words]) =>
    words.split(" ").flatMap((word) => casesOf(word).map((each) => [each, value] as const)),
  ),
)
  .set("", null)
  .set(".nan", NaN)
  .set(".NaN", NaN)
  .set(".NAN", NaN);

/** `yes`, `Yes` and `YES`, but not `yES`. */
function casesOf(word: string): string[] {
  const title = word.replace(/[a-z]/, (first) => first.toUpperCase());
  return [word, title, word.toUpperCase()];
}

const DECIMAL = /^[-+]?(\.\d+|\d+(\.\d*)?)(e[-+]?\d+)?$/i;

export function plainValue(text: string): Plain {
  const word = WORDS.get(text);
  if (word !== undefined) return word;
  if (!/^[-+.\d]/.test(text)) return text;
  const digits = text.replaceAll(text.startsWith(".") ? /(?<=\d)_(?=\d)/g : "_", "");
  const number = integerWithPrefix(digits) ?? (DECIMAL.test(digits) ? Number(digits) : NaN);
  return Number.isFinite(number) ? number : text;
}

/** `0x1F`, `0b11`, `0o600` and `0600`; undefined when it needs more than 64 bits, such as a hash. */
function integerWithPrefix(digits: string): number | undefined {
  const [, sign, size] = /^([-+]?)(0x[\da-f]+|0b[01]+|0o?[0-7]+)$/i.exec(digits) ?? [];
  if (size === undefined) return undefined;
  const absolute = BigInt(size.replace(/^0(?=\d)/, "0o"));
  const value = sign === "-" ? -absolute : absolute;
  return value >= -(2n ** 63n) && value < 2n ** 64n ? Number(value) : undefined;
}
