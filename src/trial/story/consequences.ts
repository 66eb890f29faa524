/** Finds the first changes that a fault brought about, so that a short story tells them together with it. */
import type { Micros } from "../../sim/index.ts";
import { distinctBy, groupBy } from "../../util/group-by.ts";
import { PRIORITY, type Sentence } from "./sentence.ts";

/**
 * A change belongs to the last fault on a node that it displaced, if it came no later than `patience` after
 * that fault's end. Each fault gets one change of each kind, preferably in `partition`. A change of the ISR is
 * told only for a blamed fault that caused no election.
 */
export function consequencesIn(
  sentences: readonly Sentence[],
  partition: string | undefined,
  patience: Micros,
): Set<Sentence> {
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
  const preferred = [
    ...changes.filter((change) => change.partition === partition),
    ...changes.filter((change) => change.partition !== partition),
  ];
  const told = [...groupBy(preferred, causeOf)].flatMap(([fault, own]) => {
    if (fault?.struck?.isFollowed !== true) return [];
    const needsIsr = fault.struck.isBlamed && !own.some(({ kind }) => kind === "election");
    return distinctBy(own, ({ kind }) => kind).filter(({ kind }) => kind !== "isr" || needsIsr);
  });
  return new Set(told);
}
