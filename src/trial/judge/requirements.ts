/** Collects what a trial's own input requires of it. The conditions are added by src/trial/gate. */

import type { Requirement } from "../../scenario/requirement.ts";
import { untestedSettings } from "../../scenario/settings/setting-requirements.ts";
import type { Assembly } from "../assembly.ts";
import type { Contribution } from "../participant.ts";
import { notesOfTrial } from "./settings.ts";

export function requirementsOfTrial(
  { cluster, options }: Assembly,
  contributions: readonly Contribution[],
): Requirement[] {
  const { notes = [] } = options.scenario;
  return [
    ...untestedSettings([...notes, ...notesOfTrial(options.scenario, cluster.real)]),
    ...(cluster.rollout?.untested ?? []),
    ...[cluster, ...contributions].flatMap(({ requirements = [] }) => requirements),
  ];
}
