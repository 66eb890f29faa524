/** For each waiver about producers: the same situation with and without its premise. */

import { effectsOf } from "../../../faults/plan.ts";
import { brokerConfig } from "../../../model/kafka/config.ts";
import { resolveScenario } from "../../../scenario/scenario.ts";
import { parseScenarioFile } from "../../../scenario/scenario-file.ts";
import { runTrial } from "../../../trial/trial.ts";
import type { ClusterFacts } from "../../invariants/facts.ts";
import { KafkaShadow } from "../../invariants/shadow/kafka-shadow.ts";
import { Stream } from "../../testing/stream.ts";
import { Waivers } from "../waivers.ts";
import { batchAt, cluster, producing, X } from "./client-situations.ts";
import { configured, emit, emitStep, type PremiseCases, waiverOf } from "./premises.ts";

const idempotent = (library?: string): Stream => producing({ acks: -1, idempotent: true }, library);
/** "x" is sent twice. The leader that has stored it restarts, and then answers with `errorCode`. */
function renumbered(errorCode: number, retriedInEpoch: number, sizeInBytes = 100): string | null {
  const stream = idempotent().sent("p1", "x", 1, 0).write(1, "x", { sequence: 0 }).restart(1, 2);
  configured(stream, { "max.message.bytes": "200" });
  emitStep(stream, "BatchRejected", { batch: { ...batchAt(0, "y"), sizeInBytes } });
  emit(stream.answer(1, -1, -1, errorCode), "ProducerIdAssigned", {
    producer: "p1",
    producerId: 7,
    producerEpoch: 1,
  });
  return waiverOf(stream.sent("p1", "x", 2, retriedInEpoch), "duplicate", X);
}

/** "x" is stored, another record times out, and "x" is sent again. */
function resentAfterTimeout(
  failure: object,
  retriedInEpoch: number = 1,
  library?: string,
): string | null {
  const stream = idempotent(library).sent("p1", "x", 1, 0).write(1, "x", { sequence: 0 });
  emit(stream, "RecordFailed", {
    producer: "p1",
    value: "w",
    code: "TIMEOUT",
    definite: false,
    ...failure,
  });
  emit(stream, "ProducerIdAssigned", { producer: "p1", producerId: 7, producerEpoch: 1 });
  return waiverOf(stream.sent("p1", "x", 2, retriedInEpoch), "duplicate", X);
}

/** These waivers take their cause from a trial's history. */
function waiverOfOrder(fields: string, config: string = "{}"): string | null {
  const topics = `[{ name: orders, partitions: 2, replicationFactor: 1, replicas: [[1], [2]], config: ${config} }]`;
  const text = `name: order\ndescription: A case.\ntimeouts: fast\nduration: 8s\ntopics: ${topics}${fields}`;
  const scenario = resolveScenario(parseScenarioFile(text, "order"), "1");
  return (
    runTrial({ scenario, seed: "1" }).outside.find(({ check }) => check === "OrderPerKey")
      ?.waiver ?? null
  );
}

/** The response to a batch of two records is lost. Real Kafka 3.9.2 reorders them in both cases below. */
const RETRIED_BATCH = `
producers:
  - config: { acks: 1, max.in.flight.requests.per.connection: 1, linger.ms: 100 }
    sends: [{ at: 600ms, to: orders-0, key: a }, { at: 2s, to: orders-0, key: b }, { at: 2001ms, to: orders-0, key: b }]
faults: [{ drop-messages: p1, type: Produce.response, at: 1900ms, for: 500ms }]
cluster: { config: { log.segment.bytes: 200, log.cleaner.backoff.ms: 500 } }`;

/** The waiver for an outage, some time after a leader without producer state has rejected a batch. */
function overtaken(firstSequence: number, delay: number): string | null {
  const stream = idempotent().write(1, "x", { sequence: firstSequence });
  emit(stream, "ProduceAnswered", { broker: 1, errorCode: 45 });
  return waiverOf(stream, "OwedOutcome", { excusedAs: "Convergence", at: stream.at + delay });
}

/** Broker 3 is outside the ISR, and copies one batch. */
function heldFetches({ maxBytes = 150, idleFor = 0 }): string | null {
  const limits = { "replica.fetch.min.bytes": 200, "replica.fetch.max.bytes": maxBytes };
  const stream = emitStep(cluster(), "PropertiesRead", { broker: 3, config: brokerConfig(limits) });
  stream.isr(1, 0, [1, 2]).write(1, "c").fetch(3, 1).write(1, "d");
  stream.at += idleFor;
  return waiverOf(stream, "Convergence");
}

