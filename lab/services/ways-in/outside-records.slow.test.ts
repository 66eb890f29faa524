/** What outside clients can do, and the built-in ones never do, causes no false loss and hides no real one. */

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { headlineOf } from "../../../src/analysis/summary/headline.ts";
import { lossesOf } from "../../../src/trial/judge/losses.ts";
import { soakOnly } from "../../../src/util/testing/samples.ts";
import { miscountsOf, TRAFFIC } from "./testing/random-traffic.ts";
import { VirtualClient } from "./testing/virtual-client.ts";
import { replayed, scenarioWith } from "./testing/ways.ts";

const ODD_VALUES = ["a", "a", "a [2]", "a (2)", null, null, "", "\xe9", "\xc3\xa9", "\xff\x00"];
const INTACT = { lost: 0, unreadable: 0, duplicated: 0, outOfOrder: 0 };
const PRODUCER = { producerId: 7, producerEpoch: 0, baseSequence: 0 };

function expectResult(client: VirtualClient, status: string, counts: object): void {
  const result = client.stop();
  expect(result.violations).toEqual([]);
  expect(result).toMatchObject({ status, why: null, outcome: { ...INTACT, ...counts } });
  expect(result.outcome.notCounted).toBeUndefined();
}

function wipe(client: VirtualClient): void {
  client.fault({ "wipe-disk": "leader(orders-0)", for: "3s" });
  client.wait(10_000);
  client.reconnect();
}

function deleteTopic(client: VirtualClient): void {
  for (const broker of [1, 2, 3])
    client.request("DeleteTopics", 3, { topicNames: ["orders"], timeoutMs: 3_000 }, { broker });
  client.wait(3_000);
}

function createTopic(client: VirtualClient, configs: { name: string; value: string }[] = []): void {
  const topics = [{ name: "orders", numPartitions: 1, replicationFactor: 3, configs }];
  for (const broker of [1, 2, 3])
    client.request("CreateTopics", 4, { topics, timeoutMs: 3_000 }, { broker });
  client.wait(1_000);
}

/** Initializes a producer, and returns a function that writes one transaction. With null, it stays open. */
function transactional(
  client: VirtualClient,
): (values: string[], committed: boolean | null) => void {
  const transactionalId = "t";
  const succeeded = <R extends { errorCode: number }>(request: () => R | null | undefined): R =>
    client.retry(() => {
      const response = request();
      return response?.errorCode === 0 && response;
    });
  const to = {
    broker: succeeded(() =>
      client.request("FindCoordinator", 2, { key: transactionalId, keyType: 1 }),
    ).nodeId,
  };
  const { producerId, producerEpoch } = succeeded(() =>
    client.request("InitProducerId", 1, { transactionalId, transactionTimeoutMs: 200_000 }, to),
  );
  const producer = { transactionalId, producerId, producerEpoch };
  const add = {
    v3AndBelowTransactionalId: transactionalId,
    v3AndBelowProducerId: producerId,
    v3AndBelowProducerEpoch: producerEpoch,
    v3AndBelowTopics: [{ name: "orders", partitions: [0] }],
  };
  let baseSequence = 0;
  return (values, committed) => {
    client.retry(() => {
      client.request("AddPartitionsToTxn", 1, add, to);
      return client.produce(values, { ...producer, baseSequence });
    });
    baseSequence += values.length;
    if (committed !== null)
      succeeded(() => client.request("EndTxn", 1, { ...producer, committed }, to));
    client.wait(500);
  };
}

