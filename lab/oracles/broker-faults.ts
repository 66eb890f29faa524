/** Generates trials in which the faults that need a broker overlap with each other and with ordinary ones. */
import fc from "fast-check";
import type { Generated } from "../recount/scenarios.ts";

const one = fc.constantFrom;
const time = (max: number): fc.Arbitrary<string> =>
  fc.integer({ min: 1, max: 10 * max }).map((tenths) => `${100 * tenths}ms`);

const BROKER = one("leader(orders-0)", "coordinator(billing)", "b1", "b2", "followers(orders-0)");
const TIMES = { at: time(8), for: time(9) };

const OF_BROKERS = fc.oneof(
  fc.record({ "disk-hang": BROKER, ...TIMES }),
  fc.record({ "slow-recovery": BROKER, ...TIMES, by: time(6), restartAfter: one("0s", "2s") }),
  fc.record({
    "new-address": BROKER,
    ...TIMES,
    down: time(2),
    old: one("silent", "reused"),
    stale: one("all", "clients", "brokers"),
  }),
);

const ORDINARY = fc
  .tuple(one("kill", "stop", "pause", "partition"), one("b1", "b2", "controller"), fc.record(TIMES))
  .map(([kind, target, times]) => ({ [kind]: target, ...times }));

const config = { "offsets.topic.num.partitions": 1, "transaction.state.log.num.partitions": 1 };

const CLUSTER = one<object>(
  { kafka: "3.9", cluster: { zookeeper: 1, config } },
  { kafka: "4.4", cluster: { controllers: 1, config } },
  { kafka: "4.4", cluster: { controllers: 3, combined: true, config } },
);

export const BROKER_FAULT_TRIALS: fc.Arbitrary<Generated> = fc
  .noBias(
    fc.tuple(
      CLUSTER,
      one<object>({}, {}, { transfers: { count: 1 } }),
      OF_BROKERS,
      fc.array(fc.oneof(OF_BROKERS, ORDINARY), { maxLength: 2 }),
      fc.integer({ min: 1, max: 1_000_000 }),
    ),
  )
  .map(([cluster, load, first, others, seed]) => ({
    seed: String(seed),
    text: JSON.stringify({
      name: "broker-faults",
      description: "A hung volume, a slow recovery or a new address, among other faults.",
      timeouts: "fast",
      duration: "18s",
      converge: "1m",
      topics: [{ name: "orders", partitions: 2, config: { "min.insync.replicas": 2 } }],
      producers: [{ rate: 5 }],
      consumers: [{ group: "billing" }],
      admin: [{ elect: "preferred", at: "7s" }],
      ...cluster,
      ...load,
      faults: [first, ...others],
    }),
  }));
