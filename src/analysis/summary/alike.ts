/** Sums up sentences that differ only in their numbers, or in the fault or the name that they are about. */
import type { Scenario } from "../../scenario/scenario.ts";
import { groupBy } from "../../util/group-by.ts";
import { grouped } from "../../util/numbers.ts";

/** Up to this many sentences of one shape are all printed. */
const LISTED = 2;

/** Returns what such sentences have in common. `names` are those of the scenario's topics and groups. */
export function shapeOf(sentence: string, names: ReadonlySet<string> = new Set()): string {
  return sentence
    .replace(/^\{ .*? \}/, "#")
    .replace(/[\w.-]*\w/g, (word) => (names.has(word.replace(/-\d+$/, "")) ? "#" : word))
    .replace(/\d+([.,]\d+)*(ms|s)?/g, "#")
    .replace(/(?<=# \w+)s\b/g, "");
}

/** Keeps the first sentence of each shape, and counts the others. */
export function summedAlike(sentences: readonly string[], names?: ReadonlySet<string>): string[] {
  const alike = groupBy(sentences, (sentence) => shapeOf(sentence, names));
  return [...alike.values()].flatMap((same) =>
    same.length <= LISTED ? same : `${same[0]} (and ${grouped(same.length - 1)} more like it)`,
  );
}

export function namesIn({ topics, consumers }: Scenario): Set<string> {
  return new Set([
    ...topics.map(({ name }) => name),
    ...consumers.flatMap(({ group }) => group ?? []),
  ]);
}
