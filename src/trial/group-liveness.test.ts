import { expect, test } from "vitest";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { expectGroups } from "./group-liveness.ts";
import { Trial } from "./trial.ts";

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
  expectGroups(world, trial.scenario, liveness, { stopped: true });
  trial.advance(world.now + 3_000_000);
  expect(liveness.groups?.pending()).toBeNull();
  const join = { kind: "JoinRequestEnded", protocols: [] };
  for (let i = 0; i < 2; i++) world.observeStep(join, world.nodeNamed("c1")?.id ?? -1);
  expect(liveness.groups?.pending()?.reason).toBe("group billing is rebalancing");
});
