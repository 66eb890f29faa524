/** Compares the search of each row with one that skips nothing. The soak allows more faults. */
import fc from "fast-check";
import { expect, it } from "vitest";
import { formatStep } from "../../../scenario/steps/steps.ts";
import { RandomStreams } from "../../../sim/index.ts";
import { sized } from "../../../util/testing/samples.ts";
import { DAMAGES } from "../../engine/answer.ts";
import { Search } from "../../engine/search.ts";
import { ALL_CHANGES, PREMISES, questionWith, settingsArbitrary } from "../../testing/questions.ts";
import { shortest } from "../../testing/shortest.ts";
import { Conformance } from "../conformance.ts";
import { RECORD_HARMS } from "../harms/record-harms.ts";
import { destroysData } from "../reasons.ts";
import { mostFaultsWithRebalances, searchOf } from "../row-search.ts";
import { damageOf, FAULT_WORDS } from "../rules/premise.ts";
import { SmallPartition } from "../small-partition.ts";

function compare(question, damage, faults, harms = RECORD_HARMS) {
  const partition = new SmallPartition(question.claim, harms);
  fc.pre(partition.acknowledges);
  const bounds = Array.from({ length: faults + 1 }, (_, count) => count);
  const plain = {
    moves: partition.moves,
    harmOf: (state) => partition.harmOf(state),
    isSettled: () => false,
  };
  const plainSearch = (count) => {
    const allows = ({ step }) =>
      (!destroysData(step) || damageOf(step.kind) === damage) &&
      (step.kind !== "rebalance" || count <= mostFaultsWithRebalances(question.claim));
    return new Search(plain, { initial: partition.initial, faults: count, allows });
  };
  const expected = shortest(bounds.map(plainSearch));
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
      const faults = Math.min(2, 4 - settings.replicationFactor) + sized(0, 1);
      const found = compare(questionWith(settings, changes), damage, faults);
      for (const harm of Object.keys(found)) harms.add(harm);
    },
  );
  fc.assert(property, { numRuns: sized(30, 60), endOnFailure: true });
  expect([...harms].sort()).toEqual(["duplicate", "loss", "reorder"]);
}, 3_600_000);

it("does so for any choice of harms, and for any limit on a kind of fault", () => {
  const harms = fc.subarray([...RECORD_HARMS], { minLength: 1, maxLength: 2 });
  const limits = fc.dictionary(fc.constantFrom(...FAULT_WORDS), fc.nat(1), { maxKeys: 2 });
  const property = fc.property(
    settingsArbitrary,
    harms,
    limits,
    fc.constantFrom(...DAMAGES),
    (settings, chosen, atMost, damage) => {
      compare(
        questionWith(settings, [], { atMost }),
        damage,
        Math.min(2, 4 - settings.replicationFactor),
        chosen,
      );
    },
  );
  fc.assert(property, { numRuns: sized(20, 80), endOnFailure: true });
}, 3_600_000);

it("keeps the harm among four replicas, if an election reads the logs", () => {
  const settings = { "cluster.brokers": 4, replicationFactor: 4, "cluster.racks": "[a, a, b, b]" };
  const { claim } = questionWith(settings, [["highWatermark", 0]], { added: ["rack"] });
  const electLeader = ({ candidates, logEndOf }) =>
    candidates.toSorted((a, b) => logEndOf(b).endOffset - logEndOf(a).endOffset)[0] ?? null;
  const variant = { variant: { ...claim.variant.variant, electLeader }, file: null };
  // Only the failure of a rack takes both copies: write, fetch, kill-rack.
  expect(compare({ claim: { ...claim, variant } }, "none", 1)).toEqual({ loss: 103 });
}, 600_000);

it("finds the same harm as a search that skips nothing, with reassignments", () => {
  const harms = new Set();
  const property = fc.property(
    settingsArbitrary.filter(({ replicationFactor }) => replicationFactor < 3),
    fc.array(fc.constantFrom(...ALL_CHANGES), { maxLength: 1 }),
    fc.constantFrom(...DAMAGES),
    (settings, changes, damage) => {
      const premise = {
        added: ["reassign"],
        atMost: { reassign: sized(1, 3 - settings.replicationFactor) },
      };
      const found = compare(questionWith(settings, changes, premise), damage, 1);
      for (const harm of Object.keys(found)) harms.add(harm);
    },
  );
  fc.assert(property, { numRuns: sized(3, 24), endOnFailure: true });
  expect([...harms]).toEqual(expect.arrayContaining(["duplicate", "loss"]));
}, 3_600_000);

it.each(PREMISES)(
  "skips no state from which ordinary steps lead to harm, with %s",
  (_, premise) => {
    let checked = 0;
    const changes = fc.uniqueArray(fc.constantFrom(...ALL_CHANGES), {
      maxLength: 2,
      selector: ([name]) => name,
    });
    const sizes = fc.constantFrom({}, {}, { "cluster.brokers": 4, replicationFactor: 4 });
    const property = fc.property(
      settingsArbitrary,
      premise.added ? fc.constant({}) : sizes,
      changes,
      fc.nat(),
      (settings, size, changed, seed) => {
        const conformance = new Conformance(
          questionWith({ ...settings, ...size }, changed, premise),
        );
        const { partition } = conformance;
        fc.pre(partition.acknowledges);
        const system = seed % 2 === 0 ? partition : partition.withoutRebalances();
        const state = partition.initial.slice();
        const expectNoHarm = (initial, path) => {
          const plain = {
            moves: system.moves,
            harmOf: (at) => partition.harmOf(at),
            isSettled: () => false,
          };
          const found = shortest([new Search(plain, { initial, faults: 0, allows: () => true })]);
          expect([partition.harmOf(initial), found], path.map(formatStep).join(", ")).toEqual([
            null,
            {},
          ]);
          checked++;
        };
        const path = conformance.randomPath(new RandomStreams(String(seed)).stream("paths"), 20, 6);
        for (const [index, step] of path.entries()) {
          partition.take(state, step);
          const taken = path.slice(0, index + 1);
          if (system.isSettled(state)) expectNoHarm(state, taken);
          for (const fault of index % 4 === 0 ? (system.harmlessFaults(state) ?? []) : []) {
            const next = state.slice();
            if (fault.take(next)) expectNoHarm(next, [...taken, fault.step]);
          }
        }
      },
    );
    fc.assert(property, {
      numRuns: premise.added ? sized(20, 120) : sized(30, 300),
      endOnFailure: true,
    });
    expect(checked).toBeGreaterThan(premise.added ? 100 : 300);
  },
  3_600_000,
);

it.each([
  ["true", {}, { loss: 108 }],
  ["false", { "auto.leader.rebalance.enable": false }, {}],
])(
  "needs no fault to move the leadership back, if that setting is %s",
  (_, setting, found) => {
    const { claim } = questionWith({ "min.insync.replicas": 2, ...setting }, [], {
      only: ["kill"],
    });
    const variant = { variant: { name: "eager", joinIsr: () => true }, file: null };
    expect(compare({ claim: { ...claim, variant } }, "none", 1)).toEqual(found);
  },
  600_000,
);

it("keeps the harm of stale leaders among three replicas", () => {
  const question = questionWith({ "min.insync.replicas": 2 }, [["acknowledge", 0]]);
  expect(compare(question, "none", 2)).toHaveProperty("loss");
}, 600_000);
