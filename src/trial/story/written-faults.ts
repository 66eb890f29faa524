/** Finds the injected faults that the user wrote, as opposed to those of a nemesis. */
import type { AppliedFault } from "../../faults/injector.ts";
import type { Fault } from "../../faults/plan.ts";
import { groupBy } from "../../util/group-by.ts";
import type { TrialResult } from "../result.ts";
import type { StorySources } from "./subject.ts";

/**
 * Returns what was injected for each written fault. A procedure or a repeated trigger injects several.
 * A replay has only the recorded plan, in which the kind and the time tell them apart.
 */
export function writtenFaults(
  fired: readonly AppliedFault[],
  { scenario, phases }: TrialResult,
  { injector }: StorySources,
): AppliedFault[][] {
  if ((scenario.steps ?? scenario.quorumSteps) !== undefined && scenario.nemesis === undefined)
    return fired.map((applied) => [applied]);
  const loadStart = phases[0]?.to ?? 0;
  const isOwn = (applied: AppliedFault, own: Fault): boolean =>
    injector.progressOf(own)?.applied.includes(applied) ??
    (own.kind === applied.kind && loadStart + own.at === applied.at);
  const lists = scenario.faults.map((own) => fired.filter((applied) => isOwn(applied, own)));
  if (scenario.nemesis === undefined && lists.length > 0) {
    const known = new Set(lists.flat());
    const others = groupBy(
      fired.filter((applied) => !known.has(applied)),
      ({ kind }) => kind,
    );
    lists.push(...others.values());
  }
  return lists.filter(({ length }) => length > 0);
}
