/** How much a trial checked: which checks were evaluated, which were not, and how much was exempt. */
import { type CheckName, KAFKA_STAYS_UP } from "../../checks/catalogue.ts";
import { NOT_EXERCISED } from "../../checks/catalogue-entry.ts";
import { ANOMALY_NAMES } from "../../checks/checkers/index.ts";
import { INVARIANTS, type InvariantSet } from "../../checks/invariants/index.ts";
import { NOT_IN_SAMPLE, UNSAMPLED } from "../../checks/invariants/partition-sample.ts";
import type { Exposure } from "../../checks/waivers/exposure.ts";

/** A check that a trial did not evaluate, with the reason. */
export interface SkippedCheck {
  readonly check: string;
  readonly reason: string;
}

/** A check of which the backend or the workload can show only a part. */
export interface PartialCheck {
  readonly check: string;
  /** The part that was not evaluated. */
  readonly except: string;
}

/** What a pass is worth. A check counts as evaluated only if it could have failed. */
export interface Coverage {
  /** Names of the checks that tested their condition at least once. */
  readonly evaluated: readonly string[];
  /** The checks in `evaluated` that were evaluated only in part. */
  readonly partial: readonly PartialCheck[];
  /** All other checks, each with the reason why it was not evaluated. */
  readonly skipped: readonly SkippedCheck[];
  /**
   * The share of the run, from 0 to 1, in which a waiver would have covered such a finding. `loss` and
   * `stall` are shares of partition-time under faults. `duplicate` is a share of retried `acks=all` records.
   */
  readonly exempt: { readonly [Kind in keyof Exposure]: number };
  /** The sample counts behind `exempt`, which can be added up across trials. */
  readonly exposure: Exposure;
}

export const NO_EXPOSURE: Exposure = {
  loss: { exempt: 0, total: 0 },
  stall: { exempt: 0, total: 0 },
  duplicate: { exempt: 0, total: 0 },
};

export function exemptShares(exposure: Exposure): Coverage["exempt"] {
  const share = (kind: keyof Exposure) => exposure[kind].exempt / Math.max(1, exposure[kind].total);
  return { loss: share("loss"), stall: share("stall"), duplicate: share("duplicate") };
}

/** The built-in checks that a result accounts for. */
export const CHECK_NAMES: readonly string[] = [
  ...(Object.keys(INVARIANTS) as CheckName[]),
  "protocol-assertion",
  ...ANOMALY_NAMES,
  "Convergence",
  "EverybodyGoesOn",
] satisfies CheckName[];

/** Kept apart from the coverage, which is public. */
const BEFORE_PROBE = new WeakMap<Coverage, ReadonlySet<string>>();

/**
 * True if no client had exercised an invariant when the recovery probe began, which has clients of its
 * own.
 */
export function isProbedOnly(coverage: Coverage, check: string): boolean {
  return Object.hasOwn(INVARIANTS, check) && BEFORE_PROBE.get(coverage)?.has(check) === false;
}

/** The part of NoAcknowledgedWriteLost that unreadable records leave unchecked. */
export const UNREAD_LOG = "the final log, because it could not be read to its end";

/** Returns the coverage without the gaps that consist of this part and nothing else. */
export function withoutGap(coverage: Coverage, part: string): Coverage {
  const rest = {
    ...coverage,
    partial: coverage.partial.filter(({ except }) => except !== part),
  };
  const beforeProbe = BEFORE_PROBE.get(coverage);
  if (beforeProbe !== undefined) BEFORE_PROBE.set(rest, beforeProbe);
  return rest;
}

/** Collects the coverage while a trial runs. A check that never reports here did not get its turn. */
export class CoverageRecorder {
  /** The reason why each check was skipped, or null if it was evaluated. */
  readonly #checks = new Map<string, string | null>(
    CHECK_NAMES.map((check) => [check, "the trial ended before this check could run"]),
  );
  readonly #unchecked = new Map<string, string>();
  readonly #suspended = new Map<string, ReadonlySet<string>>();
  #isRealKafka = false;
  #beforeProbe: ReadonlySet<string> | null = null;

  probeBegins(invariants: InvariantSet | null): void {
    const exercised = invariants?.stats.filter(({ evaluated }) => evaluated > 0) ?? [];
    this.#beforeProbe = new Set(exercised.map(({ name }) => name));
  }

  evaluated(check: string): void {
    this.#checks.set(check, null);
  }

  /** Records that a check was skipped for `reason`, or that it was evaluated if `reason` is null. */
  record(check: string, reason: string | null): void {
    this.#checks.set(check, reason);
  }

  /** Records the part of a check that was not evaluated, if there is one. */
  except(check: string, part: string | null): void {
    if (part !== null) this.#unchecked.set(check, part);
  }

  /** Like `except`, but adds to the parts that the backend never evaluates. */
  suspended(check: string, part: string): void {
    this.#suspended.set(check, new Set(this.#suspended.get(check)).add(part));
  }

  /** Like `record`, but a check that was already evaluated stays evaluated. */
  add(check: string, reason: string | null): void {
    if (this.#checks.get(check) !== null) this.record(check, reason);
  }

  /** `invariants` is null if they were turned off. */
  recordInvariants(invariants: InvariantSet | null, isRealKafka: boolean): void {
    this.#isRealKafka = isRealKafka;
    const counts = new Map(invariants?.stats.map(({ name, evaluated }) => [name, evaluated]));
    let reason = NOT_EXERCISED;
    if (isRealKafka) reason = "nothing that was observed on real Kafka exercised it";
    if (invariants === null) reason = "invariants were turned off";
    for (const check of Object.keys(INVARIANTS)) {
      this.record(check, (counts.get(check) ?? 0) > 0 ? null : reason);
    }
    for (const { name, evaluated, suspended } of invariants?.stats ?? []) {
      if (evaluated === 0 && suspended.has(UNSAMPLED)) this.record(name, NOT_IN_SAMPLE);
      for (const part of suspended) this.suspended(name, part);
    }
    if (isRealKafka) this.record(KAFKA_STAYS_UP.name, invariants === null ? reason : null);
  }

  coverage(exposure: Exposure): Coverage {
    const evaluated: string[] = [];
    const skipped: SkippedCheck[] = [];
    for (const [check, reason] of this.#checks) {
      if (reason === null) evaluated.push(check);
      else skipped.push({ check, reason });
    }
    const partial = evaluated.flatMap((check) => {
      const ofBackend = this.#isRealKafka ? INVARIANTS[check]?.modelOnly : undefined;
      const always = this.#unchecked.get(check) ?? ofBackend ?? [];
      const except = [always, ...(this.#suspended.get(check) ?? [])].flat().join(", and ");
      return except === "" ? [] : [{ check, except }];
    });
    const coverage = { evaluated, partial, skipped, exempt: exemptShares(exposure), exposure };
    if (this.#beforeProbe !== null) BEFORE_PROBE.set(coverage, this.#beforeProbe);
    return coverage;
  }
}
