/**
 * A snapshot of a trial at one moment: leaders, ISRs, the controller, active faults and in-flight
 * messages. The trial is rerun up to that time and inspected.
 */
import type { Fault } from "../../faults/plan.ts";
import { brokerName } from "../../observe/state/roles.ts";
import { onDiskWiped } from "../../observe/wipes.ts";
import type { Micros, SimNode, World } from "../../sim/index.ts";
import { EventKind } from "../../sim/kernel.ts";
import { outagesAt } from "../../trial/outcome/outages/outages.ts";
import type { Outage } from "../../trial/outcome/outcome.ts";
import type { TrialPhase } from "../../trial/result.ts";
import { Trial, type TrialOptions } from "../../trial/trial.ts";
import { type InFlight, InFlightWatch } from "./in-flight.ts";

export interface ReplicaMoment {
  readonly broker: string;
  /** The replica's own view of its role. `none` after a restart, until the controller assigns one. */
  readonly role: "leader" | "follower" | "none";
  readonly leaderEpoch: number;
  readonly logEndOffset: number;
  readonly highWatermark: number;
  readonly inSync: boolean;
}

export interface PartitionMoment {
  readonly topic: string;
  readonly partition: number;
  /** The elected leader, or null if there is none. */
  readonly leader: string | null;
  readonly isr: readonly string[];
  /** In assignment order. */
  readonly replicas: readonly ReplicaMoment[];
}

export interface NodeMoment {
  readonly name: string;
  readonly state: "running" | "down" | "no power" | "paused";
}

export interface Moment {
  readonly at: Micros;
  readonly phase: TrialPhase["name"] | "after the end";
  readonly controller: string | null;
  readonly zooKeeperLeader: string | null;
  readonly nodes: readonly NodeMoment[];
  readonly faults: readonly { readonly fault: Fault; readonly since: Micros }[];
  readonly partitions: readonly PartitionMoment[];
  readonly inFlight: readonly InFlight[];
  /** Clients that could not write or read at this moment, each with its cause. */
  readonly unavailable: readonly Outage[];
}

/**
 * Returns the state just after the last event at or before `at`. The trial then runs to completion,
 * because outages are only known in hindsight.
 */
export function momentOf(options: TrialOptions, at: Micros): Moment {
  const found: { seen?: Seen; watch?: Watch } = {};
  const trial = new Trial({
    ...options,
    onWorld(current) {
      options.onWorld?.(current);
      const { world } = current;
      const watch = new Watch(current);
      found.watch = watch;
      world.afterEvent = () => {
        if (world.nextTime() <= at) return;
        if (world.now > at) return;
        world.afterEvent = null;
        found.seen = watch.moment(at, false);
      };
    },
  });
  const { outcome } = trial.run();
  // If `at` is past the end, count waiting times only up to the end.
  const seen = found.seen ?? (found.watch as Watch).moment(Math.min(at, trial.world.now), true);
  return { ...seen, unavailable: outagesAt(outcome, at) };
}

type Seen = Omit<Moment, "unavailable">;

const EMPTY_LOG = { logEndOffset: 0, highWatermark: 0 } as const;

const PHASES = ["boot", "chaos", "heal", "converge", "final reads"] as const;

class Watch {
  readonly #trial: Trial;
  readonly #world: World;
  readonly #inFlight: InFlightWatch;
  /** By node, the incarnation that was last elected as the controller. */
  readonly #elected = new Map<number, number>();
  /** For each broker whose disk was wiped, the partitions that have had a log there since. */
  readonly #logsSinceWipe = new Map<string, Set<string>>();

  constructor(trial: Trial) {
    this.#trial = trial;
    this.#world = trial.world;
    this.#inFlight = new InFlightWatch(trial.world, EventKind.Deliver);
    trial.world.observers.on("ControllerElected", (_, node) => {
      this.#elected.set(node, trial.world.node(node).incarnation);
    });
    const nameOf = (node: number): string => trial.world.node(node).name;
    onDiskWiped(trial.world.observers, (node) => this.#logsSinceWipe.set(nameOf(node), new Set()));
    for (const kind of ["LogLoaded", "LogAppended"] as const) {
      trial.world.observers.on(kind, ({ topic, partition }, node) => {
        this.#logsSinceWipe.get(nameOf(node))?.add(`${topic}-${partition}`);
      });
    }
  }

  /** A node that has restarted since its election is no controller, although none has replaced it yet. */
  #controller(): string | null {
    const node = this.#trial.roles.controller();
    if (node === null) return null;
    const hasRestarted = node.incarnation > (this.#elected.get(node.id) ?? Infinity);
    return node.running && hasRestarted ? null : node.name;
  }

  moment(at: Micros, ended: boolean): Seen {
    const { roles, phases, injector } = this.#trial;
    const world = this.#world;
    return {
      at,
      phase: ended ? "after the end" : (PHASES[phases.length] ?? "final reads"),
      controller: this.#controller(),
      zooKeeperLeader: roles.zooKeeperLeader()?.name ?? null,
      nodes: world.nodes.filter(({ incarnation }) => incarnation > 0).map(nodeMoment),
      faults: injector.inForce.map(({ fault, at: since }) => ({ fault, since })),
      partitions: roles
        .partitions()
        .map(({ topic, partition }) => this.#partition(topic, partition)),
      inFlight: this.#inFlight.now(),
    };
  }

  #partition(topic: string, partition: number): PartitionMoment {
    const { roles, view } = this.#trial;
    const own = view.partition(topic, partition);
    const isr = roles.isr(topic, partition).map(({ name }) => name);
    return {
      topic,
      partition,
      leader: roles.leader(topic, partition)?.name ?? null,
      isr,
      replicas: (own.assignment?.replicas ?? []).map((id) => {
        const { role, leaderEpoch } = own.replica(id);
        const broker = brokerName(id);
        const hasLog = this.#logsSinceWipe.get(broker)?.has(`${topic}-${partition}`) ?? true;
        const { logEndOffset, highWatermark } = hasLog ? own.replica(id) : EMPTY_LOG;
        const inSync = isr.includes(broker);
        return { broker, inSync, role, leaderEpoch, logEndOffset, highWatermark };
      }),
    };
  }
}

function nodeMoment(node: SimNode): NodeMoment {
  const { name } = node;
  if (!node.powered) return { name, state: "no power" };
  if (!node.running) return { name, state: "down" };
  return { name, state: node.paused ? "paused" : "running" };
}
