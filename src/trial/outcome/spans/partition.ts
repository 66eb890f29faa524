/** The blocking states of a partition, which hold for any client that needs it. */

import { isInternal, TRANSACTIONS_TOPIC } from "../../../model/protocol/internal-topics.ts";
import { OUTAGE_FROM } from "../../../observe/spans.ts";
import { brokerName } from "../../../observe/state/roles.ts";
import type { DiskTask } from "../../../sim/index.ts";
import type { RecordedState } from "../health/cluster-watch.ts";
import { effectiveMinIsr } from "../outages/past-state.ts";
import type { ReplicationStall } from "../outages/replication-stalls.ts";
import type { BlockingState } from "../outcome.ts";
import { topicOfKey } from "../records/topic-incarnations.ts";
import { isClosingForFault, LEADING } from "../waits/disks.ts";
import {
  absenceOf,
  cutOf,
  formatNodes,
  fullDiskOf,
  linkTroubleOf,
  machineFaultOf,
  machineTroubleOf,
  saturationOf,
  sessionSetting,
  stopOf,
  throttleOf,
  withCondition,
} from "./conditions.ts";
import { isCutFromQuorum, lostQuorum, unrepaired, withoutControlPlane } from "./control-plane.ts";
import { slowRestartOf, syncOf } from "./disks.ts";
import { type Blockage, firstOf, type Instant } from "./instant.ts";

const LAG_TIME = "replica.lag.time.max.ms";

export class PartitionAt {
  readonly name: string;
  /** The leader according to the controller. */
  readonly leader: string | null;
  readonly #now: Instant;
  readonly #state: RecordedState | undefined;
  /** Names the partition, unless it is that of the outage. */
  readonly #of: string;
  readonly #title: string;

  constructor(now: Instant, name: string, isOwn = false) {
    this.#now = now;
    this.#state = now.stateOf(name);
    const { leader = -1 } = this.#state ?? {};
    const isCoordinator = isInternal(topicOfKey(name));
    this.name = name;
    this.leader = leader < 0 ? null : brokerName(leader);
    this.#of = isOwn && !isCoordinator ? "" : ` of ${name}`;
    this.#title = isCoordinator
      ? `the coordinator ${this.leader}`
      : `the leader ${this.leader}${this.#of}`;
  }

  get exists(): boolean {
    return this.#state !== undefined;
  }

  get replicas(): string[] {
    return this.#state?.replicas.map(brokerName) ?? [];
  }

  /** The other members of the ISR. */
  get #followers(): string[] {
    return (this.#state?.isr ?? []).map(brokerName).filter((broker) => broker !== this.leader);
  }

  blocked(state: BlockingState, description: string): Blockage {
    return { state, partition: this.name, description };
  }

