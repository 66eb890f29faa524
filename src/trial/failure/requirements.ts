/** The user's requirements for a trial, from `expect:` in the scenario and from `--fail-on`. */

import type { PublicFinding } from "../../checks/finding.ts";
import { isUnder } from "../../checks/waivers/table.ts";
import type { Expected, Scenario } from "../../scenario/scenario.ts";
import { conditionKind } from "../conditions/index.ts";
import type { HarmName } from "../outcome/harm-names.ts";
import type { TrialResult } from "../result.ts";
import { STATUS_LABELS } from "../status.ts";
import {
  brokenBy,
  FAIL_ON_FORMS,
  type FailOnInput,
  harmOf,
  PATIENCE,
  parseFailOn,
} from "./conditions.ts";

/** What the command line and the scenario require of a trial. */
export interface Demands {
  /** The values of `--fail-on`. */
  readonly failOn?: readonly string[] | undefined;
  readonly expected?: Expected | undefined;
}

/** A demand that a trial does not meet. `findingsOf` adds its time and subject. */
export interface Unmet extends Pick<PublicFinding, "check" | "description" | "observed"> {
  readonly kind: "condition" | "expect";
  /** In the flag's syntax, such as `lag>1000`. */
  readonly condition?: string;
  readonly harm?: HarmName;
  /** The findings of checks that it does not allow. */
  readonly forbidden?: readonly PublicFinding[];
}

/** Splits the values of `--fail-on`, which may be lists. */
export function conditionsIn(failOn: readonly string[] = []): string[] {
  return [...new Set(failOn.flatMap((value) => value.split(",")).map((text) => text.trim()))];
}

/** Returns the conditions in a scenario's `failOn`, and then those that a command adds. */
export function conditionsFor(
  { failOn: own = [] }: Pick<Scenario, "failOn">,
  added: readonly string[] = [],
): string[] {
  return conditionsIn([...own, ...added]);
}

type Seen = Pick<TrialResult, "status" | "verdict" | "violations" | "outside" | "variantReport">;

/** It also takes a campaign's summary of a trial. Throws RangeError if a condition is invalid. */
export function unmetDemands(
  { failOn, expected = {} }: Demands,
  trial: FailOnInput & Seen,
): Unmet[] {
  const implied = trial.outcome?.stuckProcedures ? [PATIENCE] : [];
  return [
    ...conditionsIn([...(failOn ?? []), ...implied]).flatMap(
      (condition) => metCondition(condition, trial) ?? [],
    ),
    ...unexpected(expected, trial),
  ];
}

/** Tests one condition, without the one that every trial has. */
export function metCondition(condition: string, trial: FailOnInput): Unmet | null {
  const parsed = parseFailOn(condition);
  if (parsed === null) throw new RangeError(`${condition}: expected one of ${FAIL_ON_FORMS}`);
  const observed = brokenBy(parsed, trial);
  if (observed === null) return null;
  const [harm, forbidden] = [harmOf(parsed), conditionKind(parsed).forbids(trial)];
  return {
    kind: "condition",
    ...(condition === PATIENCE
      ? {
          check: PATIENCE,
          description:
            "Every copy ends, and every fault and action that waits can go on within its patience.",
        }
      : {
          check: `--fail-on ${condition}`,
          description: `The trial must not meet the condition "${condition}".`,
        }),
    observed,
    condition,
    ...(harm && { harm }),
    ...(forbidden.length > 0 && { forbidden }),
  };
}

/** The name under which an unmet field of `expect` is reported. */
export function expectationName(field: keyof Expected): string {
  return `expect.${field}`;
}

/** Every expected waiver or clause must occur, and others may. An empty list allows none. */
function unexpected({ status, verdict, outside }: Expected, seen: Seen): Unmet[] {
  const unmet: Unmet[] = [];
  const add = (
    field: keyof Expected,
    observed: string,
    forbidden: readonly PublicFinding[],
  ): void => {
    const description = "The trial ends as its scenario expects.";
    unmet.push({ kind: "expect", check: expectationName(field), description, observed, forbidden });
  };
  if (status !== undefined && status !== seen.status)
    add(
      "status",
      `the status must be ${STATUS_LABELS[status]}, but is ${STATUS_LABELS[seen.status]}`,
      [...seen.violations, ...seen.outside],
    );
  else if (verdict !== undefined && verdict !== seen.verdict)
    add("verdict", `expected verdict ${verdict}, got ${seen.verdict}`, seen.violations);
  const clauses = [...new Set(seen.outside.map(({ clause }) => clause))].join(", ");
  const missing = (outside ?? []).filter(
    (code) => !seen.outside.some((found) => isUnder(found, code)),
  );
  // A user's variant may prevent the harm that a scenario expects of Kafka.
  if (missing.length > 0 && seen.variantReport === undefined)
    add(
      "outside",
      `expected a finding waived under ${missing.join(", ")}, got ${clauses || "none"}`,
      [],
    );
  if (outside?.length === 0 && seen.outside.length > 0)
    add("outside", `expected no waived findings, got ${clauses}`, seen.outside);
  return unmet;
}

/** What a campaign expects of each trial. An expected waiver only has to occur in one of them. */
export function expectedOfEach({ outside, ...others }: Expected = {}): Expected {
  return outside?.length === 0 ? { ...others, outside } : others;
}

/**
 * The part of `expect` that still applies if a scenario is tried under other conditions, which may prevent the harm
 * that it expects. A shipped scenario's `expect` is only about its own conditions.
 */
export function expectedAnywhere(expected: Expected = {}, isShipped = false): Expected {
  const { status, verdict, outside } = expected;
  if (isShipped) return {};
  return {
    ...((status === "passed" || status === "known-bug") && { status }),
    ...(verdict === "held" && { verdict }),
    ...(outside?.length === 0 && { outside }),
  };
}

/** True if a failure file records a demand that its trial did not meet. */
export function hasDemands({ failOn = [], expected }: Demands): boolean {
  return failOn.length > 0 || expected !== undefined;
}
