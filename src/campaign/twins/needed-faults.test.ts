import { expect, test } from "vitest";
import { findNeededFaults } from "./needed-faults.ts";

test.each([
  [[2], [0, 2]],
  [[], [1]],
  [
    [1, 2],
    [1, 2],
  ],
])(
  "if a part of the load needs the faults %j and the whole needs %j, the whole decides",
  async (ofPart, ofWhole) => {
    const run = async (twins) =>
      twins.map(({ isPart, scenario }) => ({
        isHarmed: (isPart ? ofPart : ofWhole).every((at) =>
          scenario.faults.some((one) => one.at === at),
        ),
      }));
    const disturbances = [0, 1, 2].map((at) => ({ at, faults: [{ at }], admin: [] }));
    const [whole, part] = [false, true].map((isPart) => ({
      twin: { isPart, scenario: { faults: [{ at: 0 }, { at: 1 }, { at: 2 }] } },
      from: 0,
    }));
    const found = { enough: [], leftOut: [] };
    await findNeededFaults({ run }, whole, part, disturbances, found);
    expect(found.enough.map(({ faults }) => faults)).toEqual([ofWhole]);
  },
);
