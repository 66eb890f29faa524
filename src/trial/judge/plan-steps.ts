/** Lists when the user's faults and actions began, and whether they had waited for the cluster. */
import { type Fault, KINDS } from "../../faults/plan.ts";
import { waitNamed, waitOf } from "../../faults/waits.ts";
import type { Span } from "../../observe/spans.ts";
import { plannedActions } from "../../scenario/written-input.ts";
import { describeOperation } from "../../workloads/admin.ts";
import { isMove } from "../../workloads/plans.ts";
import type { Assembly } from "../assembly.ts";
import type { PlanStep } from "../outcome/health/modest-pace.ts";
import { areWritten, writtenFaultsOf } from "./client-work.ts";

export function planSteps(parts: Assembly, load: Span): PlanStep[] {
  return [...faultSteps(parts, load), ...actionSteps(parts, load)];
}

function faultSteps(parts: Assembly, load: Span): PlanStep[] {
  const { injector, options, scenario } = parts;
  const waits = (fault: Fault): boolean => waitOf(fault)?.needsSync === true;
  // A recorded plan has only the times at which the waits ended.
  const isRecordedWait = ({ kind, at, duration }: Fault): boolean =>
    options.plan != null &&
    !scenario.faults.some((entry) => entry.when === undefined && load.from + entry.at === at) &&
    scenario.faults.some(
      (entry) =>
        waits(entry) &&
        load.from + entry.at <= at &&
        (entry.kind === kind
          ? entry.duration === duration
          : KINDS[entry.kind].pauseAfterStep !== undefined),
    );
  return writtenFaultsOf(parts).flatMap((entry) =>
    (injector.progressOf(entry)?.applied ?? []).map(({ at, kind, targets }) => ({
      at,
      description: `"${kind} ${targets.join(", ")}"`,
      hasWaited: waits(entry) || isRecordedWait(entry),
    })),
  );
}

function actionSteps(parts: Assembly, load: Span): PlanStep[] {
  if (!areWritten(parts)) return [];
  const { options, scenario } = parts;
  const { operations } = parts.procedures;
  const indexes =
    options.plan == null
      ? plannedActions(options.scenario).map(({ index }) => index)
      : [...scenario.admin.keys()];
  return indexes.flatMap((index) => {
    const [previous, operation] = [operations[index - 1], operations[index]];
    if (!operation || load.from + operation.at > load.to) return [];
    const wait = waitNamed(scenario.admin[index]?.when);
    const followsMove = wait?.followsPrevious === true && previous != null && isMove(previous);
    return {
      at: load.from + operation.at,
      description: `"${describeOperation(operation)}"`,
      hasWaited: wait?.needsSync === true || followsMove,
    };
  });
}
