/**
 * Follows what the user wrote until it has ended: the faults that have an end, the actions, and the catching
 * up after them. Like a procedure, it looks at the cluster between the world's events, and changes nothing.
 */

import type { ClusterFacts } from "../../checks/invariants/index.ts";
import { leaderlessQuorum } from "../../cluster/in-sync.ts";
import { type Liveness, unreadyServer } from "../../cluster/liveness.ts";
import type { AppliedFault, FaultInjector, Progress } from "../../faults/injector.ts";
import { SERVERS } from "../../faults/targets.ts";
import { DEFAULT_PATIENCE } from "../../faults/waiting.ts";
import { formatFault } from "../../faults/written.ts";
import type { PartitionView } from "../../observe/state/cluster-view.ts";
import { brokerName } from "../../observe/state/roles.ts";
import { hasCapacity } from "../../scenario/cluster/traffic-limits.ts";
import { ASPECTS, type Aspect } from "../../scenario/requirement.ts";
import type { ResolvedScenario, Scenario } from "../../scenario/scenario.ts";
import {
  hasEnd,
  isPacedBySteps,
  plannedActions,
  plannedFaults,
} from "../../scenario/written-input.ts";
import { type Micros, SECOND } from "../../sim/index.ts";
import { describeOperation } from "../../workloads/admin.ts";
import type { ClientParts } from "../assemble/clients.ts";
import { isOfMove } from "../outcome/actions/action-log.ts";
import {
  type ActionPart,
  type EndOfLoad,
  partsByEntry,
} from "../outcome/actions/action-results.ts";
import type { ClusterWatch } from "../outcome/health/cluster-watch.ts";
import { HELD_UP_FROM } from "../outcome/procedure-time.ts";
import type { UnusedPartitions } from "../outcome/work.ts";
import { briefly } from "../phrases.ts";
import type { Procedures } from "../procedures/procedures.ts";
import { AddedPartitions } from "./added-partitions.ts";
import type { Sources } from "./bottleneck.ts";
import { Copies, type Copy, trendOf } from "./copies.ts";
import { type Endless, endlessAmong, isUndecided } from "./endless-copies.ts";
import { ReaderBacklogs } from "./reader-backlogs.ts";

const LOOK_EVERY: Micros = SECOND;
/** Even under a throttle, work that advances shows it this often. */
const ADVANCES_WITHIN: Micros = 15 * SECOND;
/** All that a reader can still change by catching up. */
const OF_READERS: readonly Aspect[] = ["lag", "outage", "skip", "reprocessed"];
/** A group's rebalance after the load still shows what it skips, but its backlog no longer grows. */
const OF_WAITING_READERS: readonly Aspect[] = ["lag", "outage", "reprocessed"];
const OF_RECORDS: readonly Aspect[] = ASPECTS.filter((aspect) => aspect !== "health");

/** A part of the user's plan that has not ended. */
export interface Remaining {
  /** Continues a sentence after "the load ended". */
  readonly description: string;
  /** The only questions that it can change the answer to. Absent if it bears on all of them. */
  readonly bearsOn?: readonly Aspect[];
}

/** The state at the end of the load. */
export interface AtEndOfLoad extends EndOfLoad {
  readonly remaining: Remaining | null;
  readonly endless: Endless | null;
  /** The partitions that replicas were still copying after the user's faults and moves. */
  readonly copying: readonly string[];
  /** The brokers that a move is to add, but that are gone for good. */
  readonly lost: readonly number[];
  readonly unused: readonly UnusedPartitions[];
}

interface Parts extends Omit<Sources, "copies"> {
  readonly options: { readonly scenario: ResolvedScenario; readonly plan?: object | null };
  readonly facts: ClusterFacts;
  readonly injector: FaultInjector;
  readonly liveness: Liveness;
  readonly watch: ClusterWatch;
  readonly operator: ClusterWatch["operator"];
  readonly procedures: Procedures;
  readonly clients: ClientParts;
}

