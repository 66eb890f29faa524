/** The responses that the scripts expect are those of Kafka 3.9.2 and 4.4.0. */
import { afterEach, expect, it, vi } from "vitest";
import { GroupClient } from "../model/clients/consumer/group/group-client.ts";
import { TransactionManager } from "../model/clients/producer/transaction/transaction-manager.ts";
import { ConsumerGroups } from "../model/kafka/coordinator/consumer/consumer-groups.ts";
import { GroupCleanup } from "../model/kafka/coordinator/group-cleanup.ts";
import { Rebalances } from "../model/kafka/coordinator/rebalances.ts";
import { ReassignmentControl } from "../model/kafka/quorum-controller/reassignment-control.ts";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { runTrial } from "../trial/trial.ts";

function run(probe: string) {
  const config = {
    "offsets.commit.timeout.ms": 3_000,
    "offsets.topic.num.partitions": 1,
    "transaction.state.log.num.partitions": 1,
    "group.consumer.assignment.interval.ms": 0,
    "group.max.size": 2,
    "group.consumer.max.size": 3,
  };
  const text = JSON.stringify({
    ...{ name: "t", description: "A test.", kafka: "4.4", timeouts: "fast", duration: "15s" },
    cluster: { controllers: 1, config },
    topics: [{ name: "orders" }],
    producers: [{ rate: 1 }],
    admin: [{ at: "1ms", probe }],
  });
  return runTrial({ scenario: resolveScenario(parseScenarioFile(text, "t.yaml"), "1"), seed: "1" });
}

afterEach(() => vi.restoreAllMocks());

it.each([
  ["sessions", "renewSession", Rebalances],
  ["conversions", "downgrade", ConsumerGroups],
  ["descriptions", "topicDeleted", GroupCleanup],
  ["descriptions", "list", ReassignmentControl, { errorCode: 0, topics: [] }],
  ["patterns", "topicsChanged", ConsumerGroups],
  ["full-groups", "remove", ConsumerGroups],
  ["producer-calls", "checkSend", TransactionManager],
  ["producer-calls", "fail", TransactionManager, undefined, "protocol-assertion"],
  ["consumer-calls", "leave", GroupClient, []],
])(
  "the script %s notices if %s does nothing",
  (probe, method, owner, result = undefined, check = "RequestsValidated") => {
    expect(run(probe)).toMatchObject({ violations: [], warnings: [] });
    vi.spyOn(owner.prototype, method).mockReturnValue(result);
    expect(run(probe).violations.map((one) => one.check)).toContain(check);
  },
);
