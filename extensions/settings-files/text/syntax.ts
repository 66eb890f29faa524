/** Describes where and how a file takes a setting that it does not have yet. */

export interface Syntax {
  /** The file that has the section, among several that are read as one. */
  readonly file?: string;
  /** The part of the file that holds the settings. */
  readonly section?: string;
  /** The prefix of the variables that stand for settings, such as `KAFKA_CFG_`. */
  readonly variables?: string;
  /** The keys that replace Kafka's names. `racks` and `storage` stand for the zones and the volumes. */
  readonly keys?: { readonly [setting: string]: string };
  /** A key's pattern for any other setting. `*` is Kafka's name, and `_` is that name with underscores. */
  readonly pattern?: string;
}

/** Returns the key to type for a setting. */
export function keyIn({ variables, keys, pattern }: Syntax, setting: string): string {
  const underscored = setting.replaceAll(".", "_");
  if (keys?.[setting] !== undefined) return keys[setting];
  if (variables !== undefined) return variables + underscored.toUpperCase();
  return pattern === "_" ? underscored : (pattern ?? "*").replace("*", setting);
}

export type Syntaxes = { [owner in "broker" | "producer" | "consumer"]?: Syntax };
