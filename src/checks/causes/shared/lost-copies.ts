/**
 * Committed records that the whole ISR lost, in a partition that has had no leader since. Other
 * losses show when a leader takes over without the records, which never happens here.
 */
import { type Context, type Extent, GONE, type OffsetsReached } from "../cause.ts";
import { type MemberLoss, Replicas } from "./replicas.ts";

interface LeaderLoss extends Pick<MemberLoss, "partition" | "cause"> {
  /** The last ISR that was not empty. */
  isr(): readonly number[];
  areGone(offset?: number): boolean;
  readonly extent: Omit<OffsetsReached, "because">;
}

export function onLeaderLoss(context: Context, listener: (loss: LeaderLoss) => void): void {
  const { observers, shadow, use } = context;
  const replicas = use(Replicas);
  observers.on("LogLoaded", ({ topic, partition: index, broker }, _node, at) => {
    const partition = shadow.partition(topic, index);
    const replica = partition.replica(broker);
    const loss = replica.shortenings.at(-1);
    if (replica !== partition.newestLeader || loss?.at !== at || loss.kind !== "lost") return;
    const { from, to } = loss;
    const cause = replicas.lostBy(partition, broker, from);
    if (cause === null) return;
    const epoch = partition.newestLeaderEpoch;
    const isr = (): readonly number[] =>
      partition.writes.findLast(({ state }) => state.isr.length > 0)?.state.isr ?? [];
    // The records are not gone while another member of the ISR can be elected with them.
    const areGone = (offset: number = from): boolean =>
      replica === partition.newestLeader &&
      partition.newestLeaderEpoch === epoch &&
      isr().includes(broker) &&
      isr().every((id) => replicas.lostBy(partition, id, offset) !== null);
    const extent = { at, partition, from, to, checks: GONE };
    listener({ partition, cause, isr, areGone, extent });
  });
}

/** Covers a leader's loss for as long as it is the last member of the ISR. */
export function whileAlone({ partition, cause, isr, areGone, extent }: LeaderLoss): Extent {
  return {
    ...extent,
    because: `${cause}; it was the last member of the ISR of ${partition.name}`,
    isReached: (_, finding) => isr().length === 1 && areGone(finding?.offset),
  };
}
