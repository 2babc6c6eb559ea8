/** Finds or creates an entry. A full cache drops the least recently used one. */
export function cached<Value>(
  cache: Map<string, Value>,
  key: string,
  sizeMax: number,
  create: () => Value,
): Value {
  const value = cache.get(key) ?? create();
  cache.delete(key);
  cache.set(key, value);
  const [oldest = key] = cache.keys();
  if (cache.size > sizeMax) cache.delete(oldest);
  return value;
}
