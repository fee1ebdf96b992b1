/**
 * ioredis 6 has a class that extends String. V8 then keeps String.prototype as a dictionary, and inlines no method of any string
 * in the whole process. Enumerating an object that inherits from it undoes that, and changes nothing else.
 */
export function restoreFastStrings(): void {
  for (const _ in Object.create(String.prototype) as object) break;
}