/** A delayed batch of an older epoch, with the given timestamp, arrives between a batch and its retry. */
function retriedAfterOlderEpoch(expires: boolean, timestamp: number): string | null {
  const stream = new Stream({ producerIdExpirationMs: expires ? 5_000 : 500_000 });
  stream.committed("a").write(1, "x", { sequence: 0, producerEpoch: 1 }).wait(10);
  stream.write(1, "w", { sequence: 3, timestamp });
  stream.write(1, "x", { sequence: 0, producerEpoch: 1 });
  return waiverOf(stream, "duplicate", X);
}

export const PRODUCER_PREMISES = {
  misconfigured: {
    "the follower may fetch less than its minimum": (premise) =>
      heldFetches({ maxBytes: premise ? 150 : 200 }),
    "that follower still copies records": (premise) =>
      heldFetches({ idleFor: premise ? 0 : 5_000_000 }),
    "the rejected metadata is that of the stalled group": (premise) => {
      const stream = cluster();
      const step = { kind: "GroupRecordTooLarge", broker: 1, group: "g" };
      stream.observers.emitStep(step, 0, stream.at);
      return waiverOf(stream, "Convergence", {
        excusedAs: "unformed-group",
        group: premise ? "g" : "other",
      });
    },
    "the record is larger than the limit": (premise) => {
      const stream = cluster();
      const because = "orders has max.message.bytes=200";
      const limit = { topic: "orders", producers: ["p1"], rejects: { largerThan: 200 }, because };
      const facts = { features: {}, producers: [], writeLimits: [limit] } as ClusterFacts;
      const waivers = new Waivers(
        stream.observers,
        facts,
        new KafkaShadow(stream.observers),
        effectsOf,
      );
      const value = "x".repeat(premise ? 200 : 20);
      emit(stream, "RecordFailed", { producer: "p1", key: null, value, code: "MESSAGE_TOO_LARGE" });
      const [finding] = waivers.blockedWrites();
      return finding === undefined ? null : (waivers.outside(finding)?.waiver ?? null);
    },
  },
  "acks-0": {
    "the leader had changed": (premise) => {
      const stream = producing({ acks: 0 }).isr(premise ? 2 : 1, 1, [1, 2]);
      return waiverOf(stream.acknowledged("p1", "x", -1, 0), "lost-write", X);
    },
    "a fault was on the way": (premise) => {
      const stream = producing({ acks: 0 }).acknowledged("p1", "x", -1, 0);
      return waiverOf(stream.fault("kill", premise ? "b1" : "zk1"), "lost-write", X);
    },
  },
  "acks-1": {
    "the new leader lacks the record": (premise) => {
      const stream = producing().write(1, "x").acknowledged("p1", "x", 1, 1);
      if (!premise) stream.fetch(2, 1);
      return waiverOf(stream.isr(2, 1, [2, 3]).lead(2, 1), "lost-write", X);
    },
    "a fault keeps a former leader from learning of the election": (premise) => {
      const stream = premise ? producing().fault("partition", "b1") : producing();
      stream.isr(2, 1, [2, 3]).lead(2, 1).wait(120).write(1, "x").acknowledged("p1", "x", 1, 1);
      return waiverOf(stream, "lost-write", X);
    },
    "the offset is that of a lost record": (premise) => {
      const stream = producing()
        .write(1, "x")
        .acknowledged("p1", "x", 1, 1)
        .isr(2, 1, [2, 3])
        .lead(2, 1);
      return waiverOf(stream, "inconsistent-offsets", { offset: premise ? 1 : 2 });
    },
  },
  "overtaken-retry": {
    "several requests may be in flight": (premise) =>
      waiverOf(producing({ maxInFlight: premise ? 5 : 1 }).sent("p1", "x", 2), "OrderPerKey", X),
  },
  "first-copy-removed": {
    "compaction removed the first copy": (premise) =>
      waiverOfOrder(RETRIED_BATCH, `{ cleanup.policy: ${premise ? "compact" : "delete"} }`),
    "the log starts inside the first copy": (premise) =>
      waiverOfOrder(
        `${RETRIED_BATCH}\nadmin: [{ at: 7s, delete-records: orders-0, before: ${premise ? 2 : 1} }]`,
      ),
  },
  "two-leaders": {
    "the record was in flight when the leader changed": (premise) => {
      const stream = producing().sent("p1", "x");
      if (!premise) stream.write(1, "x").acknowledged("p1", "x", 1, 1);
      return waiverOf(stream.isr(2, 1, [2, 3]), "OrderPerKey", X);
    },
  },
  "reordered-without-retries": {
    "the leader changed": (premise) => {
      const stream = producing({ retries: 0 }).sent("p1", "x");
      return waiverOf(stream.isr(premise ? 2 : 1, 1, [1, 2]), "OrderPerKey", X);
    },
  },
  "abandoned-send": {
    "the producer gave up on the record": (premise) =>
      waiverOfOrder(`
producers: [{ rate: 5, keys: 1, config: { enable.idempotence: ${!premise}, retries: ${premise ? 0 : 9} } }]
faults: [{ delay-messages: brokers, type: Produce.request, at: 2s, for: 300ms, by: 4500ms }]`),
    "the producer did not learn the result": (premise) => {
      const record = { producer: "p1", topic: "orders", partition: 0, key: null, value: "x" };
      const failed = { ...record, code: "TIMEOUT", definite: !premise };
      const stream = emit(producing({ maxInFlight: 1 }), "RecordFailed", failed);
      return waiverOf(stream, "nonmonotonic-send", X);
    },
  },
  "key-moved": {
    "the key went to two partitions": (premise) =>
      waiverOfOrder(`
producers: [{ sends: [{ at: 2s, to: orders-0, key: a }, { at: 3s, to: orders-1, key: ${premise ? "a" : "b"} }] }]
consumers: [{}]
faults: [{ clog: b1, peers: c1, at: 1s, for: 3s }]`),
  },
  "sent-again": {
    "the producer is not idempotent": (premise) =>
      waiverOf((premise ? producing() : idempotent()).sent("p1", "x", 2), "duplicate", X),
  },
  "producer-expired": {
    "the state has expired on a leader that lacks its predecessor's last batch": (premise) => {
      const stream = new Stream({ producerIdExpirationMs: premise ? 5_000 : 500_000 });
      stream
        .committed("a")
        .write(1, "w", { sequence: 0 })
        .fetch(2, 1)
        .write(1, "x", { sequence: 1 });
      stream.isr(2, 1, [2, 3]).lead(2, 1).wait(10).write(2, "y", { sequence: 2 });
      return waiverOf(stream, "SequenceContinuity");
    },
    "the producer was idle for that long": (premise) => {
      const stream = new Stream({ producerIdExpirationMs: premise ? 5_000 : 500_000 });
      stream.committed("a").write(1, "x", { sequence: 0 }).wait(10);
      stream.sent("p1", "x", 2, 0).write(1, "x", { sequence: 0 });
      return waiverOf(stream, "duplicate", X);
    },
    "the state expired before and after a batch of an older epoch": (premise) =>
      retriedAfterOlderEpoch(premise, 0),
    "the state expired before a batch of an older epoch with a recent timestamp": (premise) =>
      retriedAfterOlderEpoch(premise, 10_000),
  },
  "producer-renumbered": {
    "the leader rejected a sequence number": (premise) => renumbered(premise ? 45 : 6, 1),
    "a batch that was rejected as too large exceeds the limit": (premise) =>
      renumbered(10, 1, premise ? 201 : 200),
    "the retry has a new epoch": (premise) => renumbered(45, premise ? 1 : 0),
    "a later batch has overtaken the rejected one": (premise) => overtaken(premise ? 1 : 0, 0),
    "the leader still rejects that batch": (premise) => overtaken(1, premise ? 0 : 1),
    "the leader has no state for this producer": (premise) => {
      const stream = idempotent().write(1, "x", { sequence: 0 });
      if (premise) stream.truncate(1, 2, "reset");
      stream.sent("p1", "x", 2, 0).write(1, "x", { sequence: 0 });
      // Another producer's first write says nothing about this one.
      return waiverOf(stream.append(1, batchAt(3, "other"), true), "duplicate", X);
    },
  },
  "renumbered-after-timeout": {
    "the record that expired had been sent": (premise) =>
      resentAfterTimeout({ definite: !premise }),
    "its error was a timeout": (premise) =>
      resentAfterTimeout({ code: premise ? "REQUEST_TIMED_OUT" : "CRASHED" }),
    "it was of the same producer": (premise) =>
      resentAfterTimeout({ producer: premise ? "p1" : "p2" }),
    "the retry has a new epoch": (premise) => resentAfterTimeout({}, premise ? 1 : 0),
    "the producer is Java's": (premise) => resentAfterTimeout({}, 1, premise ? "java" : "franz-go"),
  },
  "hint-of-deleted-topic": {
    "the topic was recreated": (premise) => {
      const stream = cluster().isr(2, 1, [2, 3]);
      if (premise) stream.recreated();
      const hint = { client: "p1", topic: "orders", partition: 0, leaderEpoch: 1, sentAt: 0 };
      stream.observers.emitStep({ kind: "LeaderHintTaken", ...hint }, 0, stream.at);
      return waiverOf(stream, "ProducersMoveOn");
    },
  },
} satisfies PremiseCases;
