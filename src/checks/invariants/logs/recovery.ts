/**
 * TornBatchesCut: after an unclean shutdown a broker rereads the unflushed part of each log and
 * truncates at the first torn batch [LOG-25, LOG-30]. A torn batch that survives means that the
 * recovery point was too high.
 */
import type { CheckContext, Invariants } from "../invariant.ts";

export const RECOVERY = {
  guarantees: {
    TornBatchesCut: {
      description: "On startup, a broker truncates the batches that a power loss left torn.",
      source: "[LOG-25], [LOG-30]",
      promisedWhen: "its disk honors fsync and does not corrupt data",
      clauses: ["C-1"],
    },
  },
  watch: watchRecovery,
} satisfies Invariants;

function watchRecovery({ check: checkOf, kafka, observers }: CheckContext): void {
  const check = checkOf("TornBatchesCut");
  observers.on("LogLoaded", (o, _node, at) => {
    if (o.logEndOffset === 0) return;
    check.evaluated++;
    if (o.holes === undefined) return;
    const partition = kafka.partition(o.topic, o.partition);
    // Ignore a torn batch that an earlier restart already reported.
    const torn = partition
      .replica(o.broker)
      .shortenings.find((cut) => cut.at === at && cut.reason === "torn");
    if (torn === undefined) return;
    const observed =
      `broker ${o.broker} loaded ${partition.name} up to ${o.logEndOffset} and kept the torn batch at ` +
      `offset ${torn.from}`;
    check.fail(at, observed, { partition, offset: torn.from, brokers: [o.broker] });
  });
}
