/** Finds out whether a failed run says anything about a user's variant. */

import * as fc from "fast-check";
import { isWaived, lossesOf } from "../../trial/judge/losses.ts";
import type { HarmName } from "../../trial/outcome/harm-names.ts";
import type { TrialResult } from "../../trial/result.ts";
import { isGivenUp, isOfClients } from "../../trial/variant/promises.ts";
import { hasDiffered } from "../../trial/variant/report.ts";
import { partingTime } from "../../trial/variant/twins.ts";
import type { Failure, FailureFinder } from "./failure-finder.ts";
import type { Run, RunOptions, TrialRunner } from "./trial-runner.ts";

/** Why a failed run does not refute a variant. */
export type Acquittal = "unchanged" | "clients" | "kafka" | "chance";

export const ACQUITTALS: { readonly [Reason in Acquittal]: string } = {
  unchanged: "the claim failed before your variant had differed from Kafka",
  clients: "the clients' own settings allow such duplicates or reordering under any protocol",
  kafka: "the claim fails on Kafka too, for the same reason",
  chance: "the claim fails under too few timings to show that your variant is the cause",
};

/**
 * The variant is blamed if it fails under `failures` of at most `timings` others, before Kafka fails
 * under any.
 */
export interface Evidence {
  readonly failures: number;
  readonly timings: number;
}

/** A variant that changes nothing but the timing is blamed for fewer than one failed run in 4,000. */
const STRONG: Evidence = { failures: 12, timings: 48 };
/** Enough to keep a shrinking counterexample from drifting to a failure that Kafka has too. */
export const WEAK: Evidence = { failures: 4, timings: 8 };
/** One run on Kafka, without other timings. */
export const SAME_TIMING: Evidence = { failures: 0, timings: 0 };

export class VariantBlame {
  readonly #runner: TrialRunner;
  readonly #finder: FailureFinder;

  constructor(runner: TrialRunner, finder: FailureFinder) {
    this.#runner = runner;
    this.#finder = finder;
  }

  /**
   * Returns null if the failure stands: there is no variant, it is to blame, or nothing was refuted
   * anyway.
   */
  acquittalOf(run: Run, failure: Failure, evidence = STRONG): Acquittal | null {
    const { variantReport: report, verdict } = run.result;
    if (report === undefined || verdict === "unknown" || failure.property?.isInconclusive)
      return null;
    if (!hasDiffered(report)) return "unchanged";
    // The trial has already compared its built-in checks with Kafka's.
    if (failure.property === null) return isKafkasAlone(run.result) ? "kafka" : null;
    const { harm } = this.#finder.harmOf(run, failure);
    const reasons = reasonsOf(run.result, failure, harm);
    const unmatched = new Set(reasons);
    const isKafkasToo = (twin: Run): boolean => {
      if (!this.#hasFailure(twin, failure)) return false;
      for (const reason of reasonsOf(twin.result, failure, harm)) unmatched.delete(reason);
      return unmatched.size === 0;
    };
    const rerun = (options: RunOptions): Run =>
      this.#runner.run(run.generated, { ...options, twinOf: run.result });
    const onKafka = rerun({ isOnKafka: true });
    if (isKafkasToo(onKafka)) return "kafka";
    // A variant can lose what Kafka keeps even with acks=1, so a loss needs the comparison.
    if (harm !== "loss" && areOfClients(reasons, failure)) return "clients";
    const from = partingTime(run.result, onKafka.result, run.result.phases[0]?.to ?? 0);
    let failures = 0;
    for (let number = 1; failures < evidence.failures; number++) {
      if (number > evidence.timings) return "chance";
      const timing = { from, number };
      if (isKafkasToo(rerun({ timing, isOnKafka: true }))) return "kafka";
      if (this.#hasFailure(rerun({ timing }), failure)) failures++;
    }
    return null;
  }

  #hasFailure(twin: Run, failure: Failure): boolean {
    try {
      return this.#finder.hasFailure(twin, failure);
    } catch (error) {
      if (fc.PreconditionFailure.isFailure(error)) return false;
      throw error;
    }
  }
}

/** True if the main violation also occurs on Kafka, and no other is known to be the variant's. */
function isKafkasAlone({ variantReport }: TrialResult): boolean {
  const causes = variantReport?.attributions.map(({ cause }) => cause) ?? [];
  return causes[0] === "kafka" && !causes.includes("variant");
}

function areOfClients(reasons: readonly string[], { property }: Failure): boolean {
  const check = property?.check;
  return (
    reasons.length > 0 &&
    reasons.every((one) => (check === undefined ? isOfClients(one) : isGivenUp(check, one)))
  );
}

/** The waivers that explain a failure. The list is empty if it is not about a check or a damaged record. */
function reasonsOf(
  result: TrialResult,
  { property }: Failure,
  harm: HarmName | undefined,
): string[] {
  if (property?.check !== undefined)
    return result.outside.flatMap(({ check, waiver }) => (check === property.check ? waiver : []));
  if (harm === "loss") return lossesOf(result).map(({ cause }) => cause);
  if (harm !== "skip" && harm !== "duplicate") return [];
  return lossesOf(result, harm === "skip" ? "skipped" : "duplicated")
    .filter(isWaived)
    .map(({ cause }) => cause);
}
