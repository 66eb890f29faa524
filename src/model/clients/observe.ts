/** A typed wrapper for emitting client observations. */
import type { ProcessContext } from "../../sim/index.ts";
import type { ClientObservation } from "./observations.ts";

export function observe(context: ProcessContext, observation: ClientObservation): void {
  context.observe(observation);
}
