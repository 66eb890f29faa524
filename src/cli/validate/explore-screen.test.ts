/** Tests the screen of a search, with hand-built answers. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { USUAL_PREMISE } from "../../explore/partition/rules/premise.ts";
import { paint } from "../../ui/report/terminal/text.ts";
import { screenOf as screenOfAnswers } from "./explore-answers.ts";
import { HARM_LABELS } from "./explore-answers-table.ts";

function rowOf(damage, counterexamples = []) {
  return { damage, decides: true, exhausted: 2, isComplete: false, counterexamples, ofKafka: [] };
}

function found(harm, cause, fault) {
  const steps = [{ step: fault, isFault: true }];
  return { harm, cause, faults: 1, steps, file: `store/${cause}.json`, isTolerated: true };
}

function answerOf(scale: number, changes = {}) {
  const numbers = Array.from({ length: 2 * scale }, (_, i) => i + 1);
  return {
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
    faults: 2,
    rows: [rowOf("none")],
    timeouts: rowOf("none", [found("reorder", "producer-state-lost", "isolate b1")]),
    sample: {
      trials: 24 * scale,
      tried: [],
      found: null,
      harms: [],
      reductions: ["at 10% of the load"],
    },
    settings: { "min.insync.replicas": 2, acks: "all" },
    premise: USUAL_PREMISE,
    racks: [null, null, null],
    replicas: 3,
    records: 3,
    knownBugs: ["missed-deposition (five faults or more)"],
    warnings: ["the search does not use retention.ms"],
    assumed: ["min.insync.replicas"],
    provisos: ["no segment rolls"],
    ...{ doubts: [], untested: [], notes: [], claims: [], leftOut: [] },
    ...{ variant: null, outages: null, faultsWithRebalances: null },
    ...changes,
  };
}

function linesOf(answers, isVerbose = false): string[] {
  return screenOfAnswers(answers, paint(false), isVerbose).join("\n").split("\n");
}

const screenOf = (scale: number, changes = {}): string[] => linesOf([answerOf(scale, changes)]);

const textOf = (lines: readonly string[]): string => lines.join(" ").replace(/\s+/g, " ");

test("ten times the topics, partitions, producers and trials add at most five lines", () => {
  expect(screenOf(10).length).toBeLessThanOrEqual(screenOf(1).length + 5);
  expect(screenOf(10).filter((line) => line.length > 80)).toEqual([]);
});

test.each([
  "producer-state-lost",
  "missed-deposition",
  "does not use retention.ms",
  "no segment rolls",
  "at 10% of the load",
])("a pass has the cause or caveat: %s", (words) => {
  expect(textOf(screenOf(10))).toContain(words);
});

test("a pass has its notes only with --verbose, and no untested row", () => {
  const answer = answerOf(1, { warnings: [], notes: ["the controllers run apart"] });
  expect(textOf(linesOf([answer]))).not.toMatch(/run apart|Warning|Untested|To test it/);
  expect(textOf(linesOf([answer], true))).toContain("Note the controllers run apart");
});

test("a pass that allows power loss says which harm has one, and ends with one command", () => {
  const needsPower = found("duplicate", "renumbered-after-timeout", "power-off b1");
  const rows = [rowOf("none"), rowOf("power-off", [needsPower])];
  const text = textOf(screenOf(1, { rows }));
  expect(text).toMatch(/ or power losses; .* Reordering 1 fault: .* 1 fault, with power loss: /);
  expect(text.match(/npx --no -- trial/g)).toHaveLength(1);
});

test("a pass of several topics has one claim, with their lowest bound", () => {
  const answers = [2, 1].map((faults) =>
    answerOf(1, { faults, replicas: 5 - faults, inputs: [{ topic: `t${faults}`, producers: [] }] }),
  );
  const text = textOf(linesOf(answers));
  expect(text).toMatch(/^HOLDS no record is lost or duplicated with up to 1 crash, pause or net/);
  expect(text).toMatch(
    / Searched .* Tried .* Settings t2: 3 replicas t1: 4 replicas all: .* Assumed /,
  );
  expect(text.match(/up to/g)).toHaveLength(1);
});

const VERDICTS = ["violated", "unknown", "held"];
const CAUSES = { loss: "acks-1", reorder: "producer-state-lost", duplicate: null };

const questions = fc.record({
  verdict: fc.constantFrom(...VERDICTS),
  harm: fc.constantFrom(...Object.keys(CAUSES)),
  faults: fc.integer({ min: 1, max: 3 }),
  racks: fc.subarray(["a", "b", "c", "d"], { minLength: 1 }),
  minIsr: fc.integer({ min: 1, max: 3 }),
});

function answersOf(all) {
  const answers = all.map(({ verdict, harm, faults, racks, minIsr }, i) => {
    const description = `the ${harm} of a record`;
    const own = { ...found(harm, CAUSES[harm], "kill b1"), faults, description, steps: [] };
    return answerOf(1, {
      verdict,
      inputs: [{ topic: `t${i}`, producers: ["p1"] }],
      rows: [rowOf("none", verdict === "violated" ? [{ ...own, isTolerated: false }] : [])],
      timeouts: rowOf("none"),
      doubts: verdict === "unknown" ? [`the budget ended after ${faults} faults`] : [],
      settings: { "min.insync.replicas": minIsr, acks: "all" },
      ...{ racks, replicas: racks.length },
    });
  });
  return answers.sort((a, b) => VERDICTS.indexOf(a.verdict) - VERDICTS.indexOf(b.verdict));
}

test("any number of answers share one screen, with each verdict, harm and caveat", () => {
  const property = fc.property(
    fc.array(questions, { minLength: 2, maxLength: 80, size: "max" }),
    (all) => {
      const answers = answersOf(all);
      const lines = linesOf(answers);
      const text = textOf(lines);
      expect(lines.length, lines.join("\n")).toBeLessThanOrEqual(40);
      expect(lines.filter((line) => line.length > 80 && !line.includes("npx"))).toEqual([]);
      expect(text.match(/npx --no -- trial/g)?.length ?? 0).toBeLessThanOrEqual(3);
      const word = { violated: "VIOLATED", unknown: "INCONCLUSIVE", held: "HOLDS" }[
        answers[0].verdict
      ];
      expect(lines.flatMap((line) => /^[A-Z]{5,}/.exec(line) ?? [])).toEqual([word]);
      for (const { verdict, harm } of all) {
        if (verdict === "violated")
          expect(lines.join("\n")).toContain(`\n  ${HARM_LABELS[harm]}  `);
        if (verdict === "unknown") expect(text).toContain("the budget ended");
      }
      for (const caveat of ["does not use retention.ms", "no segment rolls", "at 10% of the load"])
        expect(text.split(caveat)).toHaveLength(2);
      expect(linesOf(answers, true).filter((line) => /^[A-Z]{5,}/.test(line))).toHaveLength(
        all.length,
      );
    },
  );
  fc.assert(property, { seed: 1, numRuns: 40 });
});

test("each answer's own racks are on the screen, whole", () => {
  const property = fc.property(fc.array(questions, { minLength: 2, maxLength: 3 }), (all) => {
    const text = textOf(linesOf(answersOf(all)));
    const printed = [...text.matchAll(/racks ([a-d/]+)/g)].map(([, racks]) => racks);
    expect(new Set(printed)).toEqual(new Set(all.map(({ racks }) => racks.join("/"))));
  });
  fc.assert(property, { seed: 1, numRuns: 40 });
});
