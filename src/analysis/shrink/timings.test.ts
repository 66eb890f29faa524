import { expect, test } from "vitest";
import { leaveOut } from "./search.ts";
import { preferReliable } from "./timings.ts";

/** Shrinks ten faults. The trial fails with fault 0, but under other timings only with all of `helpers` too. */
function shrinkWith(helpers) {
  const caseOf = (faults) => ({ seed: "1", scenario: { faults } });
  const best = { case: caseOf([...Array(10).keys()]), outcome: { loadFrom: 0, phase: null } };
  const search = preferReliable(best, () => leaveOut(best.case.scenario.faults, caseOf));
  let probes = 0;
  for (let next = search.next(); !next.done; ) {
    const { scenario, timing } = next.value;
    const fails = [0, ...(timing ? helpers : [])].every((fault) => scenario.faults.includes(fault));
    if (timing) probes++;
    else if (fails) best.case = next.value;
    next = search.next(fails);
  }
  return { faults: best.finished.case.scenario.faults, fewest: best.fewestFaults, probes };
}

test("a smallest trial that fails reliably costs four more runs", () => {
  expect(shrinkWith([])).toEqual({ faults: [0], fewest: undefined, probes: 4 });
});

test.each([[[1]], [[4, 9]]])(
  "the faults %j stay if the failure is rare without them",
  (helpers) => {
    expect(shrinkWith(helpers)).toMatchObject({ faults: [0, ...helpers], fewest: 1 });
  },
);

test.each([
  ["needs more than six faults", [1, 2, 3, 4, 5, 6]],
  ["does not exist", [99]],
])("the smallest trial stays if a reliable one %s", (_, helpers) => {
  expect(shrinkWith(helpers)).toMatchObject({ faults: [0], fewest: undefined });
});
