/** Explains why a cluster did not converge. */
import type { Finding } from "../../checks/finding.ts";
import type { Liveness } from "../../cluster/liveness.ts";
import { blockedWrites } from "../outcome/causes.ts";
import type { Recorded } from "../outcome/past-state.ts";

/** Adds what blocks the writes to the finding's topic, if anything does. */
export function withStallCause(missed: Finding, liveness: Liveness, recorded: Recorded): Finding {
  const [chain] = liveness
    .partitions()
    .filter(({ topic }) => topic === (missed.topic ?? topic))
    .flatMap((one) => blockedWrites(`${one.topic}-${one.partition}`, recorded, missed.at) ?? []);
  return chain === undefined ? missed : { ...missed, observed: `${missed.observed}; ${chain}` };
}
