/** The lighter trials of `explore`, against the file's own load. Each harm here takes a heavy load. */
import type { RandomStream } from "../../src/sim/index.ts";
import type { Pair, Shortcut } from "./shortcut.ts";

export const LIGHTER_TRIALS: Shortcut = {
  name: "the lighter trials of explore",
  inGate: { 6: ["loss"] },
  generate(random) {
    // At the higher rate, even the trial with the scenario's own faults is large enough to be made lighter.
    const [rate, instant] = [random.pick([250, 1_000]), random.between(30, 50)];
    const group = { group: "g", processing: "20ms" };
    const retention = { "segment.bytes": 20_000, "retention.bytes": 20_000 };
    const {
      client = {},
      topic = {},
      ...fields
    } = random.pick<{ client?: object; topic?: object; [field: string]: unknown }>([
      // A consumer falls behind, and may overrun its poll interval or be overtaken by retention.
      { consumers: [{ ...group, config: { "max.poll.interval.ms": 3_000 } }] },
      {
        consumers: [group],
        topic: retention,
        cluster: {
          config: { "log.retention.check.interval.ms": 500, "log.initial.task.delay.ms": 0 },
        },
      },
      // The producer's buffer fills.
      {
        client: { "buffer.memory": 33_000, "max.block.ms": 100 },
        faults: [{ pause: "brokers", at: "3s", for: "4s" }],
      },
      // A fault is so short that only a busy producer has records in flight.
      {
        client: { acks: "1" },
        faults: [
          { partition: "b1", peers: "brokers", at: "3s", for: "100ms" },
          { kill: "b1", at: `${3000 + instant}ms`, for: "3s" },
        ],
      },
      {
        client: { "enable.idempotence": false, "linger.ms": 0 },
        faults: [
          {
            "duplicate-messages": "brokers",
            type: "Produce.request",
            rate: "100%",
            by: "10ms",
            at: "3s",
            for: `${instant}ms`,
          },
        ],
      },
    ]);
    const scenario = {
      kafka: random.pick(["3.9", "4.4"]),
      timeouts: "fast",
      duration: "8s",
      topics: [
        { name: "orders", replicas: [[1, 2, 3]], config: { "min.insync.replicas": 2, ...topic } },
      ],
      producers: [{ rate, padding: 100, config: client }],
      ...fields,
    };
    if (random.between(1, 6) === 6) return endlessBacklog(random);
    const command = ["explore", "--faults", "0"];
    return { withShortcut: { scenario, command, statesCondition: true }, without: scenario };
  },
};

/** After a failover, one poll has more than the consumer can process in time, again and again. */
function endlessBacklog(random: RandomStream): Pair {
  const config = { "max.poll.interval.ms": random.between(400, 500) };
  const scenario = {
    timeouts: "fast",
    duration: "8s",
    topics: [{ name: "orders", config: { "min.insync.replicas": 2 } }],
    producers: [{ rate: 50 }],
    consumers: [{ group: "g", commit: "after", processing: "10ms", config }],
  };
  const command = ["explore", "--faults", "1", "--only", "kill"];
  return {
    withShortcut: { scenario, command, asksRecovery: true },
    without: { ...scenario, faults: [{ kill: "leader(orders-0)", at: "2s", for: "ever" }] },
  };
}
