import { expect, test } from "vitest";
import type { TransactionObservation } from "../../../src/model/kafka/coordinator/transaction/observations.ts";
import { type CoordinatorState, readReport } from "../decode/probe-reports.ts";
import { TransactionWatcher } from "./transaction-watcher.ts";

test("only a registered leader's loads and writes are reported", () => {
  const seen: TransactionObservation[] = [];
  const watcher = new TransactionWatcher(1, (observation) => seen.push(observation));
  const report = (isLoaded: boolean, transaction: string) =>
    watcher.reported(
      readReport(`transactions 0 4 ${isLoaded}\t${transaction}`) as CoordinatorState,
    );
  report(true, "Ongoing 7 2 100 100 60000 my-orders-0,my-orders-1, the id");
  expect(seen).toEqual([]);
  watcher.leads(0, 4);
  report(false, "Empty 8 -1 -1 150 60000  new");
  report(false, "Ongoing 7 3 100 100 60000 my-orders-0,my-orders-1, the id");
  report(false, "PrepareAbort 7 3 100 200 60000 my-orders-0,my-orders-1, the id");
  report(false, "PrepareAbort 7 3 100 200 60000 my-orders-1, the id");
  report(false, "CompleteAbort 7 3 100 200 60000  the id");
  const topics = [{ name: "my-orders", partitions: [0, 1] }];
  expect(seen).toMatchObject([
    { kind: "TransactionsLoaded", leaderEpoch: 4, transactions: [{ transactionalId: "the id" }] },
    { from: "Ongoing", to: "PrepareAbort", producerEpoch: 3, topics },
    { from: "PrepareAbort", to: "CompleteAbort", topics: [] },
  ]);
});
