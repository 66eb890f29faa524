/** Generates what people write first: a few records, up to three faults, and a short load. */

import fc from "fast-check";
import { actsLike } from "../../src/faults/alike.ts";
import { GENERAL_FAULT_KINDS } from "../../src/faults/plan.ts";
import { FAULT_FORMS, written } from "../../src/faults/single-faults.ts";
import { type Generated, isAccepted } from "../recount/scenarios.ts";

const one = fc.constantFrom;
const tenths = (max: number): fc.Arbitrary<number> =>
  fc.integer({ min: 1, max: max * 10 }).map((n) => n * 100);

/** `broker-faults.ts` generates the others. */
const GENERAL = FAULT_FORMS.filter(({ kind }) => GENERAL_FAULT_KINDS.includes(kind));
const HARSH = FAULT_FORMS.filter(({ kind }) =>
  actsLike(kind, "kill", "power-off", "wipe-disk", "partition"),
);

const FAULT = fc
  .tuple(
    fc.oneof(one(...GENERAL), one(...HARSH)),
    one(
      "leader(orders-0)",
      "leader(orders-0)",
      "followers(orders-0)",
      "brokers",
      "controller",
      "p1",
      "c1",
    ),
    tenths(7),
    fc.oneof(tenths(2), tenths(10)),
  )
  .map((parts) => written(...parts));

const PRODUCER = fc
  .tuple(
    fc.oneof(
      fc.record({ rate: one(0.5, 2, 5) }),
      fc.record({
        sends: fc.array(fc.record({ at: tenths(7).map((at) => `${at}ms`), to: one("orders-0") }), {
          minLength: 1,
          maxLength: 4,
        }),
      }),
    ),
    one(
      {},
      {},
      { acks: 1 },
      { acks: 0 },
      { "enable.idempotence": false, "request.timeout.ms": 1000 },
      { "request.timeout.ms": 1000, "delivery.timeout.ms": 2000 },
    ),
  )
  .map(([load, config]) => ({ ...load, config }));

const CONSUMER = fc
  .tuple(
    one({}, {}, { group: "billing" }, { group: "billing", commit: "after", processing: "400ms" }),
    one("earliest", "earliest", "earliest", "earliest", "latest", "none"),
  )
  .map(([kind, reset]) => ({ ...kind, config: { "auto.offset.reset": reset } }));

const config = { "offsets.topic.num.partitions": 1 };

/** Most have one node in the control plane, because a quorum's heartbeats make up most of an idle trial. */
const CLUSTER = fc
  .tuple(fc.boolean(), one(1, 1, 1, 3))
  .map(([isKRaft, size]) =>
    isKRaft
      ? { kafka: "4.4", cluster: { controllers: size, config } }
      : { kafka: "3.9", cluster: { zookeeper: size, config } },
  );

const SCENARIO = fc.record({
  name: one("small"),
  description: one("A small and quiet scenario."),
  timeouts: one("default", "default", "default", "default", "medium", "fast"),
  duration: one("8s", "10s"),
  topics: fc.tuple(
    fc.record({
      name: one("orders"),
      partitions: one(1, 1, 2),
      replicationFactor: one(3, 3, 2, 1),
      config: one({}, { "min.insync.replicas": 2 }, { "unclean.leader.election.enable": true }),
    }),
  ),
  producers: fc.tuple(PRODUCER),
  consumers: fc.array(CONSUMER, { maxLength: 2 }),
  faults: fc.array(FAULT, { minLength: 1, maxLength: 3 }),
});

export const SMALL_SCENARIOS: fc.Arbitrary<Generated> = fc
  .noBias(fc.tuple(SCENARIO, CLUSTER, fc.integer({ min: 1, max: 1_000_000 })))
  .map(([scenario, cluster, seed]) => ({
    text: JSON.stringify({ ...scenario, ...cluster }),
    seed: String(seed),
  }))
  .filter(isAccepted);
