/** Turns the reports of a subject's searches into a verdict, and the other parts that all answers have. */

import type { Verdict } from "../../trial/result.ts";
import type { DecisionCount } from "../../trial/variant/report.ts";
import { groupBy } from "../../util/group-by.ts";
import {
  type AnswerRow,
  type CommonAnswer,
  type Counterexample,
  isKnownBug,
  isOfCondition,
  type Sample,
} from "./answer.ts";
import { doubtText } from "./answer-text.ts";
import type { Doubt } from "./doubts.ts";
import type { Limits, Results } from "./inquiry.ts";
import type { Found, Report, RowReport, Unconfirmed } from "./report.ts";
import { joinedSample } from "./sample-answer.ts";
import { untestedOf } from "./untested.ts";

export interface Evidence extends Results {
  /** The rows of the answer, which the subject has put together from the reports. */
  readonly rows: readonly RowReport[];
  /**
   * The row of the outages of a variant, and the reports behind it, which are not among the other
   * `reports`.
   */
  readonly outages?: { readonly row: RowReport; readonly reports: readonly Report[] } | undefined;
  readonly limits: Limits;
  /** The bound of a part of the rows' sequences, if that can be lower than the rows' own. */
  readonly partialBound?: number | null;
  readonly variantName: string | null;
  /** Names the unmodified system, and the part of it that was searched. */
  readonly unmodified: string;
}

type Conclusion<Kind, State> = Pick<
  CommonAnswer<Counterexample<Kind, State>>,
  | "verdict"
  | "faults"
  | "doubts"
  | "untested"
  | "notes"
  | "warnings"
  | "variant"
  | "rows"
  | "outages"
  | "sample"
  | "states"
  | "comparedPaths"
>;

/** No other code decides that an answer holds. */
export function verdictOf(isViolated: boolean, doubts: readonly unknown[]): Verdict {
  if (isViolated) return "violated";
  return doubts.length === 0 ? "held" : "unknown";
}

/** `Kind` and `State` are those of the counterexamples that the subject has confirmed. */
export function conclude<Kind, State>(found: Evidence): Conclusion<Kind, State> {
  const given = found.allowKnownBugs ? { ...found, rows: found.rows.map(withBugsAllowed) } : found;
  const evidence = withOutages(given);
  const { reports, rows, outages, variantName, unmodified, save } = evidence;
  const sample = sampleIn(evidence);
  const isViolated = sample?.found?.decides === true || rows.some(hasViolation);
  const decisions = totalDecisions(reports);
  const idle = decisions.filter(({ differed }) => differed === 0).map(({ decision }) => decision);
  const doubts = doubtsIn(evidence);
  const hasIdlePart = variantName !== null && (idle.length > 0 || decisions.length === 0);
  if (hasIdlePart && !isViolated && doubts.length === 0)
    doubts.push({ kind: "never-differed", from: unmodified, decisions: idle });
  const untested = [...evidence.untested, ...untestedOf(doubts)];
  return {
    verdict: verdictOf(isViolated, untested),
    faults: Math.min(
      evidence.partialBound ?? Infinity,
      ...rows.filter(({ decides }) => decides).map(boundOfRow),
    ),
    doubts: untested.map(({ reason }) => reason),
    untested,
    notes: [...new Set([...evidence.notes, ...reports.flatMap((report) => report.notes)])],
    warnings: [...new Set(evidence.warnings)],
    variant: variantName === null ? null : { name: variantName, decisions },
    outages: outages === undefined ? null : answerRow<Kind, State>(outages.row, save),
    rows: given.rows.map((row) => answerRow<Kind, State>(row, save)),
    sample,
    states: sum(reports, "states"),
    comparedPaths: doubts.length === 0 ? sum(reports, "comparedPaths") : 0,
  };
}

function withBugsAllowed(row: RowReport): RowReport {
  const counterexamples = row.counterexamples.map((found) =>
    isKnownBug(found) ? { ...found, isTolerated: true } : found,
  );
  return { ...row, counterexamples };
}

