/** Compares the state that a node has loaded with a replay of its log. */

/** Maps the name of each item, such as a znode or a group, to a description of its state. */
export type Described = ReadonlyMap<string, string>;

/** Returns a phrase that reads well after "loaded", or null if both agree. */
export function firstDifference(loaded: Described, logged: Described): string | null {
  for (const name of [...logged.keys(), ...loaded.keys()]) {
    if (loaded.get(name) === logged.get(name)) continue;
    return `${loaded.get(name) ?? "nothing"} for ${name}, where its log has ${logged.get(name) ?? "nothing"}`;
  }
  return null;
}
