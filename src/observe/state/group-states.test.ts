/** What a group is by its newest coordinator, from a few facts. */
import { expect, test } from "vitest";
import { type Observation, Observers } from "../../sim/index.ts";
import { GroupStates } from "./group-states.ts";

const OF = { group: "g", home: 0, generation: 1 };
const loaded = (leaderEpoch: number, ...members: string[]) => {
  return {
    kind: "CoordinatorLoaded",
    partition: 0,
    leaderEpoch,
    groups: ["g"],
    members: [members],
  };
};
const called = (coordinatorEpoch: number) => ({ kind: "RebalanceBegan", ...OF, coordinatorEpoch });
const assigned = (coordinatorEpoch: number, ...clients: string[]) => {
  const members = clients.map((clientId) => ({ clientId }));
  return { kind: "GroupAssigned", ...OF, coordinatorEpoch, members };
};

function states(...facts: readonly { readonly kind: string }[]): GroupStates {
  const observers = new Observers();
  const groups = new GroupStates(observers);
  for (const [at, fact] of facts.entries()) observers.emit(fact as Observation, 0, at);
  return groups;
}

test("a group is at rest with its last assignment, and not while it rebalances", () => {
  expect(states(called(0)).members("g")).toBe(null);
  const groups = states(called(0), assigned(0, "b", "a"));
  expect(groups.members("g")).toEqual(["a", "b"]);
  expect(groups.since("g")).toBe(1);
  expect(states(called(0), assigned(0, "a"), called(0)).members("g")).toBe(null);
});

test("a new coordinator goes on with what was stored, and its predecessor counts no more", () => {
  const begun = [called(0), assigned(0, "a", "b"), called(0)];
  expect(states(...begun, loaded(1, "a", "b")).members("g")).toEqual(["a", "b"]);
  expect(states(...begun, loaded(1, "a", "b"), called(0)).members("g")).toEqual(["a", "b"]);
  expect(states(...begun, loaded(1, "a", "b"), called(1)).members("g")).toBe(null);
  // It had written one more assignment, and not come to say so.
  expect(states(called(0), loaded(1, "a"), assigned(0, "a")).members("g")).toEqual(["a"]);
});
