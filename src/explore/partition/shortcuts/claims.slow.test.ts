/** Compares the search for a claim with one that takes no shortcut, and with the full model. */
import fc from "fast-check";
import { expect, it } from "vitest";
import { formatStep, MAX_REPLICAS } from "../../../scenario/steps/steps.ts";
import { RandomStreams } from "../../../sim/index.ts";
import { Trial } from "../../../trial/trial.ts";
import { sized } from "../../../util/testing/samples.ts";
import { DAMAGES } from "../../engine/answer.ts";
import { Search } from "../../engine/search.ts";
import { ALL_CHANGES, questionWith, settingsArbitrary } from "../../testing/questions.ts";
import { shortest } from "../../testing/shortest.ts";
import { Conformance } from "../conformance.ts";
import { outageHarms } from "../harms/outage-harms.ts";
import { propertyHarm } from "../harms/property-harm.ts";
import { boundOf, searchOf } from "../row-search.ts";
import { SmallPartition } from "../small-partition.ts";
import { stepScenario } from "../step-trial.ts";
import { untimedSettings } from "../untimed-settings.ts";

const sumOf =
  (figure) =>
  ({ replicas }) =>
    replicas.reduce((sum, replica) => sum + figure(replica), 0);

/** Between them, these read every field that can change. */
const FIGURES = {
  leader: ({ leader }) => leader ?? 0,
  leaderEpoch: ({ leaderEpoch }) => leaderEpoch,
  isr: ({ isr }) => isr.length,
  elr: ({ elr }) => elr.length,
  acknowledged: ({ acknowledged }) => acknowledged.length,
  read: ({ read }) => read.length,
  down: sumOf(({ isUp }) => Number(!isUp)),
  leaders: sumOf(({ leaderEpoch }) => Number(leaderEpoch !== null)),
  log: ({ replicas }) => replicas.at(-1).log.length,
  epochs: ({ replicas }) => replicas[0].epochs.at(-1) ?? 0,
  highWatermark: ({ replicas }) => replicas.at(-1).highWatermark ?? 0,
  flushedOffset: ({ replicas }) => replicas[0].flushedOffset,
};

/** A predicate says that some figures never have these values at once, before or after a step. */
const conditions = fc.array(
  fc.record({
    figure: fc.constantFrom(...Object.keys(FIGURES)),
    value: fc.integer({ min: 1, max: 3 }),
    isBefore: fc.boolean(),
  }),
  { minLength: 1, maxLength: 3 },
);
const changes = fc.array(fc.constantFrom(...ALL_CHANGES), { maxLength: 1 });
const damages = fc.constantFrom(...DAMAGES);

/** Returns true if the claim is false. */
function compare({ claim }, harm, damage) {
  const bounds = [0, 1, 2].slice(0, claim.replicas.length < 3 ? 3 : 2);
  // Without idempotence, retries would fill the log, and leave no room for the write that tests a recovery.
  const ignores = claim.producer["enable.idempotence"] ? [] : harm.ignores;
  const bare = new SmallPartition(claim, [{ ...harm, preservedBy: [], ignores }]);
  const plain = {
    moves: bare.moves.map((move) => ({ ...move, guard: undefined })),
    harmOf: (state) => bare.harmOf(state),
    isSettled: () => false,
  };
  const { allows } = boundOf(bare, damage, 0);
  const expected = shortest(
    bounds.map((faults) => new Search(plain, { initial: bare.initial, faults, allows })),
  );
  const partition = new SmallPartition(claim, [harm]);
  const searches = [...new Set(["none", damage])].flatMap((row) =>
    bounds.map((faults) => searchOf(partition, row, faults)),
  );
  expect(shortest(searches)).toEqual(expected);
  return harm.name in expected;
}

it("refutes a random predicate with as few faults and steps as a search without shortcuts", () => {
  const results = new Set();
  const property = fc.property(
    settingsArbitrary,
    changes,
    damages,
    conditions,
    (settings, changed, damage, all) => {
      const holds = (now, before) =>
        !all.every(
          ({ figure, value, isBefore }) => FIGURES[figure](isBefore ? before : now) === value,
        );
      results.add(
        compare(questionWith(settings, changed), propertyHarm({ name: "random", holds }), damage),
      );
    },
  );
  fc.assert(property, { numRuns: sized(6, 100), endOnFailure: true });
  expect(results.size).toBe(2);
}, 3_600_000);

it("finds an outage with as few faults and steps as a search without shortcuts", () => {
  const results = new Set();
  const property = fc.property(
    settingsArbitrary,
    changes,
    damages,
    fc.nat(1),
    fc.nat(1),
    (settings, changed, damage, down, access) => {
      results.add(compare(questionWith(settings, changed), outageHarms(down)[access], damage));
    },
  );
  fc.assert(property, { numRuns: sized(6, 60), endOnFailure: true });
  expect(results.size).toBe(2);
}, 3_600_000);

it("gives a property the same snapshots as the full model does", () => {
  const property = fc.property(settingsArbitrary, changes, fc.nat(), (settings, changed, seed) => {
    const conformance = new Conformance(questionWith(settings, changed), true);
    const found = conformance.compare(
      conformance.randomPath(new RandomStreams(String(seed)).stream("paths"), 20, 4),
    );
    expect(found?.full, found?.steps.map(formatStep).join(", ")).toBe(found?.small);
  });
  fc.assert(property, { numRuns: sized(12, 250), endOnFailure: true });
}, 3_600_000);

it("says that clients recover after a random path exactly if they do on the full model", () => {
  const results = new Set();
  const property = fc.property(settingsArbitrary, fc.nat(1), fc.nat(), (settings, access, seed) => {
    const question = questionWith(settings);
    const harm = outageHarms(MAX_REPLICAS)[access];
    const conformance = new Conformance(question);
    const { partition } = conformance;
    const allows = ({ kind }) => kind !== "restart" && !harm.ignores.includes(kind);
    const steps = conformance.randomPath(
      new RandomStreams(String(seed)).stream("paths"),
      10,
      3,
      [],
      allows,
    );
    const state = partition.initial.slice();
    for (const step of steps) partition.take(state, step);
    fc.pre(partition.harmOf(state) === null);
    const scenario = stepScenario(question, steps, untimedSettings(question), {
      stepCheck: harm.stepCheck,
    });
    const isBlocked = new Trial({ scenario, seed: "1" })
      .run()
      .violations.some(({ check }) => check === harm.stepCheck);
    expect(harm.isInState(partition.parts, state), steps.map(formatStep).join(", ")).toBe(
      isBlocked,
    );
    results.add(isBlocked);
  });
  fc.assert(property, { numRuns: sized(8, 80), endOnFailure: true });
  expect(results.size).toBe(2);
}, 3_600_000);
