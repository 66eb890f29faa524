/**
 * Tests KRaft mode: scenario fields, the behavior of controllers and brokers, and what the checks
 * catch.
 */
import { readFileSync } from "node:fs";
import { describe, expect, it, test } from "vitest";
import type { KafkaObservation } from "../model/kafka/observations.ts";
import type { QuorumVotersChanged } from "../model/kafka/quorum/observations.ts";
import type { VariantId } from "../model/variants/registry.ts";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { type Micros, SECOND } from "../sim/index.ts";
import { soakOnly } from "../util/testing/samples.ts";
import { runTrial } from "./trial.ts";

const REST = `
topics: [{ name: orders, partitions: 2, config: { min.insync.replicas: 2 } }]
producers: [{ rate: 20 }]
`;

/** Returns which seeds choose KRaft when the control plane is random. */
function drawn(variant: string | null, mode?: string): readonly boolean[] {
  const text = `name: t\ndescription: A test.\nmode: { pick: [zookeeper, kraft] }\n${REST}`;
  const requested = mode === undefined ? [] : [{ key: "mode", value: mode }];
  const file = parseScenarioFile(text, "t.yaml");
  const seeds = ["1", "2", "3", "4", "5", "6", "7", "8"];
  const trials = seeds.map((seed) => resolveScenario(file, seed, requested, [], variant).scenario);
  return [...new Set(trials.map(({ cluster }) => cluster.controllers === 3))];
}

function resolve(cluster: string, faults = "", mode?: string, others = "") {
  const text = `name: t\ndescription: A test.\ntimeouts: fast\nduration: 12s\ncluster: ${cluster}\n${REST}`;
  const file = parseScenarioFile(`${text}faults: [${faults}]\n${others}`, "t.yaml");
  return resolveScenario(file, "1", mode === undefined ? [] : [{ key: "mode", value: mode }]);
}

/** Runs a trial, and collects the observations that the callback formats. */
function run(
  faults: string,
  tell: (fact: KafkaObservation) => string | null,
  variant: VariantId | null = null,
) {
  const reported: { readonly at: Micros; readonly description: string }[] = [];
  const result = runTrial({
    scenario: resolve("{ controllers: 3, brokers: 3 }", faults),
    seed: "1",
    variant,
    onWorld: ({ world }) => {
      world.observers.onAny((fact, _node, at) => {
        const description = tell(fact as KafkaObservation);
        if (description !== null) reported.push({ at, description });
      });
    },
  });
  return { result, reported };
}

describe("cluster: in a file", () => {
  test.each([
    ["{ controllers: 3, zookeeper: 3 }", /cannot have both ZooKeeper and KRaft/],
    ["{ controllers: 0 }", /controllers/],
    [
      "{ controllers: 3, brokers: 2, firstBroker: 3000 }",
      /IDs from 3001 to 3007 are reserved for controllers/,
    ],
    ["{ controllers: 3, voters: 2 }", /kraft.version: 1/],
    ["{ controllers: 3, voters: 4 }", /at most 3/],
    ["{ voters: 2 }", /requires KRaft/],
    ["{ controllers: 3, brokers: 2, combined: true }", /a broker for each of the 3 controllers/],
    ["{ controler: 3 }", /Did you mean "controllers"/],
  ])("%s", (cluster, message) => {
    expect(() => resolve(cluster)).toThrow(message);
  });

  it("--mode switches the control plane, and faults target the new one", () => {
    const requested = resolve("{ zookeeper: 5 }", "{ kill: zk-leader, at: 1s, for: 1s }", "kraft");
    expect(requested.scenario.cluster.controllers).toBe(5);
    expect(requested.scenario.faults).toMatchObject([{ target: "controller-leader" }]);
    expect(resolve("{ controllers: 1 }", "", "zookeeper").scenario.cluster.zookeeper).toBe(1);
    expect(() => resolve("{}", "", "craft")).toThrow(/expected zookeeper or kraft/);
  });
});

describe("mode: in a file", () => {
  it("may be random, unless --mode or a variant requires one control plane", () => {
    expect(drawn(null)).toHaveLength(2);
    expect(drawn("no-truncation")).toHaveLength(2);
    expect(drawn("voter-votes-twice")).toEqual([true]);
    expect(drawn("zookeeper-expires-early")).toEqual([false]);
    expect(drawn("bounce-not-detected")).toEqual([false]);
    expect(drawn("bounce-not-detected", "kraft")).toEqual([true]);
  });

  it("an unknown value is rejected with its line", () => {
    const file = parseScenarioFile(`name: t\ndescription: A test.\nmode: craft\n${REST}`, "t.yaml");
    expect(() => resolveScenario(file, "1")).toThrow(/t\.yaml:3.*mode/);
  });
});

