/** Whole trials in which nodes never return. lab/recount compares their counts with the surviving disks. */
import { describe, expect, it } from "vitest";
import { modelBackend } from "../../cluster/model-backend.ts";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { soakOnly } from "../../util/testing/samples.ts";
import { brokenBy, parseFailOn } from "../failure/conditions.ts";
import { Trial } from "../trial.ts";

const orders = (minIsr, fields = {}) => ({
  topics: [
    { name: "orders", replicas: [[1, 2, 3]], config: { "min.insync.replicas": minIsr }, ...fields },
  ],
});
const lose = (target, at = "2s", kind = "kill") => ({ [kind]: target, at, for: "ever" });

function run(fields, options = {}) {
  const file = {
    timeouts: "fast",
    duration: "6s",
    converge: "30s",
    ...orders(2),
    producers: [{ rate: 5 }],
    ...fields,
  };
  const scenario = resolveScenario(
    parseScenarioFile(JSON.stringify(file, null, 1), "test.yaml"),
    "1",
  );
  const trial = new Trial({ scenario, seed: "1", ...options });
  const result = trial.run();
  const down = trial.world.nodes.filter(({ group, running }) => group !== "client" && !running);
  const waivers = [...new Set(result.outside.map(({ waiver }) => waiver))].sort();
  const problem = result.violations[0]?.observed ?? result.why;
  return { result, outcome: result.outcome, down: down.map(({ name }) => name), waivers, problem };
}

const GROUP = { consumers: [{ group: "billing", count: 2 }], checkRecovery: true };
/** b2 and then b3 fall behind, and b1 goes on alone until it is lost. */
const LAST_REPLICA = [{ kill: "b2", at: "1s" }, { kill: "b3", at: "4s" }, lose("b1", "8s")];

describe.each([
  ["zookeeper", "zk"],
  ["kraft", "ctl"],
])("with %s", (mode, server) => {
  it.each(["power-off", ...soakOnly("kill", "stop")])(
    "one broker of three can have a %s for ever",
    (kind) => {
      const { result, outcome, down } = run({ mode, ...GROUP, faults: [lose("b1", "2s", kind)] });
      expect([result.status, outcome.lost, outcome.unreadable, down]).toEqual([
        "passed",
        0,
        0,
        ["b1"],
      ]);
    },
  );

  it("the last replica takes its own records along, and an unclean election would lose more", () => {
    const fields = { mode, ...orders(1), duration: "9s" };
    const { outcome, waivers } = run({ ...fields, faults: LAST_REPLICA });
    expect(waivers).toEqual(["copies-on-lost-brokers", "needs-lost-nodes"]);
    const [{ leader, records }] = outcome.uncleanElections;
    expect([leader, records > 0, records < outcome.unreadable, outcome.lost > 0]).toEqual([
      "b2",
      true,
      true,
      true,
    ]);
    const admin = [{ at: "14s", elect: "unclean", of: ["orders-0"] }];
    const faults = LAST_REPLICA.map((fault) => ({ for: "8s", ...fault }));
    const elected = run({ ...fields, duration: "16s", faults, admin }).outcome;
    expect([elected.unreadable, elected.lost]).toEqual([
      0,
      outcome.lost + outcome.unreadable - records,
    ]);
  });

  it("a lost quorum that leaves a writer stuck fails any limit on outages", () => {
    const { result, waivers } = run({ mode, faults: [lose(`${server}1, ${server}2, b2`)] });
    expect([result.status, waivers]).toEqual(["expected", ["needs-lost-nodes"]]);
    expect(brokenBy(parseFailOn("unavailable>1h"), result)).not.toBeNull();
  });

  it.each([
    ["a server of the quorum", { ...GROUP, faults: [lose(`${server}1`)] }],
    ...soakOnly(
      [
        "one of two producers",
        { ...GROUP, producers: [{ count: 2, rate: 5 }], faults: [lose("p1", "4s")] },
      ],
      ["a broker, although every replica is read", { checkReplicas: true, faults: [lose("b3")] }],
      [
        "a transactional client",
        { transfers: { count: 2 }, checkRecovery: true, faults: [lose("t1, b2")] },
      ],
      [
        "the target of a move",
        {
          cluster: { brokers: 4 },
          faults: [lose("b4")],
          admin: [{ at: "3s", reassign: "orders-0", to: [1, 2, 4] }],
        },
      ],
      [
        "a broker that is replaced",
        {
          cluster: { brokers: 4 },
          faults: [lose("b1")],
          admin: [{ at: "3s", reassign: "orders-0", to: [2, 3, 4] }],
        },
      ],
      ["a broker whose disk had failed", { faults: [{ "io-error": "b1", at: "1s" }, lose("b1")] }],
      [
        "a broker that is paused",
        { faults: [{ pause: "b1", at: "1s" }, lose("b1", "2s", "stop")] },
      ],
      ["a broker with existing data", { ...orders(2, { size: "1GB" }), faults: [lose("b1")] }],
    ),
  ])("a trial passes without %s", (_, fields) => {
    const { result, problem } = run({ mode, ...fields });
    expect([problem, result.status]).toEqual([null, "passed"]);
  });

  const streaming = {
    topics: ["orders", "totals"].map((name) => ({ name, partitions: 2, replicationFactor: 3 })),
    producers: [{ rate: 5, topics: ["orders"] }],
    streams: { from: "orders", to: "totals", count: 2 },
    checkRecovery: true,
  };
  it.each([
    ["every member of a group", { ...GROUP, faults: [lose("c1, c2", "4s")] }],
    ...soakOnly(
      ["one member of a group", { ...GROUP, faults: [lose("c1", "4s")] }],
      ["every broker", { ...GROUP, faults: [lose("brokers")] }],
      [
        "a coordinator",
        {
          ...GROUP,
          cluster: { brokers: 4, config: { "offsets.topic.replication.factor": 1 } },
          faults: [lose("coordinator(billing)", "4s")],
        },
      ],
      ["a broker that a group needs to start", { ...GROUP, faults: [lose("b3", "0s")] }],
      ["a member of a stream application", { ...streaming, faults: [lose("s1", "4s")] }],
      ["all members of a stream application", { ...streaming, faults: [lose("s1, s2", "4s")] }],
      ["a stream application's brokers", { ...streaming, faults: [lose("b1, b2", "4s")] }],
      [
        "a replica of a deleted topic",
        {
          faults: [lose("b1")],
          topics: [
            { name: "orders", replicationFactor: 3 },
            { name: "old", replicationFactor: 3 },
          ],
          producers: [{ topics: ["orders"], rate: 5 }],
          admin: [{ at: "4s", "delete-topic": "old" }],
        },
      ],
      [
        "the operator",
        {
          faults: [{ pause: "brokers", at: "2900ms", for: "1s" }, lose("operator", "3100ms")],
          admin: [{ at: "3s", reassign: "orders-0", to: [3, 2, 1] }],
        },
      ],
      [
        "the last replica, if elections may be unclean",
        {
          ...orders(1),
          cluster: { config: { "unclean.leader.election.enable": true } },
          duration: "9s",
          faults: LAST_REPLICA,
        },
      ],
      [
        "the only replica of existing data",
        { ...orders(1, { size: "1GB", replicas: [[1]] }), faults: [lose("b1")] },
      ],
    ),
  ])("no check demands %s", (_, fields) => {
    expect(run({ mode, ...fields }).problem).toBeNull();
  });
});