describe.each(["4.4", ...soakOnly("3.9")])("on Kafka %s", (kafka) => {
  function serve(topic: object = {}, fields: object = {}, options: object = {}): VirtualClient {
    const config = {
      "log.retention.check.interval.ms": 500,
      "log.cleaner.backoff.ms": 500,
      "transaction.state.log.num.partitions": 1,
    };
    const topics = [{ name: "orders", partitions: 1, ...topic }];
    const client = new VirtualClient(
      scenarioWith({ kafka, cluster: { config }, topics, ...fields }),
      "1",
      options,
    );
    client.wait(500);
    return client;
  }

  test("a cluster without records passes", () =>
    expectResult(serve(), "passed", { acknowledged: 0 }));

  test.each([-1, 1, 0])(
    "equal, null and binary values are separate records with acks=%i",
    (acks) => {
      const client = serve({}, { consumers: [{}, { group: "billing" }] });
      client.produce(ODD_VALUES, { acks });
      client.fetch(0);
      client.produce(ODD_VALUES, { acks });
      expectResult(client, "passed", { acknowledged: 20 });
    },
  );

  test.each([-1, 1, 0])(
    "equal values at the same offsets do not hide a loss with acks=%i",
    (acks) => {
      const client = serve({ replicationFactor: 1 });
      client.produce(ODD_VALUES, { acks });
      client.fetch(0);
      wipe(client);
      client.produce(ODD_VALUES, { acks });
      client.fetch(0);
      expectResult(client, "expected", { acknowledged: 20, lost: 10 });
    },
  );

  test("an idempotent retry is the same record, before and after the first response", () => {
    const client = serve();
    client.produce(["a", "a"], { ...PRODUCER, waits: false });
    client.reconnect();
    client.produce(["a", "a"], PRODUCER);
    client.produce(["a", "a"], PRODUCER);
    expectResult(client, "passed", { acknowledged: 2 });
  });

  test("an idempotent retry after a minute is not lost", () => {
    const client = serve();
    client.fetch(0);
    client.fault({ "drop-messages": "clients", type: "Produce.response", for: "6s" });
    expect(client.produce(["a", "a"], PRODUCER)).toBe(false);
    client.wait(60_000);
    client.produce(["a", "a"], PRODUCER);
    expectResult(client, "passed", { acknowledged: 2 });
  });

  test("a retry without idempotence duplicates each record", () => {
    const client = serve();
    client.fault({ "drop-messages": "clients", type: "Produce.response", for: "2s" });
    client.retry(() => client.produce(["a", "a", null]));
    expectResult(client, "expected", { acknowledged: 3, duplicated: 3 });
  });

  test.each([-1, 0])("the records of two clients have no order with acks=%i", (acks) => {
    const client = serve();
    client.fault({
      "delay-messages": "brokers",
      type: "Produce.request",
      by: "1s",
      times: 1,
      for: "5s",
    });
    client.produce(["slow"], { acks, waits: false });
    client.wait(100);
    client.reconnect();
    client.produce(["fast"], { acks });
    client.wait(2_000);
    expectResult(client, "passed", { acknowledged: 2 });
  });

  test("a stop leaves a send in flight indeterminate, and waits for one with acks=0", () => {
    const client = serve();
    client.fault({ "delay-messages": "brokers", type: "Produce.request", by: "9s", for: "20s" });
    client.produce(["a"], { waits: false });
    client.produce(["a"], { acks: 0 });
    client.wait(100);
    expectResult(client, "passed", { acknowledged: 1, indeterminate: 1 });
  });

  test("a record that a follower rejects with acks=0 is lost as expected", () => {
    const client = serve();
    client.produce([null], { acks: 0, broker: (client.leader % 3) + 1 });
    client.wait(100);
    expectResult(client, "expected", { acknowledged: 1, lost: 1 });
  });

  test("only committed transactions count, and an open one hides no later record", () => {
    const client = serve();
    const write = transactional(client);
    write(["a", "a"], false);
    write(["a", "b"], true);
    write(["a"], null);
    const successor = transactional(client);
    successor(["a"], true);
    client.fetch(0, 1);
    client.fetch(0, 0);
    successor(["a"], null);
    client.produce(["a"]);
    expectResult(client, "passed", { acknowledged: 4 });
  });

  test.each([-1, 0])("compaction loses nothing and hides no loss with acks=%i", (acks) => {
    const config = {
      "cleanup.policy": "compact",
      "segment.ms": 1_000,
      "min.cleanable.dirty.ratio": 0.01,
    };
    const client = serve({ replicationFactor: 1, config });
    client.produce(["a"], { key: "k" });
    wipe(client);
    client.produce(["a", null, "a", null, "a"], { acks, key: "k" });
    client.wait(3_000);
    client.produce(["a"], { acks, key: "other" });
    client.wait(40_000);
    client.fetch(0);
    expectResult(client, "expected", { acknowledged: 7, lost: 1, deleted: 4 });
  });

  test.each([-1, 0])("retention and DeleteRecords lose nothing with acks=%i", (acks) => {
    const client = serve({ config: { "retention.ms": 20_000 } });
    client.produce(ODD_VALUES, { acks });
    client.wait(60_000);
    client.produce(ODD_VALUES, { acks });
    client.wait(500);
    const topics = [{ name: "orders", partitions: [{ partitionIndex: 0, offset: 13 }] }];
    client.request("DeleteRecords", 1, { topics, timeoutMs: 3_000 });
    expectResult(client, "passed", { acknowledged: 20, deleted: 13 });
  });

  test("a loss that a bug causes is a violation", () => {
    const client = serve({}, {}, { variant: "acknowledge-before-commit" });
    client.produce(["a"]);
    client.wait(500);
    client.fault({ partition: "leader(orders-0)", peers: "servers", for: "20s" });
    client.produce(["a", null]);
    client.wait(10_000);
    const result = client.stop();
    expect([result.status, lossesOf(result)]).toMatchObject([
      "violated",
      [{ status: "violated", records: 2 }],
    ]);
  });

  test("a deleted topic loses nothing", () => {
    const client = serve();
    client.produce(ODD_VALUES);
    deleteTopic(client);
    expectResult(client, "passed", { acknowledged: 10, deleted: 10 });
  });

  test.each([-1, 0])("a recreated topic has its own records with acks=%i", (acks) => {
    const client = serve();
    client.produce(ODD_VALUES, { acks });
    client.wait(100);
    client.fetch(0);
    deleteTopic(client);
    createTopic(client);
    client.produce(ODD_VALUES, { acks });
    client.fetch(0);
    expectResult(client, "passed", { acknowledged: 20, deleted: 10 });
  });

  test.each([
    [3, "1"],
    [3, null],
    [1, "3"],
  ])("a client may change min.insync.replicas from %i to %s", (from, value) => {
    const name = "min.insync.replicas";
    const client = serve({ config: { [name]: from } });
    const configs = [{ name, value, configOperation: value === null ? 1 : 0 }];
    const resources = [{ resourceType: 2, resourceName: "orders", configs }];
    client.request("IncrementalAlterConfigs", 0, { resources });
    client.wait(1_000);
    client.fault({ kill: `b${(client.leader % 3) + 1}`, for: "12s" });
    client.wait(10_000);
    expect(client.produce(["a"])).toBe(from === 3);
    expectResult(client, "passed", { acknowledged: from === 3 ? 1 : 0 });
  });

  test("an unclean election that a client has enabled is expected", () => {
    const client = serve({ name: "other" });
    createTopic(client, [{ name: "unclean.leader.election.enable", value: "true" }]);
    const followers = [1, 2, 3].filter((id) => id !== client.leader).map((id) => `b${id}`);
    client.fault({ kill: followers.join(", "), for: "10s" });
    client.wait(8_000);
    client.produce(["a", "a"]);
    client.fault({ kill: "leader(orders-0)", for: "20s" });
    client.wait(15_000);
    expectResult(client, "expected", { acknowledged: 2, lost: 2 });
  });

  test.each([
    { records: 3, bytes: 100 },
    { records: 100, bytes: 3 },
  ])("records beyond %o are not counted, and the history stops growing", (limits) => {
    const client = serve({ replicationFactor: 1 }, {}, { limits });
    client.produce(["a", "a"]);
    wipe(client);
    client.produce(["a"]);
    for (let i = 0; i < 50; i++) client.produce(["a", `${i}`]);
    client.fetch(0);
    const result = client.stop();
    const outcome = { ...INTACT, acknowledged: 3, lost: 2, notCounted: { acknowledged: 100 } };
    expect(result).toMatchObject({
      status: "inconclusive",
      outcome,
      counts: { acknowledged: 103, polled: 1 },
    });
    expect(headlineOf(result)).toMatch(/^2 of 3 .* lost; 100 acknowledged records not counted/);
  });

  test("the scenario's records and the client's are counted together, also in a replay", () => {
    const client = serve({}, { producers: [{ sends: [{ at: "0s", to: "orders-0" }] }] });
    client.produce(ODD_VALUES);
    const result = client.stop();
    const { fingerprint } = result;
    expect(replayed(result)).toMatchObject({
      fingerprint,
      status: "passed",
      outcome: { acknowledged: 11 },
    });
  });
});

test("random traffic under random faults agrees with a count by key", () => {
  expect(fc.sample(TRAFFIC, { numRuns: 10, seed: 1, unbiased: true }).flatMap(miscountsOf)).toEqual(
    [],
  );
});
