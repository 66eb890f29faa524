/** Tests how group state is derived from the newest coordinator's observations. */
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

test("a group reports its last assignment, except while it rebalances", () => {
  expect(states(called(0)).members("g")).toBe(null);
  const groups = states(called(0), assigned(0, "b", "a"));
  expect(groups.members("g")).toEqual(["a", "b"]);
  expect(groups.since("g")).toBe(1);
  expect(states(called(0), assigned(0, "a"), called(0)).members("g")).toBe(null);
});

test("a new coordinator resumes from the stored assignment, and its predecessor is ignored", () => {
  const begun = [called(0), assigned(0, "a", "b"), called(0)];
  expect(states(...begun, loaded(1, "a", "b")).members("g")).toEqual(["a", "b"]);
  expect(states(...begun, loaded(1, "a", "b"), called(0)).members("g")).toEqual(["a", "b"]);
  expect(states(...begun, loaded(1, "a", "b"), called(1)).members("g")).toBe(null);
  // The predecessor stored one more assignment but failed before reporting it.
  expect(states(called(0), loaded(1, "a"), assigned(0, "a")).members("g")).toEqual(["a"]);
});
