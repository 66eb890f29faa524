/** Reads a failure file, and applies the flags with which `trial replay` changes its trial. */

import { resolve } from "node:path";
import { type Change, changeScenario } from "../../analysis/replay/changed-scenario.ts";
import type { FailureFile } from "../../analysis/replay/failure-file.ts";
import { refuseRecordedDefaults } from "../../analysis/replay/recorded-defaults.ts";
import { propertyCopy } from "../../campaign/code/named-code.ts";
import { propertyPathOf } from "../../campaign/files/property-file.ts";
import { type OpenedFailure, readFailureFile } from "../../campaign/files/read-failure.ts";
import { memoryError } from "../../campaign/memory.ts";
import type { Conditions } from "../../campaign/twins/twin-job.ts";
import { rejectUntestable } from "../../campaign/untestable.ts";
import { variantDigest } from "../../campaign/variants/variant-files.ts";
import { withKind } from "../../checks/waivers/outside.ts";
import { LOSS } from "../../explore/partition/harms/record-harms.ts";
import type { SettingNote } from "../../scenario/settings/read-settings.ts";
import type { FailOn } from "../../trial/failure/conditions.ts";
import { conditionsIn, hasDemands } from "../../trial/failure/requirements.ts";
import { isVariantPath } from "../../trial/variant/names.ts";
import { NEVER_DIFFERED } from "../../trial/variant/report.ts";
import type { ReplayChanges } from "../../ui/report/terminal/commands.ts";
import { UsageError } from "../../util/usage-error.ts";
import { readFailOn } from "../campaign/ci-output.ts";
import type { Io } from "../io.ts";
import { readVariant } from "../options.ts";
import { announceIfLarge } from "../request/large-trial.ts";
import { readSettingsOptions } from "../request/settings-option.ts";
import { gateOf } from "../stored-code.ts";
import { onRelease, onZooKeeper } from "./other-release.ts";
import { withPatch } from "./patched-file.ts";

export interface ReplayRequest {
  /** The recording, with the scenario, the variant and the releases to run. */
  readonly file: OpenedFailure;
  /** The recorded scenario, or null if no setting has changed. */
  readonly formerScenario: FailureFile["scenario"] | null;
  readonly changes: readonly Change[];
  readonly notes: readonly SettingNote[];
  /** What fails the replay, apart from a violation. */
  readonly conditions: Conditions;
  /** Those of `--fail-on`. */
  readonly addedConditions: readonly FailOn[];
  /** False for a trial that passed, which `run --out` also saves. */
  readonly hasFailed: boolean;
  /** True if the variant may always agree with Kafka, because it was edited or had no part in the failure. */
  readonly isRepair: boolean;
  /** True if a release or the variant is not the recorded one, in a way that a replay cannot undo. */
  readonly hasOtherCode: boolean;
  /** The variant in the file, before any flag replaced it. */
  readonly recordedVariant: string | null;
  /** Takes the copy of the recorded property through the gate. */
  readonly admitsCopy: () => boolean;
}

/** `none` removes the recorded variant. Throws UsageError. */
export function readReplayVariant(variant: string | undefined, cwd: string): string | null {
  return variant === "none" ? null : readVariant(variant, cwd);
}

/** Throws UsageError or ScenarioError. */
export function readReplayRequest(path: string, flags: ReplayChanges, io: Io): ReplayRequest {
  const { kafka, zookeeper, patch } = flags;
  const replacedBy = { variant: flags.variant, patch: patch ?? kafka, base: kafka, zookeeper };
  const ignores = (["variant", "patch", "base", "zookeeper"] as const).filter(
    (field) => replacedBy[field] !== undefined,
  );
  const stored = readFailureFile(path, io.cwd, gateOf(io), { ignores, acceptsFewerChecks: true });
  if (stored.real === undefined) announceIfLarge(stored.scenario, io);
  return replayRequestOf(stored, path, flags, io);
}

