/** Compares a user's variant with Kafka on the same seeds. */
import type { Health, TopicHealth } from "../../observe/state/health.ts";
import type { Micros } from "../../sim/index.ts";
import { HEALTH_MEASURES, type HealthMeasure, isOfPartitions } from "../../trial/failure/health.ts";
import type { TrialResult } from "../../trial/result.ts";
import { runTrial, type TrialOptions } from "../../trial/trial.ts";
import {
  type DecisionCount,
  hasDiffered,
  onKafkaInsteadOf,
  type VariantReport,
} from "../../trial/variant/report.ts";

/** The latencies are null if no write was acknowledged. Earlier journals lack the measures of health. */
interface Figures extends Partial<Pick<Health, HealthMeasure["field"]>> {
  readonly acknowledged: number;
  readonly lost: number;
  readonly longestOutage: Micros;
  readonly latencyP50: Micros | null;
  readonly latencyP99: Micros | null;
  readonly topicHealth?: TopicHealth | undefined;
}

export type Measure = Exclude<keyof Figures, "topicHealth">;

const MEASURES: readonly Measure[] = [
  "lost",
  "acknowledged",
  "longestOutage",
  "latencyP50",
  "latencyP99",
  ...HEALTH_MEASURES.map(({ field }) => field),
];

/** One seed's part, as workers return it and journals store it. */
export interface ComparedTrial {
  readonly report: VariantReport;
  /** Null if either run ended early. */
  readonly figures: { readonly kafka: Figures; readonly variant: Figures } | null;
}

export interface Spread {
  readonly min: number;
  readonly median: number;
  readonly max: number;
}

export interface ComparedMeasure {
  readonly measure: Measure;
  readonly kafka: Spread;
  readonly variant: Spread;
  /** The number of seeds on which the variant's figure was higher than Kafka's, and lower. */
  readonly higher: number;
  readonly lower: number;
}

export interface Comparison extends Pick<VariantReport, "decisions" | "assumptions"> {
  readonly trials: number;
  readonly trialsThatDiffered: number;
  /** The trials in which both runs finished. */
  readonly trialsCompared: number;
  /** The violated trials whose violation does not need the variant. */
  readonly violationsOfKafka: number;
  /** Those about partitions count all topics. */
  readonly measures: readonly ComparedMeasure[];
  /** The measures about partitions, for each kind of topic. Absent if a journal lacks them. */
  readonly topicMeasures?: { readonly [Topics in keyof TopicHealth]: readonly ComparedMeasure[] };
}

/** Runs the trial on Kafka too, unless that is the same run. Returns no field without a user's variant. */
export function compareWithKafka(
  result: TrialResult,
  options: TrialOptions,
): { readonly compared?: ComparedTrial } {
  const { variantReport: report } = result;
  if (report === undefined) return {};
  const variant = options.verdictOnly ? null : figuresOf(result);
  const twin = { ...options, ...onKafkaInsteadOf(report) };
  const kafka = variant && hasDiffered(report) ? figuresOf(runTrial(twin)) : variant;
  return { compared: { report, figures: variant && kafka && { kafka, variant } } };
}

function figuresOf({ outcome, phases }: TrialResult): Figures | null {
  if (!phases.some(({ name }) => name === "final reads")) return null;
  const { acknowledged, lost, longestOutage, latency, health, topicHealth } = outcome;
  const latencyP50 = latency.count === 0 ? null : latency.p50;
  const latencyP99 = latency.count === 0 ? null : latency.p99;
  const ofHealth = Object.fromEntries(HEALTH_MEASURES.map(({ field }) => [field, health?.[field]]));
  return { acknowledged, lost, longestOutage, latencyP50, latencyP99, ...ofHealth, topicHealth };
}

export class ComparisonSum {
  trialsThatDiffered = 0;
  #trials = 0;
  #violationsOfKafka = 0;
  readonly #decisions = new Map<string, DecisionCount>();
  readonly #assumptions = new Set<string>();
  readonly #digests = new Set<string | undefined>();
  readonly #pairs: NonNullable<ComparedTrial["figures"]>[] = [];

  /** `digest` is that of the code which the campaign was started with. */
  constructor(digest: string | undefined) {
    if (digest !== undefined) this.#digests.add(digest);
  }

  /** True if the trials did not all run the same code. */
  get wasEdited(): boolean {
    return this.#digests.size > 1;
  }

  add({ report, figures }: ComparedTrial, isViolated: boolean): void {
    this.#trials++;
    if (hasDiffered(report)) this.trialsThatDiffered++;
    if (isViolated && report.attributions[0]?.cause === "kafka") this.#violationsOfKafka++;
    for (const { decision, calls, differed } of report.decisions) {
      const sum = this.#decisions.get(decision) ?? { calls: 0, differed: 0 };
      this.#decisions.set(decision, {
        decision,
        calls: sum.calls + calls,
        differed: sum.differed + differed,
      });
    }
    for (const assumption of report.assumptions) this.#assumptions.add(assumption);
    this.#digests.add(report.digest);
    if (figures !== null) this.#pairs.push(figures);
  }

  summary(): Comparison {
    const ofTopics = (topics: keyof TopicHealth): ComparedMeasure[] =>
      MEASURES.filter(isOfPartitions).flatMap(
        (measure) => this.#compare(measure, (own) => own.topicHealth?.[topics][measure]) ?? [],
      );
    const isSplit = this.#pairs.every(({ kafka }) => kafka.topicHealth !== undefined);
    return {
      trials: this.#trials,
      trialsThatDiffered: this.trialsThatDiffered,
      trialsCompared: this.#pairs.length,
      violationsOfKafka: this.#violationsOfKafka,
      decisions: [...this.#decisions.values()],
      assumptions: [...this.#assumptions].sort(),
      measures: MEASURES.flatMap((measure) => this.#compare(measure, (own) => own[measure]) ?? []),
      ...(isSplit && { topicMeasures: { user: ofTopics("user"), internal: ofTopics("internal") } }),
    };
  }

  #compare(
    measure: Measure,
    figureOf: (figures: Figures) => number | null | undefined,
  ): ComparedMeasure | null {
    const pairs = this.#pairs.flatMap((pair) => {
      const [kafka, variant] = [figureOf(pair.kafka), figureOf(pair.variant)];
      return kafka == null || variant == null ? [] : { kafka, variant };
    });
    if (pairs.length === 0) return null;
    return {
      measure,
      kafka: spreadOf(pairs.map(({ kafka }) => kafka)),
      variant: spreadOf(pairs.map(({ variant }) => variant)),
      higher: pairs.filter(({ kafka, variant }) => variant > kafka).length,
      lower: pairs.filter(({ kafka, variant }) => variant < kafka).length,
    };
  }
}

function spreadOf(values: readonly number[]): Spread {
  const sorted = values.toSorted((a, b) => a - b);
  const at = (index: number): number => sorted.at(index) as number;
  return { min: at(0), median: at(sorted.length >> 1), max: at(-1) };
}
