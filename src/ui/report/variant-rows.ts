/** The rows of a campaign's result that compare a user's variant with Kafka. */

import type { SummaryRow } from "../../analysis/summary/summary.ts";
import { tableRow } from "../../analysis/summary/table.ts";
import type {
  ComparedMeasure,
  Comparison,
  Measure,
  Spread,
} from "../../campaign/variants/comparison.ts";
import { isOfPartitions } from "../../trial/failure/health.ts";
import { briefly } from "../../trial/phrases.ts";
import { decisionLines } from "../../trial/variant/report.ts";
import { grouped, plural } from "../../util/numbers.ts";

const SHOWN: {
  readonly [M in Measure]: readonly [name: string, format: (value: number) => string];
} = {
  lost: ["lost", grouped],
  acknowledged: ["acknowledged", grouped],
  longestOutage: ["longest outage", duration],
  latencyP50: ["latency p50", duration],
  latencyP99: ["latency p99", duration],
  noQuorum: ["no quorum", duration],
  noController: ["no controller", duration],
  offline: ["offline", duration],
  underMinIsr: ["under min ISR", duration],
  underReplicated: ["under-replicated", duration],
  isrShrinks: ["ISR shrinks", grouped],
};

function duration(time: number): string {
  return time === 0 ? "0" : briefly(time);
}

type ShownMeasure = ComparedMeasure & { readonly scope?: string };

/** The figures about partitions are those of the user's topics, unless they have a scope. */
function byTopics({ measures, topicMeasures }: Comparison): ShownMeasure[] {
  if (topicMeasures === undefined)
    return measures.map((one) =>
      isOfPartitions(one.measure) ? { ...one, scope: "all topics" } : one,
    );
  return [
    ...measures.filter(({ measure }) => !isOfPartitions(measure)),
    ...topicMeasures.user,
    ...topicMeasures.internal
      .filter(({ kafka, variant }) => kafka.max + variant.max > 0)
      .map((one) => ({ ...one, scope: "internal topics" })),
  ];
}

/** Without `verbose`, the table has only the figures that look different from Kafka's. */
export function variantRows(comparison: Comparison | undefined, verbose: boolean): SummaryRow[] {
  if (comparison === undefined) return [];
  const { trials, trialsThatDiffered, trialsCompared, violationsOfKafka } = comparison;
  const measures = byTopics(comparison);
  const lines = [
    `It differed in ${grouped(trialsThatDiffered)} of ${plural(trials, "trial")}`,
    ...decisionLines(comparison),
  ];
  if (violationsOfKafka > 0)
    lines.push(`In ${plural(violationsOfKafka, "trial")}, Kafka has the same violation without it`);
  const decisions = { label: "Your variant", lines };
  if (trialsThatDiffered === 0 || trialsCompared === 0) return [decisions];
  const differs = (compared: ComparedMeasure): boolean => {
    const [, kafka, yours] = cellsOf(compared, false);
    return kafka !== yours || (compared.measure === "lost" && compared.higher + compared.lower > 0);
  };
  const shown = measures
    .filter((one) => verbose || differs(one))
    .map((one) => cellsOf(one, verbose));
  const same = `${shown.length === 0 ? "all" : "the other"} figures have the same median and highest value`;
  const scope = `${plural(trialsCompared, "trial")} with and without it`;
  const columns = [
    [verbose ? "Median (range)" : "Median (highest)", "left"],
    ["Kafka", "right"],
    ["Yours", "right"],
    ["Yours is\nhigher in", "right"],
    ["\nlower in", "right"],
  ] as const;
  return [
    decisions,
    {
      label: "Compared",
      lines: [shown.length < measures.length ? `${scope}; ${same}` : scope],
    },
    tableRow({ columns, cells: shown }),
  ];
}

function cellsOf(
  { measure, kafka, variant, higher, lower, scope }: ShownMeasure,
  verbose: boolean,
): string[] {
  const [name, format] = SHOWN[measure];
  const spread = ({ min, median, max }: Spread): string => {
    const [lowest, middle, highest] = [format(min), format(median), format(max)];
    if (verbose && lowest !== highest) return `${middle}\n(${lowest} to ${highest})`;
    return middle === highest ? middle : `${middle} (${highest})`;
  };
  const label = scope === undefined ? name : `${name}\n in ${scope}`;
  return [label, spread(kafka), spread(variant), plural(higher, "trial"), plural(lower, "trial")];
}
