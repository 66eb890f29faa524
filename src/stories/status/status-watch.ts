/**
 * Says what a driven cluster is doing at the current time. It keeps the same evidence as a trial, and reads
 * it with the code that explains a trial's outages and counts its losses.
 */
import { ModelMember } from "../../cluster/driver/model-clients.ts";
import type { ModelDriver } from "../../cluster/driver/model-driver.ts";
import { isInternal, javaHash, OFFSETS_TOPIC } from "../../model/protocol/internal-topics.ts";
import type { PartitionView } from "../../observe/state/cluster-view.ts";
import { brokerName } from "../../observe/state/roles.ts";
import type { SimNode } from "../../sim/index.ts";
import { ClusterWatch } from "../../trial/outcome/health/cluster-watch.ts";
import { PastState } from "../../trial/outcome/outages/past-state.ts";
import { CommandTracker } from "./command-tracker.ts";
import { type GroupStatus, GroupTracker } from "./group-tracker.ts";
import { naming, unreplicatedStatement, waitingStatement } from "./record-statements.ts";
import { RecordTracker, type TrackedRecord } from "./record-tracker.ts";
import { RESTING, type Statement, type Status } from "./status.ts";
import { hasLostQuorum, writeObstacle } from "./write-obstacle.ts";

type Statements = (Statement | null)[];

function sorted(ids: readonly number[]): number[] {
  return [...new Set(ids)].sort((a, b) => a - b);
}

function ofBrokers(kind: Statement["kind"], ids: readonly number[]): Statement | null {
  return ids.length === 0 ? null : { kind, brokers: sorted(ids) };
}

export class StatusWatch {
  readonly records: RecordTracker;
  readonly groups: GroupTracker;
  readonly commands: CommandTracker;
  readonly #driver: ModelDriver;
  readonly #watch: ClusterWatch;
  /** The nodes that are shutting down gracefully. */
  readonly #stopping = new Set<number>();
  /** The brokers that the KRaft quorum knows, whether they are fenced or not. */
  readonly #registered = new Set<number>();

