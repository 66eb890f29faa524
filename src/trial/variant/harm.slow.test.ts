/** Where Kafka passes, whatever a variant does to clients is a violation, and never expected or unexplained. */
import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { runTrial } from "../trial.ts";
import { shortTrial } from "./testing/trials.ts";
import { defineVariant } from "./variant.ts";

const FAULTS = [{ partition: "b1", peers: "servers", at: "1s", for: "4s" }];

/** Each decision gives one of its extreme results once the load is under way. */
const EXTREMES = {
  acceptWrite: [() => false],
  acknowledge: [() => "wait", () => "reject", () => "acknowledge"],
  readLimit: [() => 0, ({ logEndOffset }) => logEndOffset],
  highWatermark: [() => 0, ({ logEndOffset }) => logEndOffset],
};

const CASES = Object.entries(EXTREMES).flatMap(([name, rules]) =>
  rules.map((rule) => [name, String(rule), rule]),
);

const trial = shortTrial({ kafka: "4.4", duration: "8s", converge: "10s", faults: FAULTS });

test("Kafka passes", () => {
  expect(runTrial(trial).status).toBe("passed");
});

test.each(CASES)("%s: %s", (name, _text, rule) => {
  const decide = (input, kafka) => (input.logEndOffset > 3 ? rule(input) : kafka());
  const variant = defineVariant({ name: "extreme", [name]: decide });
  const { status, why, outcome, variantReport } = runTrial({ ...trial, variant });
  expect(["passed", "violated"], why).toContain(status);
  if (status === "violated") expect(variantReport.attributions[0].cause).toBe("variant");
  else expect([outcome.lost, outcome.stuck]).toEqual([0, undefined]);
});

test("writes that stay rejected are a violation with a custom workload too", () => {
  function* main(client) {
    client.producer().send({ topic: "orders", key: "k", value: "first" });
    yield* client.context.sleep(1_000_000);
  }
  const { violations } = runTrial({
    ...shortTrial({ producers: [], consumers: [], faults: FAULTS }),
    own: { workloads: [{ name: "mine", main }] },
    variant: defineVariant({
      name: "refuse",
      flush: () => true,
      acceptWrite: ({ leaderEpoch }) => leaderEpoch === 0,
    }),
  });
  expect(violations[0]?.check).toBe("EverybodyGoesOn");
});

test("Kafka's loss in one topic does not excuse a variant's in another", () => {
  const topics = [false, true].map((isUnclean) => ({
    name: isUnclean ? "logs" : "orders",
    partitions: 1,
    config: { "unclean.leader.election.enable": isUnclean },
  }));
  const faults = [
    { kill: "b3", at: "1s", for: "4s" },
    { kill: "b1, b2", at: "4500ms", for: "4s" },
  ];
  const electLeader = ({ candidates }, kafka) => kafka() ?? candidates[0] ?? null;
  const { variantReport } = runTrial({
    ...shortTrial({ kafka: "4.4", duration: "10s", topics, faults }),
    variant: defineVariant({ name: "anyone", electLeader }),
  });
  expect(variantReport.attributions[0].cause).toBe("variant");
});

describe.each([
  ["KRaft", { kafka: "4.4" }, { partition: "controller", peers: "controllers" }],
  ["ZooKeeper", {}, { partition: "zk-leader", peers: "zookeeper" }],
])("on %s, a commit without a quorum", (name, fields, isolation) => {
  // This moves the brokers' sessions to ZooKeeper's leader.
  const opening =
    name === "KRaft"
      ? []
      : [
          { kill: "zk1", at: "0s", for: "1200ms" },
          { kill: "zk2", at: "1600ms", for: "1200ms" },
        ];

  test.each(["1", "2", "3"])("violates three-guarantees with seed %s", (seed) => {
    const text = readFileSync("scenarios/three-guarantees.yaml", "utf8");
    const overrides = Object.entries(fields).map(([key, value]) => ({ key, value }));
    const { variantReport } = runTrial({
      scenario: resolveScenario(parseScenarioFile(text, "three-guarantees"), seed, overrides),
      seed,
      variant: defineVariant({
        name: "solo",
        kraftCommit: ({ logEndOffset }) => logEndOffset,
        zabCommit: ({ hasLeaderAck }) => hasLeaderAck,
      }),
    });
    expect(variantReport.attributions[0]?.cause).toBe("variant");
  });

  test("is a violation even if no operator has written anything", () => {
    // A broker that shuts down makes the controller change an ISR.
    const stop = { stop: "any(followers(orders-0))", at: "4100ms", for: "1s" };
    const { violations } = runTrial({
      ...shortTrial({
        ...fields,
        duration: "8s",
        converge: "10s",
        faults: [...opening, { ...isolation, at: "4s", for: "4s" }, stop],
      }),
      variant: defineVariant({
        name: "solo",
        kraftCommit: ({ logEndOffset }) => logEndOffset,
        zabCommit: () => true,
      }),
    });
    expect(violations.map(({ observed }) => observed).join()).toContain("of the quorum undid");
  });

  test.each([
    [{ "create-topic": "invoices" }, "creation of invoices"],
    [{ "add-partitions": "orders", count: 2 }, "creation of orders-1"],
    [{ configure: "orders", set: { "retention.ms": 99_000 } }, "settings of topic orders"],
  ])("undoes %j", (action, observed) => {
    const faults = [...opening, { ...isolation, at: "4s", for: "4s" }];
    const admin = [{ at: "4100ms", ...action }];
    const { violations } = runTrial({
      ...shortTrial({ ...fields, duration: "8s", converge: "10s", admin, faults }),
      variant: defineVariant({
        name: "solo",
        kraftCommit: ({ logEndOffset }) => logEndOffset,
        zabCommit: () => true,
      }),
    });
    expect(violations.map((violation) => violation.observed).join()).toContain(observed);
  });
});

