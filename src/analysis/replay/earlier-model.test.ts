import { expect, test } from "vitest";
import { mayBeFixedByCode, mayDifferByModel } from "./earlier-model.ts";

const MODULE = { apps: [{ module: "ship.js", count: 1 }], consumers: [{ group: "ours" }] };
const COMMAND = { apps: [{ module: ".", command: "./ship" }] };
const DRIVER = { apps: [], clients: { module: "driver.js" } };
const DIGESTS = { ship: "0a1b" };
const SOURCES = {
  "the module ship.js": "0a",
  "the module db.js": "1b",
  "the Node.js version": "20",
};
const PROJECT = { apps: [{ module: "shipping" }] };
const BUILT = { "the JVM sources": "0a", "the library a.jar": "1b" };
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
  ["the same JVM project", PROJECT, { dependencies: BUILT }, BUILT, false],
  ["an edited JVM project", PROJECT, { dependencies: BUILT }, { "the JVM sources": "ff" }, true],
  ["a JVM project without a digest", PROJECT, { dependencies: DIGESTS }, BUILT, true],
  ["the same jar", { apps: [{ module: "lib/a.jar" }] }, { dependencies: BUILT }, BUILT, false],
  ["the same Node module", MODULE, { dependencies: SOURCES }, SOURCES, false],
  ["an edited import", MODULE, { dependencies: SOURCES }, { "the module db.js": "ff" }, true],
  ["an import that was not reached", MODULE, { dependencies: SOURCES }, {}, false],
  ["another Node", MODULE, { dependencies: SOURCES }, { "the Node.js version": "24" }, false],
  ["a Node module without a digest", MODULE, { dependencies: DIGESTS }, DIGESTS, true],
  ["the same command", COMMAND, { dependencies: DIGESTS }, DIGESTS, false],
  ["a rebuilt command", COMMAND, { dependencies: DIGESTS }, { ship: "ffff" }, true],
  ["a command without digests", COMMAND, {}, DIGESTS, true],
])("whether a trial with %s may run fixed code", (_, scenario, fields, now, expected) => {
  expect(mayBeFixed(scenario, { failOn: ["loss"], ...fields }, BUSY, now)).toBe(expected);
});

test.each([
  ["0a", "0a", false],
  ["0a", "ff", true],
  [undefined, "ff", false],
])("a patch whose digest was %s and is %s has changed: %s", (patchDigest, now, expected) => {
  const file = { scenario: { apps: [] }, real: "3.9.2", patch: "/classes", patchDigest };
  expect(mayBeFixedByCode(file, { executed: { code: { patchDigest: now } } })).toBe(expected);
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

const topic = (name, related, load) => ({ kind: "topic", name, related, figures: { load } });
const SCOPES = [
  topic("clicks", ["ours"], {}),
  topic("orders", ["ship"], {}),
  topic("labels", ["ours"]),
  { kind: "group", name: "ours", related: ["clicks", "labels"] },
  { kind: "group", name: "ship", related: ["orders"] },
];

test.each([
  [{ failOn: ["lag>80"] }, false],
  [{ failOn: ["loss"] }, false],
  [{ failOn: ["clicks:duplicate"] }, false],
  [{ failOn: ["ours:unavailable>1s"] }, false],
  [{ failOn: ["labels:skip"] }, false],
  [{ verdict: "violated", violations: [{ check: "OrderPerKey", topic: "clicks" }] }, false],
  [{ failOn: ["ship:lag>80"] }, true],
  [{ failOn: ["orders:reprocessed"] }, true],
  [{ failOn: ["labels:duplicate"] }, true],
])("beside the model's clients, %j is about the application: %s", (failure, expected) => {
  expect(mayBeFixed(MODULE, failure, { ...BUSY, scopes: SCOPES })).toBe(expected);
});

test.each([
  [{ build: "new" }, "other", false],
  [{ build: "old" }, "same", false],
  [{ build: "old" }, "other", true],
])("the model may explain a replay of %j with the %s fingerprint: %s", (tool, now, expected) => {
  const file = { tool: { version: "1", ...tool }, fingerprint: "same" };
  expect(mayDifferByModel(file, now, { version: "1", build: "new" })).toBe(expected);
});
