/** However a fault gets into a trial, a gate does not pass it while no client has work. */
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { assertProperty, trialProperty } from "../../entries/fast-check.ts";
import { parseScenarioFile, resolveScenario, runTrial } from "../../entries/index.ts";
import { TestFolder } from "../../entries/testing/captured.ts";
import { expectTrial } from "../../entries/testing.ts";
import { subset } from "../../src/util/testing/samples.ts";

const folder = new TestFolder();
const leave = folder.enter();
afterAll(() => {
  leave();
  folder.remove();
});

const KILL = { kill: "b1", at: "1s", for: "4s" };
const PAUSE = { pause: "b1", at: "1s", for: "4s" };
const CUSTOM = {
  name: "kill the leader",
  at: "1s",
  apply(world, roles) {
    const leader = roles.leader("orders", 0);
    world.kill(leader);
    world.at(world.now + 4e6, () => world.start(leader));
  },
};
const GATES = [
  { condition: "unavailable>2s", predicate: ({ outcome }) => outcome.longestOutage <= 2e6 },
  { condition: "p99>2s" },
];
const IDLE = [{ start: "7s" }, { rate: 0.08 }];

function scenarioWith(producer, fields) {
  return JSON.stringify({
    timeouts: "fast",
    duration: "9s",
    cluster: { brokers: 1, zookeeper: 1 },
    topics: [{ name: "orders", replicas: [[1]] }],
    producers: [{ rate: 5, ...producer }],
    ...fields,
  });
}

function write(producer, fields) {
  folder.write("s.yaml", scenarioWith(producer, fields));
  return join(folder.path, "s.yaml");
}

/** The exit code that a command would have. */
function codeOf(run) {
  try {
    run();
    return 0;
  } catch ({ message }) {
    return /had records to\s+send/.test(message) ? 2 : 1;
  }
}

function codeOfProperty(scenario, predicate) {
  const property = trialProperty({ scenario, faults: [KILL] }, predicate, { cwd: folder.path });
  return codeOf(() => assertProperty(property, { seed: 1, numRuns: 1, endOnFailure: true }));
}

const WAYS = {
  async pick(producer, { condition }) {
    const file = write(producer, { faults: [{ pick: [KILL, PAUSE] }] });
    return (await folder.trial("run", file, "--seed", "1", "--fail-on", condition)).code;
  },
  async replay(producer, { condition }) {
    const file = write({}, { faults: [KILL], failOn: [condition] });
    await folder.trial("run", file, "--seed", "1", "--out", "failure.json");
    const set = Object.entries(producer).flatMap(([key, value]) => [
      "--set",
      `producers[0].${key}=${value}`,
    ]);
    return (await folder.trial("replay", "failure.json", "--variations", "0", ...set)).code;
  },
  custom(producer, { condition }) {
    const file = write(producer, { failOn: [condition] });
    return codeOf(() => expectTrial(file, { faults: [CUSTOM] }).toHold());
  },
  property: (producer, { condition }) =>
    codeOfProperty(write(producer, { failOn: [condition] }), () => true),
  predicate: (producer, { predicate }) => codeOfProperty(write(producer), predicate),
  runTrial(producer, { condition }) {
    const text = scenarioWith(producer, { faults: [KILL], failOn: [condition] });
    const scenario = resolveScenario(parseScenarioFile(text, "s.yaml"), "1");
    return ["passed", "violated", "inconclusive"].indexOf(runTrial({ scenario, seed: "1" }).status);
  },
};

const CASES = Object.keys(WAYS)
  .flatMap((way) => GATES.flatMap((gate) => IDLE.map((idle) => ({ way, gate, idle }))))
  .filter(({ way, gate }) => way !== "predicate" || gate.predicate)
  // In one of a property's runs, a rare send meets the fault.
  .filter(({ way, idle }) => idle.start || !["property", "predicate"].includes(way));

test.each(subset(CASES, ({ gate, idle }) => gate === GATES[0] && idle === IDLE[0]))(
  "$way: $gate.condition fails with a working producer, and is untested with $idle",
  async ({ way, gate, idle }) => {
    expect([await WAYS[way]({}, gate), await WAYS[way](idle, gate)]).toEqual([1, 2]);
  },
);

test.each([
  [
    "skip",
    {
      cluster: { zookeeper: 1 },
      consumers: [{ group: "g" }],
      faults: [{ kill: "c1", at: "0s", for: "ever" }],
    },
  ],
  ["failed-send", { producers: [], transfers: { topic: "orders", rate: 2 } }],
  [
    "unavailable>2s",
    {
      topics: [{ name: "orders", replicas: [[1], [1]] }],
      producers: [{ rate: 10, config: { acks: 0 } }, { keys: 1 }],
    },
  ],
])("%s is untested if only clients that cannot measure it have work", (condition, fields) => {
  const text = scenarioWith({}, { ...fields, duration: "3s", failOn: [condition] });
  const scenario = resolveScenario(parseScenarioFile(text, "s.yaml"), "1");
  expect(runTrial({ scenario, seed: "1" }).requirements[0]).toMatchObject({
    name: `--fail-on ${condition}`,
    state: "untested",
  });
});

test("a predicate on loss needs an acknowledged record in each topic that had sends", () => {
  const topics = [
    { name: "orders", replicas: [[1]] },
    { name: "pay", replicas: [[1]], config: { "max.message.bytes": 20 } },
  ];
  const parts = {
    scenario: write({}, { topics, duration: "2s" }),
    faults: [{ ...PAUSE, for: "1ms" }],
  };
  const property = trialProperty(parts, ({ outcome }) => outcome.lost === 0, { cwd: folder.path });
  expect(() => assertProperty(property, { seed: 1, numRuns: 1, endOnFailure: true })).toThrow(
    /no\s+record\s+was\s+acknowledged\s+in\s+pay/,
  );
});

test.each([
  ["returns false late", 3e6, /returned false/],
  ["does not return", 9e6, /had not returned/],
])("a custom workload that %s does not pass", (_, wait, message) => {
  const workload = {
    name: "verify",
    *main({ context }) {
      yield* context.sleep(2e6 + wait);
      return false;
    },
  };
  const file = write({}, { duration: "2s", converge: "5s" });
  expect(() => expectTrial(file, { workloads: [workload] }).toHold()).toThrow(message);
});
