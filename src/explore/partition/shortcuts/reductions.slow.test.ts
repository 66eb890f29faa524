/** Compares each reduction with a search that has none. The soak allows more faults. */
import fc from "fast-check";
import { expect, it, vi } from "vitest";
import { faultsIn, formatStep } from "../../../scenario/steps/steps.ts";
import { RandomStreams } from "../../../sim/index.ts";
import { sized } from "../../../util/testing/samples.ts";
import { DAMAGES } from "../../engine/answer.ts";
import { Search } from "../../engine/search.ts";
import { ALL_CHANGES, PREMISES, questionWith, settingsArbitrary } from "../../testing/questions.ts";
import { shortest } from "../../testing/shortest.ts";
import { REDUCTIONS } from "../harms/harm-rule.ts";
import { boundOf, searchOf } from "../row-search.ts";
import { SmallPartition } from "../small-partition.ts";
import { Reducer } from "./reducer.ts";

/** The deep searches have the fault `elect` instead, which changes a state in the same way. */
const NO_REBALANCES = { "auto.leader.rebalance.enable": false };

const changesArbitrary = fc.uniqueArray(fc.constantFrom(...ALL_CHANGES), {
  maxLength: 2,
  selector: ([name]) => name,
});

function searchesWith(partition, reductions, damage, faults) {
  const reducer = new Reducer(partition.parts, reductions);
  const reduce = reductions.length === 0 ? undefined : (state) => reducer.reduce(state);
  return Array.from({ length: faults + 1 }, (_, count) => {
    const { requires: _requires, ...bound } = boundOf(partition, damage, count);
    return new Search(partition, { ...bound, reduce });
  });
}

it("keeps every kind of harm, with its fewest faults and steps, under each reduction alone", () => {
  const harms = new Set();
  const effective = new Set();
  const damages = fc.constantFrom(...DAMAGES);
  const property = fc.property(
    settingsArbitrary,
    changesArbitrary,
    damages,
    (set, changes, damage) => {
      const { claim } = questionWith({ ...set, ...NO_REBALANCES }, changes);
      const partition = new SmallPartition(claim);
      fc.pre(partition.acknowledges);
      const faults = sized([3, 2, 2], [4, 3, 2])[set.replicationFactor - 1];
      const plain = searchesWith(partition, [], damage, faults);
      const expected = shortest(plain);
      for (const harm of Object.keys(expected)) harms.add(harm);
      for (const reduction of partition.reducer.reductions) {
        const reduced = searchesWith(partition, [reduction], damage, faults);
        expect(shortest(reduced), reduction).toEqual(expected);
        if (reduced.at(-1).states < plain.at(-1).states) effective.add(reduction);
      }
    },
  );
  fc.assert(property, { numRuns: sized(4, 32), endOnFailure: true });
  expect([...harms].sort()).toEqual(["duplicate", "loss", "reorder"]);
  expect([...effective].sort()).toEqual([...REDUCTIONS].sort());
}, 3_600_000);

/** Returns the first difference between a random path with the reductions and the same path without. */
function differenceOn(partition, reducer, random) {
  const reduced = (state) => {
    const copy = state.slice();
    reducer.reduce(copy);
    return copy;
  };
  const after = (state, move) => {
    const next = state.slice();
    return move.take(next) ? next : null;
  };
  let [exact, small] = [partition.initial, reduced(partition.initial)];
  const path = [];
  while (path.length < 40 && faultsIn(path) < 9 && partition.harmOf(exact) === null) {
    const choices = [];
    for (const move of partition.moves) {
      const [next, nextSmall] = [after(exact, move), after(small, move)];
      const [one, other] = [next, nextSmall].map(
        (state) => state && `${reduced(state)} ${partition.harmOf(state)}`,
      );
      const isRuledOut = move.guard?.allows(exact[move.guard.part]) === false;
      if (one !== other || (isRuledOut && next !== null))
        return [...path, move.step].map(formatStep).join(", ");
      if (next !== null && String(next) !== String(exact)) choices.push({ move, next, nextSmall });
    }
    const ordinary = choices.filter(({ move }) => !move.isFault);
    const takesFault = ordinary.length === 0 || random.chance(1, 5);
    if (choices.length === 0) break;
    const { move, next, nextSmall } = random.pick(takesFault ? choices : ordinary);
    [exact, small] = [next, reduced(nextSmall)];
    path.push(move.step);
  }
  return null;
}

