/** Notes a partition's state after each of a trial's `steps`. */

import { ClusterHistory } from "../../cluster/driver/cluster-history.ts";
import { effectsOf } from "../../faults/plan.ts";
import type { ClusterView } from "../../observe/state/cluster-view.ts";
import { brokersOfSteps, STEP_PRODUCERS } from "../../scenario/steps/steps.ts";
import type { World } from "../../sim/index.ts";
import type { TrialParts } from "../extension.ts";

export interface ReplicaPicture {
  readonly broker: number;
  /** A broker that is shutting down counts as down. */
  readonly isUp: boolean;
  /** Null unless the broker believes that it leads. */
  readonly leadership: { readonly leaderEpoch: number; readonly isr: readonly number[] } | null;
  readonly highWatermark: number;
  /** The names of its records, from `a` on. */
  readonly log: readonly string[];
}

/** A partition's state after a step. */
export interface Picture {
  /** The controller's leader, or -1. */
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly isr: readonly number[];
  /** In their initial order of preference. The first reassignment adds a broker. */
  readonly replicas: readonly ReplicaPicture[];
}

export function leaderLogIn({ leader, replicas }: Picture): readonly string[] {
  return replicas.find(({ broker }) => broker === leader)?.log ?? [];
}

export function nameOfRecord(record: number): string {
  return String.fromCharCode("a".charCodeAt(0) + record);
}

/** The record that a trial writes after its steps. */
export const LAST_RECORD = "z";

/** The first producer numbers its records from 0, and the second one writes the third record. */
export function nameOfValue(value: string): string {
  const [producer = "", , number] = value.split(":");
  const [first, second] = STEP_PRODUCERS;
  if (producer === first) return nameOfRecord(Number(number));
  return producer === second ? nameOfRecord(2) : LAST_RECORD;
}

/** The parts of a trial from which a partition's state is read. */
export interface WatchedTrial extends Pick<TrialParts, "scenario" | "injector" | "recorder"> {
  readonly world: World;
  readonly view: ClusterView;
}

/** Call it before the trial starts. `onStep` gets the index -1 after the setup. */
export function watchSteps(
  trial: WatchedTrial,
  onStep: (index: number, picture: Picture) => void,
): void {
  const { world, view, scenario, injector } = trial;
  const history = new ClusterHistory(world, view);
  const { name: topic = "", replicas: [initial = []] = [] } = scenario.topics[0] ?? {};
  // A broker that has lost its disk loads no log again if a reassignment has removed its replica.
  const wiped = new Set<string>();
  world.observers.on("LogLoaded", (loaded) => {
    if (loaded.topic === topic) wiped.delete(`b${loaded.broker}`);
  });
  const pictureOfReplica = (broker: number): ReplicaPicture => {
    const id = { topic, partition: 0, broker };
    const { role, leaderEpoch, isr, highWatermark } = history.replica(id);
    const isWiped = wiped.has(`b${broker}`);
    return {
      broker,
      isUp: !injector.inForce.some(
        ({ fault, targets }) => effectsOf(fault).node?.stopsAs && targets.includes(`b${broker}`),
      ),
      leadership: role === "leader" ? { leaderEpoch, isr } : null,
      highWatermark: isWiped ? 0 : highWatermark,
      log: isWiped ? [] : history.records(id).map(({ value }) => nameOfValue(String(value))),
    };
  };
  world.observers.onStep("StepTaken", ({ index }) => {
    for (const { fault, targets } of injector.inForce) {
      if (effectsOf(fault).disk?.loses === "everything")
        for (const target of targets) wiped.add(target);
    }
    const { leader = -1, leaderEpoch = -1, isr = [] } = view.partition(topic, 0).state ?? {};
    const brokers = brokersOfSteps(initial, scenario.steps?.slice(0, index + 1));
    onStep(index, { leader, leaderEpoch, isr, replicas: brokers.map(pictureOfReplica) });
  });
}
