/** Collects what a trial's own input requires of it. The conditions are added by src/trial/gate. */
import type { Requirement } from "../../scenario/requirement.ts";
import type { Assembly } from "../assembly.ts";
import type { Contribution } from "../participant.ts";

export function requirementsOfTrial(
  { cluster }: Assembly,
  contributions: readonly Contribution[],
): Requirement[] {
  return [cluster, ...contributions].flatMap(({ requirements = [] }) => requirements);
}
