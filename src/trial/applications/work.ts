/** What each application was seen to read and write. */
import { groupBy } from "../../util/group-by.ts";
import { plural } from "../../util/numbers.ts";

/** What one application did, over all its instances. Repeats are counted. */
export interface ApplicationWork {
  readonly name: string;
  /** The number of records that it fetched, by topic. */
  readonly read: { readonly [topic: string]: number };
  /** The number of its records that brokers acknowledged, by topic. */
  readonly written: { readonly [topic: string]: number };
  /** The number of its commits that had a statement for a table, by table. */
  readonly changed: { readonly [table: string]: number };
  /** The number of its outside calls, by endpoint. */
  readonly called: { readonly [endpoint: string]: number };
}

export type Counts = ApplicationWork["read"];

export function summed(entries: readonly (readonly [string, number])[]): Counts {
  const groups = [...groupBy(entries, ([name]) => name)].sort(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(
    groups.map(([name, all]) => [name, all.reduce((sum, [, count]) => sum + count, 0)]),
  );
}

/** Adds up the entries of each application. */
export function sumWork(work: readonly ApplicationWork[]): ApplicationWork[] {
  return [...groupBy(work, ({ name }) => name)].map(([name, all]) => {
    const sum = (field: Exclude<keyof ApplicationWork, "name">): Counts =>
      summed(all.flatMap((entry) => Object.entries(entry[field])));
    const [read, written] = [sum("read"), sum("written")];
    return { name, read, written, changed: sum("changed"), called: sum("called") };
  });
}

export function formatWork({ name, read, written, changed, called }: ApplicationWork): string {
  const phrases = [
    ...Object.entries(read).map(([topic, n]) => `read ${plural(n, "record")} of ${topic}`),
    ...Object.entries(written).map(
      ([topic, n]) => `wrote ${plural(n, "acknowledged record")} to ${topic}`,
    ),
    ...Object.entries(changed).map(
      ([table, n]) => `ran a write on ${table} in ${plural(n, "commit")}`,
    ),
    ...Object.entries(called).map(([endpoint, n]) => `made ${plural(n, "call")} to ${endpoint}`),
  ];
  return `${name} ${phrases.join(", ") || "read no record, and wrote nothing"}`;
}
