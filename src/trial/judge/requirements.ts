/** Collects what a trial's own input requires of it. The conditions are added by src/trial/gate. */

import type { AppliedFault } from "../../faults/injector.ts";
import { effectsOf } from "../../faults/plan.ts";
import { type DeclaredEffects, replacesPod } from "../../observe/declared-effects.ts";
import { type Requirement, untested } from "../../scenario/requirement.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { SettingNote } from "../../scenario/settings/read-settings.ts";
import { untestedSettings } from "../../scenario/settings/setting-requirements.ts";
import type { Assembly } from "../assembly.ts";
import { brokersOf, quorumServersOf } from "../down/layout.ts";
import type { Outcome } from "../outcome/outcome.ts";
import type { Contribution } from "../participant.ts";
import { earlyClocks } from "./early-clocks.ts";
import { reachedLimits } from "./limits/reached-limits.ts";
import { notesOfTrial } from "./settings.ts";
import { faultsAndActions } from "./written-faults.ts";

export function requirementsOfTrial(
  parts: Assembly,
  contributions: readonly Contribution[],
  outcome: () => Outcome,
): Requirement[] {
  const { cluster, options, reporter } = parts;
  if (reporter.bootFailure !== null) return [reporter.bootFailure];
  const notes = (options.scenario.notes ?? []).filter((note) => isReached(note, parts, outcome));
  return [
    ...requirementsOfInput(parts),
    ...earlyClocks(parts),
    ...untestedSettings([
      ...notes,
      ...reachedLimits(parts, outcome),
      ...notesOfTrial(options.scenario, cluster.real),
    ]),
    ...(cluster.rollout?.untested ?? []),
    ...[cluster, ...contributions].flatMap(({ requirements = [] }) => requirements),
  ];
}

function isReached(
  { onlyAfter }: SettingNote,
  { injector, scenario }: Assembly,
  outcome: () => Outcome,
): boolean {
  if (onlyAfter === undefined) return true;
  if (onlyAfter === "quorum-reboot") return needsRebootedServer(scenario, injector.applied);
  const servers = [
    ...brokersOf(scenario),
    ...(onlyAfter === "power-loss" ? quorumServersOf(scenario) : []),
  ];
  const hasHappened = injector.applied.some(({ fault, targets }) => {
    const effects = effectsOf(fault);
    const isReplaced = replacesPod(effects, fault);
    const isCrash = effects.node?.shutdown === "crash";
    const happens = {
      replacement: isReplaced,
      crash: isCrash && !isReplaced,
      reboot: isCrash && isReplaced,
      "needed-reboot": isCrash && isReplaced,
      "power-loss": isCrash && (isReplaced || effects.disk?.loses !== undefined),
    };
    return happens[onlyAfter] && targets.some((name) => servers.includes(name));
  });
  if (!hasHappened || onlyAfter !== "needed-reboot") return hasHappened;
  const { health: reported, actualHealth: health = reported } = outcome();
  return health === undefined || health.offline > 0 || health.underMinIsr > 0;
}

/** A server that has lost its data may never return, so the faults need not overlap. */
function needsRebootedServer(scenario: Scenario, applied: readonly AppliedFault[]): boolean {
  const quorum = quorumServersOf(scenario);
  const hitBy = (does: (effects: DeclaredEffects) => unknown): string[] =>
    quorum.filter((name) =>
      applied.some(({ fault, targets }) => targets.includes(name) && does(effectsOf(fault))),
    );
  const rebooted = hitBy(({ disk }) => disk?.loses === "unsynced");
  const away = hitBy(({ node, link }) => node?.stopsAs ?? link?.blocks);
  return rebooted.length > 0 && 2 * away.length >= quorum.length;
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
