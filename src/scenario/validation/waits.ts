/** Finds the faults and actions that wait, and those whose wait could never end. */
import { type Fault, KINDS } from "../../faults/plan.ts";
import { IN_SYNC, MIN_ISR, type Wait, waitNamed, waitOf } from "../../faults/waits.ts";
import type { ParsedScenario } from "../schema/scenario-schema.ts";
import type { Complaint } from "../schema/schema-message.ts";

export function hasWaits({ faults, admin }: Pick<ParsedScenario, "faults" | "admin">): boolean {
  return faults.some((fault) => waitOf(fault)) || admin.some(({ when }) => when !== undefined);
}

export function waitComplaints(scenario: ParsedScenario): Complaint[] {
  const { faults, admin, steps, quorumSteps, rollout } = scenario;
  const pacing = (steps && "steps") ?? (quorumSteps && "quorumSteps") ?? (rollout && "rollout");
  const complain = (list: string, i: number, wait: Wait | null, previous?: Fault): Complaint[] => {
    if (wait === null) return [];
    const message = pacing
      ? `a scenario with ${pacing} cannot have this wait: expected a time in "at" instead`
      : wait.followsPrevious && whyEndless(list, i, previous);
    return message ? [{ path: [list, i, "when"], message }] : [];
  };
  return [
    ...faults.flatMap((fault, i) => complain("faults", i, waitOf(fault), faults[i - 1])),
    ...faults.flatMap(misplacedMinIsr),
    ...admin.flatMap(({ when }, i) => complain("admin", i, waitNamed(when))),
  ];
}

function misplacedMinIsr(fault: Fault, i: number): Complaint[] {
  if (!waitOf(fault)?.allowsLag || KINDS[fault.kind].pauseAfterStep !== undefined) return [];
  const message = `only a rolling-restart can wait for "${MIN_ISR}": expected "${IN_SYNC}" for ${fault.kind}`;
  return [{ path: ["faults", i, "when"], message }];
}

function whyEndless(list: string, index: number, previous: Fault | undefined): string | null {
  if (index === 0) return `expected an entry above this one in ${list}, but this is the first`;
  if (previous === undefined) return null;
  if (previous.isPermanent)
    return `the ${previous.kind} above it lasts for ever: expected a time in "at" instead`;
  if (previous.duration === null && !KINDS[previous.kind].untilExpired)
    return `the ${previous.kind} above it lasts until the load ends: expected that to have a "for"`;
  return (previous.when?.repeat ?? 1) > 1
    ? `the ${previous.kind} above it may fire again at any time: expected that to have no "repeat"`
    : null;
}
