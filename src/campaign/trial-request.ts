/** The one path from a scenario and its options to a trial, for commands, workers and the API. */

import { type Override, overrideAt } from "../scenario/overrides.ts";
import { withPlannedLoad } from "../scenario/planned-load.ts";
import { type ResolvedScenario, resolveScenario, type Scenario } from "../scenario/scenario.ts";
import { ScenarioError } from "../scenario/scenario-error.ts";
import { parseScenarioFile, type ScenarioFile } from "../scenario/scenario-file.ts";
import { harmless, type SettingNote, warningNote } from "../scenario/settings/read-settings.ts";
import { whyInvalid } from "../trial/failure/conditions.ts";
import { conditionsIn } from "../trial/failure/requirements.ts";
import type { Extension } from "./extension.ts";
import { parseSource, type ScenarioSource } from "./library.ts";
import { memoryError } from "./memory.ts";

/** What the user asks to run with any seed, as plain data. */
export interface TrialRequest {
  readonly source: ScenarioSource;
  readonly variant?: string | null;
  /** Values from `--set` and `--config`, and those that `--real` implies. */
  readonly overrides?: readonly Override[];
  /** The notes from reading the settings files. */
  readonly notes?: readonly SettingNote[];
  /** True if the trial runs in real time until the user stops it. */
  readonly isServed?: boolean;
}

interface ExtendedRequest extends TrialRequest {
  readonly extensions?: readonly Extension[];
}

export interface SeededTrial {
  readonly scenario: ResolvedScenario;
  readonly seed: string;
  readonly variant: string | null;
  readonly extensions: readonly Extension[];
}

/** Both methods throw ScenarioError. */
export interface PreparedRequest {
  readonly file: ScenarioFile;
  /** The notes that apply to every seed. */
  readonly notes: readonly SettingNote[];
  /** Only for planning, because it leaves the memory limit to the process that runs the trial. */
  scenarioFor(seed: string): ResolvedScenario;
  trialFor(seed: string): SeededTrial;
}

/** Pass `file` if the source has been parsed already. Throws UsageError or ScenarioError. */
export function prepare(
  request: ExtendedRequest,
  file: ScenarioFile = parseSource(request.source, request.extensions),
): PreparedRequest {
  const { source, variant = null, overrides = [], notes: ofFiles = [] } = request;
  const { extensions = [] } = request;
  const notes = extensions
    .flatMap((extension) => extension.notesOn?.(file, overrides) ?? [])
    .concat(ofFiles);
  const scenarioFor = (seed: string): ResolvedScenario => {
    const resolved = resolveScenario(file, seed, overrides, notes, variant);
    checkConditions(resolved.scenario, file, overrides);
    for (const extension of extensions) extension.requirePlatform?.(resolved.scenario);
    return resolved;
  };
  const trialFor = (seed: string): SeededTrial => {
    const scenario = scenarioFor(seed);
    const tooLarge = memoryError(withPlannedLoad(scenario), source.file);
    if (tooLarge === null) return { scenario, seed, variant, extensions };
    // A served cluster is usually stopped long before its producers have sent all their records.
    const idle = { ...scenario.scenario, producers: [] };
    if (request.isServed !== true || memoryError(idle, source.file) !== null) throw tooLarge;
    const warned = [
      ...(scenario.notes ?? []),
      warningNote("duration", tooLarge.message, { ...harmless("outside"), isOfCost: true }),
    ];
    return { scenario: { ...scenario, notes: warned }, seed, variant, extensions };
  };
  return { file, notes, scenarioFor, trialFor };
}

/** Throws ScenarioError. */
function checkConditions(
  { failOn = [] }: Scenario,
  { file, lineOf }: ScenarioFile,
  overrides: readonly Override[],
): void {
  for (const [i, entry] of failOn.entries()) {
    for (const condition of conditionsIn([entry])) {
      const problem = whyInvalid(condition);
      if (problem === null) continue;
      const message = `${JSON.stringify(condition)}: ${problem}`;
      if (overrideAt(["failOn", i], overrides) !== null)
        throw new ScenarioError("--set", null, "failOn", message);
      throw new ScenarioError(file, lineOf(["failOn", i]), `failOn[${i}]`, message);
    }
  }
}

/** Prepares a scenario that has no file, and so no paths to resolve. `name` is for messages. */
export function prepareText(
  text: string,
  name: string,
  request: Omit<ExtendedRequest, "source"> = {},
): PreparedRequest {
  return prepare(
    { ...request, source: { argument: name, file: name, text } },
    parseScenarioFile(text, name),
  );
}
