/** Producer snapshots record only open transactions, not those whose marker is unreplicated [PID-11]. */
import type { Micros, OfReplica, PartitionShadow, RecordBatch } from "../cause.ts";
import { defineCause, time, transactionOf } from "../cause.ts";
import { Transactions } from "../shared/transactions.ts";

export const END_FORGOTTEN = defineCause({
  name: "end-forgotten",
  clause: "C-55",
  reason: "a restarted broker exposed a transaction before its marker was replicated",
  fact: "a broker reloaded its log and forgot that a transaction's marker was not replicated yet",
  reach:
    "the records of that transaction, which `read_committed` consumers can receive until the marker is replicated",
  waives: ["OpenTransactionsHidden", "AbortedNotRead", "G1a"],
  bug: {
    summary:
      "A broker that reloads its log forgets which transaction markers are not replicated yet, and exposes those transactions early.",
    versions: { on: ["3.9", "4.4"] },
    harm: "exposes a transaction early",
    scenario: "docs/finds/end-forgotten.yaml",
    evidence: "real",
    command: "trial run end-forgotten --seed 1 --real --kafka 3.9",
    needs: { has: ["transactions"] },
  },
  watch({ observers, shadow, use, waive }) {
    const marked = new Set<PartitionShadow>();
    use(Transactions).marked.listen((partition) => marked.add(partition));
    const reloaded = (o: OfReplica & { highWatermark: number }, _node: number, at: Micros) => {
      const partition = shadow.partition(o.topic, o.partition);
      if (!marked.has(partition)) return;
      const { highWatermark } = o;
      const replica = partition.replica(o.broker);
      const { log } = replica;
      for (let i = log.indexOf(highWatermark); i < log.batches.length; i++) {
        const marker = log.batches[i] as RecordBatch;
        if (!marker.isControl) continue;
        const from = transactionOf(log, marker).at(-1)?.baseOffset;
        if (from === undefined) continue;
        const because =
          `broker ${o.broker} reloaded ${partition.name} at ${time(at)} and treated the transaction that starts ` +
          `at offset ${from} as complete, although its marker at ${marker.baseOffset} was above the high watermark`;
        const extent = { at, because, partition, from, to: marker.baseOffset };
        // A marker that an earlier leader has committed is final, so no consumer can get aborted records.
        const isFinal = marker.baseOffset < partition.committed.end;
        if (!isFinal) waive({ ...extent, checks: ["AbortedNotRead", "G1a"] });
        const isReached = (): boolean =>
          log.has(marker) && replica.highWatermark <= marker.baseOffset;
        waive({ ...extent, brokers: [o.broker], checks: ["OpenTransactionsHidden"], isReached });
      }
    };
    observers.on("LogLoaded", reloaded);
    observers.on("LogTruncated", reloaded);
  },
});