export class PlanProgress {
  /** Infinity if there is nothing to follow. */
  lookAt: Micros = Infinity;
  atEnd: AtEndOfLoad = {
    at: Infinity,
    remaining: null,
    endless: null,
    copying: [],
    lost: [],
    unused: [],
    copies: [],
  };
  readonly #parts: Parts;
  #copies: Copies | null = null;
  #readers: ReaderBacklogs | null = null;
  #added: AddedPartitions | null = null;
  /** The written faults that have an end. */
  #faults: readonly Readonly<Progress>[] = [];
  /** The copies that such a fault has caused. */
  readonly #owed = new WeakSet<Copy>();
  #areServersBack = true;
  #lookedAt: Micros = 0;
  #disturbances = "";
  /** When such a fault was last in force, an action began or ended, or a broker was recovering its logs. */
  #activeAt: Micros = 0;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** When the cluster last got closer to the end of the plan. */
  get advancedAt(): Micros {
    return Math.max(this.#activeAt, this.#copies?.advancedAt ?? 0);
  }

  /** When the producers last began to use partitions that a written action had added. */
  get partitionsUsedAt(): Micros {
    return this.#added?.usedAt ?? -Infinity;
  }

  /** Call it at the start of the load, once the faults have been scheduled. */
  begin(): void {
    const { world, view, scenario, injector, options, clients } = this.#parts;
    if (scenario.faults.length + scenario.admin.length === 0 || isPacedBySteps(scenario)) return;
    this.#faults = (options.plan == null ? plannedFaults(options.scenario) : [])
      .filter(({ entry }) => hasEnd(entry))
      .flatMap(({ entry }) => injector.progressOf(entry) ?? []);
    this.#copies = new Copies(world, view, hasCapacity(scenario));
    const actions = options.plan == null ? plannedActions(options.scenario) : [];
    const entries = actions.map(({ entry }) => entry);
    this.#added = AddedPartitions.of(clients, entries, this.#patience);
    if (this.#faults.length > 0 || this.#added?.isAwaited)
      this.#readers = new ReaderBacklogs(view, clients.readers);
    this.lookAt = world.now;
  }

  /** Call it when the world has run until `lookAt`. */
  look(): void {
    const { world, view, injector, operator, liveness } = this.#parts;
    const { now } = world;
    const actions = `${operator.actions.length} ${liveness.operations.size}`;
    const disturbances = `${injector.applied.length} ${injector.inForce.length} ${actions}`;
    const isActing = !this.#disturbances.endsWith(` ${actions}`);
    this.#copies?.look(disturbances !== this.#disturbances);
    const recent = this.#applied.filter(({ end }) => (end ?? Infinity) > this.#lookedAt);
    this.#added?.look(now);
    this.#readers?.look(now, recent.length > 0 || this.#added?.assignedAt === now);
    if (this.#readers?.advancedAt === now) this.#copies?.makeWayForReader();
    if (recent.some((fault) => this.#hitsServer(fault))) {
      for (const copy of this.#copies?.open ?? []) this.#owed.add(copy);
      this.#areServersBack = false;
    }
    if (!this.#areServersBack) {
      const held = this.#heldNodes();
      const others = world.nodes.filter(({ name }) => !held.has(name));
      this.#areServersBack = unreadyServer(others, view) === null;
    }
    if (recent.length > 0 || isActing || this.#isRecovering()) this.#activeAt = now;
    this.#disturbances = disturbances;
    this.#lookedAt = now;
    this.lookAt = now + LOOK_EVERY;
  }

  /** Call it at the end of the load. */
  end(): void {
    const copies = this.#copies;
    if (copies === null) return;
    if (this.#lookedAt < this.#parts.world.now) this.look();
    this.lookAt = Infinity;
    const moving = this.#unfinishedActions().flatMap((part) => this.#movedBy(part) ?? []);
    const isOwn = (copy: Copy): boolean => this.#owed.has(copy) || moving.includes(copy.partition);
    // The cluster has to do without its lost nodes from now on.
    const isCalm = this.#parts.injector.inForce.every(({ fault }) => fault.isPermanent);
    const { world, view, scenario } = this.#parts;
    const held = this.#heldNodes();
    const running = copies.open.filter(
      (copy) => isOwn(copy) && !copy.isRelapse && this.#canFetch(copy) && !this.#isHeld(copy, held),
    );
    this.atEnd = {
      at: world.now,
      remaining: this.remaining(),
      endless:
        isCalm && hasEndlessLoad(scenario)
          ? endlessAmong({ world, view, scenario, copies }, isOwn)
          : null,
      copying: [...new Set(running.map(({ partition }) => partition.name))],
      lost: copies.open.flatMap(({ partition: { assignment }, broker }) =>
        view.lost.broker(broker) && assignment?.addingReplicas.includes(broker) ? broker : [],
      ),
      unused: this.#added?.unused ?? [],
      copies: copies.open.map((copy) => ({
        partition: copy.partition.name,
        broker: copy.broker,
        ...copies.progressOf([copy]),
      })),
    };
  }

  /** The first part that has begun, and that a longer load would bring to its end. */
  remaining(): Remaining | null {
    if (this.#copies === null) return null;
    const description = this.#remainingFault() ?? this.#remainingWork();
    if (description !== null) return { description };
    const unwritten = this.#added?.awaitedWrites;
    if (unwritten !== undefined) return { description: unwritten, bearsOn: OF_RECORDS };
    const unassigned = this.#added?.awaitedReads;
    if (unassigned !== undefined) return { description: unassigned, bearsOn: OF_WAITING_READERS };
    const reader = this.#readers?.behind;
    const isHeld = this.#heldNodes().size > 0;
    const since = Math.max(
      this.advancedAt,
      this.#readers?.advancedAt ?? 0,
      this.#added?.assignedAt ?? 0,
    );
    const isStalled = this.#parts.world.now - since > (isHeld ? ADVANCES_WITHIN : this.#patience);
    return reader === undefined || isStalled
      ? null
      : { description: `before ${reader} had caught up`, bearsOn: OF_READERS };
  }

  /** A recovery that a fault without an end keeps starting over gets nowhere. */
  #isRecovering(): boolean {
    const { recoveries } = this.#parts.watch;
    return recoveries.some(
      (recovery) =>
        recovery.to > this.#lookedAt &&
        (!this.#heldNodes().has(recovery.node) ||
          recoveries.find(({ node }) => node === recovery.node) === recovery),
    );
  }

  #remainingFault(): string | null {
    const { world, options } = this.#parts;
    const { faults, healAfter } = options.scenario.scenario;
    for (const progress of this.#faults) {
      const running = progress.applied.find(({ end }) => end === null);
      const { applied, lastDue = 0 } = progress;
      // Only with `healAfter` can a fault begin after the load.
      const hasSteps = lastDue > world.now && (applied.length > 0 || healAfter !== undefined);
      if (running === undefined && !hasSteps) continue;
      const entry = faults.find((one) => this.#parts.injector.progressOf(one) === progress);
      const when = applied[0] ? `${briefly(world.now - applied[0].at)} into` : "before";
      return `${when} ${formatFault(entry ?? progress.fault)}`;
    }
    return null;
  }

  #remainingWork(): string | null {
    const { world, view } = this.#parts;
    const { open } = this.#copies as Copies;
    const held = this.#heldNodes();
    const isStalled = world.now - this.advancedAt > this.#patience;
    const hasLeader = view.isKRaft ? !leaderlessQuorum(world.nodes, view) : view.ensemble.leader;
    const lacksQuorum = held.size > 0 && !hasLeader;
    const goesOn = (copy: Copy): boolean => {
      if (copy.isRelapse) return false;
      if (world.now - copy.gainedAt <= ADVANCES_WITHIN && this.#canFetch(copy)) return true;
      return !lacksQuorum && !this.#isHeld(copy, held) && (!isStalled || isUndecided(copy));
    };
    const action = this.#unfinishedActions().find((part) => {
      const moved = this.#movedBy(part);
      const own = open.filter(({ partition }) => partition === moved);
      if (own.length > 0) return own.some(goesOn);
      return !isStalled && (held.size === 0 || world.now - this.advancedAt < HELD_UP_FROM);
    });
    if (action !== undefined) return `before "${describeOperation(action.request.operation)}" did`;
    const copy = open.find((one) => this.#owed.has(one) && goesOn(one));
    if (copy !== undefined) return `before ${brokerName(copy.broker)} was back in sync`;
    const isRecovering = !this.#areServersBack && !isStalled && !lacksQuorum;
    return isRecovering ? "before the servers had recovered" : null;
  }

  /** How long the load goes on while nothing advances. Kafka may first have to wait for a session to end. */
  get #patience(): Micros {
    return Math.max(DEFAULT_PATIENCE, this.#parts.facts.patience.election);
  }

  get #applied(): AppliedFault[] {
    return this.#faults.flatMap(({ applied }) => applied);
  }

  #hitsServer({ targets, fault }: AppliedFault): boolean {
    const isServer = (name: string): boolean =>
      SERVERS.includes(this.#parts.world.nodeNamed(name)?.group ?? "");
    return [...targets, ...peersOf(fault)].some(isServer);
  }

  /** The nodes that only healing sets free, because of a fault that has no end or was generated. */
  #heldNodes(): Set<string> {
    const own = new Set(this.#applied);
    const others = this.#parts.injector.inForce.filter((fault) => !own.has(fault));
    return new Set(others.flatMap(({ targets }) => targets));
  }

  #canFetch({ partition, broker }: Copy): boolean {
    return partition.replicas[broker]?.role === "follower";
  }

  #isHeld(copy: Copy, held: ReadonlySet<string>): boolean {
    const { state, assignment } = copy.partition;
    const leader = state?.leader ?? -1;
    const sources = leader < 0 ? (assignment?.replicas ?? []) : [leader];
    const isHit = [copy.broker, ...sources].some((id) => held.has(brokerName(id)));
    // A fault that only slows a copy down lets it fetch.
    return isHit && !(this.#canFetch(copy) && trendOf(copy).fetched > 0);
  }

  #unfinishedActions(): ActionPart[] {
    const { options, procedures, watch } = this.#parts;
    const written = options.plan == null ? plannedActions(options.scenario) : [];
    if (written.length === 0) return [];
    const parts = partsByEntry(watch.actions, procedures.operations);
    return written.flatMap(({ index }) => parts[index] ?? []).filter(({ to }) => to === Infinity);
  }

  #movedBy({ request }: ActionPart): PartitionView | null {
    if (!isOfMove(request)) return null;
    const { topic, partition } = request.operation.of;
    return this.#parts.view.partition(topic, partition);
  }
}

/** Any copy ends after a list of `sends`. */
function hasEndlessLoad({ producers }: Scenario): boolean {
  return producers.length === 0 || producers.some(({ sends }) => sends === undefined);
}

function peersOf(fault: AppliedFault["fault"]): string[] {
  return "peers" in fault ? (fault.peers?.split(", ") ?? []) : [];
}
