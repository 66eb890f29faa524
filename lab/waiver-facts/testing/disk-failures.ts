/** Generates small scenarios in which overlapping disk failures lose records, so that most print a waiver. */
import fc from "fast-check";
import type { Generated } from "../../recount/scenarios.ts";

const pick = fc.constantFrom;
const time = (min: number, max: number): fc.Arbitrary<string> =>
  fc.integer({ min, max }).map((ms) => `${ms}ms`);

const FAULT = fc
  .tuple(
    pick(
      "power-off",
      "power-off",
      "power-off",
      "wipe-disk",
      "wipe-disk",
      "kill",
      "partition",
      "lying-fsync",
    ),
    pick("b1", "b2", "brokers", "leader(orders-0)", "leader(orders-0)", "followers(orders-0)"),
    fc.record({ at: time(500, 7000), for: time(100, 5000) }),
  )
  .map(([kind, target, span]) => ({ [kind]: target, ...span }));

const TOPIC = fc.record({
  name: pick("orders"),
  replicationFactor: pick(1, 2, 3, 3),
  config: fc
    .tuple(
      fc.record({
        "min.insync.replicas": pick(1, 2),
        "unclean.leader.election.enable": pick(false, false, true),
      }),
      pick<object>(
        {},
        {},
        { "segment.ms": 700 },
        { "segment.ms": 700, "retention.ms": 2000 },
        { "flush.messages": 1 },
      ),
    )
    .map(([durability, storage]) => ({ ...durability, ...storage })),
});

const PRODUCER = fc.record({
  rate: pick(1, 5),
  config: pick({}, {}, { acks: 1 }, { acks: 0 }, { "enable.idempotence": false }),
});

const RETENTION = { "log.initial.task.delay.ms": 500, "log.retention.check.interval.ms": 1000 };

export const DISK_FAILURES: fc.Arbitrary<Generated> = fc
  .noBias(
    fc.tuple(
      pick(
        ["4.4", "controllers"],
        ["3.9", "controllers"],
        ["3.9", "zookeeper"],
        ["3.6", "zookeeper"],
      ),
      fc.record({
        topics: fc.tuple(TOPIC),
        producers: fc.tuple(PRODUCER),
        faults: fc.array(FAULT, { minLength: 2, maxLength: 4 }),
      }),
    ),
  )
  .map(([[kafka, plane], parts]) => ({
    text: JSON.stringify({
      name: "disk-failures",
      description: "Disk failures overlap.",
      kafka,
      timeouts: "fast",
      duration: "10s",
      converge: "30s",
      cluster: { [plane]: 1, config: RETENTION },
      consumers: [{}],
      ...parts,
    }),
    seed: "1",
  }));
