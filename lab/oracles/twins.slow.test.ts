/** A deletion, an operator action or an idle setting neither hides nor invents the damage of a fault. */

import { describe, expect, test } from "vitest";
import { harmedBy } from "../../src/trial/judge/losses.ts";
import { runTrial } from "../../src/trial/trial.ts";
import { soakOnly } from "../../src/util/testing/samples.ts";
import { resolved } from "../recount/scenarios.ts";

const LEADER = "leader(orders-0)";
const INCIDENTS = {
  nothing: { config: { acks: 1 }, faults: [] },
  "a truncation": {
    config: { acks: 1 },
    faults: [
      { partition: LEADER, peers: "brokers", at: "2s", for: "1s" },
      { kill: LEADER, at: "2900ms", for: "3s" },
    ],
  },
  "a wiped disk": { replicationFactor: 1, faults: [{ "wipe-disk": LEADER, at: "3s", for: "2s" }] },
  retries: {
    config: { "enable.idempotence": false },
    faults: [{ partition: LEADER, peers: "clients", direction: "out", at: "2s", for: "4s" }],
  },
};

describe.each(["4.4", ...soakOnly("3.9")])("on Kafka %s", (kafka) => {
  function run({ config, faults, replicationFactor }, admin = [], topicConfig = {}) {
    const text = JSON.stringify({
      ...{ name: "deleting", description: "A fault and a deletion.", kafka, faults, admin },
      timeouts: "fast",
      duration: "10s",
      cluster: { config: { "auto.create.topics.enable": false } },
      topics: [{ name: "orders", replicationFactor, config: topicConfig }],
      producers: [{ rate: 5, config }],
      consumers: [{}],
    });
    const { verdict, outcome, harmedRecords } = runTrial({
      scenario: resolved({ text, seed: "1" }),
      seed: "1",
    });
    return {
      verdict,
      lost: outcome.lost,
      isWithinDuration: outcome.acknowledged <= 50,
      outOfOrder: outcome.outOfOrder,
      causes: harmedBy({ outcome, harmedRecords }, "lost").map(({ cause }) => cause?.name),
    };
  }

  test.each(Object.entries(INCIDENTS))("%s does the same damage with a deletion", (_, incident) => {
    const plain = run(incident);
    expect(run(incident, [{ at: "9s", "delete-records": "orders-0" }])).toEqual(plain);
    expect(run(incident, [{ at: "9s", "delete-topic": "orders" }])).toEqual(plain);
    expect(run(incident, [{ at: "1500ms", "delete-records": "orders-0" }]).outOfOrder).toBe(
      plain.outOfOrder,
    );
  });

  test.each(Object.entries(INCIDENTS))(
    "%s is not blamed on a setting that makes no difference",
    (_, incident) => {
      expect(run(incident, [], { "unclean.leader.election.enable": true })).toEqual(run(incident));
    },
  );

  test.each([
    { reassign: "orders-0", to: [1] },
    { elect: "unclean" },
    { "add-partitions": "orders", count: 2 },
    ...(kafka === "4.4" ? ["b1", "b2", "b3"].map((broker) => ({ unregister: broker })) : []),
  ])("%j harms nothing without a fault", (action) => {
    expect(run({ faults: [] }, [{ at: "3s", ...action }])).toMatchObject({
      verdict: "held",
      lost: 0,
      isWithinDuration: true,
    });
  });
});
