/** Markers and aborted records, which consumers skip [TXN-42]. */
import { commits, defineCause, endOf, perIncarnation, SKIPS, transactionOf } from "../cause.ts";
import { Transactions } from "../shared/transactions.ts";

export const NOT_HANDED_OUT = defineCause({
  name: "not-handed-out",
  clause: "C-43",
  reason: "transaction markers and aborted records leave gaps in the offsets",
  fact: "no consumer receives transaction markers, and `read_committed` consumers do not receive aborted records",
  reach: "those offsets",
  waives: SKIPS,
  watch({ use, waive }) {
    const hiddenIn = perIncarnation((partition, at) => {
      const offsets = new Set<number>();
      const because = `consumers skip the transaction markers and aborted records in ${partition.name}`;
      waive({ at, because, partition, offsets });
      return offsets;
    });
    use(Transactions).marked.listen((partition, { batch, broker }, at) => {
      const offsets = hiddenIn(partition, at);
      offsets.add(batch.baseOffset);
      if (commits(batch)) return;
      for (const aborted of transactionOf(partition.replica(broker).log, batch)) {
        for (let offset = aborted.baseOffset; offset < endOf(aborted); offset++)
          offsets.add(offset);
      }
    });
  },
});
