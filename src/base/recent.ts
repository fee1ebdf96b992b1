/** A map that forgets the entry that was set longest ago, when it has more than `most`. */
export function createRecent<T>(most: number, onForgotten?: (value: T) => void) {
  const entries = new Map<string, T>();
  return {
    get: (key: string): T | undefined => entries.get(key),
    has: (key: string): boolean => entries.has(key),
    delete: (key: string): void => void entries.delete(key),
    set(key: string, value: T): void {
      entries.delete(key);
      entries.set(key, value);
      if (entries.size <= most) return;
      const oldest = entries.keys().next().value as string;
      onForgotten?.(entries.get(oldest) as T);
      entries.delete(oldest);
    },
  };
}
