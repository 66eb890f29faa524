/** The transaction times out by the clock of whichever broker is its coordinator by then [TXN-30]. */
import { defineCause, onTransactionChanged, SECOND } from "../cause.ts";
import { Transactions } from "../shared/transactions.ts";

export const OPEN_UNTIL_TIME_OUT = defineCause({
  name: "open-until-time-out",
  clause: "C-57",
  reason: "the coordinator's clock was ahead, which delays the transaction timeout",
  fact: "a transaction started on a coordinator whose clock was ahead, so it times out that much later",
  reach: "its partitions while it is open, because `read_committed` consumers wait for it",
  remedies: ["shorter-transactions"],
  waives: ["unseen", "Convergence"],
  watch({ observers, facts, shadow, effectsOf, use, waive }) {
    const { reported } = use(Transactions);
    // The timestamp is the coordinator's own word, so a clock must also have been changed.
    let hasClockFault = false;
    observers.on("FaultStarted", ({ fault }) => {
      hasClockFault ||= effectsOf(fault).clock !== undefined;
    });
    onTransactionChanged(observers, (o, at) => {
      if (o.to !== "Ongoing" || !hasClockFault) return;
      const { producerId, startTimestamp, topics } = o;
      const ahead = Math.floor((startTimestamp - (facts.startDate ?? 0)) / 1000 - at / SECOND);
      if (ahead < 1) return;
      const because =
        `the clock of broker ${o.broker} was ${ahead} s ahead when the transaction of ${o.transactionalId} started, ` +
        "so it times out that much later";
      const isReached = () => reported.get(producerId)?.startTimestamp === startTimestamp;
      for (const { name, partitions } of topics) {
        for (const index of partitions) {
          const partition = shadow.partition(name, index);
          waive({ at, because, partition, isReached });
        }
      }
    });
  },
});
