/**
 * Connects faults with the first changes that they brought about, so that a short story tells them
 * together.
 */
import { isInternal, TRANSACTIONS_TOPIC } from "../../model/protocol/internal-topics.ts";
import type { Micros } from "../../sim/index.ts";
import { distinctBy, groupBy } from "../../util/group-by.ts";
import { topicOfKey } from "../outcome/records/topic-incarnations.ts";
import { PRIORITY, type Sentence } from "./sentence.ts";

/**
 * Returns the changes to tell, and any fault that moved the leader of `partition` to where the harm began. A
 * change belongs to the last fault on a node that it displaced, if it came no later than `patience` after that
 * fault's end.
 */
export function consequencesIn(
  sentences: readonly Sentence[],
  partition: string | undefined,
  patience: Micros,
): Sentence[] {
  const faults = sentences.filter(({ struck }) => struck !== undefined);
  const causeOf = ({ at, displaced = [] }: Sentence): Sentence | undefined =>
    faults.findLast(
      ({ struck, at: from }) =>
        from <= at &&
        at <= (struck?.until ?? 0) + patience &&
        displaced.some((node) => struck?.nodes.includes(node)),
    );
  const changes = sentences.filter(
    ({ displaced, priority }) => displaced !== undefined && priority < PRIORITY.minor,
  );
  const told = [...groupBy(changes, causeOf)].flatMap(([fault, own]) =>
    fault?.struck?.isFollowed ? mainChanges(own, partition) : [],
  );
  const harmFrom = faults.find(({ faults: blamed = [] }) => blamed.length > 0)?.at ?? 0;
  const handover = changes.findLast(
    (change) =>
      change.kind === "election" && change.partition === partition && change.at < harmFrom,
  );
  const preparation = handover && causeOf(handover);
  return handover && preparation ? [...told, preparation, handover] : told;
}

/** One change of a partition stands for the others. A transaction's coordinator counts apart from those. */
function mainChanges(changes: readonly Sentence[], partition: string | undefined): Sentence[] {
  const topicOf = (change: Sentence): string => topicOfKey(change.partition ?? "");
  const rankOf = (change: Sentence): number =>
    4 * Number(isInternal(topicOf(change))) +
    2 * Number(change.kind === "isr") +
    Number(change.partition !== partition);
  const subjectOf = (change: Sentence): string => {
    if (change.partition === undefined) return change.kind;
    const isOfTransactions = change.kind === "election" && topicOf(change) === TRANSACTIONS_TOPIC;
    return isOfTransactions ? "transactions" : "partitions";
  };
  return distinctBy(
    changes.toSorted((a, b) => rankOf(a) - rankOf(b)),
    subjectOf,
  );
}
