/** Tests that the trials start from a cluster's state, and agree with the arithmetic. */
import { expect, test } from "vitest";
import { MIN_ISR, UNCLEAN } from "../../../src/advice/settings.ts";
import { inlineRunner } from "../../../src/campaign/workers/runners.ts";
import { impactOf } from "../impact.ts";
import { INCIDENTS } from "../incidents.ts";
import { systemIn } from "../testing/memory-disk.ts";
import { snapshotOf, topicOf } from "../testing/snapshots.ts";
import { timingOf } from "../timing.ts";
import { Trials } from "../trials.ts";

const SOUND = topicOf("a", "123");
const ZOOKEEPER = { kafka: "3.9", features: {}, quorum: { mode: "zookeeper", servers: 3 } };
const UNSAFE = { [MIN_ISR]: "1", [UNCLEAN]: "true" };

test.each([
  ["two of three in sync", "broker-crash", snapshotOf("---", [topicOf("a", "123/12")]), "noWrites"],
  [
    "one of three in sync",
    "new-address",
    snapshotOf("abC", [topicOf("a", "123/1")], ZOOKEEPER),
    "noWrites",
  ],
  ["an offline partition", "broker-crash", snapshotOf("abcA", [topicOf("a", "123 4/")]), "noReads"],
  ["a voter that is down", "broker-crash", snapshotOf("abCc", [topicOf("a", "124")]), "noWrites"],
  [
    "a broker among two voters",
    "broker-crash",
    snapshotOf("abc", [SOUND], { quorum: { mode: "kraft", voters: [2, 9] } }),
    "noWrites",
  ],
  [
    "a lagging replica that may be elected",
    "broker-crash",
    snapshotOf("abc", [topicOf("a", "12/1", UNSAFE)]),
    "lost",
  ],
  [
    "offsets in one rack",
    "lost-zone",
    snapshotOf("abcdd", [SOUND, topicOf("__consumer_offsets", "123 45")]),
    "noReads",
  ],
  [
    "offsets without a spare replica",
    "broker-crash",
    snapshotOf("abca", [SOUND, topicOf("__consumer_offsets", "421/42")]),
    "noReads",
  ],
  [
    "a thin transaction log",
    "broker-crash",
    snapshotOf("abc", [SOUND, topicOf("__transaction_state", "123/23")]),
    "noWrites",
  ],
])("%s shows in the %s", async (_, name, text, harm) => {
  const system = systemIn({ text }, undefined, { overrides: [{ key: "rate", value: "2" }] });
  const incidents = INCIDENTS.filter((incident) => incident.name === name);
  const options = { incidents, runner: inlineRunner(), onTrial() {}, now: () => 0 };
  const [impact] = (
    await new Trials(options, timingOf(system)).impactsOn(system, { from: 1, to: 1 })
  ).values();
  expect(impact.runs.flatMap(({ trial }) => [...trial.violations, trial.why ?? []].flat())).toEqual(
    [],
  );
  expect([...impact.untilRepair, impact.lost > 0 && "lost"]).toContain(harm);
  if (harm !== "lost" && name !== "lost-zone") expect(impact.skipped).toBe(0);
  for (const run of impact.runs.filter(({ attack }) => attack.prediction)) {
    const { measure, lasts } = run.attack.prediction;
    expect(impactOf([run]).untilRepair.includes(measure), run.attack.target).toBe(lasts);
  }
});
