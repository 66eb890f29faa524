/** Converts `partition.assignment.strategy` from Java's class names to the model's names. */
import { STRATEGY_NAMES } from "../../../model/clients/consumer/group/strategies.ts";

export const ASSIGNORS = "partition.assignment.strategy";

/** Leaves unknown names unchanged, for the schema to reject. */
export function assignorNames(list: string): string {
  const named = (word: string) => {
    const bare = word.replace(/^(?:org\.apache\.kafka\.clients\.consumer\.)?(\w+)Assignor$/, "$1");
    const plain = (name: string) => name.toLowerCase().replace(/[-_]/g, "");
    return STRATEGY_NAMES.find((name) => plain(name) === plain(bare)) ?? word;
  };
  // Kafka logs the value as `[class a.B, class a.C]`.
  const words = list.replace(/^\[|\]$|\bclass\s+/g, "").split(",");
  return words.flatMap((word) => (word.trim() === "" ? [] : named(word.trim()))).join(",");
}