describe("controllers and brokers", () => {
  it("elects another controller when the active one dies, and fences a broker that is silent", () => {
    const { result, reported } = run(
      "{ kill: controller, at: 2s, for: 3s }, { kill: b1, at: 6s, for: 4s }",
      (fact) => {
        if (fact.kind === "QuorumRoleChanged" && fact.role === "leader") return "leads the quorum";
        if (fact.kind === "BrokerFenced") return `fences b${fact.broker}`;
        return fact.kind === "BrokerUnfenced" ? `unfences b${fact.broker}` : null;
      },
    );
    expect(result.verdict).toBe("held");
    const description = reported.map((one) => one.description);
    expect(description.filter((line) => line === "leads the quorum")).toHaveLength(2);
    expect(description.slice(-2)).toEqual(["fences b1", "unfences b1"]);
  });

  it("elects no leader until a majority of controllers is back", () => {
    const { result, reported } = run(
      "{ kill: majority(controllers), at: 2s, for: 8s }, { kill: leader(orders-0), at: 4s, for: 1s }",
      ({ kind }) => {
        return kind === "PartitionLeaderElected" ? "elects" : null;
      },
    );
    expect(result.verdict).toBe("held");
    expect(reported[0]?.at).toBeGreaterThan(10 * SECOND);
  });
});

it("recovers from a metadata snapshot when the rest of the log is gone [KRA-25]", () => {
  const cluster = `{ controllers: 3, brokers: 3, config: {
    metadata.log.max.record.bytes.between.snapshots: 1000, auto.create.topics.enable: false } }`;
  const faults =
    "{ wipe-disk: ctl2, at: 4s, for: 1s }, { wipe-disk: b1, at: 5s, for: 3s }, { kill: ctl3, at: 7s, for: 1s }";
  const fetched: string[] = [];
  const result = runTrial({
    scenario: resolve(cluster, faults),
    seed: "1",
    onWorld: ({ world }) =>
      world.observers.on("MetadataSnapshotFetched", (_fact, node) => {
        fetched.push(world.node(node).name);
      }),
  });
  expect(result.verdict).toBe("held");
  expect(fetched).toEqual(["ctl2", "b1"]);
});

it.each([
  ["{ controllers: 3, combined: true, brokers: 3 }", "brokers"],
  ...soakOnly(
    ["{ controllers: 3, brokers: 3 }", "controllers"],
    ["{ controllers: 5, brokers: 3 }", "controllers"],
  ),
])("blames no vote on a quorum that has lost every disk: %s", (cluster, target) => {
  const scenario = resolve(cluster, `{ wipe-disk: ${target}, at: 1s, for: 2s }`);
  for (const seed of ["1", "2", "3"]) {
    const { violations } = runTrial({ scenario, seed });
    expect(violations.map(({ check }) => check)).not.toContain("QuorumVotesOnce");
  }
});

it("replaces a voter while records flow [KRA-28]", () => {
  const cluster = "{ controllers: 4, voters: 3, config: { kraft.version: 1 } }";
  const faults = "{ wipe-disk: ctl2, at: 2s, for: 1s }, { kill: ctl1, at: 7s, for: 3s }";
  const admin = "admin: [{ at: 4s, remove-voter: ctl2 }, { at: 5s, add-voter: ctl4 }]";
  const sets: (readonly number[])[] = [];
  const result = runTrial({
    scenario: resolve(cluster, faults, undefined, admin),
    seed: "1",
    onWorld: ({ world }) =>
      world.observers.on<QuorumVotersChanged>("QuorumVotersChanged", ({ voters }) => {
        sets.push(voters);
      }),
  });
  expect(result.verdict).toBe("held");
  expect(sets.slice(0, 3)).toEqual([
    [3001, 3002, 3003],
    [3001, 3003],
    [3001, 3003, 3004],
  ]);
});

it("runs combined nodes, whose controller and broker stop together [KRA-35]", () => {
  const cluster = "{ controllers: 3, brokers: 4, combined: true }";
  const ended: string[] = [];
  const result = runTrial({
    scenario: resolve(cluster, "{ kill: ctl1, at: 3s, for: 2s }, { stop: b2, at: 7s, for: 2s }"),
    seed: "1",
    onWorld: ({ world }) => {
      expect(world.nodesOf("controller")).toHaveLength(3);
      for (const kind of ["NodeKilled", "NodeExited"]) {
        world.observers.on(kind, (_fact, node) => {
          if (world.node(node).group === "broker") ended.push(world.node(node).name);
        });
      }
    },
  });
  expect(result.verdict).toBe("held");
  expect(ended).toEqual(["b1", "b2"]);
});

describe("variants", () => {
  const VARIANTS: readonly [VariantId, string, string][] = [
    ["voter-votes-twice", "{ kill: controllers, at: 2s, for: 1s }", "QuorumVotesOnce"],
    [
      "quorum-ignores-logs",
      "{ partition: controller, peers: controllers, at: 2s, for: 5s }",
      "QuorumKeepsCommitted",
    ],
    [
      "restarted-leader-goes-on",
      "{ fast-restart: controller, at: 2s }",
      "ControllerEpochMonotonic",
    ],
    ["brokers-apply-uncommitted", "", "BrokersApplyCommitted"],
    ["registration-keeps-broker-epoch", "{ fast-restart: b1, at: 2s }", "BrokerEpochsRise"],
    ["fenced-broker-stays-in-isr", "{ kill: b1, at: 2s, for: 4s }", "FencedBrokersLeadNothing"],
    [
      "metadata-fetched-is-not-flushed",
      "{ power-off: controller, at: 2s, for: 1s }, { power-off: controllers, at: 4s, for: 1s }",
      "QuorumKeepsCommitted",
    ],
  ];

  it.each(VARIANTS)("%s is caught", (variant, faults, check) => {
    expect(run(faults, () => null).result.verdict).toBe("held");
    const { result } = run(faults, () => null, variant);
    expect(result.violations.map((finding) => finding.check)).toContain(check);
  });
});

