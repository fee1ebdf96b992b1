export type Present<T> = { [K in keyof T as undefined extends T[K] ? never : K]: T[K] } & {
  [K in keyof T as undefined extends T[K] ? K : never]?: Exclude<T[K], undefined>;
};

/** The fields that are not undefined. */
export function present<T extends object>(fields: T): Present<T> {
  // A loop, because each event of a watch comes here several times.
  const kept: Partial<T> = {};
  for (const name in fields) if (fields[name] !== undefined) kept[name] = fields[name];
  return kept as T & Present<T>;
}

/** For a field that is left out when its list is empty. */
export const orNone = <T>(list: T[]): T[] | undefined => (list.length === 0 ? undefined : list);
