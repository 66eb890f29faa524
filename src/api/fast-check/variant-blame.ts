/** Finds out whether a failed run says anything about a user's variant. */

import fc from "fast-check";
import type { HarmName } from "../../trial/failure/harm-names.ts";
import { HARMS } from "../../trial/failure/harms.ts";
import type { TrialResult } from "../../trial/result.ts";
import { TIMINGS } from "../../trial/variant/attribution.ts";
import { hasDiffered } from "../../trial/variant/report.ts";
import type { Failure, FailureFinder } from "./failure-finder.ts";
import type { Run, TrialRunner } from "./trial-runner.ts";

/** Why a failed run does not refute a variant. */
export type Acquittal = "unchanged" | "kafka" | "chance";

export const ACQUITTALS: { readonly [Reason in Acquittal]: string } = {
  unchanged: "the claim failed before your variant had differed from Kafka",
  kafka: "the claim fails on Kafka too, for the same reason",
  chance: "your variant met one of Kafka's own limits, but under too few timings to be the cause",
};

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
  acquittalOf(run: Run, failure: Failure): Acquittal | null {
    const { variantReport: report, verdict, phases } = run.result;
    if (report === undefined || verdict === "unknown" || failure.property?.isInconclusive)
      return null;
    if (!hasDiffered(report)) return "unchanged";
    // The trial has already compared its built-in checks with Kafka's.
    if (failure.property === null) return isKafkasAlone(run.result) ? "kafka" : null;
    const harm = this.#finder.harmOf(run, failure);
    const reasons = reasonsOf(run.result, failure, harm);
    const repeat = (number: number, isOnKafka: boolean): TrialResult | null => {
      const timing = number === 0 ? undefined : { from: phases[0]?.to ?? 0, number };
      const twin = this.#runner.run(run.generated, timing, isOnKafka);
      return this.#hasFailure(twin, failure) ? twin.result : null;
    };
    const ofKafka = new Set<string>();
    for (const timing of TIMINGS) {
      const twin = repeat(timing, true);
      if (twin === null) continue;
      for (const reason of reasonsOf(twin, failure, harm)) ofKafka.add(reason);
      if (reasons.every((reason) => ofKafka.has(reason))) return "kafka";
    }
    if (reasons.length === 0) return null;
    const failing = TIMINGS.filter((timing) => timing === 0 || repeat(timing, false) !== null);
    return 2 * failing.length > TIMINGS.length ? null : "chance";
  }

  #hasFailure(twin: Run, { signature }: Failure): boolean {
    try {
      return this.#finder.claimFailure(twin)?.signature === signature;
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

/** The waivers that explain a failure. The list is empty if it is not about a check or a damaged record. */
function reasonsOf(
  result: TrialResult,
  { property }: Failure,
  harm: HarmName | undefined,
): string[] {
  if (property?.check !== undefined)
    return result.outside.flatMap(({ check, waiver }) => (check === property.check ? waiver : []));
  if (harm === "loss") return (result.lostRecords ?? []).map(({ cause }) => cause);
  const [field] = harm === undefined ? [] : HARMS[harm].fields;
  return (result.damagedRecords ?? []).flatMap(({ damage, cause }) =>
    damage === field ? cause : [],
  );
}
