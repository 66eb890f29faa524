import { inspect } from "node:util";
import { afterAll, describe, expect, test, vi } from "vitest";
import { TestFolder } from "../../entries/testing/captured.ts";
import { expectTrial } from "../../entries/testing.ts";
import { assertChecksHeld } from "../../src/api/assert-checks.ts";
import { TrialExpectationError } from "../../src/api/test/expect-trial.ts";
import { runTrial } from "../../src/trial/trial.ts";

const folder = new TestFolder();
vi.spyOn(process, "cwd").mockReturnValue(folder.path);
afterAll(() => {
  vi.restoreAllMocks();
  folder.remove();
});

function failure(run) {
  try {
    run();
  } catch (error) {
    if (error instanceof TrialExpectationError) return error;
    throw error;
  }
  throw new Error("it did not fail");
}

const set = { duration: "4s", timeouts: "fast", load: 0.2 };
const watching = (kind) => [
  {
    name: "Quiet",
    description: "Nothing happens",
    attach: (observers, fail) => observers.on(kind, () => fail("it did")),
  },
];

describe("a failed expectation", () => {
  test("explains a custom check's failure, and prints no command that would not repeat it", () => {
    const options = { seeds: ["x 1"], set, checks: watching("BecameLeader") };
    const { message, seed, result } = failure(() => expectTrial("healthy", options).toHold());
    expect([seed, result.verdict]).toEqual(["x 1", "violated"]);
    expect(message).toMatch(
      /^healthy: expected every seed to hold, but with seed x 1: the trial is violated\n/,
    );
    expect(message).toMatch(/Your check +Nothing happens\n +Observed +it did/);
    expect(message).toContain('rerun this test with seeds: ["x 1"]');
    expect(message).not.toContain("npx --no -- trial");
  });

  test("points at the test's line, is short, and has a command", () => {
    const error = failure(() => expectTrial("acks-1-loss", { set: { acks: 1 } }).toLoseNothing());
    expect(error.message).toMatch(
      /^acks-1-loss: expected no loss, but with seed 1: \d+ of [\d,]+ acknowledged records were lost\n/,
    );
    expect(error.message).toContain("npx --no -- trial run acks-1-loss --seed 1 --set acks=1");
    expect(error.stack.replace(error.message, "").split("\n")[1]).toContain(
      "expect-trial.isolated.test.ts",
    );
    expect(inspect(error, { depth: null }).length).toBeLessThan(4000);
  });

  test("names the waivers that it saw instead", () => {
    const lossy = expectTrial("acks-1-loss");
    expect(() => lossy.toBeOutside("C-8")).toThrow("under C-8, but got C-4");
    expect(() => lossy.toViolate("lost-write")).toThrow("its findings were waived: acks-1 (C-4)");
    expect(() => lossy.toPass()).toThrow("the status must be PASSED, but is EXPECTED");
    expect(() => lossy.toStayAvailable("1s")).toThrow(
      /no outage longer than 1s.*could not (write|read) \w+-\d/,
    );
    expect(lossy.toSkipNothing()).toHaveLength(1);
  });
});

test("a scenario's failOn applies, whatever the test expects", () => {
  const plan = [{ stop: "b2", at: "1s", for: "2s" }];
  const trialWith = (failOn) => expectTrial("healthy", { set: { ...set, failOn }, plan });
  expect(() => trialWith("isr-shrinks").toHold()).toThrow(/FAILED +2 ISR shrinks/);
  expect(() => trialWith("disk>85%").toLoseNothing()).toThrow(/no disk has a size/);
  expect(trialWith("[loss, isr-shrinks>100]").toPass()).toHaveLength(1);
});

describe("a plan", () => {
  const kill = { kill: "leader(orders-0)", at: "2s", for: "1s" };

  test.each([[[kill]], [{ faults: [kill] }]])(
    "in the manual's notation counts from the start of the load",
    (plan) => {
      const [{ plan: fired, phases }] = expectTrial("healthy", { set, plan }).toHold();
      expect(fired.faults).toMatchObject([{ kind: "kill", at: phases[0].to + 2_000_000 }]);
    },
  );

  test("that was recorded repeats its trial", () => {
    const [first] = expectTrial("swarm", { seeds: [5] }).toHold();
    const [second] = expectTrial("swarm", { seeds: [5], plan: first.plan }).toHold();
    expect(second.fingerprint).toBe(first.fingerprint);
  });

  test("is part of the printed replay", async () => {
    const { message, result } = failure(() =>
      expectTrial("healthy", { set, plan: [kill] }).toStayAvailable(),
    );
    expect(message).not.toContain("trial run");
    const { out } = await folder.trial("replay", /trial replay (\S+)/.exec(message)[1], "--json");
    expect(JSON.parse(out)).toMatchObject({ fingerprint: result.fingerprint });
  });

  test.each([
    [[{ kind: "kill", target: "leader(order-0)", at: 3e6, duration: 1e6 }], /order/],
    [[{ ...kill, kill: "b7" }], /b7/],
    [[{ kil: "b1", at: "1s" }], /Did you mean "kill"/],
    [[{ ...kill, fore: "1s" }], /faults\[0\]\.fore/],
    [[{ ...kill, at: "1m" }], /none of the faults in the plan fired/],
    [
      [{ kind: "kill", target: "b1", at: 60e6, duration: 1e6 }],
      /none of the faults in the plan fired/,
    ],
    [[kill, { kind: "kill", target: "b1", at: 3e6, duration: 1e6 }], /mixes the notation/],
  ])("%j is rejected", (faults, message) => {
    expect(() => expectTrial("healthy", { set, plan: { faults } }).toHold()).toThrow(message);
  });

  test("in the manual's notation is rejected by runTrial", () => {
    const [{ scenario }] = expectTrial("healthy", { set }).toHold();
    const options = { scenario: { scenario, drawn: [] }, seed: "1", plan: { faults: [kill] } };
    expect(() => runTrial(options)).toThrow("plan.faults[0]: expected a recorded fault");
  });
});

