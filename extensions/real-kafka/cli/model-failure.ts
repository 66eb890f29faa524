/** Finds what a failure of the model claims, so that `--confirm` can test it on real Kafka. */

import type { FailureFile } from "../../../src/analysis/replay/failure-file.ts";
import { type ShrinkTarget, targetOf } from "../../../src/analysis/shrink/target.ts";
import { loadProperty, propertyPathOf } from "../../../src/campaign/files/property-file.ts";
import { recordedTrial } from "../../../src/campaign/files/recorded-trial.ts";
import type { Io } from "../../../src/cli/io.ts";
import { readFailure } from "../../../src/cli/request/named-failure.ts";
import { hasExistingData } from "../../../src/scenario/cluster/existing-data.ts";
import { failsRun, type TrialFinding } from "../../../src/trial/failure/trial-finding.ts";
import type { OwnParts } from "../../../src/trial/own-parts.ts";
import { describeVariant } from "../../../src/trial/variant/names.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import {
  type Claim,
  claimOf,
  ofUnrepeatable,
  type Undecided,
  unrepeatable,
} from "../confirm/claim.ts";
import type { Failure } from "../confirm/match.ts";

/** A claim, with what the model shows about it. */
export interface ModelClaim {
  readonly claim: Claim;
  /** How the model fails. */
  readonly shown: TrialFinding;
  /** The finding of a check that explains the claim. */
  readonly finding: Failure | undefined;
}

export interface ModelFailure {
  /** The finding that the model's screen leads with. */
  readonly main: TrialFinding;
  /** Any of these confirms the failure. The first is that of `main`. */
  readonly claims: readonly ModelClaim[];
  readonly target: ShrinkTarget;
  /** The property's invariant. */
  readonly own: OwnParts | undefined;
  /** True if no trial can decide the claims. */
  readonly isUndecidable: boolean;
  /** Says what the claim has to do with a property. */
  readonly note: string | undefined;
}

/** A property whose code cannot run, and whose trial has nothing else to look for. */
export interface Untestable extends Undecided {
  readonly note: string | undefined;
}

/** Replays the file. Throws UsageError. */
export function failureToConfirm(
  file: FailureFile,
  path: string,
  io: Io,
): ModelFailure | Untestable {
  const obstacles = [
    file.real !== undefined && "already ran on real Kafka",
    file.variant !== null && `has the ${describeVariant(file.variant)}, which real Kafka lacks`,
    hasExistingData(file.scenario) && "has topics with a size, which exist only in the model",
    file.inputs !== undefined &&
      "has the requests of external clients, which only repeat in the model",
  ];
  const obstacle = obstacles.find((text) => text !== false);
  if (obstacle !== undefined) throw new UsageError(`--confirm: ${path} ${obstacle}`);
  const failure = readFailure(recordedTrial(file, io.extensions), file, path, io);
  const { findings, note, isUnrepeatable } = failure;
  // Without a demand or a property, only the finding of a check is a failure.
  const isDemanded = file.property !== undefined || findings.some(failsRun);
  const ofCheck = findings.find(({ reported }) => reported);
  const main = isDemanded ? (failure.main ?? (isUnrepeatable && ofCheck)) : ofCheck;
  const codePath = propertyPathOf(path);
  if (main === undefined && isUnrepeatable) return { ...unrepeatable(codePath), note };
  if (main === undefined) {
    const why = note ?? `no check fails when ${path} is replayed in the model`;
    throw new UsageError(`--confirm: ${why}`);
  }
  const code = failure.code && loadProperty(failure.code);
  const { property, expected } = file;
  const finding = main.reported;
  const isOfCheck = finding !== undefined && code === undefined && main.kind !== "expect";
  const target = isOfCheck
    ? { check: finding.check, clause: "clause" in finding ? String(finding.clause) : null }
    : targetOf(main, { expected, ...code });
  // A run fails on any of its conditions, whereas only a violation confirms a violation.
  const isDemand = main.kind === "condition" || main.kind === "expect";
  const others = findings.filter((one) => isDemand && one !== main && one.kind === "condition");
  const claims = [main, ...others].map((shown) => {
    const claim = claimOf(shown, { property, expected, code });
    const tested = isUnrepeatable ? ofUnrepeatable(codePath, claim) : claim;
    return { claim: tested, shown, finding: shown.reported };
  });
  const own = code?.own;
  return { main, claims, target, own, note, isUndecidable: isUnrepeatable === true };
}
