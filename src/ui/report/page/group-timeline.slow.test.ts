/** Tests the group timeline that is derived from a recording. */
import { expect, test } from "vitest";
import { resolveScenario } from "../../../scenario/scenario.ts";
import { parseScenarioFile } from "../../../scenario/scenario-file.ts";
import { recordTrial } from "../recording/recorder.ts";
import { groupLanes, lagAt } from "./group-timeline.ts";
import { Timeline } from "./timeline.ts";

const SECOND = 1_000_000;
const ONE_DIES = `
name: one-dies
description: A member dies and does not come back.
timeouts: fast
duration: 18s
topics: [{ name: orders, partitions: 2 }]
producers: [{ rate: 40 }]
consumers: [{ count: 2, group: billing, commit: after }]
faults: [{ kill: c1, at: 6s, for: 30s }]
`;

test("when a member dies, its partition has no owner and lags until another member takes over", () => {
  const scenario = resolveScenario(parseScenarioFile(ONE_DIES, "one-dies.yaml"), "1");
  const tool = { version: "0", build: "test" };
  const recording = recordTrial({
    trial: { scenario, seed: "1" },
    tool,
    overrides: [],
    commands: [],
  });
  const [lane, ...others] = groupLanes(new Timeline(recording));
  if (lane === undefined) throw new Error("no group");
  expect(others).toEqual([]);
  expect(lane.members.map(({ name }) => name)).toEqual(["c1", "c2"]);
  const struckAt = recording.faults[0]?.from as number;
  const orphan = lane.partitions.find(({ readers }) =>
    readers.some(({ tone, to }) => tone === "c1" && to === struckAt),
  );
  if (orphan === undefined) throw new Error("c1 read nothing");
  const gap = orphan.readers.find(({ from }) => from === struckAt);
  expect(gap?.label).toBe("");
  expect((gap?.to as number) - struckAt).toBeGreaterThan(SECOND);
  expect(orphan.readers.find(({ from }) => from === gap?.to)?.label).toBe("c2");
  const before = lagAt(orphan, struckAt - 1) as number;
  const after = lagAt(orphan, (gap?.to as number) - 1) as number;
  expect(after).toBeGreaterThan(before + 10);
  expect(lane.mostBehind).toBeGreaterThanOrEqual(10);
  expect(lane.generations.map(({ tone }) => tone)).toContain("rebalancing");
});
