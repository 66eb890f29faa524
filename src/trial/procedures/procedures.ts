/**
 * Carries out the faults and actions that wait for the partitions to be in sync, or for the entry above them.
 *
 * The polls happen between the world's events, and are not events themselves. A replay whose plan has the
 * resulting times therefore has the same fingerprint.
 */
import { describeOutOfSync, whyNotInSync } from "../../cluster/in-sync.ts";
import type { Liveness } from "../../cluster/liveness.ts";
import type { FaultInjector } from "../../faults/injector.ts";
import { effectsOf, type Fault } from "../../faults/plan.ts";
import { DEFAULT_PATIENCE, POLL } from "../../faults/waiting.ts";
import { waitNamed, waitOf, withPatience } from "../../faults/waits.ts";
import type { ClusterView } from "../../observe/state/cluster-view.ts";
import type { AdminEntry } from "../../scenario/schema/admin-schema.ts";
import { adminOperations } from "../../scenario/validation/admin-operations.ts";
import { type Input, plannedActions, plannedFaults } from "../../scenario/written-input.ts";
import { type Micros, parseDuration, type World } from "../../sim/index.ts";
import type { AdminOperation } from "../../workloads/admin.ts";
import { Agenda } from "../../workloads/agenda.ts";
import type { Obstacle, Procedure } from "./procedure.ts";
import { restartObstacle } from "./restart-obstacle.ts";
import { type Desk, WaitingAction } from "./waiting-action.ts";
import { WaitingFault } from "./waiting-fault.ts";

/** A procedure that did not finish. */
export interface Unfinished {
  readonly procedure: Procedure;
  /** When it gave up, or when the load ended. */
  readonly at: Micros;
  /** What it was waiting for, and why, as in `for every partition to be in sync: b2 is not running`. */
  readonly waiting: string | null;
}

interface Sources {
  readonly world: World;
  readonly view: ClusterView;
  readonly injector: FaultInjector;
  readonly liveness: Pick<Liveness, "operations">;
}

/** Kept apart from `Trial`, which is public. */
const BY_WORLD = new WeakMap<World, Procedures>();

export function proceduresIn(world: World): Procedures | undefined {
  return BY_WORLD.get(world);
}

export class Procedures {
  /** Null if no action waits. */
  readonly agenda: Agenda | null;
  readonly faults: WaitingFault[] = [];
  /** By the position of the entry in `admin`. */
  readonly actions: Map<number, WaitingAction> = new Map();
  /** The procedures that gave up, and after the load also those that were still running. */
  readonly unfinished: Unfinished[] = [];
  readonly #sources: Sources;
  readonly #entries: readonly AdminEntry[];
  readonly #operations: readonly AdminOperation[];
  readonly #released: AdminOperation[] = [];
  #running: Procedure[] = [];
  /** The procedures that the user wrote. */
  readonly #written = new Set<Procedure>();
  /** Those of them that have no written `patience`. */
  readonly #patient = new Set<Procedure>();
  /** The `patience` that a rerun needs, for those that have waited for longer than the default. */
  readonly patiences: Map<Procedure, Micros> = new Map();
  #pollAt: Micros = 0;
  /** All procedures of one poll see the same cluster. It is undefined until one of them has looked. */
  #obstacle: Obstacle | null | undefined;

  constructor(sources: Sources, admin: readonly AdminEntry[]) {
    this.#sources = sources;
    this.#entries = admin.some(({ when }) => when !== undefined) ? admin : [];
    this.#operations = admin.flatMap((entry) => adminOperations([entry]));
    const timed = this.#operations.filter((_, i) => admin[i]?.when === undefined);
    this.agenda = this.#entries.length > 0 ? new Agenda(timed) : null;
    BY_WORLD.set(sources.world, this);
  }

  /** When the next poll is due, or Infinity if nothing waits. */
  get pollAt(): Micros {
    return this.#running.length > 0 ? this.#pollAt : Infinity;
  }

