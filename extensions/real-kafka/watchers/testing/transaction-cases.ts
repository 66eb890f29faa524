/** Wrong transaction coordinators, markers and transactional reads. See `wrong-data.ts`. */

import { markerBatch } from "../../../../src/model/protocol/transaction-marker.ts";
import { batchOf } from "./scripted-cluster.ts";

const PRODUCER = { producerId: 7, producerEpoch: 1, baseSequence: 0, isTransactional: true };
const marker = (committed) => markerBatch({ ...PRODUCER, committed, coordinatorEpoch: 0 }, 1);

/** Opens a transaction with one record. The result reports its next state. */
function begin(kafka) {
  const [{ broker }] = kafka.createTopic("__transaction_state");
  const report = (state, epoch = 1) => {
    const partitions = state.startsWith("Complete") ? "" : "orders-0,";
    broker.turn(`transactions 0 0 false\t${state} 7 ${epoch} 0 0 1000 ${partitions} t1`);
  };
  broker.turn("transactions 0 0 true");
  report("Ongoing");
  kafka.write(batchOf("a", PRODUCER));
  return report;
}

export const TRANSACTION_CASES = [
  {
    checks: ["TransactionSteps"],
    flaw: "a coordinator completes a commit that it has not prepared",
    play(kafka, isWrong) {
      begin(kafka)(isWrong ? "CompleteCommit" : "PrepareCommit");
    },
  },
  {
    checks: ["TransactionSteps"],
    flaw: "a coordinator lowers a producer epoch in its memory",
    play(kafka, isWrong) {
      begin(kafka)("Ongoing", isWrong ? 0 : 2);
    },
  },
  {
    checks: ["DecisionsCarriedOut", "NoHangingTransactions"],
    flaw: "a transaction completes without its marker",
    play(kafka, isWrong) {
      const report = begin(kafka);
      report("PrepareCommit");
      if (!isWrong) kafka.write(marker(true));
      report("CompleteCommit");
    },
  },
  {
    checks: ["TransactionsFenced"],
    flaw: "a coordinator confirms the opposite of its decision",
    play(kafka, isWrong) {
      begin(kafka)(isWrong ? "PrepareAbort" : "PrepareCommit");
      kafka.leader.broker.respond("EndTxn", {
        ...PRODUCER,
        transactionalId: "t1",
        committed: true,
      });
    },
  },
  {
    checks: ["OverdueTransactionsAborted"],
    flaw: "a coordinator keeps a transaction that has timed out",
    play(kafka, isWrong) {
      const report = begin(kafka);
      if (!isWrong) report("PrepareAbort", 2);
      kafka.wait(25_000);
    },
  },
  {
    checks: ["OpenTransactionsHidden"],
    flaw: "a leader serves an open transaction",
    play(kafka, isWrong) {
      begin(kafka);
      if (!isWrong) kafka.write(marker(true));
      kafka.leader.serve();
    },
  },
  {
    checks: ["AbortedNotRead"],
    flaw: "a consumer gets an aborted record",
    play(kafka, isWrong) {
      begin(kafka);
      kafka.write(marker(!isWrong));
      kafka.poll([0]);
    },
  },
  {
    checks: ["SumKept"],
    flaw: "a log has one side of a transfer",
    play(kafka, isWrong) {
      kafka.client("TransferBegan", { client: "t1", transfer: "t1.1" });
      kafka.write(batchOf("t1.1/a1-5", PRODUCER));
      if (!isWrong) kafka.write(batchOf("t1.1/a2+5", { ...PRODUCER, baseSequence: 1 }));
      kafka.write(marker(true));
      kafka.poll(isWrong ? [0] : [0, 1]);
    },
  },
  {
    checks: ["StreamedOnce"],
    flaw: "a log lacks the result of a record",
    scenario: {
      topics: [{ name: "orders" }, { name: "results" }],
      streams: { from: "orders", to: "results" },
    },
    play(kafka, isWrong) {
      const results = kafka.createTopic("results");
      kafka.client("TaskBegan", { member: "s1" });
      for (const [offset, value] of ["first", "second"].entries()) {
        kafka.write();
        kafka.client("ResultMade", { member: "s1", offset, value, count: null });
        if (offset > 0 || !isWrong) kafka.write(batchOf(value), results);
      }
      kafka.poll([0, 1]);
      kafka.poll(isWrong ? [0] : [0, 1], results[0]);
    },
  },
];
