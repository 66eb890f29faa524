/** The facts of the waivers for records that a producer's settings lost, duplicated or reordered. */
import { lostBy } from "./disks.ts";
import type { Event, Evidence } from "./evidence.ts";
import { brokerValues, producerValue, topicValues } from "./settings.ts";
import {
  either,
  explains,
  holds,
  type Sentences,
  type Slots,
  saw,
  single,
  type Test,
  type WaiverFacts,
} from "./statement.ts";

const BROKER_KEYS: Record<string, string> = {
  "cleanup.policy": "log.cleanup.policy",
  "max.message.bytes": "message.max.bytes",
};

function hasSetting({ scenario }: Evidence, topic: string, key: string, value: unknown): boolean {
  if (key === "replicationFactor")
    return scenario.topics.some(
      ({ name, replicationFactor }) => name === topic && replicationFactor === value,
    );
  return topicValues(scenario, `${topic}-0`, key, BROKER_KEYS[key]).includes(`${value}`);
}

const brokerHas = ({ scenario }: Evidence, key: string, value: number): boolean =>
  brokerValues(scenario, key).includes(`${value}`);

const LIMITS: Sentences = {
  "the metadata of group {group} exceeded message.max.bytes at {at}, and no assignment has been stored since":
    saw(
      "GroupRecordTooLarge",
      (e, s, t) => !t.has("GroupAssigned", { group: s.group }, ({ order }) => order > e.order),
    ),
  "the producer has buffer.memory={count}, below batch.size={size}, so it cannot allocate a batch":
    saw(
      "RecordFailed",
      (e, s, t) =>
        s.count < s.size &&
        producerValue(t.scenario, e.producer, "buffer.memory") === `${s.count}` &&
        producerValue(t.scenario, e.producer, "batch.size") === `${s.size}`,
    ),
  "{name} is {count}, but the cluster has only {size} <broker|brokers>": (s, t) =>
    brokerHas(t, s.name, s.count) && s.size === t.scenario.cluster.brokers && s.size < s.count,
  "transaction.timeout.ms is {count}, but {name} is {size}": (s, t) =>
    brokerHas(t, s.name, s.size) && s.size < s.count,
  "session.timeout.ms is {count}; the coordinator accepts {first} to {last} ({name})": (s, t) =>
    s.count < s.first
      ? brokerHas(t, s.name, s.first)
      : s.count > s.last && brokerHas(t, s.name, s.last),
  "{topic} has {name}={count}, below {word}={size}, so before Kafka 3.7 it rejects every write with acks=all":
    (s, t) =>
      s.count < s.size &&
      hasSetting(t, s.topic, s.name, s.count) &&
      hasSetting(t, s.topic, s.word, s.size) &&
      !t.has("ProduceAnswered", { topic: s.topic, acks: -1, errorCode: 0 }),
  "{topic} has cleanup.policy={word}, so it rejects records without a key": saw(
    "RecordSent",
    (e, s, t) => e.key === null && hasSetting(t, s.topic, "cleanup.policy", s.word),
  ),
  "{topic} has {name}={size}, and the records are larger": (s, t) =>
    hasSetting(t, s.topic, s.name, s.size),
  "the producer has {name}={size}, and the records are larger": saw(
    "RecordFailed",
    (e, s, t) => producerValue(t.scenario, e.producer, s.name) === `${s.size}`,
  ),
};

const leaderChanged: Test = saw("State", (e) => e.before !== null && e.before.leader !== e.leader);

const DISTURBANCES: Sentences = {
  "{word} on {text} started at {at}": saw(
    "FaultStarted",
    (e, s) => e.fault.kind === s.word && e.targets.join(", ") === s.text,
  ),
  "a node's network was saturated at {at}": saw("SaturationChanged", (e) => !e.isOfDisk),
  "a node's disk was saturated at {at}": saw("SaturationChanged", (e) => e.isOfDisk),
  "a disk was full at {at}": saw("DiskFilled"),
  "{topic} was recreated at {at}": ({ topic, at }, t) => t.wasRecreated({ topic }, at),
  "the leader of {log} changed at {at} from <no leader|broker {other}> to <no leader|broker {broker}>":
    saw(
      "State",
      (e, { other = -1, broker = -1 }) => e.before?.leader === other && e.leader === broker,
    ),
};

