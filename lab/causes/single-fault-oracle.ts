/** Tests the outages of a trial with one fault or operation against its plan and its raw observations. */
import { causesOf } from "../../src/trial/outcome/outages/outages.ts";
import type { Cause } from "../../src/trial/outcome/outcome.ts";
import { Trial } from "../../src/trial/trial.ts";
import { falseReasons } from "../recount/reasons.ts";
import { resolved } from "../recount/scenarios.ts";
import { Trace } from "../recount/trace.ts";

export interface Graded {
  readonly causes: readonly Cause[];
  readonly outages: number;
  /** The outages that name neither the fault nor the operation, but only a wait such as a rebalance. */
  readonly unattributed: readonly string[];
  readonly problems: readonly string[];
}

export function gradeOutages(text: string, seed: string): Graded {
  const trial = new Trial({ scenario: resolved({ text, seed }), seed, invariants: false });
  const trace = new Trace(trial);
  const result = trial.run();
  const { outages } = result.outcome;
  const targets = trial.injector.applied.flatMap((fault) => fault.targets);
  const isHealthy = (node: string): boolean =>
    !targets.includes(node) && trace.stopped(node).length === 0;
  const idle = result.faultEffects?.filter(({ isIdle }) => isIdle).map(({ index }) => index) ?? [];
  function problemOf({ reason, root, waits = [], to }: Cause): string | null {
    if (reason === "" || reason.startsWith("cause unknown")) return "unknown";
    if (root?.nodes.some(isHealthy)) return "blames a healthy node";
    if (root?.faults?.some(({ at, index }) => at > to || idle.includes(index)))
      return "blames a fault that had done nothing";
    // A healthy follower can be late only because of a fault on its way to the leader or the controller.
    const followers = waits.filter(
      ({ on, description }) => /isr|catch-up/.test(on) && /for b\d/.test(description),
    );
    const isLocal = root?.kind !== "network" && root?.kind !== "quorum";
    const isLast = followers.at(-1) === waits.at(-1);
    return isLocal && isLast && followers.some(({ nodes }) => nodes.some(isHealthy))
      ? "names a healthy follower"
      : null;
  }
  const problems = outages.flatMap(({ client, partition, spans }) =>
    causesOf({ spans }).flatMap((cause) => {
      const { from, to, reason, error } = cause;
      const problem = problemOf(cause);
      return problem === null
        ? []
        : `${client} in ${partition} from ${from} to ${to}: ${problem}: ${reason} (${error})`;
    }),
  );
  return {
    causes: outages.flatMap(causesOf),
    outages: outages.length,
    unattributed: outages
      .filter((outage) => causesOf(outage).every(({ root, operation }) => !root && !operation))
      .map(({ from, to, spans }) => `from ${from} to ${to}: ${spans[0]?.causes[0]?.reason}`),
    problems: [...problems, ...falseReasons({ ...result, groups: [] }, trace)],
  };
}
