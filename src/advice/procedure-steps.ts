/** Finds the faults and actions of a trial that an operator takes by a timetable, without waiting. */

import type { Disturbance } from "../analysis/twins/disturbances.ts";
import { isReplicaInSync, whyNotInSync } from "../cluster/in-sync.ts";
import type { Progress } from "../faults/injector.ts";
import { effectsOf, type Fault, KINDS } from "../faults/plan.ts";
import type { PartitionView } from "../observe/state/partition-view.ts";
import { brokerName } from "../observe/state/roles.ts";
import { isPacedBySteps, writtenActions, writtenFaults } from "../scenario/written-input.ts";
import { type Micros, parseDuration } from "../sim/index.ts";
import type { Trial } from "../trial/trial.ts";

export interface ProcedureStep {
  readonly list: "faults" | "admin";
  /** Its position in that list, as the user wrote it. */
  readonly index: number;
  /** Its position among the trial's disturbances. */
  readonly disturbance: number;
  /** From the start of the load. */
  readonly at: Micros;
  /** How long its restarts take in all, or null if a server stays down. It is 0 for an action. */
  readonly length: Micros | null;
  /** More than one for a series such as `rolling-restart`. */
  readonly parts: number;
  /** True if it began before the cluster had recovered from what came before. */
  readonly isHasty: boolean;
}

/** Returns a set that grows by each time at which a server goes down while the others are not in sync. */
export function watchHastyStops({
  world,
  view,
}: Pick<Trial, "world" | "view">): ReadonlySet<Micros> {
  const times = new Set<Micros>();
  world.observers.on("NodeStopping", (_, node, at) => {
    const others = world.nodes.filter(({ id }) => id !== node);
    if (whyNotInSync(others, view) !== null) times.add(at);
  });
  // By the time of a crash's observation, the server's own replicas are out of sync.
  for (const kind of ["NodeKilled", "NodePoweredOff"] as const) {
    world.observers.on(kind, (_, node, at) => {
      const { name } = world.node(node);
      const lags = (partition: PartitionView): boolean =>
        (partition.assignment?.replicas ?? []).some(
          (id) => brokerName(id) !== name && !isReplicaInSync(partition, id),
        );
      if ([...view.topics.values()].flat().some(lags)) times.add(at);
    });
  }
  return times;
}

/** Returns the steps in time order, or none if waiting would not have delayed any of them. */
export function procedureStepsOf(
  trial: Trial,
  disturbances: readonly Disturbance[],
  hastyStops: ReadonlySet<Micros>,
): ProcedureStep[] {
  const { scenario: resolved } = trial.options;
  const { scenario, written, drawn } = resolved;
  if (isPacedBySteps(scenario)) return [];
  // Only what the user wrote can be changed. A failure file does not say that, but has drawn nothing.
  const own = <Entry>(all: readonly Entry[], known: { entry: Entry; index: number }[]) =>
    written || drawn.length > 0 ? known : all.map((entry, index) => ({ entry, index }));
  const restarts = own(scenario.faults, writtenFaults(resolved)).flatMap(({ entry, index }) => {
    const progress = trial.injector.progressOf(entry);
    const disturbance = disturbances.findIndex(
      ({ origin, faults }) => origin === progress?.fault && faults.length === 1,
    );
    return progress && disturbance >= 0 && isRestart(trial, progress)
      ? { entry, index, disturbance, applied: progress.applied }
      : [];
  });
  const crashes = restarts.filter(({ entry }) => !isGraceful(entry));
  // The crashes in a shrunk failure may be what is left of a nemesis.
  const isRoll = written !== undefined && areInTurn(crashes.flatMap(({ applied }) => applied));
  const faults = restarts
    .filter(({ entry }) => isGraceful(entry) || isRoll)
    .map(({ entry, applied, ...place }): ProcedureStep => {
      const pause = KINDS[entry.kind].pauseAfterStep?.(entry) ?? 0;
      return {
        ...place,
        list: "faults",
        at: entry.at,
        length: entry.duration === null ? null : applied.length * (entry.duration + pause),
        parts: applied.length,
        isHasty: applied.some(({ at }) => hastyStops.has(at)),
      };
    });
  const actions = own(scenario.admin, writtenActions(resolved))
    .filter(
      ({ entry }) => entry.when === undefined && (entry.reassign ?? entry.elect) !== undefined,
    )
    .map(({ entry, index }) => ({
      index,
      disturbance: disturbances.findIndex(({ origin }) => origin === entry),
      at: parseDuration(entry.at) as Micros,
    }));
  const start = Math.min(...[...faults, ...actions].map(({ at }) => at));
  const steps = [
    ...faults,
    ...actions.map(
      (one): ProcedureStep => ({
        ...one,
        list: "admin",
        length: 0,
        parts: 1,
        isHasty: one.at > start,
      }),
    ),
  ];
  return steps.some(({ isHasty }) => isHasty) ? steps.sort((a, b) => a.at - b.at) : [];
}

function isGraceful(fault: Fault): boolean {
  return effectsOf(fault).node?.shutdown === "graceful";
}

/** An operator may also kill a server or replace its disk, but does not cut its power. */
function isRestart({ world }: Trial, { fault, applied }: Readonly<Progress>): boolean {
  const { node, disk } = effectsOf(fault);
  const isPlanned =
    isGraceful(fault) ||
    (node?.keepsDown === true && disk?.loses !== "unsynced" && fault.duration !== null);
  const isOnServers = applied
    .flatMap(({ targets }) => targets)
    .every((name) => /^(broker|controller|zookeeper)$/.test(world.nodeNamed(name)?.group ?? ""));
  return fault.when === undefined && isPlanned && isOnServers;
}

/** Crashes count as a procedure only if they hit several servers, and each is back before the next. */
function areInTurn(crashes: Readonly<Progress>["applied"]): boolean {
  const sorted = crashes.toSorted((a, b) => a.at - b.at);
  return (
    new Set(sorted.map(({ targets }) => targets.join())).size > 1 &&
    sorted.slice(1).every(({ at }, i) => at >= (sorted[i]?.end ?? Infinity))
  );
}
