import { expect, test } from "vitest";
import type { PartitionShadow } from "../../checks/invariants/partition-shadow.ts";
import { SECOND, World } from "../../sim/index.ts";
import { awaitOpenTransactions } from "./open-transactions.ts";

/** Returns how many seconds pass if the marker is written after `markedAfter` seconds. */
function waited(markedAfter: number): number {
  const world = new World({ seed: "1" });
  const record = { producerId: 7, baseOffset: 0, isTransactional: true, isControl: false };
  const batches = [record];
  for (let tenth = 1; tenth < 2000; tenth++) world.at((tenth * SECOND) / 10, () => {});
  world.at(markedAfter * SECOND, () => {
    batches.push({ ...record, baseOffset: 1, isControl: true }, { ...record, baseOffset: 2 });
  });
  const partition = { deleting: false, assigned: [1], newestLeader: { log: { batches } } };
  const overdue = awaitOpenTransactions(world, [partition as unknown as PartitionShadow]);
  expect(overdue.map(({ offset }) => offset)).toEqual(markedAfter > 90 ? [0] : []);
  return world.now / SECOND;
}

test("waits for a late marker, but not for the next transaction or a hanging one", () => {
  expect(waited(3)).toBeGreaterThanOrEqual(3);
  expect(waited(3)).toBeLessThan(6);
  expect(waited(150)).toBeLessThanOrEqual(90);
});