it.each([["zk1", "passed"], ...soakOnly(["zk1, zk2", "expected"], ["zkc1", "passed"])])(
  "ZooKeeper's own clients go on without %s",
  (target, status) => {
    const { result, problem } = run({ zookeeperClients: { count: 2 }, faults: [lose(target)] });
    expect([problem, result.status]).toEqual([null, status]);
  },
);

it.each([
  ["stop", []],
  ["kill", ["needs-lost-nodes"]],
])(
  "a replica that had a %s is eligible to succeed a lost leader only if that was clean",
  (kind, expected) => {
    const faults = [{ kill: "b2", at: "1s" }, { [kind]: "b3", at: "4s" }, lose("b1", "8s")];
    const { outcome, waivers } = run({ kafka: "4.4", duration: "9s", faults });
    expect([outcome.lost, outcome.unreadable > 0, waivers]).toEqual([0, kind === "kill", expected]);
  },
);

it("a loss that min.insync.replicas should have prevented is a violation", () => {
  const { result } = run(
    { duration: "9s", faults: LAST_REPLICA },
    { variant: "minimum-isr-ignored" },
  );
  const lost = result.harmedRecords.filter(({ figure }) => figure === "lost");
  expect(lost.map(({ cause }) => cause.status)).toEqual(["violated"]);
});

it("a later fault on a lost node misses, and does not bring it back", () => {
  const { result, down } = run({ faults: [lose("b1"), { stop: "b1", at: "3s", for: "1s" }] });
  const missed = result.requirements.filter(({ state }) => state === "untested");
  expect([missed.map(({ name }) => name), down]).toEqual([["faults[1]"], ["b1"]]);
});

it("a replay of the recorded plan loses the same node", () => {
  const fields = { faults: [lose("leader(orders-0)", "2s", "stop")] };
  const { plan, fingerprint } = run(fields).result;
  const { result, down } = run(fields, { plan });
  expect([result.fingerprint, down]).toEqual([fingerprint, ["b1"]]);
});

it.each([
  [[lose("b1", "5900ms")], ["under-replicated"]],
  [[lose("b1, b2")], ["under-replicated", "under-min-isr"]],
  ...soakOnly([[lose("ctl1, ctl2")], ["no-quorum", "no-controller"]]),
])("a state that %j leaves behind exceeds any limit", (faults, expected) => {
  const { result } = run({ mode: "kraft", faults });
  const measures = ["under-replicated", "under-min-isr", "offline", "no-quorum", "no-controller"];
  expect(measures.filter((name) => brokenBy(parseFailOn(`${name}>1h`), result))).toEqual(expected);
});

it("existing data is lost as far as a move has not copied it", () => {
  const { outcome, waivers } = run({
    ...orders(1, { size: "100MB", replicas: [[1]] }),
    admin: [{ at: "0s", reassign: "orders-0", to: [2], throttle: "5MB/s" }],
    faults: [lose("b1", "5s")],
  });
  const { bytes, lost, unreadable } = outcome.existing;
  expect([lost > 0, unreadable > 0, lost + unreadable]).toEqual([true, true, bytes]);
  expect(waivers).toEqual(["copies-on-lost-brokers", "needs-lost-nodes"]);
  expect(outcome.uncleanElections).toMatchObject([{ leader: "b2", volume: { bytes: unreadable } }]);
});

it("real Kafka rejects for: ever by name", () => {
  const cluster = (...parts) => Object.assign(modelBackend(...parts), { real: "3.9.1" });
  const { result } = run({ faults: [lose("b1")] }, { cluster });
  expect([result.status, result.why]).toEqual([
    "inconclusive",
    expect.stringContaining("for: ever"),
  ]);
});
