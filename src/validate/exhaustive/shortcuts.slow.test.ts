/** Compares the search of each row with one that skips nothing. `QUESTIONS=2` asks twice as many, with one more fault. */
import fc from "fast-check";
import { expect, it } from "vitest";
import { DAMAGES } from "./answer.ts";
import { destroysData } from "./partition/reasons.ts";
import { SmallPartition } from "./partition/small-partition.ts";
import { searchOf } from "./row-search.ts";
import { Search } from "./search.ts";
import { ALL_CHANGES, questionWith, settingsArbitrary } from "./testing/questions.ts";
import { shortest } from "./testing/shortest.ts";

const SCALE = Number(process.env["QUESTIONS"] ?? 1);

function compare(question, damage, faults) {
  const partition = new SmallPartition(question.claim);
  fc.pre(partition.acknowledges);
  const bounds = Array.from({ length: faults + 1 }, (_, count) => count);
  const plain = {
    moves: partition.moves,
    harmOf: (state) => partition.harmOf(state),
    isSettled: () => false,
  };
  const allows = ({ step }) => !destroysData(step) || step.kind === damage;
  const expected = shortest(
    bounds.map((count) => new Search(plain, { initial: partition.initial, faults: count, allows })),
  );
  const rows = [...new Set(["none", damage])];
  const searches = rows.flatMap((row) => bounds.map((count) => searchOf(partition, row, count)));
  expect(shortest(searches)).toEqual(expected);
  return expected;
}

it("finds every kind of harm with as few faults and steps as a search that skips nothing", () => {
  const harms = new Set();
  const property = fc.property(
    settingsArbitrary,
    fc.uniqueArray(fc.constantFrom(...ALL_CHANGES), { maxLength: 3, selector: ([name]) => name }),
    fc.constantFrom(...DAMAGES),
    (settings, changes, damage) => {
      const faults = Math.min(2, 4 - settings.replicationFactor) + Number(SCALE > 1);
      const found = compare(questionWith(settings, changes), damage, faults);
      for (const harm of Object.keys(found)) harms.add(harm);
    },
  );
  fc.assert(property, { seed: 1, numRuns: 60 * SCALE, endOnFailure: true });
  expect([...harms].sort()).toEqual(["duplicate", "loss", "reorder"]);
}, 3_600_000);

it("keeps the harm of stale leaders among three replicas", () => {
  const question = questionWith({ "min.insync.replicas": 2 }, [["acknowledge", 0]]);
  expect(compare(question, "none", 2)).toHaveProperty("loss");
}, 600_000);
