/** Tests the screen of `explain --why`, with hand-built explanations. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { isVisiblyLess } from "../../../advice/remedies/comparison.ts";
import { BEYOND_ANY_NETWORK } from "../../../advice/remedies/throttles.ts";
import { remedyRows } from "./remedy-rows.ts";
import { rowLines } from "./summary-lines.ts";
import { whyRows } from "./why-rows.ts";

const count = (harmed: number) => ({ harmed, timings: 4, inconclusive: 0 });

function remedyOf(settings, after: number, changes = {}) {
  return {
    settings,
    effect: after === 0 ? "prevents" : "fails",
    harm: { unit: "records", before: 50, after, least: after },
    with: count(after === 0 ? 0 : 4),
    without: count(4),
    ...{ lostWork: [], prices: [], risks: [] },
    measured: { work: [], costs: changes.prices ?? [] },
    ...changes,
  };
}

function screenOf(scale: number, verbose = false): string {
  const numbers = Array.from({ length: 2 * scale }, (_, i) => i);
  const ofEach = (setting, value) =>
    numbers.map((i) => ({ owner: "producer", setting, value, only: [`producers[${i}]`] }));
  const found = {
    harm: { kind: "loss", description: "a record is lost", causes: ["acks-1"] },
    cause: "acks=1 does not wait for replication",
    baseline: count(4),
    faults: numbers.map((i) => ({ at: i * 1e6, description: `kill b${i + 1}` })),
    leftOut: numbers.map((fault) => ({ fault, role: "needed", with: count(4), without: count(0) })),
    enough: [{ faults: numbers, count: count(4) }],
    curves: [],
    remedies: [
      remedyOf(ofEach("acks", "all"), 0, {
        risks: ["each send waits"],
        prices: [{ measure: "noWrites", before: 0, after: 2e6 }],
      }),
      remedyOf([{ owner: "cluster", setting: "zookeeper", value: 5 }], 0, {
        escapes: [{ added: "voters", named: ["zk1", "zk2"] }],
      }),
      remedyOf([{ owner: "cluster", setting: "throttle", value: BEYOND_ANY_NETWORK }], 0),
      ...[count(3), null].map((own, i) =>
        remedyOf([{ owner: "cluster", setting: "timeout.ms", value: i }], 0, {
          longerFaults: { by: 6e6, count: own, isHarmBack: own !== null },
        }),
      ),
      ...numbers.map((i) => remedyOf(ofEach("retries", i), 50)),
    ],
    untried: [{ settings: ofEach("linger.ms", 0), reason: "it has steps" }],
    unfinished: ["curves"],
  };
  return rowLines(whyRows(found, verbose)).join("\n");
}

test("ten times the faults, clients and useless changes add at most five lines", () => {
  expect(screenOf(10).split("\n").length).toBeLessThanOrEqual(screenOf(1).split("\n").length + 5);
});

test.each([
  "acks=1 does not wait for replication",
  "acks=all",
  "each send waits",
  "time without writes 0 ",
  "they name zk1, zk2, and never hit the new voters",
  "no throttle (cluster)",
  "it has steps",
  "the budget ran out",
  "if they last 6.0s longer, the harm is back in 3 of 4 reruns",
  "no time to try longer ones",
])("the screen has the cause, change or caveat: %s", (words) => {
  for (const verbose of [false, true])
    expect(screenOf(10, verbose).replace(/\s+/g, " ")).toContain(words);
});

test("every cell of the table has the measured figure, even if that cost did not rise", () => {
  const measures = ["duplicated", "failedSends", "reprocessed"];
  const amounts = fc.array(fc.nat(9), { minLength: 3, maxLength: 3 });
  const property = fc.property(fc.array(amounts, { minLength: 1, maxLength: 4 }), (changes) => {
    const remedies = changes.map((afters, value) => {
      const costs = measures.map((measure, i) => ({ measure, before: 5, after: afters[i] }));
      return remedyOf([{ owner: "producer", setting: "retries", value }], 0, {
        prices: costs.filter(({ before, after }) => after > before),
        measured: { work: [], costs },
      });
    });
    const { table } = remedyRows({ remedies, untried: [] }, false).find((row) => row.table);
    const expected = measures
      .map((_, i) => [5, ...changes.map((afters) => afters[i])])
      .filter((row) => Math.max(...row) > 5);
    const printed = table.cells.slice(2).map((row) => row.slice(1).join());
    expect(printed.sort()).toEqual(expected.map(String).sort());
  });
  fc.assert(property, { seed: 1, numRuns: 50 });
});

test("a gain counts only if the printed figures differ", () => {
  const outage = { unit: "microseconds", before: 19_900_400 } as const;
  expect(isVisiblyLess({ ...outage, after: 19_900_000 })).toBe(false);
  expect(isVisiblyLess({ ...outage, after: 19_800_000 })).toBe(true);
});