it.each(PREMISES)(
  "allows the same steps with the same harm, on paths with many faults and %s",
  (_, premise) => {
    const property = fc.property(
      settingsArbitrary,
      changesArbitrary,
      fc.nat(),
      premise.added ? fc.constant(false) : fc.boolean(),
      (set, changes, seed, hasTimeouts) => {
        const partition = new SmallPartition({
          ...questionWith(set, changes, premise).claim,
          hasTimeouts,
        });
        const random = new RandomStreams(String(seed)).stream("paths");
        for (let path = 0; path < 4; path++) {
          const { reducer } = partition;
          const difference = differenceOn(partition, reducer, random);
          if (partition.reducer === reducer) expect(difference).toBeNull();
        }
      },
    );
    fc.assert(property, {
      numRuns: premise.added ? sized(8, 100) : sized(40, 500),
      endOnFailure: true,
    });
  },
  3_600_000,
);

it("packs every field of a replica", () => {
  const property = fc.property(
    settingsArbitrary,
    changesArbitrary,
    fc.nat(),
    (set, changes, seed) => {
      const partition = new SmallPartition(questionWith(set, changes).claim);
      const { states } = partition.parts.replicas;
      const of = vi.spyOn(states, "of");
      differenceOn(partition, partition.reducer, new RandomStreams(String(seed)).stream("paths"));
      for (const { value: numbered } of of.mock.results)
        expect(states.at(numbered.id)).toEqual(numbered.value);
    },
  );
  fc.assert(property, { numRuns: sized(8, 100), endOnFailure: true });
}, 3_600_000);

it.each([
  [
    "leader-epochs",
    { acknowledge: (input, kafka) => (input.leaderEpoch > 1 ? "acknowledge" : kafka()) },
  ],
  [
    "leader-epochs",
    { truncateDiverged: ({ epochs }, kafka) => (epochs[0].epoch > 1 ? 0 : kafka()) },
  ],
  [
    "leader-epochs",
    {
      electLeader: ({ candidates, logEndOf }, kafka) =>
        candidates.find((id) => logEndOf(id).epoch > 1) ?? kafka(),
    },
  ],
  [
    "high-watermarks",
    {
      truncate: ({ event, highWatermark }, kafka) =>
        event === "lead" && highWatermark > 1 ? 1 : kafka(),
    },
  ],
  ["high-watermarks", { joinIsr: (input, kafka) => ({ ...input }).highWatermark > 1 || kafka() }],
])(
  "gives up on %s once a variant reads its input (%#)",
  (reduction, decisions) => {
    const topic = { replicationFactor: 2, "min.insync.replicas": 1 };
    const { claim } = questionWith({ ...topic, ...NO_REBALANCES });
    const variant = { variant: { name: "reader", ...decisions }, file: null };
    const [partition, plain] = [0, 1].map(() => new SmallPartition({ ...claim, variant }));
    const found = shortest([0, 1, 2, 3].map((faults) => searchOf(partition, "none", faults)));
    expect(partition.reducer.reductions).not.toContain(reduction);
    expect(found).toEqual(shortest(searchesWith(plain, [], "none", 3)));
  },
  600_000,
);

it("keeps every reduction for a variant that reads none of their inputs", () => {
  const partition = new SmallPartition(questionWith({ kafka: "4.4" }, [["leaveIsr", 1]]).claim);
  shortest([searchOf(partition, "none", 2)]);
  expect(partition.reducer.reductions).toEqual(REDUCTIONS);
}, 600_000);
