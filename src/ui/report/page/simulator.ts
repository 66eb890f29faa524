/**
 * Runs trials in a web worker and returns their recordings. It uses the same core as the command
 * line, so fingerprints match.
 */

import { type Difference, verifyRuns } from "../../../analysis/replay/verify.ts";
import { runTrial } from "../../../trial/trial.ts";
import type { Moment, Recording } from "../recording/format.ts";
import type { WindowLimits } from "../recording/window-limits.ts";
import { type Rerun, recordRerun, trialOf } from "./rerun.ts";

export type SimulationRequest = { readonly id: number } & (
  | { readonly ask: "record"; readonly input: Rerun }
  | {
      readonly ask: "window";
      readonly input: Rerun;
      readonly limits: WindowLimits;
      readonly focus: Moment;
    }
  | { readonly ask: "compare"; readonly input: Rerun; readonly other: Rerun }
);

export type SimulationResponse = { readonly id: number } & (
  | { readonly recording: Recording }
  | { readonly difference: Difference | null }
  | { readonly error: string }
);

function respond(request: SimulationRequest): SimulationResponse {
  const { id, input } = request;
  if (request.ask === "compare") {
    const [trial, other] = [trialOf(input), trialOf(request.other)];
    let runs = 0;
    const { difference } = verifyRuns((onWorld) =>
      // There are three runs, and the second is the other trial. The third recovers the first trial's
      // event.
      runTrial({ ...(runs++ === 1 ? other : trial), onWorld: ({ world }) => onWorld(world) }),
    );
    return { id, difference };
  }
  const known = request.ask === "window" ? { window: request.limits, focus: request.focus } : {};
  return { id, recording: recordRerun(input, known) };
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
