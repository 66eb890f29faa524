/** Finds the requirements that the input alone shows to be untestable. */
import { formatFault } from "../../faults/written.ts";
import { type UntestedRequirement, untested } from "../../scenario/requirement.ts";
import type { ResolvedScenario } from "../../scenario/scenario.ts";
import { adminOperations } from "../../scenario/validation/admin-operations.ts";
import {
  isOpenEnded,
  isPacedBySteps,
  longerLoad,
  type Written,
  writtenActions,
  writtenFaults,
} from "../../scenario/written-input.ts";
import { formatDuration, type Micros, parseDuration } from "../../sim/index.ts";
import { describeOperation } from "../../workloads/admin.ts";
import { untestedAmong } from "./conditions.ts";
import { missingClients } from "./missing-clients.ts";

const OF_CLIENTS = /^(producers|consumers|streams|transfers|topics|focus|situation|cell)\b/;
const CHOICE_OF_CLIENTS = /^\w+(\[\d+\])?(\.(count|name|topics?|group))?$/;

/** Leaves out what the seed decides, because another seed may test it. */
export function whyUntestable(
  failOn: readonly string[],
  resolved: ResolvedScenario,
): UntestedRequirement[] {
  const { scenario, drawn } = resolved;
  const isChosen = drawn.some(({ path }) => OF_CLIENTS.test(path) && CHOICE_OF_CLIENTS.test(path));
  const conditions = isChosen ? [] : untestedAmong(failOn, (one) => missingClients(one, scenario));
  return [...dueTooLate(resolved), ...conditions];
}

function dueTooLate(resolved: ResolvedScenario): UntestedRequirement[] {
  const { scenario, drawn } = resolved;
  if (isPacedBySteps(scenario) || isOpenEnded(resolved)) return [];
  const load = parseDuration(scenario.duration) as Micros;
  const isFixed = ({ needed }: Written<unknown>): boolean =>
    !drawn.some(({ path }) => path === "duration" || path.startsWith(needed.name));
  const late = ({ needed }: Written<unknown>, what: string, until: Micros): UntestedRequirement =>
    untested(needed, {
      reason: `${what} would never happen, because the load ends after ${formatDuration(load)}`,
      remedy: longerLoad(resolved, until),
    });
  const healsAt = load + (parseDuration(scenario.healAfter ?? "0s") as Micros);
  const faults = writtenFaults(resolved)
    .filter(isFixed)
    .flatMap((fault) => {
      const { at, when, duration } = fault.entry;
      const due = at + (when?.after ?? 0);
      return due < healsAt ? [] : late(fault, formatFault(fault.entry), due + (duration ?? 0));
    });
  const actions = writtenActions(resolved)
    .filter(isFixed)
    .flatMap((action) => {
      const operation = adminOperations([action.entry]).find(({ at }) => at > load);
      return operation ? late(action, `"${describeOperation(operation)}"`, operation.at) : [];
    });
  return [...faults, ...actions];
}
