/** Decides whether each fault and operator's action that the user wrote took place. */

import type { Progress } from "../../faults/injector.ts";
import type { Fault } from "../../faults/plan.ts";
import { namesIn, parseTarget } from "../../faults/targets.ts";
import { formatFault } from "../../faults/written.ts";
import { met, type Requirement, untested } from "../../scenario/requirement.ts";
import type { ResolvedScenario } from "../../scenario/scenario.ts";
import {
  longerLoad,
  type Written,
  wholePlan,
  writtenActions,
  writtenFaults,
} from "../../scenario/written-input.ts";
import { type Micros, parseDuration } from "../../sim/index.ts";
import { OPERATOR } from "../../workloads/admin.ts";
import type { Assembly } from "../assembly.ts";
import { unsettledCopy } from "./endless-copy.ts";
import { rejectedActions } from "./rejected-actions.ts";
import { cutShort } from "./unfinished-procedures.ts";

interface Missed {
  readonly reason: string;
  readonly remedy: string;
}

const IDLE_NEMESIS = untested(
  { kind: "fault", name: "nemesis" },
  {
    reason: "the nemesis injected no fault, because each would have exceeded its maxDown",
    remedy: "Raise nemesis.maxDown, or let the faults that you wrote end sooner",
    isOnceEnough: true,
  },
);

/** A replay's plan takes the place of the written input, and a trial that ended early has its own reason. */
export function faultsAndActions(parts: Assembly): Requirement[] {
  const { options, phases, injector, operator, procedures } = parts;
  const healedAt = phases.find(({ name }) => name === "heal")?.from;
  if (healedAt === undefined) return [];
  const { scenario: resolved } = options;
  const loadFrom = phases[0]?.to ?? 0;
  const unfinished = cutShort(procedures, resolved, loadFrom);
  if (options.plan != null) return unfinished;
  const faults = writtenFaults(resolved).flatMap((fault) => {
    const progress = injector.progressOf(fault.entry);
    // A procedure that did not finish has its own reason.
    if (progress === undefined || progress.rest !== undefined) return [];
    const endsAt = healedAt + (parseDuration(resolved.scenario.healAfter ?? "0s") as Micros);
    return requirementOf(fault, whyMissed(fault, progress, resolved, loadFrom, endsAt));
  });
  const interruptions = writtenFaults(resolved)
    .flatMap(({ entry }) => injector.progressOf(entry)?.applied ?? [])
    .filter(({ targets }) => targets.includes(OPERATOR));
  // A fault that cuts the operator off during its request asks for an action without an answer.
  const unanswered = operator
    .unanswered(resolved.scenario.admin)
    .filter(
      ({ kind, action }) =>
        kind !== "unanswered" ||
        !interruptions.some(
          ({ at }) => action && at > action.at && at < (action.endedAt ?? Infinity),
        ),
    );
  const rejected = rejectedActions(parts);
  const actions = writtenActions(resolved).flatMap((action) => {
    if ((procedures.actions.get(action.index)?.state ?? "complete") !== "complete") return [];
    const problem = unanswered.find(({ index }) => index === action.index);
    const rejection = action.entry.mayFail ? undefined : rejected.get(action.index);
    if (problem === undefined) {
      const remedy = `Correct the action or its time, or give it mayFail: true (${action.place})`;
      return requirementOf(action, rejection === undefined ? null : { reason: rejection, remedy });
    }
    const remedies = {
      late: longerLoad(resolved, problem.operation.at),
      unanswered: `Move the action to a time at which the cluster can answer it (${action.place})`,
      "needs-restart": `Add a fault that restarts the broker after the action (${action.place})`,
    };
    return requirementOf(action, { reason: problem.sentence, remedy: remedies[problem.kind] });
  });
  return [
    ...faults,
    ...pickedFaults(resolved, injector, healedAt - loadFrom),
    ...(injector.isHeldBackByLimit ? [IDLE_NEMESIS] : []),
    ...actions,
    ...unfinished,
    ...unsettledCopy(parts),
  ];
}

/** A fault that the seed picks from the user's list may miss, but must at least be due during the load. */
function pickedFaults(
  resolved: ResolvedScenario,
  injector: Assembly["injector"],
  load: Micros,
): Requirement[] {
  const { scenario, written, isShipped } = resolved;
  if (isShipped) return [];
  return scenario.faults.flatMap((fault, i) => {
    if (written?.faults[i] !== null || fault.target === "none") return [];
    const needed = { kind: "fault", name: `faults[${i}]` } as const;
    if (fault.at < load || injector.progressOf(fault)?.applied.length) return met(needed);
    return untested(needed, {
      reason: `${formatFault(fault)} never fired: the load had already ended`,
      remedy: longerLoad(resolved, fault.at + (fault.duration ?? 0)),
      isOnceEnough: true,
    });
  });
}

function requirementOf({ needed }: Written<unknown>, missed: Missed | null): Requirement {
  return missed === null ? met(needed) : untested(needed, { ...missed, isOnceEnough: true });
}

function whyMissed(
  { entry: fault, place }: Written<Fault>,
  { stage, effects, omission, applied, lastDue = 0 }: Readonly<Progress>,
  resolved: ResolvedScenario,
  loadFrom: Micros,
  endsAt: Micros,
): Missed | null {
  const missed = (what: string, remedy: string): Missed => ({
    reason: `${formatFault(fault)} ${what}`,
    remedy,
  });
  const change = (what: string): string => `${what} (${place})`;
  const needed = lastDue - loadFrom + (fault.duration ?? 0);
  if (stage === "waiting")
    return missed(
      "never fired: its trigger never occurred",
      change("Replace its when with a time"),
    );
  if (stage === "unmatched")
    return missed("never fired: its target matched no node", change("Name its nodes"));
  // A fault that is healed at the moment at which it begins has not happened.
  if (applied.every(({ at }) => at >= endsAt))
    return missed("never fired: the load had already ended", longerLoad(resolved, needed));
  if (omission !== undefined) {
    const remedy =
      lastDue > endsAt ? wholePlan(resolved, needed) : change("Ask only for nodes that exist");
    return missed(`took effect only in part: ${omission}`, remedy);
  }
  const failures = effects.flatMap(({ whyIdle, shortfall, targets }) => {
    const found = shortfall?.();
    const idle = whyIdle?.() ?? null;
    if (found && !found.hasBegun) return { ...found, targets };
    return idle === null ? [] : { degree: "idle", reason: idle, targets };
  });
  // A group such as `all` stands for those of its nodes that the fault can affect.
  const named = namesIn(parseTarget(fault.target));
  const isTotal = failures.length === effects.length;
  const hasAlwaysFailed = (node: string): boolean =>
    failures.filter(({ targets }) => targets.includes(node)).length ===
    effects.filter(({ targets }) => targets.includes(node)).length;
  const failure = failures.find(({ degree, targets }) =>
    targets.some(
      (node) => hasAlwaysFailed(node) && (isTotal || degree === "idle" || named.includes(node)),
    ),
  );
  if (failure === undefined) return null;
  const { degree, reason } = failure;
  const none = degree === "idle" ? "never fired" : "had no effect";
  const outcome = isTotal && degree !== "partial" ? none : "took effect only in part";
  const remedy =
    degree === "idle" || degree === "missed"
      ? "Move the fault to a time and a target at which it has something to act on"
      : "Change the fault so that it applies to each of its targets";
  return missed(`${outcome}: ${reason}`, change(remedy));
}
