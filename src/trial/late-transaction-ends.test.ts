/** Each of these trials has the same findings on Apache Kafka 4.4.0, with `--real`. */
import { expect, test } from "vitest";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { runTrial } from "./trial.ts";

test.each([
  ["EndTxn", "StreamedOnce"],
  ["WriteTxnMarkers", "G1c-realtime"],
])("a late copy of %s that commits half of a stream's transaction explains %s", (api, check) => {
  const text = `
name: late-end
description: A copy of a request commits the first half of the next transaction.
kafka: 4.4
timeouts: fast
duration: 4s
cluster:
  controllers: 1
  config: { transaction.version: 1, offsets.topic.num.partitions: 1, transaction.state.log.num.partitions: 1 }
topics: [{ name: payments }, { name: orders }]
producers: [{ rate: 10, topics: [payments] }]
consumers: [{ topics: [orders], config: { isolation.level: read_committed } }]
streams: { count: 1, from: payments, to: orders, config: { commit.interval.ms: 800 } }
faults: [{ duplicate-messages: brokers, type: ${api}.request, by: 400ms, times: 1, at: 1s, for: 3s }]
`;
  const scenario = resolveScenario(parseScenarioFile(text, "late-end.yaml"), "1");
  const { violations, outside } = runTrial({ scenario, seed: "1" });
  expect(violations).toEqual([]);
  const finding = outside.find((one) => one.check === check);
  expect(finding.waiver).toBe("late-end-of-transaction");
  expect(finding.observed).not.toContain("lost the partition");
});
