/** Chooses the finding that `trial shrink` preserves. */
import { readFileSync } from "node:fs";
import type { FailureFile } from "../../analysis/replay/failure-file.ts";
import { needsWholeTrial, type ShrinkTarget, targetOf } from "../../analysis/shrink/target.ts";
import { loadProperty } from "../../campaign/files/property-file.ts";
import { CATALOGUE } from "../../checks/catalogue.ts";
import type { PublicFinding } from "../../checks/finding.ts";
import { isUnder, WAIVERS, waiversOf } from "../../checks/waivers/table.ts";
import { parseFailOn } from "../../trial/failure/conditions.ts";
import { harmFindings, ofCheck, type TrialFinding } from "../../trial/failure/findings.ts";
import {
  FailedCheck,
  failedInvariant,
  type PropertyFailure,
} from "../../trial/failure/property.ts";
import { conditionsIn, hasDemands, metCondition } from "../../trial/failure/requirements.ts";
import { failsRun } from "../../trial/failure/trial-finding.ts";
import { HARM_NAMES, type HarmName } from "../../trial/outcome/harm-names.ts";
import type { OwnParts } from "../../trial/own-parts.ts";
import type { TrialResult } from "../../trial/result.ts";
import { NOT_COMPARED } from "../../trial/variant/report.ts";
import { nearest } from "../../util/nearest.ts";
import { UsageError } from "../../util/usage-error.ts";
import {
  findingOfCondition,
  findingOfHarm,
  formatPropertyFailure,
  isCondition,
  type NamedFailure,
} from "../request/named-failure.ts";

const RECORD_HARMS: readonly HarmName[] = ["loss", "duplicate", "reorder", "skip"];

export interface Filters {
  readonly check?: string;
  readonly clause?: string;
}

export interface Choice {
  readonly target: ShrinkTarget;
  /** True to keep all settings, and not only those that Kafka's guarantees rest on. */
  readonly keepSettings: boolean;
  /** For a counterexample, this says what the target has to do with the property. */
  readonly note?: string | undefined;
  /** Set if the trial is inconclusive, and the target is not what made it so. */
  readonly scope?: string;
  /** Set if every trial with the target refutes this property. */
  readonly refutes?: PropertyFailure;
  /** The property's invariant. */
  readonly own?: OwnParts;
  /** The text of the file with the property's code. */
  readonly source?: string;
}

/** Throws UsageError. */
export function validateFilters({ check, clause }: Filters): void {
  if (clause !== undefined && !/^C-\d+[a-z]?$/.test(clause) && waiversOf(clause).length === 0) {
    const near = nearest(clause, Object.keys(WAIVERS));
    const hint = near === null ? "See: trial list clauses" : `Did you mean "${near}"?`;
    throw new UsageError(
      `--clause ${clause}: expected a clause such as unclean-election or C-8. ${hint}`,
    );
  }
  if (check === undefined) return;
  const names = [
    ...CATALOGUE.filter(({ modality }) => modality !== "sometimes").map((c) => c.name),
    ...HARM_NAMES,
  ];
  if (names.includes(check) || isCondition(check)) return;
  const near = nearest(check, names);
  const hint = near === null ? "See: trial list invariants" : `Did you mean "${near}"?`;
  throw new UsageError(`--check ${check}: no such check. ${hint}`);
}

/** Returns the reason if there is nothing to shrink. `run` is called unless the file names the violation. */
export function chooseTarget(
  filters: Filters,
  file: FailureFile | null,
  run: () => NamedFailure,
): Choice | string {
  const { check, clause } = filters;
  const property = file?.property;
  const recorded = file?.violations.find((found) => found.check === (check ?? found.check));
  if (recorded !== undefined && property === undefined && clause === undefined)
    return { target: { check: recorded.check, clause: null }, keepSettings: false };
  const failure = run();
  const isDefault = check === undefined && clause === undefined;
  const finding = isDefault ? defaultFinding(failure, file) : namedFinding(filters, failure);
  if (finding === undefined) return formatNothingFound(filters, failure, file);
  const code = isDefault ? failure.code : undefined;
  const loaded = code && { ...loadProperty(code), source: readFileSync(code.path, "utf8") };
  const target = targetOf(finding, { ...failure.demands, ...loaded });
  // Only a check or a waiver ties a failure to its cause. Any other could come from weaker settings.
  const keepSettings = needsWholeTrial(target) && target.clause === null;
  if (property === undefined)
    return { target, keepSettings, ...(isDefault && scopeOf(finding, failure.result)) };
  const refutes = code !== undefined || target.check === property.check;
  const caveat = refutes ? "" : " instead, so the result may not refute the property";
  return {
    ...loaded,
    target,
    keepSettings: keepSettings || refutes || isDefault,
    ...(refutes && { refutes: property }),
    note: isDefault
      ? failure.note
      : `${formatPropertyFailure(property)} This shrinks the finding of ${finding.check}${caveat}.`,
  };
}