test.each([
  [() => expectTrial("helthy"), 'Did you mean "healthy"?'],
  [() => expectTrial("healthy", { variant: "no-truncaton" }), 'Did you mean "no-truncation"?'],
  [() => expectTrial("healthy", { seed: 3 }), 'unknown option "seed". Did you mean "seeds"?'],
  [
    () => expectTrial("healthy", { set: { "min.insync.replica": 2 } }).toHold(),
    "min.insync.replicas",
  ],
  [() => expectTrial("healthy", { set }).toViolate("OrderPerKeys"), 'Did you mean "OrderPerKey"?'],
  [
    () => expectTrial("healthy", { set }).toBeOutside("unclean-electon"),
    'Did you mean "unclean-election"?',
  ],
  [
    () => expectTrial("healthy", { set, checks: watching("IsrChanged") }).toHold(),
    'no observation is named "IsrChanged"',
  ],
  [() => expectTrial("healthy").toStayAvailable("soon"), "expected a duration such as 30s"],
  [
    () =>
      expectTrial(
        "name: a\ndescription: b\ntopics: [{ name: t, replicationFactor: 9 }]\n",
      ).toHold(),
    "replicationFactor",
  ],
])("a mistake is an error: %#", (run, message) => {
  expect(run).toThrow(message);
});

test("a custom check's callback runs at the end of each trial", () => {
  const finish = vi.fn();
  const checks = [{ name: "N", description: "S", attach: () => finish }];
  const results = expectTrial("healthy", { seeds: 2, set, kafka: "4.4", checks }).toPass();
  expect(finish).toHaveBeenCalledTimes(2);
  expect(results[0].scenario.kafka).toBe("4.4");
  expect(results[0].coverage.evaluated).toContain("N");
});

describe("a function that returns false", () => {
  const tiny = `duration: 1s
timeouts: fast
cluster: { zookeeper: 1 }
topics: [{ name: orders, partitions: 1 }]
producers: [{ rate: 5 }]`;
  const check = (attach) => ({ checks: [{ name: "mine", attach }] });

  test.each([
    ["a judge", { judge: ({ orders }) => orders.length === 0 }],
    ["an async judge", { judge: async () => false }],
    ["a listener", check((observers) => observers.on("BecameLeader", () => false))],
    ["a final callback", check(() => () => false)],
    ["attach", check(() => false)],
    ["a fault", { faults: [{ name: "mine", at: "0s", apply: () => false }] }],
    ["a workload", { workloads: [{ name: "mine", main: falsy }] }],
  ])("fails as %s", (_, options) => {
    const { result } = failure(() => expectTrial(tiny, options).toHold());
    expect(result.violations[0].observed).toContain("returned false");
  });

  function* falsy() {
    yield* [];
    return false;
  }

  test("fails as an application", () => {
    const { result } = failure(() =>
      expectTrial(async () => false, { set: { timeouts: "fast" } }).toHold(),
    );
    expect(result.violations[0].observed).toContain("returned false");
  });

  test("cannot hide in a check's promise, and true passes", () => {
    const hidden = check(() => async () => false);
    expect(failure(() => expectTrial(tiny, hidden).toHold()).message).toContain("a promise");
    expectTrial(tiny, { ...check(() => () => true), judge: () => true }).toPass();
  });
});

test("assertChecksHeld rejects unknown, unevaluated and waived checks", () => {
  const [result] = expectTrial("acks-1-loss").toHold();
  assertChecksHeld(result, "LogMatching");
  expect(() => assertChecksHeld(result, "LogMaching")).toThrow('Did you mean "LogMatching"?');
  expect(() => assertChecksHeld(result, ["LogMatching"])).toThrow(
    'one check, found ["LogMatching"]',
  );
  expect(() => assertChecksHeld(result, "SumKept")).toThrow("SumKept was not evaluated");
  expect(() => assertChecksHeld(result, "lost-write")).toThrow("lost-write failed at");
});
