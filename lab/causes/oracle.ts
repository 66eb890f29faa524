/**
 * Tests the faults that a result blames against two twins.
 *
 * A harm counts if the twin without the severe fault has none of it, and the twin without the other
 * faults has about as much. Those faults are then neither sufficient nor needed.
 */

import { summarize } from "../../src/analysis/summary/summary.ts";
import { parseSource } from "../../src/campaign/library.ts";
import { resolveScenario } from "../../src/scenario/scenario.ts";
import { formatTime, MILLISECOND, SECOND } from "../../src/sim/index.ts";
import { causesOf } from "../../src/trial/outcome/outages/outages.ts";
import type { BlamedFault } from "../../src/trial/outcome/outages/root-causes.ts";
import type { TrialResult } from "../../src/trial/result.ts";
import { runTrial } from "../../src/trial/trial.ts";
import { type Case, scenarioText } from "./cases.ts";
import { disagreements, spansBlaming } from "./span-oracle.ts";

interface Harm {
  readonly name: "loss" | "outage";
  /** Harmless faults change the amount by at most this. */
  readonly noise: number;
  amount(result: TrialResult): number;
  /** Includes the faults that only `--json` shows. */
  blamed(result: TrialResult): BlamedFault[];
}

const HARMS: readonly Harm[] = [
  {
    name: "loss",
    noise: 2,
    amount: ({ outcome }) => outcome.lost,
    blamed: ({ story = [] }) => story.flatMap(({ faults }) => faults),
  },
  {
    name: "outage",
    noise: SECOND,
    amount: ({ outcome }) => outcome.outages.reduce((sum, { from, to }) => sum + to - from, 0),
    blamed: ({ outcome }) =>
      outcome.outages.flatMap((outage) =>
        causesOf(outage).flatMap(({ root }) => root?.faults ?? []),
      ),
  },
];

export interface Grade {
  readonly harm: Harm["name"];
  /**
   * `wrong` means that a harmless fault was blamed, with or without the harmful one, or that a span
   * disagrees with its cause. With `shared`, a
   * twin without that other fault shows that it added to the harm.
   */
  readonly grade: "named" | "unnamed" | "shared" | "wrong";
  /** The harmful fault, and what was printed. */
  readonly details: string;
}

/** A twin is only measured, so it runs without the invariants. */
function run(one: Case, invariants = false): TrialResult {
  const { seed } = one;
  const file = parseSource({
    argument: "causes.yaml",
    file: "causes.yaml",
    text: scenarioText(one),
  });
  return runTrial({ scenario: resolveScenario(file, seed), seed, invariants });
}

/** Returns a grade for each harm that exactly one fault caused. Throws if the clients cannot run. */
export function gradeCauses(one: Case): Grade[] {
  const result = run(one, true);
  const [boot] = result.phases;
  if (boot === undefined) throw new Error(`${result.why}`);
  const harms = HARMS.filter(({ amount }) => amount(result) > 0);
  if (harms.length === 0) return [];
  const harmful = one.suspect;
  const without = run({ ...one, faults: one.faults.filter(({ at }) => at !== harmful.at) });
  const alone = run({ ...one, faults: [harmful] });
  const { rows } = summarize(result);
  return harms.flatMap(({ name, noise, amount, blamed }): Grade[] => {
    if (amount(without) > 0 || amount(alone) === 0) return [];
    if (Math.abs(amount(alone) - amount(result)) > noise) return [];
    const at = boot.to + harmful.at * MILLISECOND;
    const printed = rows.flatMap((row) => (row.label === "Story" ? row.lines : [])).join("\n");
    const faults = blamed(result);
    const other = faults.find((fault) => fault.at !== at);
    const rest = one.faults.filter((fault) => boot.to + fault.at * MILLISECOND !== other?.at);
    const added = other && amount(result) - amount(run({ ...one, faults: rest }));
    const isHarmfulToo = added !== undefined && added > noise / 2;
    const isNamed =
      faults.length > 0 && printed.includes(harmful.kind) && printed.includes(formatTime(at));
    const instead = other === undefined ? "" : `, not ${other.kind} ${other.target}`;
    const details = `${harmful.kind} ${harmful.rest} at ${formatTime(at)}${instead}\n${printed}`;
    const others = one.faults.filter((fault) => fault !== harmful);
    const wrongSpans =
      name === "outage" ? [...disagreements(result), ...spansBlaming(others, harmful, result)] : [];
    if (!other && wrongSpans.length > 0)
      return [
        { harm: name, grade: "wrong", details: `case ${one.seed}: ${wrongSpans.join("\n")}` },
      ];
    if (other) return [{ harm: name, grade: isHarmfulToo ? "shared" : "wrong", details }];
    return [{ harm: name, grade: isNamed ? "named" : "unnamed", details }];
  });
}
