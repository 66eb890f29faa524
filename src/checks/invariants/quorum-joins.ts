/**
 * JoinsInPresentLife: a replica joins an ISR by what it has fetched since its broker was registered last, not
 * by what a former process had (KIP-903) [QCT-38].
 *
 * A broker that is not registered yet fetches without an epoch, and Kafka lets it in, in whichever life
 * (known weakness) [BRK-1]. What is lost by that is told under C-1c.
 */
import type { IsrProposed } from "../../model/kafka/observations.ts";
import { type Micros, formatTime as time } from "../../sim/index.ts";
import type { CheckContext, Invariants } from "./invariant.ts";
import type { PartitionGhost } from "./partition-ghost.ts";
import { CONTROLLERS_SYNCED } from "./premises.ts";

export const JOINS: Invariants = {
  judges: {
    JoinsInPresentLife: {
      description:
        "A replica joins an ISR by what it fetched since its broker was registered last.",
      source: "KIP-903, KAFKA-14617, [QCT-38]",
      promisedWhen: `${CONTROLLERS_SYNCED}, and it was registered when it fetched`,
      clauses: ["K-36"],
    },
  },
  watch: watchJoins,
};

function watchJoins({ observers, kafka, check }: CheckContext): void {
  const joins = check("JoinsInPresentLife");
  /** By broker: its process, and when that was registered first. */
  const lives = new Map<number, { readonly incarnation: string; readonly at: Micros }>();
  const proposals = new Map<PartitionGhost, { readonly asked: IsrProposed; readonly at: Micros }>();

  observers.on<IsrProposed>("IsrProposed", (asked, _node, at) => {
    if (lives.size > 0) proposals.set(kafka.partition(asked.topic, asked.partition), { asked, at });
  });
  kafka.onStateWritten((partition, { state, previous, at: writtenAt }) => {
    const proposal = proposals.get(partition);
    if (proposal === undefined || previous === null) return;
    const { asked, at } = proposal;
    // Others than the leader change ISRs, too.
    if (asked.partitionEpoch !== previous.version || asked.broker !== previous.leader) return;
    // Nobody proposes to leave: another was elected in its place, and is the ISR [QCT-33].
    if (!state.isr.includes(asked.broker) && partition.assigned?.includes(asked.broker)) return;
    for (const id of state.isr) {
      if (previous.isr.includes(id) || !asked.proposed.includes(id)) continue;
      if (asked.withoutEpoch?.includes(id)) continue;
      joins.evaluated++;
      const since = lives.get(id)?.at ?? 0;
      if (since <= at) continue;
      const observed =
        `broker ${id} joined the ISR of ${partition.name} by a proposal of ${time(at)}; it was registered anew ` +
        `at ${time(since)}`;
      joins.fail(writtenAt, observed, { partition, brokers: [id] });
    }
  });
  kafka.view.quorum.onCommitted(({ records }, at) => {
    for (const record of records) {
      if (record.type !== "RegisterBroker") continue;
      const { brokerId, incarnationId: incarnation } = record;
      if (lives.get(brokerId)?.incarnation !== incarnation)
        lives.set(brokerId, { incarnation, at });
    }
  });
}
