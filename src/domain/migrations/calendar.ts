/**
 * The manual asks for calendars in UTF-8, or in UTF-16 with a byte order mark. 0.4.0 also read windows-1252 and UTF-16 without
 * a mark, so clusters have such files. They must be read as then: if "Büro" became another word, `except: [Büro]`
 * would leave out other days. So no library may guess here.
 */

export interface StoredEncoding {
  name: "utf-8" | "utf-16le" | "utf-16be" | "windows-1252";
  /** The file may be in any other encoding. Its dates are right all the same, because they are ASCII. */
  isGuessed: boolean;
}

/** What to read a stored file as, unless a byte order mark says otherwise. */
export function storedEncoding([first, second]: Uint8Array, isUtf8: boolean): StoredEncoding {
  // A calendar begins with an ASCII character, whose zero byte tells the order.
  if (second === 0) return { name: "utf-16le", isGuessed: false };
  if (first === 0) return { name: "utf-16be", isGuessed: false };
  const hasUtf16Mark = (first === 0xff && second === 0xfe) || (first === 0xfe && second === 0xff);
  if (isUtf8 || hasUtf16Mark) return { name: "utf-8", isGuessed: false };
  return { name: "windows-1252", isGuessed: true };
}
