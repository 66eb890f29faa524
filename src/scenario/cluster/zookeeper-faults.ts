/** Finds the references to ZooKeeper in the faults of a scenario file. */
import { isFaultKind } from "../../faults/kinds/index.ts";
import { leavesOf, parseTarget } from "../../faults/targets.ts";
import { orElse } from "../../util/or-else.ts";
import { isFields } from "../fields.ts";

/** The name of a ZooKeeper server. */
export const ZOOKEEPER_SERVER = /^zk\d+$/;

/**
 * KRaft has no equivalent for a server's name. It has one for a role such as `zk-leader`, and the shipped
 * scenarios use those roles for both control planes. Being cut off from `zookeeper` is a fault of another node.
 */
export function faultsNameZooKeeper(faults: unknown, isShipped: boolean): boolean {
  return Array.from(textsIn(faults, "")).some(([field, text]) => {
    const isTarget = field === "target" || isFaultKind(field);
    if (!isTarget && field !== "peers" && field !== "when") return false;
    const words = field === "when" ? text.split(" ", 1) : wordsOfTarget(text);
    const isRole = (word: string): boolean =>
      /^zk-(leader|followers|server)$/.test(word) || (isTarget && word === "zookeeper");
    return words.some((word) => ZOOKEEPER_SERVER.test(word) || (!isShipped && isRole(word)));
  });
}

/** Yields each string with the name of its field. The choices of a pick belong to the pick's field. */
function* textsIn(
  value: unknown,
  field: string,
): Generator<readonly [field: string, text: string]> {
  if (typeof value === "string") yield [field, value];
  else if (Array.isArray(value)) for (const item of value) yield* textsIn(item, field);
  else if (isFields(value))
    for (const [key, item] of Object.entries(value))
      yield* textsIn(item, key === "pick" ? field : key);
}

/** The schema reports an invalid target. */
function wordsOfTarget(text: string): string[] {
  return orElse(() => leavesOf(parseTarget(text)), []).flatMap((leaf) => {
    if (leaf.type === "node") return leaf.name;
    return leaf.type === "word" ? leaf.word : [];
  });
}
