/** Trials in which dense faults take the place of written situations. */
import { SECOND } from "../../sim/index.ts";
import { denseRates, drawEnsembleWrites, drawThresholds } from "../random/dense.ts";
import type { Draft, Focus } from "./draft.ts";
import { operateDensely, slowDownController } from "./real-dense.ts";

const SECONDS = 16;
/** On real Kafka, every message costs much more. */
const REAL_SECONDS = 8;

export const DENSE: Focus = {
  hasSituations: false,
  prepare(trial) {
    const layer = trial.setting.users
      ? "coordinators"
      : trial.pick("quorum", "quorum", "partition", "partition", "coordinators");
    const seconds = trial.isReal ? REAL_SECONDS : SECONDS;
    const { broker, zookeeper } = drawThresholds(trial.random, trial.isKRaft);
    Object.assign(trial.config, broker, { "replica.lag.time.max.ms": trial.pick(1_000, 2_000) });
    trial.cluster["zookeeperConfig"] = zookeeper;
    if (layer === "quorum") trial.servers = trial.pick(3, 3, 5);
    if (layer === "quorum" && !trial.isKRaft && !trial.isReal)
      trial.admin.push(...drawEnsembleWrites(trial.random, seconds * SECOND));
    // Without flushes, a power loss on several brokers would excuse every lost record.
    const flushes = trial.oneIn(2);
    if (flushes) trial.config["log.flush.interval.messages"] = 1;
    trial.topic("orders", layer === "coordinators" ? 2 : 1);
    trial.producers.push({
      rate: trial.pick(...denseRates(layer)),
      config: {
        ...trial.sometimes(2, {
          "request.timeout.ms": 700,
          "delivery.timeout.ms": trial.pick(1_500, 12_000),
        }),
        // At these rates, only lingering puts several records in a batch.
        ...trial.sometimes(3, { "linger.ms": 200 }),
      },
    });
    if (layer === "partition") trial.consumers.push({ count: 1 });
    if (layer === "coordinators") addCoordinatedClients(trial);
    if (trial.isReal && layer !== "quorum") {
      if (!trial.oneIn(3)) slowDownController(trial, seconds * 1_000);
      if (layer === "partition" && !trial.oneIn(4)) operateDensely(trial, seconds * 1_000);
    }
    Object.assign(trial.workloads, {
      duration: `${seconds}s`,
      converge: "3m",
      scaleTcp: true,
      nemesis: {
        dense: layer,
        clients: layer !== "quorum",
        dataLoss: flushes || layer === "quorum",
      },
    });
  },
};

function addCoordinatedClients(trial: Draft): void {
  Object.assign(trial.config, {
    "min.insync.replicas": 2,
    "offsets.topic.num.partitions": 1,
    "transaction.state.log.num.partitions": 1,
    "transaction.abort.timed.out.transaction.cleanup.interval.ms": 500,
  });
  const protocol = trial.isKafka4 ? trial.pick("classic", "consumer") : "classic";
  trial.consumers.push({
    count: 2,
    group: "billing",
    protocol,
    config: { "isolation.level": "read_committed" },
  });
  const config = { "transaction.timeout.ms": trial.pick(1_500, 10_000) };
  trial.workloads["transfers"] = { count: 1, rate: 3, aborts: 30, config };
}
