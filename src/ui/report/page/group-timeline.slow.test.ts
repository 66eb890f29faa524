/** Tests the groups and the registrations that a page reads from a recording. */
import { expect, test } from "vitest";
import { resolveScenario } from "../../../scenario/scenario.ts";
import { parseScenarioFile } from "../../../scenario/scenario-file.ts";
import { recordTrial } from "../recording/recorder.ts";
import { stateAt } from "./cluster-state.ts";
import { committedAt, groupLanes, lagAt } from "./group-timeline.ts";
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

function record(text) {
  const scenario = resolveScenario(parseScenarioFile(text, "s.yaml"), "1");
  const tool = { version: "0", build: "test" };
  return recordTrial({ trial: { scenario, seed: "1" }, tool, overrides: [], commands: [] });
}

const SHORT = `timeouts: fast
duration: 8s
cluster: { config: { offsets.topic.num.partitions: 1, transaction.state.log.num.partitions: 1 } }
producers: [{ rate: 10, topics: [orders] }]
`;

test.each([
  [
    "OffsetsRemoved",
    `topics: [{ name: orders }]
consumers: [{ group: g, commit: after }]
faults: [{ stop: c1, at: 3s, for: 4s }]
admin: [{ delete-group: g, at: 5s }]`,
  ],
  [
    "OffsetsCommittedByTransaction",
    `topics: [{ name: orders }, { name: out }]
streams: { count: 1, from: orders, to: out, config: { processing.guarantee: exactly_once_v2 } }`,
  ],
])("a committed offset follows each %s", (kind, fields) => {
  const recording = record(SHORT + fields);
  const [{ byName }] = groupLanes(new Timeline(recording));
  const changes = recording.facts.filter(([, , fact]) => fact.kind === kind);
  expect(changes).not.toEqual([]);
  for (const [at, , { offset }] of changes)
    expect(committedAt(byName.get("orders-0"), at)).toBe(kind === "OffsetsRemoved" ? null : offset);
});

test.each(["kill", "pause"])(
  "after a %s, a broker is registered until its session expires",
  (kind) => {
    const recording = record(
      `${SHORT}topics: [{ name: orders }]\nfaults: [{ ${kind}: b1, at: 1s, for: 6s }]`,
    );
    const registeredAt = (at) =>
      stateAt(new Timeline(recording), 0, at)[1].rows.find(({ name }) => name === "registered")
        .cells;
    const expiry = recording.trial.narrative.find(({ description }) =>
      /session expires/.test(description),
    );
    expect([registeredAt(expiry.at - 1), registeredAt(expiry.at)]).toEqual([
      ["b1, b2, b3"],
      ["b2, b3"],
    ]);
  },
);

test("when a member dies, its partition has no owner and lags until another member takes over", () => {
  const recording = record(ONE_DIES);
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
