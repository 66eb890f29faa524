/**
 * The shares of the load phase in which clients could work, averaged over the clients and their partitions.
 */
import { clipped, OUTAGE_FROM, type Span, without } from "../../../observe/spans.ts";
import { brokerName } from "../../../observe/state/roles.ts";
import { groupBy } from "../../../util/group-by.ts";
import { type Evidence, Period } from "../spans/instant.ts";
import { unreadableParts } from "../spans/outage-spans.ts";
import { isActive } from "./blame.ts";
import type { Stall } from "./stall.ts";

type Pair = Pick<Stall, "client" | "partition">;

export interface Work {
  readonly pairs: readonly Pair[];
  readonly outages: readonly Stall[];
  /** The spans in which a reader received nothing. */
  readonly gaps?: readonly Stall[];
}

/** Returns the share without an outage. */
export function available(outages: readonly Span[], pairs: number, load: Span): number | null {
  if (pairs === 0 || load.to <= load.from) return null;
  const away = clipped(outages, load).reduce((sum, { from, to }) => sum + to - from, 0);
  return Math.max(0, 1 - away / (pairs * (load.to - load.from)));
}

/** A client that has nothing to do has no outage, even if it could not have done anything. */
export function actuallyAvailable(
  { pairs, outages, gaps = [] }: Work,
  load: Span,
  evidence: Evidence,
): number | null {
  const keyOf = ({ client, partition }: Pair): string => `${partition} ${client}`;
  const isUnderFault = ({ from, to }: Span): boolean =>
    from < load.to && evidence.faults.some((fault) => isActive(fault, from, to));
  const [ownOutages, ownGaps] = [
    groupBy(outages, keyOf),
    groupBy(gaps.filter(isUnderFault), keyOf),
  ];
  const unusable = pairs.flatMap((pair) => {
    const spans = [
      ...unservedSpans(pair, load, evidence),
      ...(ownGaps.get(keyOf(pair)) ?? []).flatMap((gap) =>
        unreadableParts({ ...gap, to: Math.min(gap.to, load.to) }, evidence),
      ),
    ];
    const long = without(load, without(load, spans)).filter(
      ({ from, to }) => to - from >= OUTAGE_FROM,
    );
    return without(load, without(load, [...long, ...(ownOutages.get(keyOf(pair)) ?? [])]));
  });
  return available(unusable, pairs.length, load);
}

/** A former leader may go on serving its clients while the controller's metadata has no running leader. */
function unservedSpans({ partition }: Pair, load: Span, evidence: Evidence): Span[] {
  const { watch } = evidence;
  return watch.offlineSpans(partition, load.from, load.to).flatMap((span) =>
    new Period(evidence, span).divide((now) => {
      const isServed = now
        .stateOf(partition)
        ?.replicas.map(brokerName)
        .some(
          (broker) =>
            watch.machineAt(broker, now.at) === "running" &&
            watch.actsAsLeader(partition, broker, now.at),
        );
      return isServed ? null : { state: "no-leader", partition, description: "" };
    }),
  );
}
