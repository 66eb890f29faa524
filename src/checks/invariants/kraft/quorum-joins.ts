/**
 * JoinsInPresentLife: a replica joins an ISR based on fetches since its broker last registered, not
 * on those of a previous incarnation (KIP-903) [QCT-38].
 *
 * An unregistered broker fetches without an epoch, and Kafka admits it regardless of incarnation
 * (known weakness) [BRK-1]. Any resulting loss is reported under C-1c.
 */
import type { IsrProposed } from "../../../model/kafka/observations.ts";
import { type Micros, formatTime as time } from "../../../sim/index.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { CONTROLLERS_SYNCED } from "../premises.ts";
import type { PartitionShadow } from "../shadow/partition-shadow.ts";

export const JOINS = {
  guarantees: {
    JoinsInPresentLife: {
      description: "A replica joins an ISR only based on fetches since its broker last registered.",
      source: "KIP-903, KAFKA-14617, [QCT-38]",
      promisedWhen: `${CONTROLLERS_SYNCED}, and it was registered when it fetched`,
      clauses: ["K-36"],
    },
  },
  watch: watchJoins,
} satisfies Invariants;

function watchJoins({ observers, kafka, check }: CheckContext): void {
  const joins = check("JoinsInPresentLife");
  /** Each broker's incarnation, and when it first registered. */
  const incarnations = new Map<number, { readonly incarnation: string; readonly at: Micros }>();
  const proposals = new Map<
    PartitionShadow,
    { readonly asked: IsrProposed; readonly at: Micros }
  >();

  observers.on("IsrProposed", (requested, _node, at) => {
    if (incarnations.size > 0)
      proposals.set(kafka.partition(requested.topic, requested.partition), {
        asked: requested,
        at,
      });
  });
  kafka.onStateWritten((partition, { state, previous, at: writtenAt }) => {
    const proposal = proposals.get(partition);
    if (proposal === undefined || previous === null) return;
    const { asked: requested, at } = proposal;
    // The controller also changes ISRs.
    if (requested.partitionEpoch !== previous.version || requested.broker !== previous.leader)
      return;
    // A leader never proposes its own removal. Another replica was elected and is now the whole ISR
    // [QCT-33].
    if (!state.isr.includes(requested.broker) && partition.assigned?.includes(requested.broker))
      return;
    for (const id of state.isr) {
      if (previous.isr.includes(id) || !requested.proposed.includes(id)) continue;
      if (requested.withoutEpoch?.includes(id)) continue;
      joins.evaluated++;
      const since = incarnations.get(id)?.at ?? 0;
      if (since <= at) continue;
      const observed =
        `broker ${id} joined the ISR of ${partition.name} through a proposal from ${time(at)}, but registered again ` +
        `at ${time(since)}`;
      joins.fail(writtenAt, observed, { partition, brokers: [id] });
    }
  });
  kafka.view.quorum.onCommitted(({ records }, at) => {
    for (const record of records) {
      if (record.type !== "RegisterBroker") continue;
      const { brokerId, incarnationId: incarnation } = record;
      if (incarnations.get(brokerId)?.incarnation !== incarnation)
        incarnations.set(brokerId, { incarnation, at });
    }
  });
}
