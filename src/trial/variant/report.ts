/** What a result says about a user's variant. */
import { grouped, plural } from "../../util/numbers.ts";

/** How often a variant made one decision, and how often Kafka would have decided otherwise. */
export interface DecisionCount {
  readonly decision: string;
  readonly calls: number;
  readonly differed: number;
}

/** What caused the findings of one check, according to runs of the same trial without the variant. */
export interface Attribution {
  readonly check: string;
  /** It is `kafka` if the harm does not need the variant. */
  readonly cause: "variant" | "kafka" | "unknown";
  /** What those runs showed, in one sentence. */
  readonly evidence: string;
}

/** What your variant did in one trial. */
export interface VariantReport {
  readonly name: string;
  /** A digest of its file and that file's relative imports. Absent if it has no file of its own. */
  readonly digest?: string;
  readonly decisions: readonly DecisionCount[];
  /** The knowledge that it used, and that the deciding node does not have in Kafka. */
  readonly assumptions: readonly string[];
  /** The checks of Kafka's own protocol that failed after it had differed. They are not violations. */
  readonly brokenRules: readonly string[];
  readonly attributions: readonly Attribution[];
  /** Set if the trial ended by electing an in-sync replica that lacked committed records. */
  readonly electedDiverged?: true;
}

/** How a rerun of a variant's trial ends. */
export interface RerunEnding {
  /** True if it runs Kafka in place of a user's variant, and must be checked as the variant's trial is. */
  readonly isTwinOfVariant?: boolean;
  /** True if it does not end by electing an in-sync replica that lacks committed records. */
  readonly keepsLeaders?: boolean;
}

/**
 * The options that make a rerun end as this trial did. If its harm showed without a final election, harm that
 * only such an election would show on Kafka does not excuse it.
 */
export function endingOf(report: VariantReport | undefined): RerunEnding {
  return { keepsLeaders: report?.electedDiverged !== true };
}

/** The options of every rerun on Kafka that is compared with the trial of a variant. */
export function onKafkaInsteadOf(
  report: VariantReport | undefined,
): RerunEnding & { readonly variant: null } {
  return { variant: null, isTwinOfVariant: true, ...endingOf(report) };
}

export const NEVER_DIFFERED = "your variant never decided differently from Kafka";

export const NOT_COMPARED = "a waiver covers harm that your variant may have caused";

export const BUG_IN_DOUBT =
  "a known Kafka bug did harm only with your variant, but too rarely to show that the variant is the cause";

export function hasDiffered({ decisions }: Pick<VariantReport, "decisions">): boolean {
  return decisions.some(({ differed }) => differed > 0);
}

export function decisionLines(report: Pick<VariantReport, "decisions" | "assumptions">): string[] {
  return [
    ...report.decisions.map(({ decision, calls, differed }) =>
      calls === 0
        ? `${decision} was never called`
        : `${decision} differed from Kafka in ${grouped(differed)} of ${plural(calls, "call")}`,
    ),
    ...report.assumptions.map((assumption) => `It assumes that ${assumption}`),
  ];
}

export function variantLines(report: VariantReport | undefined, verbose: boolean): string[] {
  if (report === undefined) return [];
  const { attributions, brokenRules } = report;
  const shown = verbose ? attributions : attributions.slice(0, 1);
  return [
    ...decisionLines(report),
    ...shown.map(({ evidence }) => evidence),
    ...(verbose && brokenRules.length > 0
      ? [`It departs from Kafka's rules ${brokenRules.join(", ")}`]
      : []),
  ];
}