  saturated(node: string, peers: readonly string[]): Blockage | null {
    const description = saturationOf(this.#now, node, peers);
    return description === null ? null : this.blocked("saturated", description);
  }

  isInSync(broker: string): boolean {
    return this.#followers.includes(broker);
  }

  /** Returns null unless the partition has been deleted. */
  deleted(): Blockage | null {
    const { watch, at } = this.#now;
    return watch.isDeleted(this.name, at)
      ? { ...this.blocked("no-leader", describeDeleted(this.name)), isDeleted: true }
      : null;
  }

  /** Returns null if a running broker leads the partition, and knows that. */
  unled(): Blockage | null {
    const now = this.#now;
    const state = this.#state;
    const { watch, at } = now;
    const { name, leader } = this;
    const deleted = this.deleted();
    if (deleted !== null) return deleted;
    if (state === undefined || state.replicas.length === 0) {
      const isLost = state !== undefined && watch.lostCommits.some((time) => !now.isBefore(time));
      // The controller creates an internal topic when a client first needs it.
      if (state === undefined && isInternal(topicOfKey(name))) {
        const missing = this.blocked("no-leader", `${topicOfKey(name)} has yet to be created`);
        return withoutControlPlane(now, missing) ?? missing;
      }
      if (state === undefined && now.isDuring(now.evidence.noController))
        return this.blocked("no-controller", `no controller is active; ${name} does not exist`);
      return this.blocked(
        "no-leader",
        isLost ? `the cluster has lost the metadata of ${name}` : `${name} does not exist`,
      );
    }
    if (leader === null) return this.#withoutLeader(state);
    const stop = stopOf(now, leader);
    if (stop !== null) {
      const successors = this.#followers.filter((broker) => stopOf(now, broker) === null);
      const stopped = this.blocked("leader-stopped", `${this.#title} ${stop}`);
      const blockage = unrepaired(now, stopped, [leader], successors);
      if (blockage !== stopped) return blockage;
      const session = watch.isRegistered(state.leader, at)
        ? `, and still has its session (${sessionSetting(now)})`
        : "";
      const rest =
        successors.length > 0 || this.#failsOverOnExpiry(state)
          ? session
          : ", and no other in-sync replica is running";
      return { ...stopped, description: `${stopped.description}${rest}` };
    }
    if (now.isDuring(watch.offlineLogSpans(name, state.leader))) {
      const offline = this.blocked(
        "leader-stopped",
        `${this.#title} ${this.#diskTroubleOf(leader)}`,
      );
      return unrepaired(now, offline, [], this.#followers);
    }
    if (watch.knowsItLeads(name, state, at)) return null;
    const why = absenceOf(now, leader) ?? syncOf(now, leader, ["election"], null);
    const description = `${this.#title} ${why ?? "has not begun to lead"}`;
    return unrepaired(now, this.blocked("leader-not-ready", description), [leader], [leader]);
  }

  /** Returns null unless the leader rejects or holds up its clients, because it is waiting for its disk. */
  takingOver(): Blockage | null {
    return this.#syncing(["takeover", "roll"]);
  }

  #diskTroubleOf(broker: string): string | null {
    const now = this.#now;
    const isOffline = now.isDuring(now.watch.offlineDirectorySpans(broker));
    return fullDiskOf(now, broker) ?? (isOffline ? "has an offline log directory" : null);
  }

  #syncing(tasks: readonly DiskTask[]): Blockage | null {
    const sync = this.leader && syncOf(this.#now, this.leader, tasks, this.name);
    return sync ? this.blocked("disk", `${this.#title} ${sync}`) : null;
  }

  /** The successor can be a replica outside the ISR, or one that has yet to restart. */
  #failsOverOnExpiry(state: RecordedState): boolean {
    const { watch, at } = this.#now;
    // No session can expire without a quorum.
    if (lostQuorum(this.#now) !== null) return false;
    const stopped = brokerName(state.leader);
    const election = watch
      .statesOf(this.name)
      .find((next) => next.at > at && next.leader >= 0 && next.leader !== state.leader);
    if (election === undefined) return false;
    const expiry = watch.sessionLostAt(stopped, { from: at, to: election.at });
    if (expiry === null || expiry <= at || election.at - expiry >= OUTAGE_FROM) return false;
    const returns = watch.machineChanges(stopped, at, expiry).length;
    return returns === 0 || (returns === 1 && !watch.knowsItLeads(this.name, state, expiry));
  }

  #withoutLeader({ isr, eligible, replicas }: RecordedState): Blockage {
    const now = this.#now;
    const electable = [...isr, ...eligible];
    const candidates = (electable.length > 0 ? electable : replicas).map(brokerName);
    const running = candidates.filter((broker) => stopOf(now, broker) === null);
    const awaited = withCondition(
      running.length > 0 && electable.length > 0 ? running : candidates,
      (broker) => stopOf(now, broker) ?? this.#diskTroubleOf(broker) ?? absenceOf(now, broker),
    );
    const description = `${this.name} has no leader${awaited === null ? "" : `, and waits for ${awaited}`}`;
    return unrepaired(now, this.blocked("no-leader", description), [], running);
  }

  /** Returns null if the ISR is large enough for acks=all. */
  underMinIsr(): Blockage | null {
    const now = this.#now;
    if (this.#state === undefined || this.leader === null) return null;
    const { isr, replicas } = this.#state;
    const topic = topicOfKey(this.name);
    const required = effectiveMinIsr(
      now.evidence.facts,
      topic,
      now.watch.minIsrAt(topic, now.at),
      replicas.length,
    );
    if (isr.length >= required) return null;
    const missing = replicas.filter((id) => !isr.includes(id)).map(brokerName);
    const need =
      missing.length === 0
        ? `needs ${required} replicas, but the partition has ${replicas.length}`
        : `lacks ${formatNodes(missing)}, and needs ${required} replicas`;
    const setting =
      topic === TRANSACTIONS_TOPIC ? "transaction.state.log.min.isr" : "min.insync.replicas";
    const blockage = this.blocked("under-min-isr", `the ISR${this.#of} ${need} (${setting})`);
    const { leader } = this;
    const able = missing.filter(
      (broker) => (stopOf(now, broker) ?? cutOf(now, broker, leader)) === null,
    );
    const full = withCondition(missing, (broker) => fullDiskOf(now, broker));
    const withSpace = missing.filter((broker) => fullDiskOf(now, broker) === null);
    if (full !== null && isr.length + withSpace.length < required)
      return { ...blockage, description: `${blockage.description}; it waits for ${full}` };
    if (able.length === 0) return blockage;
    const disk =
      this.#syncing(LEADING)?.description ??
      firstOf(able, (broker) => {
        const sync =
          slowRestartOf(now, broker) ?? syncOf(now, broker, ["follow", "roll"], this.name);
        return sync && `${broker} ${sync}`;
      });
    if (disk !== null) return { ...blockage, description: `${disk}; ${blockage.description}` };
    const isJoined = able.some((broker) => absenceOf(now, broker) === null);
    return unrepaired(now, blockage, [], isJoined ? [leader] : able);
  }

  /** Returns null unless the leader has records that it cannot commit. */
  uncommitted(): Blockage | null {
    const now = this.#now;
    const { leader } = this;
    const [stall] = now.during(now.watch.stalls.of(this.name));
    if (leader === null || stall === undefined || stall.leader !== this.#state?.leader) return null;
    const followers = this.#followers;
    const failureOf = (broker: string): string | null =>
      stopOf(now, broker) ?? cutOf(now, broker, leader);
    const failed = followers.filter((broker) => failureOf(broker) !== null);
    if (failed.length > 0)
      return this.#untilRemoved(
        unrepaired(now, this.#waitsFor(withCondition(failed, failureOf)), failed, [leader]),
        failed,
        stall,
      );
    const gate = now.evidence.facts.features.hwGatedByMinIsr ? this.underMinIsr() : null;
    return gate ?? this.#slowReplication(stall, leader, followers);
  }

  /** Adds the timeout that ended the wait for these followers, if one did. */
  #untilRemoved(
    blockage: Blockage,
    awaited: readonly string[],
    { since, leader }: ReplicationStall,
  ): Blockage {
    const { watch, at } = this.#now;
    if (blockage.state !== "replication" || blockage.description.endsWith(")")) return blockage;
    const ids = awaited.map((broker) => Number(broker.slice(1)));
    const removal = watch
      .statesOf(this.name)
      .find((state) => state.at > at && ids.every((id) => !state.isr.includes(id)));
    if (removal?.leader !== leader || !ids.every((id) => removal.replicas.includes(id)))
      return blockage;
    const lastsUntilThen = watch.stalls
      .of(this.name)
      .some((part) => part.since === since && part.from < removal.at && removal.at <= part.to);
    if (!lastsUntilThen) return blockage;
    const hasSession = (id: number): boolean => watch.isRegistered(id, removal.at);
    // A controller also removes a broker that has restarted, or that shuts down.
    const isLagging = (id: number): boolean =>
      hasSession(id) &&
      watch.startedAt(id, removal.at) <= at &&
      removal.at - since >= this.#now.evidence.facts.patience.grace;
    const isExpired = (id: number): boolean => !hasSession(id) && watch.isRegistered(id, at);
    const setting = ids.every(isExpired)
      ? sessionSetting(this.#now)
      : ids.every(isLagging)
        ? LAG_TIME
        : null;
    return setting === null
      ? blockage
      : { ...blockage, description: `${blockage.description} (${setting})` };
  }

  #slowReplication(
    stall: ReplicationStall,
    leader: string,
    followers: readonly string[],
  ): Blockage | null {
    const now = this.#now;
    const { watch, at } = now;
    const behind = stall.behind.map(brokerName);
    const lagging = followers.filter((broker) => behind.includes(broker));
    // A follower that has the record still holds it up until its next fetch arrives.
    const awaited = lagging.length > 0 ? lagging : followers;
    if (stall.awaitsMinBytes)
      return this.blocked(
        "setting",
        `${this.#title} holds its followers' fetches (replica.fetch.min.bytes)`,
      );
    const unready = this.#syncing(LEADING) ?? this.#unawareOfEpoch(awaited);
    if (unready !== null) return unready;
    const copying = behind.filter((broker) =>
      now.cause?.waits?.some(({ on, nodes }) => on === "catch-up" && nodes.includes(broker)),
    );
    // A copy saturates the disks, which is not what holds up records that the whole ISR already has.
    const machineOf =
      lagging.length === 0 && copying.length > 0 ? machineFaultOf : machineTroubleOf;
    const troubleOf = (broker: string): string | null =>
      linkTroubleOf(now, broker, leader) ??
      throttleOf(now, broker, this.name) ??
      syncOf(now, broker, ["follow", "roll"], this.name) ??
      machineOf(now, broker);
    const troubled = withCondition(awaited, troubleOf);
    if (troubled !== null)
      return this.#untilRemoved(
        this.#waitsFor(troubled),
        awaited.filter((broker) => troubleOf(broker) !== null),
        stall,
      );
    const delayed = withCondition(awaited, (broker) =>
      now.isDuring(watch.backoffs.of(broker, this.name))
        ? "is backing off (replica.fetch.backoff.ms)"
        : null,
    );
    if (delayed !== null) return { ...this.#waitsFor(delayed), state: "follower-backoff" };
    const saturated = this.saturated(leader, awaited.length > 0 ? awaited : behind);
    if (saturated !== null) return saturated;
    const own = this.troubledLeader(machineOf);
    if (own !== null) return own;
    if (lagging.length > 0)
      return this.#untilRemoved(
        this.#waitsFor(`${formatNodes(lagging)} to fetch its records`),
        lagging,
        stall,
      );
    const unconfirmed = this.unconfirmedIsr();
    if (unconfirmed !== null) return unconfirmed;
    // The high watermark also waits for a replica outside the ISR that was recently caught up.
    const outside = withCondition(
      behind.filter((broker) => watch.isRegistered(Number(broker.slice(1)), at)),
      (broker) => stopOf(now, broker) ?? troubleOf(broker),
    );
    if (outside !== null) return this.#waitsFor(outside);
    if (copying.length > 0)
      return this.#waitsFor(`${formatNodes(copying)} to catch up outside the ISR (${LAG_TIME})`);
    return followers.length === 0 ? null : this.#waitsFor("a follower's next fetch");
  }

  #unawareOfEpoch(followers: readonly string[]): Blockage | null {
    const now = this.#now;
    const unaware = followers.filter(
      (broker) => now.watch.unawareSince(this.name, Number(broker.slice(1)), now.at) !== null,
    );
    if (unaware.length === 0) return null;
    const who = withCondition(
      unaware,
      (broker) =>
        absenceOf(now, broker) ??
        syncOf(now, broker, ["election"], null) ??
        "has not learned of the leader epoch",
    );
    return unrepaired(now, this.#waitsFor(who), unaware, unaware);
  }

  /** Returns what is wrong with the machine of a leader that is running. */
  troubledLeader(machineOf: typeof machineTroubleOf = machineTroubleOf): Blockage | null {
    const { leader } = this;
    if (leader === null || stopOf(this.#now, leader) !== null) return null;
    const trouble = isClosingForFault(this.#now.evidence, leader, this.#now.at)
      ? "is shutting down"
      : machineOf(this.#now, leader);
    return trouble === null ? null : this.blocked("no-response", `${this.#title} ${trouble}`);
  }

  /** Returns null if the leader knows the ISR that the controller has committed. */
  unconfirmedIsr(): Blockage | null {
    const now = this.#now;
    const { name, leader } = this;
    if (leader === null || !now.watch.awaitsIsr(name, leader, now.at)) return null;
    return unrepaired(now, this.#waitsFor("the controller to confirm its ISR"), [], [leader]);
  }

  #waitsFor(what: string | null): Blockage {
    return this.blocked("replication", `${this.#title} waits for ${what}`);
  }

  /** Returns what blocks a write with acks=all from any client. */
  unwritable(): Blockage | null {
    return this.unled() ?? this.takingOver() ?? this.underMinIsr() ?? this.uncommitted();
  }

  /** Returns what hinders a node's messages to the leader. */
  unreachable(node: string, troubleOf = linkTroubleOf): Blockage | null {
    const { leader } = this;
    const trouble = leader === null ? null : troubleOf(this.#now, node, leader);
    if (leader === null || trouble === null) return null;
    const blockage = this.blocked("network", `${node} ${trouble.replace(/\S+$/, this.#title)}`);
    const now = this.#now;
    if (!isCutFromQuorum(now, leader)) return blockage;
    const stuck = unrepaired(now, blockage, [leader], this.#followers);
    const awaitsExpiry =
      stuck === blockage &&
      absenceOf(now, leader) === null &&
      this.#followers.some((broker) => stopOf(now, broker) === null);
    return awaitsExpiry
      ? { ...blockage, description: `${blockage.description} (${sessionSetting(now)})` }
      : stuck;
  }
}

function describeDeleted(partition: string): string {
  return `${partition} has been deleted`;
}