test.each(["3", "4"])(
  "with seed %s, the view follows the servers that serve after a commit was bypassed",
  (seed) => {
    const { violations, outcome } = runTrial({
      ...shortTrial({
        duration: "10s",
        scaleTcp: true,
        cluster: { brokers: 1, zookeeper: 3 },
        topics: [{ name: "orders", replicationFactor: 1 }],
        admin: [{ at: "7s", "create-topic": "later", replicationFactor: 1 }],
        faults: [{ pause: "zk-leader", at: "100ms", for: "1.6s" }],
      }),
      seed,
      variant: defineVariant({ name: "solo", zabCommit: () => true }),
    });
    const observed = violations.map((violation) => violation.observed).join();
    expect(observed).toContain("of the quorum undid");
    expect(observed).not.toContain("not registered");
    expect(outcome.health.offline).toBe(0);
  },
);

test("a decision knows the racks", () => {
  const acceptWrite = ({ replicas, isr }) =>
    replicas.some(({ broker, rack }) => rack === "b" && isr.includes(broker));
  const { variantReport, outcome } = runTrial({
    ...shortTrial({
      cluster: { racks: ["a", "b"] },
      faults: [{ stop: "b2", at: "1s", for: "2s" }],
    }),
    variant: defineVariant({ name: "two-racks", acceptWrite }),
  });
  expect([variantReport.decisions[0].differed > 0, outcome.acknowledged > 0]).toEqual([true, true]);
});

test.each([function* () {}, async () => {}])(
  "a custom fault such as %s does not count",
  (apply) => {
    const own = { faults: [{ name: "idle", at: "1s", apply }] };
    const { ownFaults, requirements } = runTrial({ ...shortTrial({ faults: [] }), own });
    expect([ownFaults, requirements]).toEqual([
      [],
      [expect.objectContaining({ reason: expect.stringContaining("did not run to its end") })],
    ]);
  },
);

test("a variant that breaks only after the load is caught", () => {
  const acceptWrite = ({ logEndOffset }) => logEndOffset < 1;
  const { violations } = runTrial({
    ...shortTrial({ producers: [{ sends: [{ at: "1s", to: "orders-0" }] }], faults: [] }),
    variant: defineVariant({ name: "late", flush: () => true, acceptWrite }),
  });
  expect(violations[0]?.check).toBe("EverybodyGoesOn");
});

test.each([
  [{ acks: 1 }, [], /^$/],
  [{ lingerMs: 5 }, [], /sets lingerMs/],
  [{}, [{ pause: "clients", at: "1s", for: "10ms" }], /not part of the target/],
])("a custom workload's %j under %j takes effect or is untested", (config, faults, warning) => {
  function* main(client) {
    client.producer(config).send({ topic: "orders", key: "k", value: "first" });
    yield* client.context.sleep(1_000_000);
  }
  const own = { workloads: [{ name: "mine", main }] };
  expect(
    runTrial({ ...shortTrial({ faults }), own })
      .requirements.flatMap(({ reason }) => reason ?? [])
      .join(),
  ).toMatch(warning);
});

test("Kafka's loss in one partition does not excuse a variant's in another", () => {
  const config = { "unclean.leader.election.enable": true };
  const topics = [
    {
      name: "orders",
      partitions: 2,
      replicas: [
        [1, 2, 6],
        [3, 4, 5],
      ],
      config,
    },
  ];
  const faults = [
    { kill: "b2, b6", at: "500ms", for: "7s" },
    { stop: "b5", at: "3s", for: "1s" },
    { partition: "b5", peers: "b3", at: "3s" },
    { kill: "b1, b3", at: "6s" },
  ];
  const electLeader = ({ candidates }) => candidates.at(-1) ?? null;
  const { violations } = runTrial({
    ...shortTrial({ cluster: { brokers: 6 }, duration: "10s", consumers: [], topics, faults }),
    variant: defineVariant({ name: "last", electLeader }),
  });
  expect(violations[0]).toMatchObject({ check: "NoAcknowledgedWriteLost", partition: 1 });
});

test.each([
  ["time", { "retention.ms": 1000 }],
  ["size", { "retention.bytes": 300 }],
])("another leader is not to blame if retention by %s overtakes a consumer", (_limit, config) => {
  const cleaning = { "log.retention.check.interval.ms": 500, "log.initial.task.delay.ms": 200 };
  const fields = {
    kafka: "4.4",
    duration: "8s",
    cluster: { brokers: 3, config: cleaning },
    faults: [
      { stop: "b1", at: "1s", for: "6s" },
      { partition: "c1", peers: "b3", at: "1s", for: "5s" },
    ],
  };
  const electLeader = ({ isPreferred, candidates, isr }, kafka) =>
    (isPreferred ? undefined : candidates.findLast((id) => isr.includes(id))) ?? kafka();
  const { status, outcome } = runTrial({
    ...shortTrial(fields, { "segment.ms": 500, ...config }),
    variant: defineVariant({ name: "elect-last", electLeader }),
  });
  expect(outcome.skipped).toBeGreaterThan(0);
  expect(status).toBe("expected");
});
