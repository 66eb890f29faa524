/** Measures each rolling restart, plan of moves and chain of waits of a trial. */
import type { AppliedFault } from "../../faults/injector.ts";
import { effectsOf, type Fault, KINDS } from "../../faults/plan.ts";
import { waitNamed, waitOf } from "../../faults/waits.ts";
import { stopsGracefully } from "../../observe/declared-effects.ts";
import { brokerName } from "../../observe/state/roles.ts";
import type { Micros } from "../../sim/index.ts";
import { sum } from "../../util/numbers.ts";
import type { Assembly } from "../assembly.ts";
import { isOfMove, partitionOfMove } from "../outcome/actions/action-log.ts";
import type { ProcedureTime } from "../outcome/actions/action-result.ts";
import {
  type ActionPart,
  describeParts,
  partsByEntry,
  plansAmong,
} from "../outcome/actions/action-results.ts";
import type { AtEndOfLoad } from "../progress/plan-progress.ts";

/** An entry of `faults` or `admin`, or one step of it. Its times are Infinity until it gets there. */
interface Step {
  readonly from: Micros;
  readonly to: Micros;
  /** True for the replicas that it waits for. */
  readonly awaits: (partition: string, broker: string) => boolean;
}

const NOT_BEGUN: Step = { from: Infinity, to: Infinity, awaits: () => false };

export function procedureTimes(parts: Assembly): ProcedureTime[] {
  const { atEnd } = parts.progress;
  if (atEnd.at === Infinity) return [];
  return [...ofFaults(parts, atEnd), ...ofActions(parts, atEnd)].sort((a, b) => a.from - b.from);
}

function ofFaults(parts: Assembly, load: AtEndOfLoad): ProcedureTime[] {
  const { faults } = parts.scenario;
  if (!faults.some((fault) => isSeries(fault) || waitOf(fault)?.followsPrevious)) return [];
  const steps = injectedFor(parts).map(({ applied, isComplete }) => [
    ...applied.map((fault) => stepOfFault(fault, parts)),
    ...(isComplete && applied.length > 0 ? [] : [NOT_BEGUN]),
  ]);
  const nameOf = ({ kind, target }: Fault): string => `"${kind} ${target}"`;
  const restarts = faults.flatMap((fault, i) =>
    isSeries(fault) ? timeOf("restart", nameOf(fault), steps[i] as Step[], load) : [],
  );
  const chains = chainsIn(faults.map((fault) => waitOf(fault)?.followsPrevious)).flatMap(
    (chain) => {
      const name = `the chain of ${chain.length} faults from ${nameOf(faults[chain[0]] as Fault)}`;
      return timeOf(
        "chain",
        name,
        chain.map((i) => joined(steps[i] as Step[])),
        load,
      );
    },
  );
  return [...restarts, ...chains];
}

function ofActions({ scenario, watch, procedures }: Assembly, load: AtEndOfLoad): ProcedureTime[] {
  const byEntry = partsByEntry(watch.actions, procedures.operations);
  const plans = plansAmong(byEntry.filter((part) => part !== undefined));
  const moves = plans
    .filter((plan) => plan.some(({ course }) => course !== null && course.ending !== "failed"))
    .flatMap((plan) => timeOf("moves", `"${describeParts(plan)}"`, plan.map(stepOfAction), load));
  const follows = scenario.admin.map(({ when }) => waitNamed(when)?.followsPrevious);
  const chains = chainsIn(follows).flatMap((chain) => {
    // An entry waits for the whole plan of the move above it.
    const own = chain.map((i) => plans.find((plan) => plan.includes(byEntry[i] as ActionPart)));
    if (own[0] === undefined) return [];
    const name = `the chain of ${chain.length} actions from "${describeParts(own[0])}"`;
    const steps = own.map((plan) => (plan ? joined(plan.map(stepOfAction)) : NOT_BEGUN));
    return timeOf("chain", name, steps, load);
  });
  return [...moves, ...chains];
}

function isSeries({ kind }: Fault): boolean {
  return KINDS[kind].pauseAfterStep !== undefined;
}

