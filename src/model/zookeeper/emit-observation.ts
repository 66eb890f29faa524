/** A typed wrapper for emitting ZooKeeper observations. */
import type { ProcessContext } from "../../sim/index.ts";
import type { ZooKeeperObservation } from "./observations.ts";

export function emitObservation(context: ProcessContext, fact: ZooKeeperObservation): void {
  context.observe(fact);
}
