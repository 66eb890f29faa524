/** Tests the screen of a search, with hand-built answers. */
import { expect, test } from "vitest";
import { UNDECIDED_OUTAGE } from "../../explore/engine/answer-text.ts";
import { USUAL_PREMISE } from "../../explore/partition/rules/premise.ts";
import { paint } from "../../ui/report/terminal/text.ts";
import { answerLines, partitionSummary } from "./explore-screen.ts";

function rowOf(damage, counterexamples = []) {
  const decides = damage === "none";
  return { damage, decides, exhausted: 2, isComplete: false, counterexamples, ofKafka: [] };
}

function found(harm, cause, fault) {
  const steps = [{ step: fault, isFault: true }];
  return { harm, cause, faults: 1, steps, file: `store/${cause}.json`, isTolerated: true };
}

function screenOf(scale: number, changes = {}): string[] {
  const numbers = Array.from({ length: 2 * scale }, (_, i) => i + 1);
  const answer = {
    subject: "partition",
    verdict: "held",
    kafka: "4.4",
    mode: "kraft",
    inputs: numbers.map((n) => ({
      topic: `topic${n}`,
      partitions: numbers,
      producers: numbers.map((i) => `p${i}`),
    })),
    harms: ["loss", "reorder", "duplicate"],
    rows: [
      rowOf("none"),
      rowOf("power-off", [found("loss", "gap-between-segments", "power-off b1")]),
      rowOf("wipe-disk", [found("loss", "last-replica-lost-records", "wipe-disk b1")]),
    ],
    timeouts: rowOf("none", [found("reorder", "producer-state-lost", "isolate b1")]),
    sample: { trials: 24 * scale, found: null, harms: [], reductions: ["at 10% of the load"] },
    settings: { "min.insync.replicas": 2, acks: "all" },
    premise: USUAL_PREMISE,
    racks: [null, null, null],
    replicas: 3,
    records: 3,
    knownBugs: ["missed-deposition (five faults or more)"],
    warnings: ["the search does not use retention.ms"],
    assumed: ["min.insync.replicas"],
    provisos: ["no segment rolls"],
    ...{ doubts: [], claims: [], leftOut: [] },
    ...{ variant: null, outages: null, faultsWithRebalances: null },
    ...changes,
  };
  return answerLines([partitionSummary(answer, [], false)], paint(false), false)
    .join("\n")
    .split("\n");
}

const textOf = (lines: readonly string[]): string => lines.join(" ").replace(/\s+/g, " ");

test("ten times the topics, partitions, producers and trials add at most five lines", () => {
  expect(screenOf(10).length).toBeLessThanOrEqual(screenOf(1).length + 5);
  expect(screenOf(10).filter((line) => line.length > 80)).toEqual([]);
});

test.each([
  "gap-between-segments",
  "the last in-sync replica lost records",
  "producer-state-lost",
  "missed-deposition",
  "does not use retention.ms",
  "no segment rolls",
  "at 10% of the load",
])("a pass has the cause or caveat: %s", (words) => {
  // A cell's words may be on several lines, with another column between them.
  expect(textOf(screenOf(10))).toMatch(new RegExp(words.replaceAll(" ", " (.* )?")));
});

test("trials that prove nothing are not said to agree", () => {
  const sample = { trials: 0, found: null, harms: [], reductions: ["at 10% of the load"] };
  expect(textOf(screenOf(1, { sample }))).toContain("no ordinary trial ran to its end Warning");
  expect(textOf(screenOf(1, { warnings: [UNDECIDED_OUTAGE] }))).toContain(
    "found no counterexample, but left an outage undecided",
  );
});

test("a pass that allows power loss says which harm has one, and ends with one command", () => {
  const needsPower = found("duplicate", "renumbered-after-timeout", "power-off b1");
  const rows = [rowOf("none"), { ...rowOf("power-off", [needsPower]), decides: true }];
  const text = textOf(screenOf(1, { rows }));
  expect(text).toMatch(/With or without power loss .* Reordering 1: .* 1, with power loss: /);
  expect(text.match(/npx trial/g)).toHaveLength(1);
});