it("elects eligible replicas, which have every committed record; without ELR the last ISR member leads with fewer", () => {
  const path = new URL("../../scenarios/claims/last-power-loss.yaml", import.meta.url);
  const file = parseScenarioFile(readFileSync(path, "utf8"), "last-power-loss.yaml");
  const lostUnder = (eligible: string) => {
    const overrides = [
      { key: "mode", value: "kraft" },
      { key: "eligible.leader.replicas.enable", value: eligible },
    ];
    const { verdict, outside } = runTrial({
      scenario: resolveScenario(file, "1", overrides),
      seed: "1",
    });
    expect(verdict).toBe("held");
    return outside.find(({ check }) => check === "NoAcknowledgedWriteLost")?.clause ?? null;
  };
  expect(lostUnder("false")).toBe("C-9");
  expect(lostUnder("true")).toBeNull();
});

it("setting min.insync.replicas empties the lists of eligible leader replicas [ELR-7]", () => {
  const lists: string[] = [];
  const config = "{ eligible.leader.replicas.enable: true }";
  const configure = "{ at: 7s, configure: orders, set: { min.insync.replicas: 1 } }";
  const scenario = resolve(
    `{ controllers: 1, brokers: 3, config: ${config} }`,
    "{ kill: 'followers(orders-0)', at: 2s, for: 9s }",
    undefined,
    `admin: [${configure}]`,
  );
  runTrial({
    scenario,
    seed: "1",
    onWorld: ({ world }) => {
      world.observers.onAny((fact, _node, at) => {
        const { kind, ...committed } = fact as KafkaObservation;
        if (kind !== "MetadataCommitted" || !("batches" in committed) || at > 9 * SECOND) return;
        for (const record of committed.batches.flatMap(({ records }) => records)) {
          if (record.type === "ClearElr") lists.push("");
          if (record.type !== "PartitionChange" || record.partitionId !== 0) continue;
          const { eligibleLeaderReplicas: eligible } = record;
          if (eligible !== undefined) lists.push(eligible.join());
        }
      });
    },
  });
  expect(lists).toEqual(["2", ""]);
});

describe("min.insync.replicas in static broker configuration", () => {
  /** Each broker restarts with the value 3. Then one is down for ten seconds. */
  const requested = (kafka: string) => {
    const settings = "min.insync.replicas: 3";
    const admin = [1, 2, 3].map(
      (id) => `{ at: ${id}s, reconfigure: b${id}, set: { ${settings} } }`,
    );
    const restarts = [1, 2, 3].map((id) => `{ stop: b${id}, at: ${id * 6}s, for: 1s }`);
    const text = `name: t\ndescription: A test.\nkafka: ${kafka}\ntimeouts: fast\nduration: 50s
cluster: { controllers: 1, brokers: 3 }\ntopics: [{ name: orders }]\nproducers: [{ rate: 20 }]
admin: [${admin}]\nfaults: [${restarts}, { kill: b3, at: 30s, for: 12s }]\n`;
    const scenario = resolveScenario(parseScenarioFile(text, "t.yaml"), "1");
    return runTrial({ scenario, seed: "1" });
  };

  it("applies in Kafka 4.0; since 4.1 the cluster uses its first controller's value [ELR-9]", () => {
    const [before, since] = ["4.0", "4.1"].map((kafka) => requested(kafka).outcome.longestOutage);
    expect(before).toBeGreaterThan(8 * SECOND);
    expect(since).toBeLessThan(5 * SECOND);
  });
});

it("stops a broker that cannot report a failed disk, including the replicas on its good disk [BRK-14]", () => {
  const stopped = (patienceMs: number) => {
    const config = `{ log.dirs: "data1,data2", log.dir.failure.timeout.ms: ${patienceMs} }`;
    const scenario = resolve(
      `{ controllers: 3, brokers: 3, config: ${config} }`,
      "{ kill: majority(controllers), at: 2s, for: 6s }, { io-error: b2, directory: data1, at: 3s, for: 1s }",
    );
    const brokers: string[] = [];
    runTrial({
      scenario,
      seed: "1",
      onWorld: ({ world }) => {
        // Healing restarts the broker in any case.
        let isHealing = false;
        world.observers.on("NodeStopping", () => {
          isHealing = true;
        });
        world.observers.on("BrokerStopped", (_fact, id) => {
          if (!isHealing) brokers.push(world.node(id).name);
        });
      },
    });
    return brokers;
  };
  expect([stopped(3_000), stopped(30_000)]).toEqual([["b2"], []]);
});