const acknowledged = (acks: number): Test =>
  either(
    saw(
      "RecordAcknowledged",
      (e, s) => e.acks === acks && (acks === 0 || explains(s, e.offset, e.offset + 1)),
    ),
    saw(
      "ApplicationAcknowledged",
      (e, s) => e.acks === acks && (acks === 0 || explains(s, e.offset, e.offset + 1)),
    ),
  );

/** True if no leader's high watermark passed the record while that leader had it. */
function wasNeverCommitted({ value, log, at }: Slots, t: Evidence): boolean {
  const [{ offset } = { offset: -1 }] = [
    ...t.all("RecordAcknowledged", { value, at }),
    ...t.all("ApplicationAcknowledged", { value, at }),
  ];
  const appends = t
    .all("LogAppended", { log })
    .filter(
      ({ batch }) =>
        batch.baseOffset <= offset && offset <= batch.baseOffset + batch.lastOffsetDelta,
    );
  return !t.has("HighWatermarkMoved", { log, isLeader: true }, ({ broker, from, to, order }) => {
    const batch = appends.findLast((e) => e.broker === broker && e.order < order)?.batch;
    return (
      from <= offset && offset < to && batch?.records[offset - batch.baseOffset]?.value === value
    );
  });
}

const retried: Test = either(
  saw("RecordSent", (e) => e.attempt > 1 && e.producerId < 0),
  saw("ApplicationSent", (e) => e.attempt > 1 && !e.idempotent),
);
const RETRY =
  '<its producer|producer {producer}> is not idempotent, and sent "{value}" again at {at}';
const UNCOMMITTED =
  '"{value}" was acknowledged with acks=1 at {at} by the leader of {log} alone and was never committed';

const pipelines: Test = ({ producer, count }, t) =>
  count > 1 &&
  t.has("RecordSent", { producer, producerId: -1 }) &&
  (t.scenario.clients !== undefined ||
    producerValue(t.scenario, producer, "max.in.flight.requests.per.connection") === `${count}`);

const isAccepted = ({ asLeader, batch }: Event<"LogAppended">, s: Slots): boolean =>
  asLeader &&
  batch.producerId === s.producerId &&
  batch.baseSequence === s.first &&
  batch.baseOffset === s.offset;
const ACCEPTED = "and accepted sequence number {first} at offset {offset} at {at}";

/** Adds the form in which one of these causes makes the producer bump its epoch. */
function withBump(causes: Sentences): Sentences {
  return {
    ...causes,
    '{text}; producer {producer} bumped its epoch and sent "{value}" again with a new sequence number at {at}':
      saw(
        "RecordSent",
        (e, { text, value }, t) =>
          holds(causes, text, t) &&
          t.has("RecordSent", { value }, (first) => first.producerEpoch < e.producerEpoch),
      ),
  };
}

const timedOut: Test = saw("RecordFailed", (e) => /TIME(D_)?OUT/.test(e.code) && !e.definite);

const OUT_OF_ORDER_SEQUENCE_NUMBER = 45;

const DEATHS = ["NodeKilled", "NodePoweredOff", "NodeExited"] as const;

