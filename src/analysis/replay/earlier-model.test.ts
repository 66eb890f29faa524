import { expect, test } from "vitest";
import { mayRunOtherCode } from "./earlier-model.ts";

const COMMAND = { module: ".", command: "./ship" };
const DIGESTS = { ship: "0a1b" };

test.each([
  ["only the model", { apps: [] }, {}, undefined, false],
  ["a release of Kafka", { apps: [] }, { real: "3.9.2" }, undefined, false],
  ["a folder of jars", { apps: [] }, { real: "/build/libs" }, undefined, true],
  ["a patch", { apps: [] }, { real: "3.9.2", patch: "/classes" }, undefined, true],
  ["a Node module", { apps: [{ module: "ship.js" }] }, { dependencies: DIGESTS }, DIGESTS, true],
  ["the same command", { apps: [COMMAND] }, { dependencies: DIGESTS }, DIGESTS, false],
  ["a rebuilt command", { apps: [COMMAND] }, { dependencies: DIGESTS }, { ship: "ffff" }, true],
  ["a command without digests", { apps: [COMMAND] }, {}, DIGESTS, true],
])("whether a trial with %s may run fixed code", (_, scenario, fields, now, expected) => {
  expect(mayRunOtherCode({ scenario, ...fields }, now)).toBe(expected);
});
