/**
 * Runs trials in a web worker and returns their recordings. It uses the same core as the command
 * line, so fingerprints match.
 */

import type { ToolVersion } from "../../../analysis/replay/failure-file.ts";
import { type Difference, verifyRuns } from "../../../analysis/replay/verify.ts";
import type { FaultPlan } from "../../../faults/plan.ts";
import type { Override } from "../../../scenario/overrides.ts";
import type { UntestedRequirement } from "../../../scenario/requirement.ts";
import { type ResolvedScenario, resolveScenario } from "../../../scenario/scenario.ts";
import { notesOfRequirements } from "../../../scenario/settings/setting-requirements.ts";
import type { TrialOptions } from "../../../trial/trial.ts";
import { runTrial } from "../../../trial/trial.ts";
import type { Moment, RecordedQuestion, Recording, ScenarioSource } from "../recording/format.ts";
import { recordTrial } from "../recording/recorder.ts";
import type { WindowLimits } from "../recording/window-limits.ts";

export interface SimulationInput {
  readonly scenario: ResolvedScenario;
  /** What the recorded faults have left untested. */
  readonly missed: readonly UntestedRequirement[];
  readonly question: RecordedQuestion;
  readonly seed: string;
  readonly variant: string | null;
  readonly plan: FaultPlan | null;
  /** The date at which the recorded trial started. It applies together with `plan`. */
  readonly startDate: number;
  readonly tool: ToolVersion;
  /** All overrides, to be stored in the recording. */
  readonly overrides: readonly Override[];
  /** The overrides that still have to be applied. */
  readonly set: readonly Override[];
  /** The scenario's source, or null to keep the generated values. */
  readonly source: ScenarioSource | null;
}

export type SimulationRequest = { readonly id: number } & (
  | { readonly ask: "record"; readonly input: SimulationInput }
  | {
      readonly ask: "window";
      readonly input: SimulationInput;
      readonly limits: WindowLimits;
      readonly focus: Moment;
    }
  | { readonly ask: "compare"; readonly input: SimulationInput; readonly other: SimulationInput }
);

export type SimulationResponse = { readonly id: number } & (
  | { readonly recording: Recording }
  | { readonly difference: Difference | null }
  | { readonly error: string }
);

function optionsOf(input: SimulationInput): TrialOptions {
  const { set, seed, variant, plan, startDate, source, overrides } = input;
  const notes = [...(input.scenario.notes ?? []), ...notesOfRequirements(input.missed)];
  const scenario = { ...input.scenario, notes };
  const fileOf = (value: object) => ({
    file: scenario.scenario.name,
    value: value as { readonly [key: string]: unknown },
    isShipped: scenario.isShipped,
    lineOf: () => null,
  });
  if (plan === null && source !== null) {
    // As on the command line, the seed generates the cluster and the faults.
    const drawn = resolveScenario(fileOf(source), seed, overrides, scenario.notes, variant ?? null);
    return { scenario: drawn, seed, variant, plan };
  }
  const file = fileOf(scenario.scenario);
  const resolved =
    set.length === 0
      ? scenario
      : { ...resolveScenario(file, seed, set, scenario.notes), drawn: scenario.drawn };
  return { scenario: resolved, seed, variant, plan, ...(plan !== null && { startDate }) };
}

function respond(request: SimulationRequest): SimulationResponse {
  const { id, input } = request;
  const trial = optionsOf(input);
  if (request.ask === "compare") {
    const other = optionsOf(request.other);
    let runs = 0;
    const { difference } = verifyRuns((onWorld) =>
      // There are three runs, and the second is the other trial. The third recovers the first trial's
      // event.
      runTrial({ ...(runs++ === 1 ? other : trial), onWorld: ({ world }) => onWorld(world) }),
    );
    return { id, difference };
  }
  const { tool, overrides, source, question } = input;
  const known = request.ask === "window" ? { window: request.limits, focus: request.focus } : {};
  const options = { trial, tool, overrides, source, question, commands: [], ...known };
  return { id, recording: recordTrial(options) };
}

interface WorkerScope {
  onmessage: ((event: { readonly data: SimulationRequest }) => void) | null;
  postMessage(message: SimulationResponse): void;
}

const scope = globalThis as unknown as WorkerScope;
scope.onmessage = ({ data }) => {
  let response: SimulationResponse;
  try {
    response = respond(data);
  } catch (error) {
    response = { id: data.id, error: error instanceof Error ? error.message : String(error) };
  }
  scope.postMessage(response);
};