  /** Construct this before the cluster boots. */
  constructor(driver: ModelDriver) {
    const { world, view } = driver.cluster;
    this.#driver = driver;
    this.#watch = new ClusterWatch(world, view);
    this.records = new RecordTracker(driver);
    this.groups = new GroupTracker(driver);
    this.commands = new CommandTracker(driver);
    world.observers.on("NodeStopping", (_, node) => void this.#stopping.add(node));
    world.observers.on("NodeStarted", (_, node) => void this.#stopping.delete(node));
    view.quorum.onCommitted(({ records }) => {
      for (const record of records) {
        if (record.type === "RegisterBroker") this.#registered.add(record.brokerId);
        if (record.type === "UnregisterBroker") this.#registered.delete(record.brokerId);
      }
    });
  }

  get fencedBrokers(): number[] {
    const { liveBrokers } = this.#driver.cluster.view;
    return sorted([...this.#registered].filter((id) => !liveBrokers.has(id)));
  }

  /** The partitions of the user's topics. */
  get partitions(): PartitionView[] {
    const { topics } = this.#driver.cluster.view;
    return [...topics].flatMap(([name, partitions]) => (isInternal(name) ? [] : partitions));
  }

  get #state(): PastState {
    const { world, facts, appliedFaults: faults } = this.#driver;
    return new PastState({ watch: this.#watch, facts: facts.facts, faults }, world.now, world.now);
  }

  /** Returns the smallest ISR that accepts writes with acks=all. */
  minIsrOf({ name }: PartitionView): number {
    return this.#state.minIsrOf(name);
  }

  /** Brings `records` up to date, and returns the status. */
  update(): Status {
    const { world, facts } = this.#driver;
    this.#watch.stalls.flush(world.now + 1);
    this.records.update();
    const state = this.#state;
    const { partitions } = this;
    const [producer] = facts.facts.producers;
    const obstacles = partitions.flatMap((partition) => {
      const obstacle = writeObstacle(
        state,
        partition,
        producer?.name ?? null,
        producer?.acks ?? -1,
      );
      const count = state.minIsrOf(partition.name);
      return obstacle === null ? [] : { ...obstacle, partition: partition.name, count };
    });
    const isPartial = obstacles.length < partitions.length;
    const hasQuorum = !hasLostQuorum(state);
    const { records } = this.records;
    const lost = records.filter((record) => record.state === "lost");
    const waiting = records.filter(
      ({ outcome, client }) => outcome === "waiting" && !state.isStopped(client),
    );
    const dropping = this.#ofRules("drop", "dropping");
    const statements = [
      waiting.length > 0 && obstacles.length === 0 ? dropping : null,
      ...this.#ofSends(waiting[0], state),
      ...this.#ofFormerLeaders(state),
      ...obstacles.map((obstacle) => ({ ...obstacle, isPartial })),
      dropping,
      hasQuorum ? null : { kind: "no-quorum" as const, count: partitions.length },
      // The producer has yet to choose its partition, so any of those obstacles may be the reason.
      naming("buffered", waiting.slice(0, 1)),
      ...partitions.map((partition) => unreplicatedStatement(partition, this.records)),
      ...this.groups.groups.map((group) => this.#ofGroup(group, state)),
      naming("lost", lost),
      naming(
        "duplicated",
        records.filter(({ isDuplicated }) => isDuplicated),
      ),
      ...this.#ofReplicas(state),
      ...partitions.map((partition) => this.#ofUninformed(partition, state)),
      this.#ofRules("delay", "delaying"),
      ...facts.facts.producers.map(({ name }) => this.#ofClient("producer-stopped", name, state)),
      this.#atRest(state),
    ].filter((statement) => statement !== null);
    const isResting = statements.every(({ kind }) => RESTING.some((one) => one === kind));
    return {
      statement: statements[0] as Statement,
      blocked: obstacles.map(({ partition }) => partition),
      hasQuorum,
      lacksControllers: this.#lacksControllers(state),
      isWaiting: waiting.length > 0,
      isSettled: isResting && !this.#isReacting(state),
    };
  }

  #lacksControllers(state: PastState): boolean {
    const { brokers, view } = this.#driver.cluster;
    const isCandidate = ({ name }: SimNode, i: number): boolean =>
      !state.isStopped(name) && view.liveBrokers.has(i + 1);
    return !view.isKRaft && !brokers.some(isCandidate);
  }

  #ofSends(waiting: TrackedRecord | undefined, state: PastState): Statements {
    const { records } = this.records;
    const unconfirmed = records.filter(
      (one) => one.acks === 0 && one.outcome === "acknowledged" && one.state === "unseen",
    );
    if (waiting === undefined) return [naming("unconfirmed", unconfirmed)];
    const partition = this.partitions.find(({ name }) => name === waiting.partition);
    if (partition === undefined) return [];
    return [waitingStatement(waiting, partition, state, this.records)];
  }

  /** Names the types of message to which a rule with this action still applies. */
  #ofRules(action: "drop" | "delay", kind: Statement["kind"]): Statement | null {
    const types = this.#driver.world.network.rules
      .filter(
        ({ rule, applied }) => rule.action.kind === action && applied < (rule.times ?? Infinity),
      )
      .map(({ rule }) => rule.type);
    return types.length === 0 ? null : { kind, name: [...new Set(types)].join(", ") };
  }

  /** Returns null if the client is running. */
  #ofClient(kind: Statement["kind"], name: string, state: PastState): Statement | null {
    const isPaused = this.#driver.world.nodeNamed(name)?.paused === true;
    return state.isStopped(name) ? { kind, name, isPaused } : null;
  }

  /** Names the running replicas that have yet to learn a partition's committed epoch or ISR. */
  #ofUninformed(view: PartitionView, state: PastState): Statement | null {
    const { state: committed, assignment, name } = view;
    if (committed === null) return null;
    const brokers = (assignment?.replicas ?? []).filter((broker) => {
      if (state.isStopped(brokerName(broker))) return false;
      const { leaderEpoch, isr } = this.#driver.replica(view, broker);
      if (leaderEpoch < committed.leaderEpoch) return true;
      return broker === committed.leader && sorted(isr).join() !== sorted(committed.isr).join();
    });
    const statement = ofBrokers("uninformed", brokers);
    return statement && { ...statement, partition: name };
  }

  /** A broker that has been deposed goes on serving its clients until it hears of that. */
  #ofFormerLeaders(state: PastState): Statements {
    return this.partitions.flatMap(({ name, state: committed, replicas }) => {
      const leader = committed?.leader ?? -1;
      // A successor that has stopped is the worse news.
      if (leader >= 0 && state.isStopped(brokerName(leader))) return [];
      const former = replicas.flatMap((replica) => {
        if (replica?.role !== "leader" || replica.broker === leader) return [];
        return state.isStopped(brokerName(replica.broker)) ? [] : replica.broker;
      });
      const statement = ofBrokers("former-leader", former);
      return statement && { ...statement, partition: name };
    });
  }

  #ofGroup(group: GroupStatus, state: PastState): Statement | null {
    const { name, members, committed, topics } = group;
    if (group.rebalances) return { kind: "rebalancing", name };
    const gone = members.find((one) => one.partitions.length > 0 && state.isStopped(one.name));
    if (gone !== undefined) return this.#ofClient("member-stopped", gone.name, state);
    const { topics: all } = this.#driver.cluster.view;
    const offsets = all.get(OFFSETS_TOPIC) ?? [];
    const home = offsets[javaHash(name) % offsets.length];
    const obstacle = home && members.length > 0 ? writeObstacle(state, home, null, -1) : null;
    const assigned = members.flatMap(({ partitions }) => partitions);
    const unassigned = topics
      .map((topic) => (all.get(topic) ?? []).map((partition) => partition.name))
      .filter((names) => names.some((partition) => assigned.includes(partition)))
      .flat()
      .find((partition) => !assigned.includes(partition));
    // An aborted record is never read, so the records of transactions do not count.
    const { length: count } = this.partitions.flatMap((partition) => {
      const { newestLeader: leader } = partition;
      if (leader === null || !topics.includes(partition.topic)) return [];
      const from = committed[partition.name] ?? 0;
      return this.records.logOf(partition, leader.broker).filter(([offset, { kind }]) => {
        return offset >= from && offset < leader.highWatermark && kind !== "transactional";
      });
    });
    if (home !== undefined && obstacle !== null && (count > 0 || unassigned !== undefined)) {
      const brokers = sorted(home.assignment?.replicas ?? []);
      return { kind: "no-coordinator", name, partition: home.name, brokers };
    }
    if (unassigned !== undefined) return { kind: "unassigned", name, partition: unassigned };
    return count === 0
      ? null
      : { kind: members.length > 0 ? "lagging" : "nobody-reads", name, count };
  }

  #ofReplicas(state: PastState): Statements {
    const { partitions } = this;
    const replicas = partitions.flatMap((partition) =>
      (partition.assignment?.replicas ?? []).map((broker) => ({
        broker,
        isInSync: partition.state?.isr.includes(broker) === true,
        isBehind:
          partition.replica(broker).highWatermark < (partition.newestLeader?.highWatermark ?? 0),
      })),
    );
    const where = (is: (replica: (typeof replicas)[number]) => boolean): number[] =>
      replicas.filter(is).map(({ broker }) => broker);
    const weak = partitions.find((one) => writeObstacle(state, one, null, -1) !== null);
    const open = partitions.find(
      ({ newestLeader: leader }) => leader !== null && leader.highWatermark < leader.logEndOffset,
    );
    return [
      weak === undefined ? null : { kind: "only-weak-acks", partition: weak.name },
      open === undefined ? null : { kind: "uncommitted", partition: open.name },
      ofBrokers(
        "unaware",
        where(({ isInSync, isBehind }) => isInSync && isBehind),
      ),
      ofBrokers(
        "out-of-sync",
        where((one) => !one.isInSync && !state.isStopped(brokerName(one.broker))),
      ),
    ];
  }