export const PRODUCER_FACTS = {
  // Its reason only sums up the setting that its sentence names.
  misconfigured: {
    reason: () => true,
    because: {
      ...LIMITS,
      "broker {broker} has replica.fetch.max.bytes={count}, below replica.fetch.min.bytes={size}, so its leader holds each fetch of {log}":
        ({ broker, log, count, size }, t) =>
          count < size &&
          brokerHas(t, "replica.fetch.max.bytes", count) &&
          brokerHas(t, "replica.fetch.min.bytes", size) &&
          t.has("LogAppended", { broker, log, asLeader: false }),
      "the transaction of {transactionalId} needed a marker on {log} at {at}, but before Kafka 3.7 a replication factor of {count} cannot meet min.insync.replicas={size}":
        ({ transactionalId, log, count, size }, t) =>
          count < size &&
          topicValues(t.scenario, log, "min.insync.replicas").includes(`${size}`) &&
          t.has("TransactionChanged", { transactionalId }, (e) => e.to.startsWith("Prepare")) &&
          t.has("ProduceAnswered", { log, errorCode: 19 }),
    },
  },
  "acks-0": {
    reason: acknowledged(0),
    because: {
      "the record was sent with acks=0 at {at}; {text}": (s, t) =>
        acknowledged(0)(s, t) && holds(DISTURBANCES, s.text, t),
      "the record was sent with acks=0, and no leader had appended it when its connection closed at {at}":
        saw("ApplicationDisconnected"),
      "broker {broker} closed the connection of {producer} to reject a batch with acks=0, because {topic} had {word}={value}":
        saw("ProducerDisconnected", (e, s, t) => {
          const ofBroker = s.word === "cleanup.policy" ? "log.cleanup.policy" : "message.max.bytes";
          const values = topicValues(t.scenario, `${s.topic}-0`, s.word, ofBroker);
          return e.machine === `b${s.broker}` && values.includes(s.value);
        }),
      "{text}, and with acks=0 the producer is not told of a rejection": (s, t) =>
        holds(LIMITS, s.text, t),
    },
  },
  "acks-1": {
    reason: acknowledged(1),
    because: {
      [`${UNCOMMITTED}; broker {broker} was elected without it at {since}`]: (s, t) =>
        acknowledged(1)(s, t) &&
        wasNeverCommitted(s, t) &&
        t.has("BecameLeader", { ...s, at: s.since }),
      [`${UNCOMMITTED}; {failure}`]: lostBy(
        (loss, s, t) =>
          acknowledged(1)(s, t) &&
          wasNeverCommitted(s, t) &&
          t
            .appendsOf(s.value, { broker: loss.broker, log: s.log })
            .some((e) => e.order < loss.order && e.batch.baseOffset >= loss.from),
      ),
    },
  },
  "sent-again": single(RETRY, retried),
  "overtaken-retry": {
    reason: retried,
    because: {
      [RETRY]: retried,
      'producer {producer} is not idempotent, has up to {count} requests in flight, and sent "{value}" again at {at}':
        (s, t) => retried(s, t) && pipelines(s, t),
    },
  },
  "first-copy-removed": {
    reason: retried,
    because: {
      [`${RETRY}; compaction removed a copy at {since}`]: (s, t) =>
        retried(s, t) &&
        t.has("LogCleaned", { at: s.since }, (e) =>
          e.removed.some(({ batch, positions }) =>
            positions.some((i) => batch.records[i]?.value === s.value),
          ),
        ),
      [`${RETRY}; DeleteRecords removed a copy at {since}`]: (s, t) =>
        retried(s, t) && t.has("LogStartMoved", { log: s.log, at: s.since }),
    },
  },
  "two-leaders": {
    reason: leaderChanged,
    because: {
      "producer {producer} is not idempotent and has up to {count} requests in flight, and the leader of {log} changed at {at}":
        (s, t) => pipelines(s, t) && leaderChanged(s, t),
    },
  },
  "reordered-without-retries": {
    reason: leaderChanged,
    because: {
      "producer {producer} is not idempotent and has up to {count} requests in flight, and the leader of {log} changed at {at}":
        (s, t) =>
          pipelines(s, t) &&
          leaderChanged(s, t) &&
          producerValue(t.scenario, s.producer, "retries") === "0",
    },
  },
  "abandoned-send": {
    reason: either(
      saw("RecordFailed", (e) => !e.definite),
      ...DEATHS.map((kind) => saw(kind)),
    ),
    because: {
      '{producer} gave up on "{value}"<| or died> at {at}, and the broker stored it all the same': (
        s,
        t,
      ) =>
        t.appendsOf(s.value).length > 0 &&
        (t.has("RecordFailed", s) ||
          DEATHS.some((kind) => t.has(kind, { machine: s.producer, at: s.at }))),
    },
  },
  "key-moved": {
    reason: saw("RecordSent", ({ topic, key, log }, _s, t) =>
      t.has("RecordSent", { topic, key }, (e) => e.log !== log),
    ),
    because: {
      'the key "{key}" was sent to {log} at {at} and to {otherLog} at {since}<|; the scenario adds partitions to {topic}>':
        ({ key, ...s }, t) => {
          // The history has the time of the call to send, and a recreated topic's incarnation.
          const wasSent = (name: string, at: number): boolean =>
            t.has("RecordSent", { key, log: name.replace(/@\d+/, "") }, (e) => e.at >= at);
          return (
            s.log !== s.otherLog &&
            wasSent(s.log, s.at) &&
            wasSent(s.otherLog, s.since) &&
            (s.topic === undefined ||
              t.scenario.admin.some((action) => action["add-partitions"] === s.topic))
          );
        },
    },
  },
  "producer-expired": {
    reason: saw("LogAppended", (e) => e.batch.producerId >= 0),
    because: withBump({
      [`broker {broker} may drop its state for producer ID {producerId} in {log} after {count} ms without a write, ${ACCEPTED}`]:
        saw(
          "LogAppended",
          (e, s, t) => isAccepted(e, s) && brokerHas(t, "producer.id.expiration.ms", s.count),
        ),
    }),
  },
  "producer-renumbered": {
    reason: either(
      leaderChanged,
      saw("ProduceAnswered", (e) => e.errorCode === OUT_OF_ORDER_SEQUENCE_NUMBER),
      saw("LogStartMoved"),
      saw("LogCleaned"),
      saw("Lost"),
      saw("LogLoaded", (e) => e.logEndOffset > 0),
    ),
    because: withBump({
      [`broker {broker} had no state for producer ID {producerId} in {log}, ${ACCEPTED}`]: saw(
        "LogAppended",
        isAccepted,
      ),
      "after <a leader change|rebuilding its producer state>, broker {broker} rejected a batch for {log} at {at} as out of sequence":
        saw("ProduceAnswered", (e) => e.errorCode === OUT_OF_ORDER_SEQUENCE_NUMBER),
      "broker {broker} rejected a batch for {log} at {at} with {word}": saw(
        "ProduceAnswered",
        (e) => e.errorCode !== 0,
      ),
    }),
  },
  "renumbered-after-timeout": {
    reason: timedOut,
    because: withBump({ "a write of {producer} to {log} timed out at {at}": timedOut }),
  },
  "sequence-gap-stays": {
    reason: saw("RecordFailed", ({ code }) => code === "INVALID_TIMESTAMP"),
    because: {
      "the leader of {log} rejected a batch as out of sequence at {since}, and the last retry of {producer} failed with INVALID_TIMESTAMP at {at}":
        (s, t) =>
          t.has("ProduceAnswered", { log: s.log, errorCode: 45, at: s.since }) &&
          t.has("RecordFailed", { producer: s.producer, code: "INVALID_TIMESTAMP", at: s.at }),
    },
    premises: {
      "the leader saw a gap": { kind: "ProduceAnswered", errorCode: 19 },
      "the producer had no retry left": { kind: "RecordSent", attempt: 1 },
    },
  },
  "hint-of-deleted-topic": {
    reason: saw("LeaderHintTaken", ({ log }, _s, t) => t.wasRecreated({ log })),
    because: {
      "{topic} was recreated at {since}; at {at} a Produce response gave {producer} the leader of the deleted {log} in epoch {epoch}, so it ignores lower epochs":
        saw(
          "LeaderHintTaken",
          (e, s, t) =>
            e.client === s.producer &&
            e.leaderEpoch === s.epoch &&
            t.wasRecreated({ log: s.log }, s.since),
        ),
    },
  },
} satisfies Record<string, WaiverFacts>;