/** Returns how the property fails in the shrunk trial, or null if it is not known to. */
export function propertyOf(
  { refutes, target }: Choice,
  finding: PublicFinding,
): PropertyFailure | null {
  if (refutes === undefined) return null;
  if (refutes.invariant !== undefined) return failedInvariant(finding);
  return target.predicate
    ? { ...refutes, message: finding.observed }
    : new FailedCheck(finding).failure;
}

/** The `--fail-on` conditions with which a shrunk file fails its replay while it has its target. */
export function conditionsOf(
  { target, refutes }: Choice,
  original: FailureFile | null,
  shrunk: TrialResult,
): string[] {
  if (target.failOn !== undefined) return [target.failOn];
  const { failOn, property } = original ?? {};
  const harm = property && !refutes ? (target.harm ?? property.harm) : undefined;
  const ofTarget = harm ?? (refutes ? [] : recordHarmsOf(target, shrunk));
  return [...new Set(conditionsIn(failOn).concat(ofTarget))].filter(
    (condition) => parseFailOn(condition) !== null && metCondition(condition, shrunk) !== null,
  );
}

/** A harm that the settings allow fails no replay by itself. */
function recordHarmsOf({ harm, clause }: ShrinkTarget, shrunk: TrialResult): HarmName[] {
  const isUnderClause = (name: HarmName): boolean =>
    harmFindings(name, shrunk).some(({ waived }) => waived?.clause === clause);
  return RECORD_HARMS.filter((name) => (harm === undefined ? isUnderClause(name) : name === harm));
}

function defaultFinding(
  { main, findings, result }: NamedFailure,
  file: FailureFile | null,
): TrialFinding | undefined {
  if (file?.property !== undefined) return main;
  // If the recorded failure is gone, a harm that is left must not stand in for it.
  if (file !== null && hasDemands(file)) return findings.find(failsRun);
  if (result.verdict !== "unknown") return main;
  return (
    findings.find((found) => isInDoubt(found, result)) ??
    findings.find(({ kind }) => kind !== "harm")
  );
}

/** True if the trial is inconclusive because the variant may have caused this waived finding. */
function isInDoubt({ kind, check }: TrialFinding, { why, variantReport }: TrialResult): boolean {
  if (kind !== "waived" || why !== NOT_COMPARED) return false;
  const { attributions = [] } = variantReport ?? {};
  return attributions.some((found) => found.check === check && found.cause === "unknown");
}

function scopeOf(finding: TrialFinding, result: TrialResult): Pick<Choice, "scope"> {
  if (result.verdict !== "unknown" || finding.kind !== "waived" || isInDoubt(finding, result))
    return {};
  return {
    scope: `this shrinks a waived finding of ${finding.check}, and not what made the trial inconclusive: ${result.why}`,
  };
}

/** `duplicate` names both a check and a harm. The check comes first. */
function namedFinding(
  { check, clause }: Filters,
  { result, findings }: NamedFailure,
): TrialFinding | undefined {
  if (check !== undefined && isCondition(check))
    return findingOfCondition("--check", check, result);
  const hasClause = ({ waived }: TrialFinding): boolean =>
    clause === undefined || (waived !== undefined && isUnder(waived, clause));
  const ofChecks = [...result.violations, ...result.outside].map(ofCheck).filter(hasClause);
  return (
    ofChecks.find((finding) => finding.check === (check ?? finding.check)) ??
    findingOfHarm(check ?? "", findings.filter(hasClause))
  );
}

function formatNothingFound(
  { check, clause }: Filters,
  { findings, result, note }: NamedFailure,
  file: FailureFile | null,
): string {
  const names = findings.map((found) =>
    found.kind === "waived" ? `${found.check} (${found.waived?.clause})` : found.check,
  );
  const had = [...new Set(names)].join(", ");
  const requested = [check, clause].filter((name) => name !== undefined).join(" under ");
  if (requested !== "") return `no finding for ${requested}; the trial has ${had || "nothing"}`;
  const other = had === "" ? "" : ` To shrink another finding, pass --check. The trial has ${had}.`;
  if (note !== undefined) return note + other;
  if (file !== null && hasDemands(file))
    return `the trial no longer fails: nothing to shrink.${other}`;
  if (result.verdict !== "unknown")
    return `the verdict is ${result.verdict}, with no findings: nothing to shrink`;
  return (
    `the trial is inconclusive, and no check failed, so there is nothing to shrink: ${result.why}. ` +
    'To see what happened, run it again with "trial replay" or "trial run", and add --verbose or --log short.' +
    other
  );
}
