/**
 * Focused trials of requests that ordinary clients rarely send. The scripts first run on a calm cluster,
 * where each response is checked. They then run again during faults, where the invariants check what they
 * cause.
 */
import { SCRIPT_NAMES, type ScriptName } from "../../workloads/probes/scripts/index.ts";
import { PATIENCE_MS } from "../../workloads/probes/scripts/script.ts";
import type { Draft, Focus, Situation, Situations } from "./draft.ts";

const GROUP_COORDINATOR = "leader(__consumer_offsets-0)";
const TRANSACTION_COORDINATOR = "leader(__transaction_state-0)";
/** The longest script takes five seconds. A response that never comes must count before the first fault. */
const CALM_MS = 5_000 + PATIENCE_MS;

/** `withinMs` is about the time that the script takes. */
function interrupted(probe: ScriptName, target: string, withinMs: number): Situation {
  return (trial) => {
    trial.operate(0, { probe });
    const fault = trial.pick<Draft["faults"][number]>(
      { stop: target },
      { kill: target },
      { clog: target, peers: "brokers" },
    );
    trial.fault(trial.random.between(50, withinMs), { ...fault, for: trial.ms(100, 900) });
  };
}

const SITUATIONS: Situations = {
  "a classic group's script loses its coordinator": interrupted(
    "classic-groups",
    GROUP_COORDINATOR,
    800,
  ),
  "a transaction's script loses its coordinator": interrupted(
    "transactions",
    TRANSACTION_COORDINATOR,
    500,
  ),
  "a broker fails while a replica is rebuilt": interrupted("replicas", "any(brokers)", 1_200),
  "a broker fails while markers are compacted": interrupted("compaction", "any(brokers)", 1_200),
};

const SINCE_KAFKA_4: Situations = {
  "a consumer group's script loses its coordinator": interrupted(
    "consumer-groups",
    GROUP_COORDINATOR,
    800,
  ),
};

export const REQUESTS: Focus = {
  rounds: 3,
  prepare(trial) {
    Object.assign(trial.config, {
      "offsets.topic.num.partitions": 1,
      "transaction.state.log.num.partitions": 1,
      "transaction.abort.timed.out.transaction.cleanup.interval.ms": 300,
      "offsets.commit.timeout.ms": 3_000,
      "log.initial.task.delay.ms": 200,
      "log.cleaner.backoff.ms": 200,
      ...(trial.isKafka4 && { "group.consumer.assignment.interval.ms": 0 }),
    });
    trial.topic("orders", 1);
    trial.producers.push({ rate: 1 });
    for (const probe of [...SCRIPT_NAMES, "log", "records", "coordinators"]) {
      if (trial.isKafka4 || probe !== "consumer-groups")
        trial.operate(trial.random.below(300), { probe });
    }
    trial.start = CALM_MS;
    return { ...SITUATIONS, ...(trial.isKafka4 && SINCE_KAFKA_4) };
  },
};