/** Like `readReplayRequest`, for a file that is already open. */
export function replayRequestOf(
  stored: OpenedFailure,
  path: string,
  flags: ReplayChanges,
  io: Io,
): ReplayRequest {
  const { kafka, zookeeper, patch, allowKnownBugs } = flags;
  const given = readReplayVariant(flags.variant, io.cwd);
  const isReplaced = flags.variant !== undefined;
  const gate = gateOf(io);
  if (given !== null && stored.real !== undefined)
    throw new UsageError(`--variant ${given}: changes the model, but ${path} ran on real Kafka`);
  const variant = isReplaced ? given : stored.variant;
  const onKafka = kafka === undefined ? stored : onRelease(stored, kafka);
  const released = zookeeper === undefined ? onKafka : onZooKeeper(onKafka, zookeeper);
  const patched = patch === undefined ? released : withPatch(released, patch, io);
  const { file, changes, notes } = withSettings(patched, path, flags, io);
  // Without a variant, there is no decision to reach.
  const decided = variant === null && isReplaced ? { variantDecisions: [] } : {};
  const conditions = conditionsOf({ ...stored, ...decided }, resolve(io.cwd, path));
  const { bugs, checks = [], property } = conditions;
  const hasFailed =
    stored.verdict !== "held" ||
    hasDemands(stored) ||
    bugs.length + checks.length > 0 ||
    property !== undefined;
  const hadEffect =
    stored.variant !== null && stored.why !== NEVER_DIFFERED && conditions.decisions?.length !== 0;
  const isEdited = hadEffect && variantDigest(variant) !== stored.variantDigest;
  // The flags for a folder can have the fixes of several files.
  const needsNoVariant = stored.variant === null && changes.length > 0;
  const replaced = {
    path: "variant",
    recorded: stored.variant ?? undefined,
    now: variant ?? undefined,
  };
  const added = conditionsIn(flags.failOn);
  // The recorded faults may miss, so only the conditions are tested here.
  rejectUntestable(added, [{ scenario: { ...file.scenario, faults: [], admin: [] }, drawn: [] }]);
  const demands =
    added.length === 0 ? {} : { failOn: conditionsIn([...(stored.failOn ?? []), ...added]) };
  return {
    file: { ...file, variant, ...decided, ...demands },
    formerScenario: changes.length === 0 ? null : patched.scenario,
    changes: variant === stored.variant ? changes : [replaced, ...changes],
    notes,
    conditions: { ...conditions, ...demands, allowKnownBugs, isShipped: stored.isShipped },
    addedConditions: readFailOn(added, allowKnownBugs),
    hasFailed,
    isRepair: hasFailed && (isEdited || needsNoVariant),
    hasOtherCode:
      patched.real !== stored.real ||
      patched.zookeeper !== stored.zookeeper ||
      patched.patch !== stored.patch ||
      (stored.variant !== null &&
        isVariantPath(stored.variant) &&
        (variant !== stored.variant || isEdited)),
    recordedVariant: stored.variant,
    admitsCopy: () =>
      gate.admits(path, [propertyCopy(propertyPathOf(path))], "the property was not evaluated"),
  };
}

function withSettings(
  file: FailureFile,
  path: string,
  { set = [], config = [] }: ReplayChanges,
  io: Io,
): Pick<ReplayRequest, "file" | "changes" | "notes"> {
  if (set.length + config.length === 0) return { file, changes: [], notes: [] };
  if (config.length > 0 && file.scenario.rollout !== undefined)
    throw new UsageError(`--config: cannot replace the files of the rollout in ${path}. Use --set`);
  const given = readSettingsOptions({ set, config }, io, file.real !== undefined);
  const source = { file: path, isShipped: file.isShipped };
  const { scenario, changes, notes } = changeScenario(file, given.overrides, source);
  refuseRecordedDefaults(file.scenario, scenario, given.overrides);
  const tooLarge = memoryError(scenario, path);
  if (tooLarge !== null && memoryError(file.scenario, path) === null) throw tooLarge;
  const added = given.overrides.map(({ key, value }) => ({ key, value }));
  return {
    file: { ...file, scenario, overrides: [...file.overrides, ...added] },
    changes,
    notes: [...given.notes, ...notes],
  };
}

/**
 * For `trial explore`, a record that moves to another offset is a loss too, which `failOn` cannot express.
 * Unlike those of `run` and `campaign`, its steps come from no scenario file.
 */
function isLossOfSearch({
  scenario,
  scenarioDigest,
  verdict,
  failOn,
  outside,
}: FailureFile): boolean {
  if (scenario.steps === undefined || scenarioDigest !== undefined || verdict !== "held")
    return false;
  return (
    failOn?.includes("loss") ??
    outside.some(({ check }) => LOSS.checks.some((name) => name === check))
  );
}

/** A known bug counts only if the file has no other reason to exist. */
function conditionsOf(file: FailureFile, path: string): Conditions {
  const { verdict, outside, failOn, expected, property, variantDecisions } = file;
  const bugs = outside.filter((finding) => withKind(finding).kind === "known-bug");
  const checks = isLossOfSearch(file) ? LOSS.checks : [];
  const isOfBug =
    verdict === "held" && !hasDemands(file) && property === undefined && checks.length === 0;
  return {
    failOn,
    expected,
    bugs: isOfBug ? bugs.map(({ waiver }) => waiver) : [],
    checks,
    decisions: variantDecisions,
    property: property && { failure: property, path: propertyPathOf(path) },
  };
}
