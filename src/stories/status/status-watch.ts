/**
 * Says what a driven cluster is doing at the current time. It keeps the same evidence as a trial, and reads
 * it with the code that explains a trial's outages and counts its losses.
 */
import { ModelMember } from "../../cluster/driver/model-clients.ts";
import type { ModelDriver } from "../../cluster/driver/model-driver.ts";
import { isInternal } from "../../model/protocol/internal-topics.ts";
import type { PartitionView } from "../../observe/state/cluster-view.ts";
import { brokerName } from "../../observe/state/roles.ts";
import type { SimNode } from "../../sim/index.ts";
import { ClusterWatch } from "../../trial/outcome/health/cluster-watch.ts";
import { PastState } from "../../trial/outcome/outages/past-state.ts";
import { type GroupStatus, GroupTracker } from "./group-tracker.ts";
import { naming, unreplicatedStatement, waitingStatement } from "./record-statements.ts";
import { RecordTracker } from "./record-tracker.ts";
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
  readonly #driver: ModelDriver;
  readonly #watch: ClusterWatch;
  /** The nodes that are shutting down gracefully. */
  readonly #stopping = new Set<number>();

  /** Construct this before the cluster boots. */
  constructor(driver: ModelDriver) {
    const { world, view } = driver.cluster;
    this.#driver = driver;
    this.#watch = new ClusterWatch(world, view);
    this.records = new RecordTracker(driver);
    this.groups = new GroupTracker(driver);
    world.observers.on("NodeStopping", (_, node) => void this.#stopping.add(node));
    world.observers.on("NodeStarted", (_, node) => void this.#stopping.delete(node));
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
    const statements = [
      ...this.#ofSends(state),
      ...this.#ofFormerLeaders(state),
      ...obstacles.map((obstacle) => ({ ...obstacle, isPartial })),
      hasQuorum ? null : { kind: "no-quorum" as const, count: partitions.length },
      // The producer has yet to choose its partition, so any of those obstacles may be the reason.
      naming("buffered", records.filter(({ outcome }) => outcome === "waiting").slice(0, 1)),
      ...partitions.map((partition) => unreplicatedStatement(partition, this.records)),
      ...this.groups.groups.map((group) => this.#ofGroup(group, state)),
      naming("lost", lost),
      naming(
        "duplicated",
        records.filter(({ isDuplicated }) => isDuplicated),
      ),
      ...this.#ofReplicas(state),
      this.#atRest(state),
    ].filter((statement) => statement !== null);
    const isResting = statements.every(({ kind }) => RESTING.some((one) => one === kind));
    return {
      statement: statements[0] as Statement,
      blocked: obstacles.map(({ partition }) => partition),
      hasQuorum,
      isWaiting: records.some(({ outcome }) => outcome === "waiting"),
      isSettled: isResting && !this.#isReacting(state),
    };
  }

  #ofSends(state: PastState): Statements {
    const { records } = this.records;
    const unconfirmed = records.filter(
      (one) => one.acks === 0 && one.outcome === "acknowledged" && one.state === "unseen",
    );
    const waiting = records.find(({ outcome }) => outcome === "waiting");
    if (waiting === undefined) return [naming("unconfirmed", unconfirmed)];
    const partition = this.partitions.find(({ name }) => name === waiting.partition);
    if (partition === undefined) return [];
    return [waitingStatement(waiting, partition, state, this.records)];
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
    if (gone !== undefined) return { kind: "member-stopped", name: gone.name };
    // An aborted record is never read, so the records of transactions do not count.
    const { length: count } = this.partitions.flatMap((partition) => {
      const { newestLeader: leader } = partition;
      if (leader === null || !topics.includes(partition.topic)) return [];
      const from = committed[partition.name] ?? 0;
      return this.records.logOf(partition, leader.broker).filter(([offset, { kind }]) => {
        return offset >= from && offset < leader.highWatermark && kind !== "transactional";
      });
    });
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
