/** Maps whose values are created on first use. */

export function getOrCreate<K, V>(map: Map<K, V>, key: K, create: () => NoInfer<V>): V {
  let value = map.get(key);
  if (value === undefined) map.set(key, (value = create()));
  return value;
}

/** Returns the inner map for a key. */
export function mapIn<K, Inner, V>(map: Map<K, Map<Inner, V>>, key: K): Map<Inner, V> {
  return getOrCreate(map, key, () => new Map());
}

export function listOf<K, V>(map: Map<K, V[]>, key: K): V[] {
  return getOrCreate(map, key, () => []);
}
