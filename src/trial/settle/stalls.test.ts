/** A stall that has a waiver hides no other. */
import { expect, test } from "vitest";
import { Stalls } from "../../cluster/convergence.ts";
import type { Pending } from "../../cluster/liveness.ts";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { runTrial, type Trial } from "../trial.ts";

const TEXT = `
name: stalls
description: Two groups read two partitions.
timeouts: fast
duration: 2s
converge: 8s
cluster: { config: { offsets.topic.num.partitions: 1 } }
topics: [{ name: orders, replicas: [[1, 2, 3], [1, 2, 3]] }]
producers: [{ rate: 2 }]
consumers: [{ group: billing }, { group: audit }]`;

/** The subjects that violate Convergence, if only `isWaived` ones have a waiver. */
function unwaived(
  stall: (trial: Trial) => void,
  isWaived: (subject: Pending) => boolean,
): unknown[] {
  const scenario = resolveScenario(parseScenarioFile(TEXT, "stalls.yaml"), "1");
  const onWorld = (trial: Trial): void => {
    const { waivers } = trial.cluster;
    const waiver = waivers.documented("misconfigured", "the test waives it");
    waivers.outside = (finding) => (isWaived(finding) ? waiver : null);
    stall(trial);
  };
  return runTrial({ scenario, seed: "1", onWorld })
    .violations.filter(({ check }) => check === "Convergence")
    .map(({ group, partition }) => group ?? partition);
}

test("a second stalled group is judged", () => {
  const stall = ({ view }: Trial): void => {
    view.groups.coordinators.rebalances = () => true;
  };
  expect(unwaived(stall, ({ group }) => group === "billing")).toEqual(["audit"]);
  expect(unwaived(stall, () => true)).toEqual([]);
});

test("a second stalled partition is judged", () => {
  const stall = ({ view, world }: Trial): void =>
    world.observers.on("RecordAcknowledged", () => {
      for (const { assignment } of view.topics.get("orders") ?? [])
        Object.assign(assignment ?? {}, { addingReplicas: [3] });
    });
  expect(unwaived(stall, ({ partition }) => partition === 0)).toEqual([1]);
});

test("a subject that was healthy in between has not stalled, and neither has one at a later level", () => {
  const [a, b, c] = [0, 1, 2].map((partition) => ({ topic: "orders", partition }));
  const group = { group: "billing" };
  let partitions = [a, c];
  const stalls = new Stalls({ pendingByLevel: () => [partitions, [group]] });
  stalls.sample(new Map());
  partitions = [a, b, c];
  expect(stalls.besides(a)).toEqual([c]);
});
