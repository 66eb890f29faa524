/** Focused trials of log recovery, retention and compaction. */
import type { Fields } from "../fields.ts";
import type { Draft, Focus, Situations } from "./draft.ts";

const anyReplica = (trial: Draft): string => `any(replicas(${trial.partition()}))`;

const RECOVERY: Situations = {
  "a broker dies between two disk operations": (trial) => {
    const point = { step: trial.pick("write", "sync"), nth: trial.random.between(1, 12) };
    const by = trial.pick("kill", "power-off");
    trial.fault(0, { "crash-point": anyReplica(trial), ...point, by, for: trial.ms(800, 1_500) });
  },
  "a broker loses power while its disk is slow": (trial) => {
    const broker = `b${trial.pick(...trial.brokerIds)}`;
    trial.fault(0, { "slow-disk": broker, by: trial.ms(50, 400), for: "1s" });
    const torn = trial.pick("always", "maybe");
    trial.fault(900, { "power-off": broker, torn, for: trial.ms(100, 1_000) });
  },
  "a replica dies after a truncation": (trial) => {
    const partition = trial.partition();
    trial.fault(0, { partition: `leader(${partition})`, peers: "servers", for: "2s" });
    const when = `replica(${partition}) ${trial.pick("truncates", "refetches")}`;
    const crash = { [trial.pick("kill", "power-off")]: `any(followers(${partition}))` };
    trial.fault(0, { ...crash, when, after: trial.ms(0, 100), for: "300ms" });
  },
  "a disk fails, and its broker is restarted": (trial) => {
    const broker = `b${trial.pick(...trial.brokerIds)}`;
    const directory = trial.pick(...String(trial.config["log.dirs"]).split(","));
    const failure = trial.oneIn(3) ? { "disk-full": broker } : { "io-error": broker, directory };
    trial.fault(0, { ...failure, for: "1200ms" });
    trial.operate(1_000, { describe: "cluster" });
    trial.fault(1_500, { [trial.pick("kill", "stop")]: broker, for: "200ms" });
  },
  "a follower returns with an empty disk": (trial) => {
    const follower = `any(followers(${trial.partition()}))`;
    trial.fault(0, { "wipe-disk": follower, for: trial.ms(1_800, 2_400) });
  },
  "a broker's disk is corrupted": (trial) => {
    const broker = `b${trial.brokers}`;
    trial.fault(0, { "bit-rot": broker, entries: 1 });
    trial.fault(trial.random.between(100, 1_200), { kill: broker, for: trial.ms(100, 600) });
  },
};

const RETENTION: Situations = {
  "the log start passes a follower": (trial) => {
    const partition = trial.partition();
    trial.disrupt(0, `any(followers(${partition}))`, { for: trial.ms(1_800, 2_600) });
    trial.operate(trial.random.between(1_000, 2_400), { "delete-records": partition });
  },
  "the leader fails while records are deleted": (trial) => {
    const partition = trial.partition();
    const before = trial.pick(-1, -1, trial.random.below(200));
    trial.operate(100, { "delete-records": partition, before });
    trial.disrupt(trial.pick(90, 105, 300), `leader(${partition})`);
    trial.operate(1_800, { describe: "topics" });
  },
  "all brokers restart": (trial) => {
    trial.fault(0, { [trial.pick("kill", "stop")]: "brokers", for: trial.ms(100, 600) });
  },
};

function cleanup(trial: Draft): Fields {
  const deletion = trial.pick<Fields>(
    { "retention.ms": trial.pick(1_000, 4_000) },
    { "retention.bytes": trial.pick(1_000, 4_000), "retention.ms": -1 },
    {},
  );
  const compaction = {
    "min.cleanable.dirty.ratio": trial.pick(0.01, 0.5),
    "delete.retention.ms": trial.pick(500, 86_400_000),
    ...trial.pick<Fields>(
      { "min.compaction.lag.ms": 1_000 },
      { "max.compaction.lag.ms": 1_000 },
      {},
    ),
  };
  return trial.pick(
    deletion,
    deletion,
    { "cleanup.policy": "compact", ...compaction },
    { "cleanup.policy": "compact,delete", ...compaction, ...deletion },
  );
}

export const LOG: Focus = {
  prepare(trial) {
    Object.assign(trial.config, {
      "log.dirs": trial.pick("logs", "data1,data2"),
      "log.initial.task.delay.ms": 200,
      "log.retention.check.interval.ms": 500,
      "log.cleaner.backoff.ms": 300,
      "log.flush.offset.checkpoint.interval.ms": trial.pick(200, 60_000),
      "log.flush.start.offset.checkpoint.interval.ms": trial.pick(200, 60_000),
      "log.flush.scheduler.interval.ms": 200,
      "replica.high.watermark.checkpoint.interval.ms": trial.pick(200, 5_000),
      "replica.lag.time.max.ms": 1_000,
    });
    trial.topic("orders", trial.pick(1, 2), {
      ...trial.pick<Fields>(
        { "segment.bytes": 600 },
        { "segment.bytes": 2_000 },
        { "segment.ms": 700 },
      ),
      ...trial.pick<Fields>(
        { "flush.messages": 1 },
        { "flush.messages": 5 },
        { "flush.ms": 300 },
        {},
      ),
      ...trial.sometimes(4, { "message.timestamp.type": "LogAppendTime" }),
      ...cleanup(trial),
    });
    const config = { acks: trial.pick("all", "all", "1"), "batch.size": 400 };
    trial.producers.push({ rate: 20, keys: trial.pick(3, 20), config });
    trial.consumers.push({ count: 1, ...trial.sometimes(2, { reassignEvery: "2s" }) });
    return { ...RECOVERY, ...RETENTION };
  },
};