/** Returns the positions of each chain's entries. */
function chainsIn(follows: readonly (boolean | undefined)[]): [number, ...number[]][] {
  const chains: [number, ...number[]][] = [];
  for (const [i, isLinked] of follows.entries()) {
    if (isLinked && i > 0) chains.at(-1)?.push(i);
    else chains.push([i]);
  }
  return chains.filter(({ length }) => length > 1);
}

interface Injected {
  readonly applied: readonly AppliedFault[];
  /** False if a step is still to come. */
  readonly isComplete: boolean;
}

/** By entry of `faults`. A replay has only the recorded faults, which their kinds and times tell apart. */
function injectedFor({ scenario, injector, options, phases, progress }: Assembly): Injected[] {
  const loadFrom = phases[0]?.to ?? 0;
  const unclaimed = new Set(injector.applied.filter(({ targets }) => targets.length > 0));
  return scenario.faults.map((entry) => {
    if (options.plan == null) {
      const { applied = [], rest, lastDue = 0 } = injector.progressOf(entry) ?? {};
      return { applied, isComplete: rest === undefined && lastDue <= progress.atEnd.at };
    }
    const isStep = (fault: Fault): boolean =>
      fault.at >= loadFrom + entry.at &&
      (fault.duration === entry.duration || entry.duration === null) &&
      (fault.kind === entry.kind || (isSeries(entry) && stopsGracefully(effectsOf(fault))));
    const applied: AppliedFault[] = [];
    for (const one of [...unclaimed].filter(({ fault }) => isStep(fault))) {
      const isRepeat = applied.some(({ targets }) => targets[0] === one.targets[0]);
      if (isRepeat || (!isSeries(entry) && one.at > (applied[0]?.at ?? one.at))) break;
      applied.push(one);
      unclaimed.delete(one);
    }
    const isLeft = injector.scheduled.some(
      ({ fault, rest }) => isStep(fault) && (rest !== undefined || fault.at > progress.atEnd.at),
    );
    return { applied, isComplete: !isSeries(entry) || !isLeft };
  });
}

function stepOfFault({ at, end, targets }: AppliedFault, { resyncs }: Assembly): Step {
  const to = end ?? Infinity;
  return {
    from: at,
    to: Math.max(to, ...targets.map((node) => resyncs.inSyncAfter(node, to))),
    awaits: (_, broker) => targets.includes(broker),
  };
}

function stepOfAction({ from, to, request }: ActionPart): Step {
  const moved = isOfMove(request) ? partitionOfMove(request.operation) : null;
  return { from, to, awaits: (partition) => partition === moved };
}

function joined(steps: readonly Step[]): Step {
  return {
    from: steps.reduce((first, { from }) => Math.min(first, from), Infinity),
    to: steps.reduce((last, { to }) => Math.max(last, to), 0),
    awaits: (partition, broker) => steps.some(({ awaits }) => awaits(partition, broker)),
  };
}

function timeOf(
  kind: ProcedureTime["kind"],
  description: string,
  steps: readonly Step[],
  { at: end, copies, endless, lost }: AtEndOfLoad,
): ProcedureTime[] {
  const { from, to } = joined(steps);
  if (from > end) return [];
  const open = steps.filter((step) => step.to > end);
  const { awaits } = joined(open);
  const own = copies.filter(({ partition, broker }) => awaits(partition, brokerName(broker)));
  const [copied, left] = [sum(own.map((copy) => copy.copied)), sum(own.map((copy) => copy.left))];
  const { partitions = [], brokers = [] } = endless?.isShown ? endless.copy : {};
  const isEndless = own.some(
    ({ partition, broker }) =>
      lost.includes(broker) ||
      (partitions.includes(partition) && brokers.includes(brokerName(broker))),
  );
  const unfinished = isEndless ? "endless" : "unfinished";
  return [
    {
      kind,
      description,
      from,
      time: Math.min(to, end) - from,
      state: open.length === 0 ? "ended" : unfinished,
      steps: steps.length - open.length,
      ...(left > 0 && { progress: { copied, left } }),
    },
  ];
}
