/** A sample of `npm run bench -- clients faults`, and a trial for each difference that was corrected. */
import { describe, expect, test } from "vitest";
import { missing } from "../../../extensions/runtime/jvm/testing/missing.ts";
import { RandomStream } from "../../../src/sim/index.ts";
import { withFresh } from "../../../src/util/testing/samples.ts";
import { isAccepted } from "../../recount/scenarios.ts";
import { cellsOf } from "./cells.ts";
import { differencesFrom, harmsOf, JAVA } from "./compare.ts";

const CELLS = [...cellsOf("1")];

const CORRECTED = [
  [
    "a member without a coordinator does not follow a new leader",
    `cluster: { config: { offsets.topic.replication.factor: 1, offsets.topic.num.partitions: 1 } }
topics: [{ name: orders, partitions: 3 }]
producers: [{ rate: 5, keys: 0 }]
consumers: [{ group: app }]
faults: [{ kill: coordinator(app), at: 3s, for: 8s }]`,
  ],
  [
    "a commit times out soon after a rebalance",
    `cluster: { config: { offsets.topic.num.partitions: 1 } }
topics: [{ name: orders, partitions: 3 }]
producers: [{ rate: 5, keys: 0 }]
consumers: [{ group: app, commit: after, config: { session.timeout.ms: 10000 } }]
faults: [{ power-off: coordinator(app), at: 3s, for: 11s }]`,
  ],
  [
    "a member without a coordinator fetches once per poll",
    `cluster: { config: { offsets.topic.replication.factor: 1, offsets.topic.num.partitions: 1 } }
topics: [{ name: orders, partitions: 3 }]
producers: [{ rate: 5, keys: 0 }]
consumers: [{ group: app, pollTimeout: 1500ms }]
faults: [{ stop: coordinator(app), at: 3s, for: 8s }]`,
  ],
];

test("every generated scenario is valid", () => {
  expect(CELLS.filter((cell) => !isAccepted(cell))).toEqual([]);
});

describe.skipIf(missing !== "")("the model's clients come to the same harm as Java's", () => {
  const harmful = CELLS.filter(({ kind }) => ["kill", "stop", "pause"].includes(kind));

  const sampleOf = (seed, count) => new RandomStream("sample", `${seed}`).sample(harmful, count);

  test.each(withFresh(sampleOf(1, 3).slice(0, 1), (seed) => sampleOf(seed, 10)))(
    "$kind, $cluster: $choices",
    (cell) => {
      expect(differencesFrom(harmsOf(cell, JAVA), cell)).toEqual([]);
    },
  );

  test.each(CORRECTED)("%s", (_, setup) => {
    const trial = { seed: "1", text: `kafka: 4.4\ntimeouts: fast\nduration: 15s\n${setup}` };
    const java = harmsOf(trial, JAVA);
    expect(differencesFrom(java, trial)).toEqual([]);
  });
});
