/** Collects what a trial's own input requires of it. The conditions are added by src/trial/gate. */

import { type Requirement, untested } from "../../scenario/requirement.ts";
import { untestedSettings } from "../../scenario/settings/setting-requirements.ts";
import type { Assembly } from "../assembly.ts";
import type { Contribution } from "../participant.ts";
import { notesOfTrial } from "./settings.ts";
import { faultsAndActions } from "./written-faults.ts";

export function requirementsOfTrial(
  parts: Assembly,
  contributions: readonly Contribution[],
): Requirement[] {
  const { cluster, options } = parts;
  const { notes = [] } = options.scenario;
  return [
    ...requirementsOfInput(parts),
    ...untestedSettings([...notes, ...notesOfTrial(options.scenario, cluster.real)]),
    ...(cluster.rollout?.untested ?? []),
    ...[cluster, ...contributions].flatMap(({ requirements = [] }) => requirements),
  ];
}

/** What the written faults, actions and `checkReplicas` require. */
function requirementsOfInput(parts: Assembly): Requirement[] {
  const { scenario, written } = parts.options.scenario;
  const isTourOwed = scenario.checkReplicas === true && written !== undefined;
  const read = isTourOwed ? parts.unfinishedTourRead : null;
  if (read === null) return faultsAndActions(parts);
  const [problem, remedy] =
    read === "slow"
      ? ["outlasted converge", "Raise converge"]
      : ["got stuck", "Run another seed, or remove checkReplicas"];
  const reason = `a read ${problem}, so checkReplicas did not make every replica the leader`;
  const tour = untested(
    { kind: "check", name: "checkReplicas" },
    { reason, remedy, isOnceEnough: true },
  );
  return [...faultsAndActions(parts), tour];
}
