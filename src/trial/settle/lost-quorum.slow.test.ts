/** A KRaft quorum that can never return ends its trial, without paying for the loop of votes. */
import { readFileSync } from "node:fs";
import fc from "fast-check";
import { expect, test } from "vitest";
import { headlineOf } from "../../analysis/summary/headline.ts";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { sized } from "../../util/testing/samples.ts";
import { runTrial } from "../trial.ts";

function run(text: string) {
  return runTrial({ scenario: resolveScenario(parseScenarioFile(text, "t.yaml"), "1"), seed: "1" });
}

test.each([
  [
    "three of five voters, one at a time",
    "{ brokers: 1, controllers: 5 }",
    ["ctl1", "ctl4", "ctl2"],
  ],
  ["two combined nodes", "{ brokers: 3, controllers: 3, combined: true }", ['"b2, b3"']],
  ["the only voter", "{ brokers: 1, controllers: 1 }", ["ctl1"]],
])("the first line reports a lost quorum after new disks for %s", (_, cluster, targets) => {
  const faults = targets.map((target, i) => `{ wipe-disk: ${target}, at: ${1 + 4 * i}s, for: 1s }`);
  const result = run(`kafka: "4.4"
duration: 12s
converge: 30s
cluster: ${cluster}
topics: [{ name: orders, replicationFactor: 1 }]
producers: [{ rate: 1 }]
faults: [${faults}]`);
  expect(result.status).toBe("expected");
  expect(headlineOf(result)).toMatch(/^the KRaft quorum is lost for good: /);
  expect(result.events).toBeLessThan(100_000);
});

const STEPS = ["wipe-disk", "remove-voter", "add-voter"] as const;
type Step = readonly [kind: (typeof STEPS)[number], controller: number];

test("a quorum survives or ends as lost, in any order of wipes and changes of its voters", () => {
  const controller = fc.integer({ min: 1, max: 4 });
  const steps = fc.array(fc.tuple(fc.constantFrom(...STEPS), controller), {
    minLength: 2,
    maxLength: 4,
  });
  const wipe = (id: number): Step => ["wipe-disk", id];
  const remove = (id: number): Step => ["remove-voter", id];
  const add = (id: number): Step => ["add-voter", id];
  const examples: [number, Step[]][] = [
    [3, [wipe(1), remove(2)]],
    [3, [wipe(1), remove(3)]],
    [3, [remove(2), wipe(1)]],
    [4, [wipe(2), remove(1), remove(4)]],
    [2, [remove(1), wipe(1), wipe(2)]],
    // The first attempt to add it times out.
    [3, [wipe(2), remove(2), add(2), add(2), wipe(1)]],
    // The leader removes the voter before it notices that it has no majority.
    [2, [wipe(1), remove(1), wipe(1)]],
  ];
  const lost: boolean[] = [];
  const endsRightly = (controllers: number, plan: readonly Step[]): void => {
    const timed = plan.map(([kind, id], i) => ({
      [kind]: `ctl${1 + ((id - 1) % controllers)}`,
      at: `${1 + 3 * i}s`,
    }));
    const scenario = {
      kafka: "4.4",
      duration: "16s",
      converge: "20s",
      cluster: { brokers: 1, controllers },
      topics: [{ name: "orders", replicationFactor: 1 }],
      producers: [{ rate: 1 }],
      faults: timed.filter((step) => "wipe-disk" in step).map((step) => ({ ...step, for: "1s" })),
      admin: timed.filter((step) => !("wipe-disk" in step)),
    };
    const result = run(JSON.stringify(scenario));
    const headline = headlineOf(result);
    const hasQuorum = !result.outside.some(({ check }) => check === "Convergence");
    expect(result.verdict, headline).toBe("held");
    expect(headline.startsWith("the KRaft quorum is lost for good"), headline).toBe(!hasQuorum);
    if (hasQuorum) expect(result.notes?.join() ?? "").not.toContain("vote-loop");
    expect(result.events).toBeLessThan(100_000);
    lost.push(!hasQuorum);
  };
  fc.assert(fc.property(fc.integer({ min: 2, max: 4 }), steps, endsRightly), {
    examples,
    numRuns: sized(8, 120),
  });
  expect(lost.slice(0, examples.length)).toEqual([true, true, true, true, true, false, false]);
});

test("the loop of votes runs at full speed while the quorum can still return", () => {
  const { status, notes, events } = run(readFileSync("docs/finds/vote-loop.yaml", "utf8"));
  expect([status, notes]).toEqual(["passed", undefined]);
  // Each request and each response is an event.
  expect(events).toBeGreaterThan(8_000);
});
