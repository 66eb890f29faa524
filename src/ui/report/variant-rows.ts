/** The rows of a campaign's result that compare a user's variant with Kafka. */

import type {
  ComparedMeasure,
  Comparison,
  Measure,
  Spread,
} from "../../campaign/variants/comparison.ts";
import { HEALTH_MEASURES } from "../../trial/failure/health.ts";
import { briefly } from "../../trial/phrases.ts";
import type { SummaryRow } from "../../trial/summary/summary.ts";
import { decisionLines } from "../../trial/variant/report.ts";
import { grouped, plural } from "../../util/numbers.ts";

const SHOWN: {
  readonly [M in Measure]: readonly [
    label: string,
    format: (value: number) => string,
    prefix?: string,
  ];
} = {
  lost: ["Lost", grouped],
  acknowledged: ["Acknowledged", grouped],
  longestOutage: ["Worst outage", briefly],
  latencyP50: ["Latency p50", briefly],
  latencyP99: ["Latency p99", briefly],
  noQuorum: ["No quorum", briefly],
  noController: ["Controller", briefly, "none active: "],
  offline: ["Offline", briefly],
  underMinIsr: ["Min ISR", briefly, "under it: "],
  underReplicated: ["Replicas", briefly, "under-replicated: "],
  isrShrinks: ["ISR shrinks", grouped],
};

export function variantRows(comparison: Comparison | undefined): SummaryRow[] {
  if (comparison === undefined) return [];
  const { trials, trialsThatDiffered, trialsCompared, violationsOfKafka, measures } = comparison;
  const lines = [
    `It differed in ${grouped(trialsThatDiffered)} of ${plural(trials, "trial")}`,
    ...decisionLines(comparison),
  ];
  if (violationsOfKafka > 0)
    lines.push(`In ${plural(violationsOfKafka, "trial")}, Kafka has the same violation without it`);
  const decisions = { label: "Your variant", lines };
  if (trialsThatDiffered === 0 || trialsCompared === 0) return [decisions];
  const scope = `${plural(trialsCompared, "trial")} with and without it: median (lowest to highest)`;
  const shown = measures.filter(
    ({ measure, kafka, variant }) =>
      kafka.max + variant.max > 0 || !HEALTH_MEASURES.some(({ field }) => field === measure),
  );
  return [decisions, { label: "Compared", lines: [scope] }, ...shown.map(measureRow)];
}

function measureRow({ measure, kafka, variant, higher, lower }: ComparedMeasure): SummaryRow {
  const [label, format, prefix = ""] = SHOWN[measure];
  const spread = ({ min, median, max }: Spread): string =>
    min === max ? format(median) : `${format(median)} (${format(min)} to ${format(max)})`;
  const lines = [`${prefix}Kafka ${spread(kafka)}, yours ${spread(variant)}`];
  if (higher + lower > 0)
    lines.push(`yours is higher in ${plural(higher, "trial")}, and lower in ${grouped(lower)}`);
  return { label, lines };
}
