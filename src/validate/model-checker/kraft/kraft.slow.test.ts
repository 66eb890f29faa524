import { describe, expect, it } from "vitest";
import type { VariantId } from "../../../model/variants/registry.ts";
import { exploreMachine } from "../machine.ts";
import { DECISIONS } from "./catalogue.ts";
import {
  areInOrder,
  PARTITION_PROPERTIES,
  type PartitionOptions,
  partitionMachine,
} from "./partition.ts";
import { QUORUM_PROPERTIES, quorumMachine } from "./quorum.ts";

/** Returns the length of the shortest violation, or null if the property always holds. */
function shortest(name: string, sizes: number[], property: string, variant?: VariantId) {
  const entry = DECISIONS.find((one) => one.name === name);
  const given = variant === undefined ? {} : { variant };
  return entry?.explore({ sizes, property, ...given }).violation?.length ?? null;
}

describe("the controller quorum", () => {
  it("has no violation in 8,204 states: three controllers, two records, two epochs", () => {
    const properties = Object.values(QUORUM_PROPERTIES);
    const machine = quorumMachine({ voters: 3, logSize: 2, maxEpoch: 2 });
    const found = exploreMachine(machine, (state) => properties.every(({ holds }) => holds(state)));
    expect(found).toMatchObject({ states: 8204, violation: null });
    expect(found.levels).toHaveLength(24);
  });

  it.each([
    ["voter-votes-twice", "oneLeaderPerEpoch", 6],
    ["quorum-ignores-logs", "leadersHaveCommitted", 10],
    ["quorum-ignores-logs", "nobodyHalts", 12],
    ["quorum-ignores-logs", "committedAgreed", 15],
    ["restarted-leader-goes-on", "oneLeaderPerEpoch", 4],
  ] as const)("%s violates %s after %i steps", (variant, property, steps) => {
    expect(shortest("Quorum", [3, 2, 2], property, variant)).toBe(steps);
  });
});

describe("a partition managed by the controller", () => {
  function everything(options: PartitionOptions) {
    const properties = Object.entries(PARTITION_PROPERTIES);
    const left = options.eligible
      ? properties
      : properties.filter(([id]) => id !== "committedKept");
    return exploreMachine(partitionMachine(options), (state) =>
      left.every(([, { holds }]) => holds(state, options)),
    );
  }

  it("satisfies every property except committedKept, whatever is lost", () => {
    const found = everything({ replicas: 3, minIsr: 2, restarts: 1, eligible: false });
    expect(found).toMatchObject({ states: 2663, violation: null });
  });

  it("also satisfies committedKept with eligible leader replicas", () => {
    const found = everything({ replicas: 3, minIsr: 2, restarts: 1, eligible: true });
    expect(found).toMatchObject({ states: 2672, violation: null });
  });

  it("satisfies every property while a reassignment runs or is canceled", () => {
    const moving = { replicas: 3, minIsr: 2, restarts: 0, moves: 1, eligible: false };
    const every = Object.values(PARTITION_PROPERTIES);
    const found = exploreMachine(partitionMachine(moving), (state) =>
      every.every(({ holds }) => holds(state, moving)),
    );
    expect(found).toMatchObject({ states: 8718, violation: null });
  });

  it("eligible leader replicas tolerate one restart fewer than min.insync.replicas", () => {
    const lost = (minIsr: number, restarts: number) =>
      shortest("PartitionWithElr", [3, minIsr, restarts], "committedKept");
    expect([lost(1, 0), lost(2, 1), lost(3, 2)]).toEqual([null, null, null]);
    expect([lost(1, 1), lost(2, 2), lost(3, 3)]).toEqual([6, 8, 10]);
    expect(shortest("Partition", [3, 3, 1], "committedKept")).not.toBeNull();
  });

  it.each([
    ["fenced-broker-stays-in-isr", "Partition", "fencedLeadNothing", 1],
    ["fenced-replica-joins-isr", "Partition", "fencedLeadNothing", 5],
    ["eligible-replicas-stay", "PartitionWithElr", "eligibleApart", 1],
    ["lossy-replica-stays-eligible", "PartitionWithElr", "committedKept", 6],
  ] as const)("%s, in %s, violates %s after %i steps", (variant, name, property, steps) => {
    expect(shortest(name, [3, 2, 1], property, variant)).toBe(steps);
  });

  it("reassignment-awaits-added-only leaves a replica behind", () => {
    const variant = "reassignment-awaits-added-only";
    expect(shortest("PartitionMoves", [3, 2, 0, 1], "movesEndInSync", variant)).toBe(5);
  });

  it("detects a leader outside its ISR and out-of-order epochs", () => {
    const options = { replicas: 3, minIsr: 2, restarts: 0, eligible: false };
    const { initial } = partitionMachine(options);
    const { partition } = initial;
    const { leaderInIsr } = PARTITION_PROPERTIES;
    const outside = { ...initial, partition: { ...partition, isr: [1, 2] } };
    expect(leaderInIsr.holds(initial, options)).toBe(true);
    expect(leaderInIsr.holds(outside, options)).toBe(false);
    const next = { ...partition, partitionEpoch: 1 };
    expect(areInOrder(partition, { ...next, leader: 1, leaderEpoch: 1 })).toBe(true);
    expect(areInOrder(partition, { ...next, leader: 1 })).toBe(false);
    expect(areInOrder(partition, { ...next, partitionEpoch: 2 })).toBe(false);
  });
});
