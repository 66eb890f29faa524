import { expect, test } from "vitest";
import { stepsBetween } from "./reassignment-watcher.ts";

const on = (
  replicas: number[],
  addingReplicas: number[] = [],
  removingReplicas: number[] = [],
) => ({
  replicas,
  addingReplicas,
  removingReplicas,
});
const MOVING = on([1, 3, 2], [3], [2]);
const [STARTED, COMPLETED] = ["ReassignmentStarted", "ReassignmentCompleted"];

test.each([
  ["a new order", on([1, 2]), on([2, 1]), []],
  ["a start", on([1, 2]), MOVING, [{ kind: STARTED, replaces: false }]],
  ["a completion", MOVING, on([1, 3]), [{ kind: COMPLETED, replicas: [1, 3] }]],
  ["a cancellation", MOVING, on([1, 2]), [{ kind: STARTED, replaces: true }, { kind: COMPLETED }]],
  ["a single record", on([1, 2]), on([1, 3]), [{ kind: STARTED, ...MOVING }, { kind: COMPLETED }]],
])("the steps of a reassignment are recognized in %s", (_, before, after, steps) => {
  expect(stepsBetween(before, after)).toMatchObject(steps);
});