  /** True if a written procedure is in a pause or a wait that has a limit. */
  get isUnderWay(): boolean {
    const { now } = this.#sources.world;
    return this.#running.some(
      (one) => this.#written.has(one) && (one.patience.obstacle !== null || one.pausesUntil >= now),
    );
  }

  /** The operation of each entry of `admin` with its actual time, or null while it waits. */
  get operations(): (AdminOperation | null)[] {
    return this.#operations.map((timed, i) => {
      const { operation = timed } = this.actions.get(i) ?? {};
      return this.actions.has(i) && operation === timed ? null : operation;
    });
  }

  /** True if the procedure carries out this very fault of the scenario. */
  isOf(procedure: Procedure, fault: Fault): boolean {
    const progress = this.#sources.injector.progressOf(fault);
    return procedure instanceof WaitingFault && procedure.progress === progress;
  }

  /** Call it at the start of the load, once the faults have been scheduled. */
  begin(): void {
    const { world, view, injector } = this.#sources;
    const scene = {
      world,
      loadFrom: world.now,
      outOfSync: () => this.#outOfSync(),
      holdsBack: (next: string | null) => restartObstacle(this.#sources, next),
    };
    const { scheduled } = injector;
    for (const [i, progress] of scheduled.entries()) {
      if (waitOf(progress.fault) === null) continue;
      const last = this.faults.at(-1);
      const procedure = last?.progress === scheduled[i - 1] ? last : undefined;
      const previous = { progress: scheduled[i - 1], procedure };
      this.faults.push(new WaitingFault(scene, injector, progress, previous));
    }
    const { agenda } = this;
    const withReplicas = (reason: string): string => this.#withReplicas(reason);
    if (agenda !== null)
      this.#addActions({ ...scene, view, agenda, released: this.#released, withReplicas });
    this.#running = [...this.faults, ...this.actions.values()];
    this.#pollAt = world.now;
  }

  /** Call it after `begin`, unless the trial replays a plan. */
  markWritten(input: Input): void {
    const add = (procedure: Procedure | undefined, patience: unknown): void => {
      if (procedure === undefined) return;
      this.#written.add(procedure);
      if (patience === undefined) this.#patient.add(procedure);
    };
    for (const { entry } of plannedFaults(input))
      add(
        this.faults.find((procedure) => this.isOf(procedure, entry)),
        entry.when?.patience,
      );
    for (const { entry, index } of plannedActions(input))
      add(this.actions.get(index), entry.patience);
  }

  #addActions(desk: Desk): void {
    for (const [i, { when, after = "0s", patience }] of this.#entries.entries()) {
      const wait = waitNamed(when);
      if (wait === null) continue;
      const operation = this.#operations[i] as AdminOperation;
      const timing = {
        ...wait,
        at: desk.loadFrom + operation.at,
        after: parseDuration(after) as Micros,
        patience: patience === undefined ? DEFAULT_PATIENCE : (parseDuration(patience) as Micros),
      };
      const previous = this.actions.get(i - 1) ?? this.#operations[i - 1];
      this.actions.set(i, new WaitingAction(desk, operation, timing, previous));
    }
  }

  /** Call it when the world has run until `pollAt`, with the time at which the cluster last advanced. */
  poll(advancedAt: Micros): void {
    this.#pollAt += POLL;
    this.#obstacle = undefined;
    for (const procedure of this.#running) {
      procedure.poll(this.#patient.has(procedure) ? advancedAt : undefined);
      if (procedure.state === "gave-up") this.#noteUnfinished(procedure);
    }
    this.#running = this.#running.filter(({ state }) => state === "running");
    if (this.#released.length > 0) this.agenda?.add(this.#released.splice(0));
  }

  /** Call it at the end of the load. */
  end(): void {
    for (const procedure of this.#running.splice(0)) this.#noteUnfinished(procedure);
    for (const procedure of this.#patient) {
      const patience = procedure.patienceAsRun;
      if (patience === undefined) continue;
      this.patiences.set(procedure, patience);
      if (procedure instanceof WaitingFault && procedure.progress.rest !== undefined)
        procedure.progress.rest = withPatience(procedure.progress.rest, patience);
    }
  }

  #noteUnfinished(procedure: Procedure): void {
    const { obstacle } = procedure.patience;
    const waiting = obstacle && `${obstacle.awaited}: ${obstacle.describe()}`;
    this.unfinished.push({ procedure, at: this.#sources.world.now, waiting });
  }

  #outOfSync(): Obstacle | null {
    if (this.#obstacle !== undefined) return this.#obstacle;
    const { world, view, injector, liveness } = this.#sources;
    // A broker that is gone for good holds nothing up, unless a partition still has a replica on it.
    const gone = injector.inForce
      .filter(({ fault }) => fault.duration === null && effectsOf(fault).node?.keepsDown)
      .flatMap(({ targets }) => targets);
    const nodes = world.nodes.filter(
      ({ group, name }) => group !== "broker" || !gone.includes(name),
    );
    const [request] = liveness.operations;
    const reason =
      whyNotInSync(nodes, view)?.reason ??
      (request === undefined ? null : `"${request}" is still in progress`);
    this.#obstacle =
      reason === null
        ? null
        : {
            awaited: "for every partition to be in sync",
            describe: () => this.#withReplicas(reason),
          };
    return this.#obstacle;
  }

  #withReplicas(reason: string): string {
    return [...describeOutOfSync(this.#sources.view), reason].join("; ");
  }
}
