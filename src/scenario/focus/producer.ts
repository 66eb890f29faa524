/** Focused trials of the producer's batching, retries and idempotence. */
import { PARTITIONERS } from "../../workloads/produce.ts";
import type { Fields } from "../fields.ts";
import type { Draft, Focus } from "./draft.ts";

const IN_FLIGHT = "max.in.flight.requests.per.connection";

function idempotent(trial: Draft): Fields {
  const limit = trial.pick<Fields>({}, {}, { retries: trial.pick(1, 2) }, { [IN_FLIGHT]: 1 });
  return { acks: "all", "enable.idempotence": true, ...limit };
}

function unprotected(trial: Draft): Fields {
  return trial.pick<Fields>(
    { acks: "all", retries: 0 },
    { acks: "all", "enable.idempotence": false, [IN_FLIGHT]: 8 },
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
    // Only a timeout that outlasts all rounds shows a producer that lets its retries expire.
    "delivery.timeout.ms": trial.pick(1_200, 120_000),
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
  },
};