  #atRest(state: PastState): Statement {
    const { partitions } = this;
    if (this.#driver.cluster.brokers.length === 0) return { kind: "no-brokers" };
    if (partitions.length === 0) return { kind: "no-topics" };
    const isrOf = (partition: PartitionView): readonly number[] => partition.state?.isr ?? [];
    const short = partitions.filter(
      (one) => isrOf(one).length < (one.assignment?.replicas.length ?? 0),
    );
    const least = short.find((one) => isrOf(one).length <= state.minIsrOf(one.name));
    const worst = least ?? short[0];
    if (worst === undefined) return { kind: "in-sync", brokers: sorted(partitions.flatMap(isrOf)) };
    const kind = least === undefined ? "under-replicated" : "at-min-isr";
    return { kind, partition: worst.name, brokers: sorted(isrOf(worst)) };
  }

  /** True while an operation, an election, a registration or a group's membership is unfinished. */
  #isReacting(state: PastState): boolean {
    const { world, cluster, clients, networkFaults } = this.#driver;
    const { view, roles, brokers } = cluster;
    const isUp = (node: SimNode | null): boolean => node !== null && !state.isStopped(node.name);
    const isJoining = ([name, client]: [string, unknown]): boolean =>
      client instanceof ModelMember &&
      !state.isStopped(name) !==
        (view.groups.coordinators.members(client.group)?.includes(name) ?? false);
    return (
      this.commands.outcomes.some((outcome) => outcome.state === "pending") ||
      networkFaults.some(({ label }) => label !== null) ||
      world.nodes.some(
        ({ id, name, running }) =>
          running && (this.#stopping.has(id) || name.startsWith("operator")),
      ) ||
      (brokers.length > 0 && !isUp(roles.controller())) ||
      this.#watch.lacksZooKeeperLeader(world.now) ||
      brokers.some((node, i) => isUp(node) !== view.liveBrokers.has(i + 1)) ||
      [...clients].some(isJoining) ||
      this.partitions.some(
        ({ name, assignment }) =>
          (assignment?.addingReplicas.length ?? 0) + (assignment?.removingReplicas.length ?? 0) >
            0 || this.#watch.transactions.of(name).some(({ to }) => to > world.now),
      )
    );
  }
}