/** Unless its row decides, a search for outages can neither cause nor prevent a pass. */
function withOutages(evidence: Evidence): Evidence {
  const { outages, rows, reports, notes } = evidence;
  if (outages === undefined) return evidence;
  if (outages.row.decides)
    return { ...evidence, rows: [...rows, outages.row], reports: [...reports, ...outages.reports] };
  return {
    ...evidence,
    notes: [...notes, ...outages.row.unconfirmed.map(doubtOf).map(doubtText)],
  };
}

function doubtOf({ harm, steps, untimed }: Unconfirmed): Doubt {
  return { kind: untimed === null ? "unconfirmed" : "needs-other-timeouts", harm, steps };
}

export function hasViolation({ decides, counterexamples }: RowReport): boolean {
  return decides && counterexamples.some(({ isTolerated }) => !isTolerated);
}

/** With a budget, the search may have gone deeper than a pass needs. */
function deepestBound({ rows, limits }: Pick<Evidence, "rows" | "limits">): number {
  return Math.max(limits.requiredFaults, ...rows.map(({ exhausted }) => exhausted));
}

function sampleIn({ reports, fileSample, rows, outages, limits, save }: Evidence): Sample | null {
  const bound = deepestBound({ rows, limits });
  // The scenario's own faults may be more than the answer speaks of.
  const ofFile = fileSample && {
    ...fileSample,
    findings: fileSample.findings.filter((found) => found.faults <= bound || isOfCondition(found)),
  };
  const samples = [...reports.map(({ sample }) => sample), ofFile].flatMap((one) => one ?? []);
  return joinedSample(samples, bound, outages?.row, save);
}

function doubtsIn({ reports, fileSample, rows, stop, limits, doubts: given }: Evidence): Doubt[] {
  const doubts = [...given];
  if (fileSample === null || !reports.every(({ isSufficient }) => isSufficient)) {
    if (stop === null) throw new Error("a search has ended early without a reason");
    const { requiredFaults } = limits;
    const lacksBound = reports.some(
      (report) => !report.isSufficient && report.rows.some((row) => row.exhausted < requiredFaults),
    );
    doubts.push({ kind: "stopped", stop, requiredFaults: lacksBound ? requiredFaults : null });
  }
  const ofFile = (fileSample?.doubts ?? []).filter(
    (doubt) => doubt.kind !== "real-bug" || doubt.faults <= deepestBound({ rows, limits }),
  );
  // The first doubt is the headline. Rejected writes, for example, also keep harm from being confirmed.
  doubts.push(...reports.flatMap((report) => report.doubts), ...ofFile);
  return [...doubts, ...rows.flatMap((row) => row.unconfirmed).map(doubtOf)];
}

/** A bound that has unconfirmed harm is not known to be free of it. */
export function boundOfRow({ exhausted, unconfirmed }: RowReport): number {
  return Math.min(exhausted, ...unconfirmed.map(({ faults }) => faults - 1));
}

function answerRow<Kind, State>(
  { unconfirmed, ...row }: RowReport,
  save: Results["save"],
): AnswerRow<Counterexample<Kind, State>> {
  const withFile = ({ failure, ...found }: Found): Counterexample<Kind, State> =>
    ({ ...found, file: failure && save(failure) }) as Counterexample<Kind, State>;
  return {
    ...row,
    exhausted: boundOfRow({ ...row, unconfirmed }),
    isComplete: row.isComplete && unconfirmed.length === 0,
    counterexamples: row.counterexamples.map(withFile),
    ofKafka: row.ofKafka.map(withFile),
  };
}

function totalDecisions(reports: readonly Report[]): DecisionCount[] {
  const counts = reports.flatMap(({ decisions }) => decisions);
  return [...groupBy(counts, ({ decision }) => decision)].map(([decision, own]) => ({
    decision,
    calls: sum(own, "calls"),
    differed: sum(own, "differed"),
  }));
}

function sum<Field extends string>(items: readonly Record<Field, number>[], field: Field): number {
  return items.reduce((total, item) => total + item[field], 0);
}
