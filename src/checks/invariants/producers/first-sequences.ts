/**
 * SequencesBeginAtZero: after an epoch bump, a producer restarts its sequences at 0 in all
 * partitions [PRD-12]. Leaders reject any other start, so the bug never reaches a log. It costs the
 * producer time or its transaction.
 */
import type { RecordAcknowledged, RecordFailed } from "../../../model/clients/observations.ts";
import { getOrCreate } from "../../../util/maps.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import type { PartitionShadow } from "../shadow/partition-shadow.ts";

export const FIRST_SEQUENCES = {
  guarantees: {
    SequencesBeginAtZero: {
      description: "In each of its epochs a producer numbers the records of a partition from 0.",
      source: "KIP-360, KAFKA-12152, [PRD-12]",
      promisedWhen:
        "no batch was in flight to the partition; such batches take the first sequence numbers even if they are not resent",
      clauses: [],
    },
  },
  maySample: true,
  watch: watchFirstSequences,
} satisfies Invariants;

/** What a producer has sent to one partition. */
interface Sends {
  /** Values without an outcome. */
  readonly open: (string | null)[];
  /** No value was open when the epoch started, and nothing has been sent since. */
  isFirst: boolean;
}

function watchFirstSequences({ kafka, observers, check: checkOf }: CheckContext): void {
  const check = checkOf("SequencesBeginAtZero");
  /** By node and name, because the next owner of a transactional id has the same name. */
  const nodes: (Map<string, Map<PartitionShadow, Sends>> | undefined)[] = [];

  observers.on("ProducerIdAssigned", ({ producer }, node) => {
    const own = nodes[node]?.get(producer) ?? new Map<PartitionShadow, Sends>();
    nodes[node] = (nodes[node] ?? new Map()).set(producer, own);
    for (const sends of own.values()) sends.isFirst = sends.open.length === 0;
  });
  const settled = (o: RecordAcknowledged | RecordFailed, node: number) => {
    if (o.partition < 0) return;
    const open = nodes[node]?.get(o.producer)?.get(kafka.partition(o.topic, o.partition))?.open;
    const index = open?.indexOf(o.value) ?? -1;
    if (index >= 0) open?.splice(index, 1);
  };
  observers.on("RecordAcknowledged", settled);
  observers.on("RecordFailed", settled);
  observers.on("RecordSent", (o, node, at) => {
    const own = nodes[node]?.get(o.producer);
    if (own === undefined || o.attempt > 1 || o.sequence < 0) return;
    const partition = kafka.partition(o.topic, o.partition);
    const sends = getOrCreate(own, partition, () => ({ open: [], isFirst: true }));
    sends.open.push(o.value);
    if (!sends.isFirst) return;
    sends.isFirst = false;
    if (check.holds(o.sequence === 0)) return;
    const observed = `${o.producer} starts epoch ${o.producerEpoch} on ${partition.name} with sequence ${o.sequence}`;
    check.fail(at, observed, { partition });
  });
}
