import { expect, test } from "vitest";
import { mayBeFixedByCode } from "./earlier-model.ts";

const MODULE = { apps: [{ module: "ship.js", count: 1 }], consumers: [{ group: "ours" }] };
const COMMAND = { apps: [{ module: ".", command: "./ship" }] };
const DRIVER = { apps: [], clients: { module: "driver.js" } };
const DIGESTS = { ship: "0a1b" };
const IDLE = { scopes: [{ kind: "group", name: "ours" }] };
const BUSY = { wireOnly: { equalRecords: 0, assumedRetries: 0 } };

function mayBeFixed(scenario, fields, outcome, dependencies = DIGESTS) {
  const file = { scenario, verdict: "held", violations: [], ...fields };
  return mayBeFixedByCode(file, { dependencies, outcome });
}

test.each([
  ["only the model", { apps: [] }, {}, undefined, false],
  ["a release of Kafka", { apps: [] }, { real: "3.9.2" }, undefined, false],
  ["a folder of jars", { apps: [] }, { real: "/build/libs" }, undefined, true],
  ["a patch", { apps: [] }, { real: "3.9.2", patch: "/classes" }, undefined, true],
  ["a Node module", MODULE, { dependencies: DIGESTS }, DIGESTS, true],
  ["the same command", COMMAND, { dependencies: DIGESTS }, DIGESTS, false],
  ["a rebuilt command", COMMAND, { dependencies: DIGESTS }, { ship: "ffff" }, true],
  ["a command without digests", COMMAND, {}, DIGESTS, true],
])("whether a trial with %s may run fixed code", (_, scenario, fields, now, expected) => {
  expect(mayBeFixed(scenario, { failOn: ["loss"], ...fields }, BUSY, now)).toBe(expected);
});

const violated = (check) => ({ verdict: "violated", violations: [{ check }] });

test.each([
  [{ failOn: ["p50>50ms"] }, ["driver"]],
  [{ failOn: ["orders:p99>1s", "offline"] }, ["driver"]],
  [{ failOn: ["under-min-isr"] }, []],
  [{ failOn: ["unavailable>3s"] }, ["busy", "driver"]],
  [{ failOn: ["no-quorum", "duplicate"] }, ["busy", "driver"]],
  [{ property: { message: "too many" } }, ["busy", "driver"]],
  [violated("Convergence"), []],
  [violated("HighWatermarkBelowIsr"), []],
  [violated("OrderPerKey"), ["busy", "driver"]],
  [violated("every order is shipped"), ["idle", "busy", "driver"]],
  [{ verdict: "unknown" }, ["idle", "busy", "driver"]],
])("the failure %j can be fixed only in the code of %j", (failure, expected) => {
  const programs = { idle: [MODULE, IDLE], busy: [MODULE, BUSY], driver: [DRIVER, IDLE] };
  const fixing = Object.entries(programs).filter(([, [scenario, work]]) =>
    mayBeFixed(scenario, failure, work),
  );
  expect(fixing.map(([name]) => name)).toEqual(expected);
});

test("an application may have fixed a harm if it only reads, or if its effects are followed", () => {
  const failure = { failOn: ["reprocessed"] };
  expect(mayBeFixed(MODULE, failure, { scopes: [{ kind: "group", name: "ship" }] })).toBe(true);
  const readBy = (reader) => ({ scopes: [{ kind: "topic", name: "orders", related: [reader] }] });
  expect(mayBeFixed(MODULE, failure, readBy("ship1"))).toBe(true);
  expect(mayBeFixed(MODULE, failure, readBy("c1"))).toBe(false);
  expect(mayBeFixed({ ...MODULE, effects: {} }, failure, IDLE)).toBe(true);
});
