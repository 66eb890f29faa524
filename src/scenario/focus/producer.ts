/** Focused trials of the producer's batching, retries and idempotence. */
import type { Fields } from "../fields.ts";
import type { Draft, Focus, Situations } from "./draft.ts";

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
    const target = trial.pick("p1", `leader(${trial.partition()})`, "brokers");
    const peers = target === "p1" ? "brokers" : "clients";
    trial.fault(0, { partition: target, peers, for: trial.ms(800, 2_400) });
  },
  "too few replicas are in sync": (trial) => {
    trial.disrupt(0, `followers(${trial.partition()})`);
  },
  "the producer's records are deleted while it is away": (trial) => {
    trial.fault(0, { pause: "p1", for: trial.ms(800, 2_000) });
    trial.operate(300, { "delete-records": trial.partition() });
    if (trial.oneIn(2)) trial.fault(400, { stop: "any(brokers)", for: "300ms" });
  },
  "the producer restarts with stale or missing metadata": (trial) => {
    trial.disturb("all", "Metadata.response", "InitProducerId.response");
    trial.fault(0, { [trial.pick("kill", "stop")]: "p1", for: trial.ms(50, 300) });
    trial.disrupt(trial.random.between(0, 500), "any(brokers)");
  },
  "the producer's link is narrow": (trial) => {
    trial.throttle("p1");
  },
};

function guarantees(trial: Draft): Fields {
  const idempotent = { acks: "all", "enable.idempotence": true };
  return trial.pick<Fields>(
    idempotent,
    idempotent,
    { ...idempotent, retries: 2 },
    { ...idempotent, "max.in.flight.requests.per.connection": 1 },
    { acks: "all", retries: 0 },
    { acks: "all", "max.in.flight.requests.per.connection": 8 },
    { acks: trial.pick("0", "1") },
  );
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
    trial.topic("orders", trial.pick(1, 3), {
      "segment.bytes": 4_000,
      ...(isSplit && { "max.message.bytes": 400 }),
    });
    const config = {
      ...guarantees(trial),
      "linger.ms": trial.pick(0, 5, 100),
      "batch.size": trial.pick(200, 2_000),
      "request.timeout.ms": trial.pick(400, 1_000),
      "delivery.timeout.ms": trial.pick(1_200, 12_000),
      ...trial.sometimes(3, { "buffer.memory": 4_000, "max.block.ms": 500 }),
      ...trial.sometimes(4, { "max.request.size": 500 }),
      ...trial.sometimes(4, { "partitioner.ignore.keys": true }),
      ...trial.sometimes(4, { "metadata.recovery.rebootstrap.trigger.ms": 1_000 }),
    };
    trial.producers.push({
      rate: 30,
      keys: trial.pick(0, 5, 200),
      ...trial.pick<Fields>({}, { padding: 50 }, { value: "{{id}} für 5 € 🚚" }),
      config,
    });
    trial.consumers.push({ count: 1 });
    return SITUATIONS;
  },
};
