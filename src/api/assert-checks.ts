/** An assertion about named checks that cannot pass by accident. */

import { INVARIANTS } from "../checks/invariants/index.ts";
import { FailedCheck } from "../trial/failure/property.ts";
import { isProbedOnly } from "../trial/judge/coverage.ts";
import type { TrialResult } from "../trial/result.ts";
import { suggestion } from "../util/nearest.ts";
import { unmetPremise } from "./check-premises.ts";
import { DAMAGE, damageOf } from "./ruled-out-damage.ts";
import { callerFrames, withUserStack } from "./user-stack.ts";

/** The error with which `assertChecksHeld` reports a check that was neither violated nor held. */
export class UnevaluatedCheck extends Error {
  readonly check: string;

  constructor(check: string, problem: string) {
    super(`${check} ${problem}`);
    this.check = check;
  }
}

/** Throws RangeError unless the result accounts for a check with this name. */
export function checkName({ coverage }: TrialResult, check: string): void {
  if (typeof check !== "string")
    throw new RangeError(`expected the name of one check, found ${JSON.stringify(check)}`);
  const known = [
    ...coverage.evaluated,
    ...coverage.skipped.map((one) => one.check),
    ...APPLICATION_CHECKS,
  ];
  if (known.includes(check)) return;
  throw new RangeError(
    `unknown check "${check}".${suggestion(check, known) || " See: trial list invariants."}`,
  );
}

/** Checks that only appear in a result when they fail. */
const APPLICATION_CHECKS = ["application-assertion", "application-hangs"];

/**
 * Asserts that each check was evaluated and found nothing. This is stricter than the trial's status: a
 * finding fails even if it is expected or due to a known bug.
 *
 * @param checks Names from `trial list invariants`.
 * @throws If a name is unknown, a check has a finding, or a check or a part of it was not evaluated. The
 * message then names the setting that rules it out. The parts that real Kafka can never show are not
 * required.
 * @example
 * assertChecksHeld(result, "OffsetImmutability", "OrderPerKey");
 */
export function assertChecksHeld(
  result: TrialResult,
  ...checks: readonly [string, ...string[]]
): void {
  if (checks.length === 0) throw new RangeError("assertChecksHeld: expected the name of a check");
  for (const check of checks) checkName(result, check);
  const skipped = checks.flatMap((check) => unevaluated(result, check) ?? []);
  const errors = [...checks.flatMap((check) => failed(result, check) ?? []), ...skipped];
  // The worst damage comes first, and then a finding before a check that did not apply.
  const rank = ({ check }: { readonly check: string }): number =>
    [...DAMAGE, undefined].indexOf(damageOf(check, result));
  const [worst] = errors.sort((a, b) => rank(a) - rank(b));
  if (worst === undefined) return;
  UNEVALUATED.set(
    worst.error,
    skipped.map(({ check }) => check),
  );
  throw withUserStack(worst.error, callerFrames());
}

const UNEVALUATED = new WeakMap<Error, readonly string[]>();

/** All the checks that were not evaluated, among those of the call that threw this error. */
export function unevaluatedWith(error: Error): readonly string[] {
  return UNEVALUATED.get(error) ?? [];
}

interface Problem {
  readonly check: string;
  readonly error: Error;
}

function failed({ violations, outside }: TrialResult, check: string): Problem | null {
  const finding = [...violations, ...outside].find((one) => one.check === check);
  return finding === undefined ? null : { check, error: new FailedCheck(finding) };
}

function unevaluated({ coverage, scenario }: TrialResult, check: string): Problem | null {
  const because = (problem: string): Problem => ({
    check,
    error: new UnevaluatedCheck(check, problem),
  });
  if (!coverage.evaluated.includes(check)) {
    const skipped = coverage.skipped.find((one) => one.check === check);
    const reason = unmetPremise(check, scenario) ?? skipped?.reason ?? "it only reports failures";
    return because(`was not evaluated: ${reason}`);
  }
  const unmet = isProbedOnly(coverage, check) ? unmetPremise(check, scenario) : null;
  if (unmet !== null) return because(`was not evaluated: ${unmet}`);
  const missing = coverage.partial.find(
    (one) => one.check === check && one.except !== INVARIANTS[check]?.modelOnly,
  );
  if (missing === undefined) return null;
  const premise = unmetPremise(check, scenario);
  const problem = `was evaluated only in part: it did not cover ${missing.except}`;
  return because(premise === null ? problem : `${problem}; ${premise}`);
}
