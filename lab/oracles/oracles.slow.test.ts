/** A seeded sample of each oracle. `npm run bench -- oracles` runs them in full. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { describe, expect, onTestFinished, test } from "vitest";
import { lossesOf } from "../../src/trial/judge/losses.ts";
import { runTrial, Trial } from "../../src/trial/trial.ts";
import { sized, soakOnly, withFresh } from "../../src/util/testing/samples.ts";
import { resolved } from "../recount/scenarios.ts";
import counterexamples from "./counterexamples.json";
import { countOnDisks } from "./disks.ts";
import { crashPointSeries, envelopeCells, outsideEnvelope, scenarioOf } from "./envelope.ts";
import { examine } from "./examine.ts";
import { shrunkCounterexample, shrunkTrial } from "./shrunk.ts";
import { SMALL_SCENARIOS } from "./small-scenarios.ts";

const optionsOf = (generated) => ({ scenario: resolved(generated), seed: generated.seed });

function expectWithinEnvelope(cells) {
  expect(cells.length).toBeGreaterThan(0);
  for (const [i, cell] of cells.entries()) {
    const trial = scenarioOf(cell, String(i + 1));
    expect(outsideEnvelope(cell, runTrial(optionsOf(trial))).differences, trial.text).toEqual([]);
  }
}

describe("one fault on one server harms no record", () => {
  const cells = envelopeCells();

  test("in a sample of the envelope", () => {
    expectWithinEnvelope(
      withFresh(
        cells.filter((_, i) => i % 398 === 0),
        (seed) => cells.filter((_, i) => (i + seed) % 29 === 0),
      ),
    );
  });

  test("when a quiet leader comes back without its log, just before the end", () => {
    const quiet = cells.filter(
      ({ form, role, load, isLate, length }) =>
        form.kind === "wipe-disk" &&
        role === "leader(orders-0)" &&
        load === "three" &&
        isLate &&
        length <= 1000,
    );
    expectWithinEnvelope(quiet);
    // The wait for the consumers would hide a trial that does not wait for the broker.
    for (const cell of quiet) {
      const text = JSON.stringify({ ...JSON.parse(scenarioOf(cell, "1").text), consumers: [] });
      const { status, outcome } = runTrial(optionsOf({ text, seed: "1" }));
      expect([status, outcome.acknowledged, outcome.lost], text).toEqual(["passed", 3, 0]);
    }
  });

  test("at a sample of crash points", () => {
    expectWithinEnvelope(
      crashPointSeries().flatMap((cellOf, i) => (i % 3 === 0 ? cellOf(1 + (i % 7)) : [])),
    );
  });
});

describe("disks, readers, waivers and a longer wait agree with the result", () => {
  const sampleOf = (seed, numRuns) => fc.sample(SMALL_SCENARIOS, { seed, numRuns });
  const small = withFresh(sampleOf(1, 24), (seed) => sampleOf(seed, 200));

  test("of small trials", () => {
    const outcomes = small.map((trial) => {
      const { result, differences } = examine(optionsOf(trial));
      expect(differences, trial.text).toEqual([]);
      return result.outcome;
    });
    expect(outcomes.some(({ lost }) => lost > 0)).toBe(true);
    expect(outcomes.some(({ stuck }) => stuck !== undefined)).toBe(true);
  });

  test.each(counterexamples)("when $title", ({ scenario, seed }) => {
    expect(examine(optionsOf({ text: JSON.stringify(scenario), seed })).differences).toEqual([]);
  });

  test("of shrunk trials", () => {
    const cwd = mkdtempSync(join(tmpdir(), "oracles-"));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    const shrunk = [
      ...small.slice(0, sized(20, 60)).map(shrunkTrial),
      shrunkCounterexample(1, cwd),
    ].filter(Boolean);
    expect(shrunk.length).toBeGreaterThan(1);
    for (const options of shrunk) expect(examine(options).differences).toEqual([]);
  });
});

test("the disks contradict a loss that did not happen", () => {
  const trial = new Trial(
    optionsOf(
      scenarioOf(
        envelopeCells().find(({ load }) => load === "three"),
        "1",
      ),
    ),
  );
  const history = trial.run().history.filter(({ final }) => final !== true);
  const outcome = { partitions: [{ partition: "orders-0", lost: 3 }] };
  expect(countOnDisks(trial, { history, outcome, harmedRecords: [] })).toMatchObject([
    { lost: 3, onNoDisk: 0 },
  ]);
});

test.each(["3.9", ...soakOnly("4.4")])(
  "no bug of Kafka %s is blamed for records whose every copy was destroyed",
  (kafka) => {
    const cell = envelopeCells().find(
      (one) => one.kafka === kafka && one.load === "three" && one.isLate,
    );
    for (const form of [
      { kind: "wipe-disk", fields: {} },
      { kind: "power-off", fields: { unsynced: "lost" } },
    ]) {
      for (const length of [200, 1000, 4000]) {
        const trial = scenarioOf({ ...cell, form, length, role: "brokers" }, String(length));
        const { result, differences } = examine(optionsOf(trial));
        const blamed = lossesOf(result).filter(({ status }) => status !== "expected");
        expect([...differences, ...blamed], trial.text).toEqual([]);
        expect(result.outcome.lost + result.outcome.unreadable, trial.text).toBe(3);
      }
    }
  },
);
