/**
 * Decides which harm in a sampled trial counts against the variant.
 *
 * Harm that a waiver covers never does. Kafka has it too with these settings, if not in the same trial
 * then in one whose faults hit other brokers. That includes its known bugs.
 */

import type { CheckName } from "../../checks/catalogue.ts";
import type { Harm } from "../../explore/engine/answer.ts";
import { formatRecords } from "../../trial/failure/harms.ts";
import type { RecordFigure } from "../../trial/outcome/harm-names.ts";
import type { TrialResult } from "../../trial/result.ts";
import { attributeViolation } from "../../trial/variant/attribution.ts";
import { hasDiffered } from "../../trial/variant/report.ts";
import { partingTime } from "../../trial/variant/twins.ts";
import { type Amount, sumAmounts } from "../../trial/volume.ts";
import type { SampleRunner, Sampling } from "./sample-runner.ts";

/** A broken guarantee. */
export interface Breach {
  readonly harm: Harm;
  readonly check: CheckName;
  /** The figure that counts its records, if there is one. */
  readonly figure: RecordFigure | null;
}

/** Worst first. */
const BREACHES: readonly Breach[] = [
  { harm: "loss", check: "NoAcknowledgedWriteLost", figure: "lost" },
  { harm: "loss", check: "OffsetImmutability", figure: null },
  { harm: "reorder", check: "OrderPerKey", figure: "outOfOrder" },
  { harm: "duplicate", check: "duplicate", figure: "duplicated" },
];

/** A variant shifts the timing, so it can meet by chance what Kafka meets under another one. */
const OTHER_TIMINGS: readonly number[] = [1, 2, 3];

/** The breaches that no waiver covers, worst first. There are none unless the variant has differed. */
export function breachesIn(result: TrialResult): Breach[] {
  const { variantReport, violations } = result;
  if (variantReport === undefined || !hasDiffered(variantReport)) return [];
  return BREACHES.filter(
    ({ check, figure }) =>
      violations.some((finding) => finding.check === check) &&
      (figure === null || unexcusedRecords(result, figure).records > 0),
  );
}

/**
 * True if the check holds on Kafka in the same trial, even without waivers. Both runs are identical until the
 * variant first differs, so Kafka also loses a record of which no copy was left by then.
 */
export function* holdsOnKafka(
  runner: SampleRunner,
  result: TrialResult,
  breach: Breach,
): Sampling<boolean> {
  return holdsIn(yield* runner.runOnKafka(result), breach);
}

/** Like `holdsOnKafka`, but no other timing may fail the check through a bug of Kafka, known or not. */
export function* alwaysHoldsOnKafka(
  runner: SampleRunner,
  result: TrialResult,
  breach: Breach,
): Sampling<boolean> {
  const onKafka = yield* runner.runOnKafka(result);
  if (!holdsIn(onKafka, breach)) return false;
  const from = partingTime(result, onKafka, result.phases[0]?.to ?? 0);
  for (const number of OTHER_TIMINGS) {
    const { violations, outside } = yield* runner.runOnKafka(result, { from, number });
    const bugs = outside.filter(({ bug }) => bug !== undefined);
    if ([...violations, ...bugs].some(({ check }) => check === breach.check)) return false;
  }
  return true;
}

/** Returns a clause for a headline. */
export function describeBreach(result: TrialResult, { check, figure }: Breach): string {
  if (figure !== null)
    return formatRecords(figure, result.outcome, unexcusedRecords(result, figure));
  const offset = result.violations.find((finding) => finding.check === check)?.offset;
  return `clients saw a record${offset === undefined ? "" : ` at offset ${offset}`} that did not stay in its place`;
}

function holdsIn(onKafka: TrialResult, { check }: Breach): boolean {
  return attributeViolation(check, () => onKafka).cause === "variant";
}

function unexcusedRecords({ harmedRecords }: TrialResult, figure: RecordFigure): Amount {
  return sumAmounts(
    harmedRecords.filter(
      (harmed) => harmed.figure === figure && harmed.cause?.status === "violated",
    ),
  );
}
