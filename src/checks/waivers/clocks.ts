/**
 * Wall clocks that are set back, which freezes a node's KRaft timers [K-10, KRA-8]. The waiver ends when the
 * clock has caught up, or when the process restarts with fresh timers.
 */
import type { QuorumClockSetBack } from "../../model/kafka/quorum/observations.ts";
import { MILLISECOND, type Observers, formatTime as time } from "../../sim/index.ts";
import type { ClusterFacts } from "../invariants/facts.ts";
import type { Ledger, Waiver } from "./ledger.ts";

export function watchClocks(
  observers: Observers,
  { patience }: ClusterFacts,
  ledger: Ledger,
): void {
  const byNode = new Map<number, Waiver[]>();
  observers.on<QuorumClockSetBack>("QuorumClockSetBack", ({ name, by }, node, at) => {
    // A frozen timer resumes where it stopped, and `contact` is the longest of them.
    const until = at + by * MILLISECOND + patience.contact;
    const because =
      `the clock of ${name} was set back by ${time(by * MILLISECOND)} at ${time(at)}, which freezes ` +
      "its KRaft timers for that long";
    const waiver = ledger.open("quorum-clock-set-back", { at, because, until });
    byNode.set(node, [...(byNode.get(node) ?? []), waiver]);
  });
  observers.on("NodeStarted", (_o, node, at) => {
    // What the frozen process held up still needs an election and a broker session to recover.
    const recovered = at + patience.election + patience.session;
    for (const waiver of byNode.get(node) ?? []) waiver.close(recovered);
    byNode.delete(node);
  });
}
