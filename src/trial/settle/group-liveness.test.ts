import { expect, test } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { runTrial, Trial } from "../trial.ts";
import { expectGroups } from "./group-liveness.ts";

const TEXT = `
name: group
description: One member owns the only partition.
timeouts: fast
cluster: { config: { offsets.topic.num.partitions: 1 } }
topics: [{ name: orders }]
consumers: [{ group: billing, assignor: cooperative-sticky }]`;

test("a group whose member keeps rejoining is not stable, although its coordinator reports nothing", () => {
  const scenario = resolveScenario(parseScenarioFile(TEXT, "group.yaml"), "1");
  const trial = new Trial({ scenario, seed: "1", invariants: false });
  const { world, liveness } = trial;
  trial.start();
  expectGroups(trial.cluster, trial.scenario, liveness, { stopped: true });
  trial.advance(world.now + 3_000_000);
  expect(liveness.groups?.pending()).toBeNull();
  const join = { kind: "JoinRequestEnded", protocols: [] };
  for (let i = 0; i < 2; i++) world.observeStep(join, world.nodeNamed("c1")?.id ?? -1);
  expect(liveness.groups?.pending()?.reason).toBe("group billing is rebalancing");
});

test("a member that the migration policy keeps out is reported, and is no violation", () => {
  const text = `
name: group
description: A classic group may not be upgraded.
kafka: "4.4"
timeouts: fast
duration: 3s
cluster: { config: { offsets.topic.num.partitions: 1, group.consumer.migration.policy: downgrade } }
topics: [{ name: orders }]
producers: [{ rate: 2 }]
consumers: [{ group: billing, protocol: classic }, { group: billing, protocol: consumer }]
faults: [{ kill: c2, at: 0s, for: 2s }]`;
  const scenario = resolveScenario(parseScenarioFile(text, "group.yaml"), "1");
  expect(runTrial({ scenario, seed: "1" })).toMatchObject({
    verdict: "held",
    outcome: { lockedOut: [{ client: "c2", error: "GROUP_ID_NOT_FOUND" }] },
  });
});

test("a deposed coordinator's downgrade does not count as a stored generation", () => {
  const text = `
name: group
description: A paused coordinator downgrades a group that it no longer has.
kafka: "4.4"
timeouts: fast
duration: 5s
checkRecovery: true
cluster: { zookeeper: 0, controllers: 1, config: { offsets.topic.num.partitions: 2 } }
topics: [{ name: orders, replicas: [[2, 3, 1]] }, { name: payments, replicas: [[2, 3, 1]] }]
consumers:
  - { group: audit, topics: [payments], static: true, subscribe: pattern, migrates: true, protocol: consumer }
faults: [{ pause: b3, at: 100ms, for: 1.6s }, { stop: c1, at: 700ms, for: 600ms }]`;
  const seed = "772134";
  const generations: number[] = [];
  const { violations } = runTrial({
    scenario: resolveScenario(parseScenarioFile(text, "group.yaml"), seed),
    seed,
    onWorld: ({ world }) =>
      world.observers.on("GroupAssigned", ({ generation, groupProtocol }) => {
        if (groupProtocol === undefined) generations.push(generation);
      }),
  });
  expect([generations.slice(0, 2), violations]).toEqual([[2, 1], []]);
});

test("a group is stable although a cooperative member has lost its place in it", () => {
  const text = `
name: group
description: Two members fill the group before the first one has rejoined.
timeouts: fast
duration: 8s
cluster: { config: { offsets.topic.num.partitions: 1, group.max.size: 2 } }
topics: [{ name: orders }]
producers: [{ rate: 2 }]
consumers: [{ count: 3, group: billing, assignor: cooperative-sticky }]
faults: [{ kill: "c2, c3", at: 0s, for: 2s }]`;
  const scenario = resolveScenario(parseScenarioFile(text, "group.yaml"), "1");
  expect(runTrial({ scenario, seed: "1" })).toMatchObject({
    verdict: "held",
    outcome: { lockedOut: [{ client: "c1" }] },
  });
});
