/** With two or three harmful faults, each cause stands next to its amount, and no kind of harm is left out. */
import { expect, test } from "vitest";
import { compareHealth } from "../recount/health.ts";
import { resolved } from "../recount/scenarios.ts";
import { prolongingFaults, runCase, screenOf, screenProblems } from "./screen-oracle.ts";
import { sampleSeveralFaults, textOf } from "./several-faults.ts";

const TRIALS = sampleSeveralFaults(Number(process.env.PROPERTY_RUNS ?? 60), 1);

test("screens agree with their outcomes, and health with a recount", () => {
  const figures = new Set();
  let prolonging = 0;
  for (const trial of TRIALS) {
    const text = textOf(trial);
    const { seed } = trial;
    const { result, differences } = compareHealth({ scenario: resolved({ text, seed }), seed });
    expect([...differences, ...screenProblems(result)], text).toEqual([]);
    const faults = prolongingFaults(trial, result);
    expect(
      faults.filter(({ isNamed }) => !isNamed),
      text,
    ).toEqual([]);
    prolonging += faults.length;
    for (const { figure } of result.harmedRecords) figures.add(figure);
  }
  expect([...figures]).toEqual(
    expect.arrayContaining(["lost", "duplicated", "skipped", "reprocessed"]),
  );
  expect(prolonging).toBeGreaterThan(10);
}, 600_000);

const TWO_CAUSES = {
  seed: "1",
  base: `name: two-causes
description: A loss with two causes.
kafka: 4.4
timeouts: fast
duration: 10s
cluster: { brokers: 3, controllers: 1 }
topics: [{ name: orders, config: { min.insync.replicas: 1, unclean.leader.election.enable: true } }]
producers: [{ rate: 5, config: { acks: 1, enable.idempotence: false } }]
consumers: [{}]
`,
  faults: [
    { kind: "wipe-disk", rest: "followers(orders-0)", at: 2622, lasts: 2000 },
    { kind: "power-off", rest: "leader(orders-0), unsynced: lost", at: 3301, lasts: 3000 },
  ],
};

test.each([[[]], [["loss"]], [["reorder"]]])(
  "under --fail-on %j, a loss shows both causes",
  (failOn) => {
    expect(screenOf(runCase(TWO_CAUSES), failOn).rows.get("Lost")).toMatch(
      /^ 13 in orders-0 [^:]*: unclean-election: .* 4 in orders-0 [^:]*: acks-1: /,
    );
  },
);

test("the oracle notices a cause that is next to another amount", () => {
  const result = runCase(TWO_CAUSES);
  const [first, second] = result.lostRecords;
  const lostRecords = [
    { ...first, cause: second.cause },
    { ...second, cause: first.cause },
  ];
  expect(screenProblems(result)).toEqual([]);
  expect(screenProblems({ ...result, lostRecords })[0]).toMatch(/^Lost lacks/);
});
