/** Lists and counts the faults that a sampled trial has injected. */
import type { Fault } from "../../faults/plan.ts";
import { namesIn, parseTarget } from "../../faults/targets.ts";
import type { TrialResult } from "../../trial/result.ts";

/** Their targets are the names of nodes, and their times count from the start of the load. */
export function injectedFaults({ plan, phases }: Pick<TrialResult, "plan" | "phases">): Fault[] {
  const { from = 0, to = 0 } = phases.find(({ name }) => name === "chaos") ?? {};
  return plan.faults
    .filter(({ target, at, when }) => target !== "none" && at <= to && when === undefined)
    .map((fault) => ({ ...fault, at: fault.at - from }));
}

export function nodesOf(target: string): readonly string[] {
  return namesIn(parseTarget(target));
}

/** A fault counts once for each node that it hits. A sample has no operations that restart nodes. */
export function countFaults(faults: readonly Fault[]): number {
  return faults.reduce((sum, { target }) => sum + Math.max(1, nodesOf(target).length), 0);
}

/** Returns the forms of a fault that count as fewer. */
export function narrowerForms(fault: Fault): Fault[] {
  const nodes = nodesOf(fault.target);
  if (nodes.length < 2) return [];
  const subsets =
    nodes.length > 2 ? nodes.map((_, index) => nodes.toSpliced(index, 1).join(", ")) : [];
  const forms: Fault[] = [...nodes, ...subsets].map((target) => ({ ...fault, target }));
  // Cutting two followers off from their leader is the same as cutting the leader off from them.
  if ("peers" in fault && fault.peers !== null && nodesOf(fault.peers).length === 1)
    forms.unshift({ ...fault, target: fault.peers, peers: fault.target });
  return forms;
}
