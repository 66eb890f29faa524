/** Focused trials of the producer's batching, retries and idempotence. */
import { PARTITIONERS } from "../../workloads/produce.ts";
import type { Fields } from "../fields.ts";
import type { Draft, Focus, Situations } from "./draft.ts";

const PRODUCERS = "p1, p2, p3";
const IN_FLIGHT = "max.in.flight.requests.per.connection";

const SITUATIONS: Situations = {
  "writes or their responses are late": (trial) => {
    trial.disturb("all", "Produce.request", "Produce.response");
  },
  "responses are lost, and the leader changes": (trial) => {
    const leader = `leader(${trial.partition()})`;
    trial.fault(0, { clog: leader, peers: "clients", direction: "out", for: trial.ms(300, 1_500) });
    trial.disrupt(trial.random.between(100, 600), leader);
  },
  "batches expire": (trial) => {
    const target = trial.pick(PRODUCERS, `leader(${trial.partition()})`, "brokers");
    const peers = target === PRODUCERS ? "brokers" : "clients";
    trial.fault(0, { partition: target, peers, for: trial.ms(800, 2_400) });
  },
  "too few replicas are in sync": (trial) => {
    trial.disrupt(0, `followers(${trial.partition()})`);
  },
  "the producer's records are deleted while it is away": (trial) => {
    trial.fault(0, { pause: PRODUCERS, for: trial.ms(800, 2_000) });
    trial.operate(300, { "delete-records": trial.partition() });
    if (trial.oneIn(2)) trial.fault(400, { stop: "any(brokers)", for: "300ms" });
  },
  "the producer restarts with stale or missing metadata": (trial) => {
    trial.disturb("all", "Metadata.response", "InitProducerId.response");
    trial.fault(0, { [trial.pick("kill", "stop")]: PRODUCERS, for: trial.ms(50, 300) });
    trial.disrupt(trial.random.between(0, 500), "any(brokers)");
  },
  "partitions have no leader": (trial) => {
    trial.fault(0, { stop: "b1", for: "1200ms" });
    trial.fault(300, { stop: "b2, b3", for: trial.ms(1_800, 2_400) });
  },
  "the producer's link is narrow": (trial) => {
    trial.throttle(PRODUCERS);
  },
};

function idempotent(trial: Draft): Fields {
  const limit = trial.pick<Fields>({}, {}, { retries: trial.pick(1, 2) }, { [IN_FLIGHT]: 1 });
  return { acks: "all", "enable.idempotence": true, ...limit };
}

function unprotected(trial: Draft): Fields {
  return trial.pick<Fields>(
    { acks: "all", retries: 0 },
    { acks: "all", [IN_FLIGHT]: 8 },
    { acks: "0" },
    { acks: "1" },
  );
}

function producer(trial: Draft, rate: number, guarantees: Fields, fields: Fields): Fields {
  const config = {
    ...guarantees,
    "linger.ms": trial.pick(0, 5, 100),
    "batch.size": trial.pick(200, 2_000),
    "request.timeout.ms": trial.pick(400, 1_000),
    "delivery.timeout.ms": trial.pick(1_200, 12_000),
    ...trial.sometimes(2, { "buffer.memory": 2_000, "max.block.ms": trial.pick(50, 500) }),
    ...trial.sometimes(3, { "max.request.size": 500 }),
    ...trial.sometimes(4, { "reconnect.backoff.ms": 100 }),
    ...("partitioner" in fields && trial.sometimes(3, { "partitioner.ignore.keys": true })),
    ...trial.sometimes(3, {
      "metadata.recovery.strategy": "rebootstrap",
      "metadata.recovery.rebootstrap.trigger.ms": 500,
    }),
  };
  const value = trial.pick<Fields>({}, { padding: 50 }, { value: "{{uuid}} für 5 € 🚚" });
  return { rate, keys: trial.pick(0, 0, 5, 200), ...value, ...fields, config };
}

export const PRODUCER: Focus = {
  prepare(trial) {
    trial.config["replica.lag.time.max.ms"] = 1_000;
    if (trial.oneIn(4)) {
      trial.config["producer.id.expiration.ms"] = 1_000;
      trial.config["producer.id.expiration.check.interval.ms"] = 300;
    }
    // Before 4.2, a batch that is split within batch.size stays too large and is retried until it expires.
    const isSplit = trial.setting.release >= "4.2" && trial.oneIn(2);
    trial.topic("orders", trial.pick(1, 3, 4), {
      "segment.bytes": 4_000,
      ...(isSplit && { "max.message.bytes": 400 }),
    });
    trial.producers.push(
      producer(trial, 15, idempotent(trial), trial.sometimes(2, { partitioner: "default" })),
      producer(trial, 6, idempotent(trial), { partitioner: trial.pick(...PARTITIONERS) }),
      producer(trial, 5, unprotected(trial), { partitioner: trial.pick(...PARTITIONERS) }),
    );
    trial.consumers.push({ count: 1 });
    return SITUATIONS;
  },
};
