/** The blocking states of a partition, which hold for any client that needs it. */
import { isInternal } from "../../../model/protocol/internal-topics.ts";
import { brokerName } from "../../../observe/state/roles.ts";
import { plural } from "../../../util/numbers.ts";
import type { RecordedState } from "../cluster-watch.ts";
import type { BlockingState } from "../outcome.ts";
import { effectiveMinIsr } from "../past-state.ts";
import type { ReplicationStall } from "../replication-stalls.ts";
import { topicOfKey } from "../topic-incarnations.ts";
import {
  absenceOf,
  cutOf,
  formatNodes,
  linkTroubleOf,
  machineTroubleOf,
  saturationOf,
  stopOf,
  throttleOf,
  withCondition,
} from "./conditions.ts";
import { isCutFromQuorum, unrepaired } from "./control-plane.ts";
import type { Blockage, Instant } from "./instant.ts";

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

  /** Returns null if a running broker leads the partition, and knows that. */
  unled(): Blockage | null {
    const now = this.#now;
    const state = this.#state;
    const { watch, at } = now;
    const { name, leader } = this;
    if (watch.isDeleted(name, at)) return this.blocked("no-leader", describeDeleted(name));
    if (state === undefined || state.replicas.length === 0) {
      const isLost = state !== undefined && watch.lostCommits.some((time) => !now.isBefore(time));
      // The controller creates an internal topic when a client first needs it.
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
      const session = watch.isRegistered(state.leader, at) ? ", and still has its session" : "";
      const rest = successors.length === 0 ? ", and no other in-sync replica is running" : session;
      return { ...stopped, description: `${stopped.description}${rest}` };
    }
    if (now.isDuring(watch.offlineLogSpans(name, state.leader))) {
      const offline = this.blocked("leader-stopped", `${this.#title} has an offline log directory`);
      return unrepaired(now, offline, [], this.#followers);
    }
    if (watch.knowsItLeads(name, state, at)) return null;
    const description = `${this.#title} ${absenceOf(now, leader) ?? "has not begun to lead"}`;
    return unrepaired(now, this.blocked("leader-not-ready", description), [leader], [leader]);
  }

  #withoutLeader({ isr, eligible, replicas }: RecordedState): Blockage {
    const now = this.#now;
    const electable = [...isr, ...eligible];
    const candidates = (electable.length > 0 ? electable : replicas).map(brokerName);
    const running = candidates.filter((broker) => stopOf(now, broker) === null);
    const awaited = withCondition(
      running.length > 0 && electable.length > 0 ? running : candidates,
      (broker) => stopOf(now, broker) ?? absenceOf(now, broker),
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
    const inSync = `${plural(isr.length, "replica")}${this.#of} ${isr.length === 1 ? "is" : "are"} in sync`;
    const blockage = this.blocked("under-min-isr", `${inSync}, and ${required} are required`);
    const { leader } = this;
    const able = replicas
      .filter((id) => !isr.includes(id))
      .map(brokerName)
      .filter((broker) => (stopOf(now, broker) ?? cutOf(now, broker, leader)) === null);
    if (able.length === 0) return blockage;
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
      return unrepaired(now, this.#waitsFor(withCondition(failed, failureOf)), failed, [leader]);
    const gate = now.evidence.facts.features.hwGatedByMinIsr ? this.underMinIsr() : null;
    return gate ?? this.#slowReplication(stall, leader, followers);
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
    const unaware = awaited.filter(
      (broker) => watch.unawareSince(this.name, Number(broker.slice(1)), at) !== null,
    );
    if (unaware.length > 0) {
      const who = withCondition(
        unaware,
        (broker) => absenceOf(now, broker) ?? "has not learned of the leader epoch",
      );
      return unrepaired(now, this.#waitsFor(who), unaware, unaware);
    }
    const troubleOf = (broker: string): string | null =>
      linkTroubleOf(now, broker, leader) ??
      throttleOf(now, broker, this.name) ??
      machineTroubleOf(now, broker);
    const troubled = withCondition(awaited, troubleOf);
    if (troubled !== null) return this.#waitsFor(troubled);
    const delayed = withCondition(awaited, (broker) =>
      now.isDuring(watch.backoffs.of(broker, this.name))
        ? "is backing off (replica.fetch.backoff.ms)"
        : null,
    );
    if (delayed !== null) return { ...this.#waitsFor(delayed), state: "follower-backoff" };
    const saturated = this.saturated(leader, awaited.length > 0 ? awaited : behind);
    if (saturated !== null) return saturated;
    const own = machineTroubleOf(now, leader);
    if (own !== null) return this.blocked("no-response", `${this.#title} ${own}`);
    if (lagging.length > 0) return this.#waitsFor(`${formatNodes(lagging)} to fetch its records`);
    const unconfirmed = this.unconfirmedIsr();
    if (unconfirmed !== null) return unconfirmed;
    // The high watermark also waits for a replica outside the ISR that was recently caught up.
    const outside = withCondition(
      behind.filter((broker) => watch.isRegistered(Number(broker.slice(1)), at)),
      (broker) => stopOf(now, broker) ?? troubleOf(broker),
    );
    return outside === null && followers.length === 0
      ? null
      : this.#waitsFor(outside ?? "a follower's next fetch");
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
    return this.unled() ?? this.underMinIsr() ?? this.uncommitted();
  }

  /** Returns what hinders a node's messages to the leader. */
  unreachable(node: string, troubleOf = linkTroubleOf): Blockage | null {
    const { leader } = this;
    const trouble = leader === null ? null : troubleOf(this.#now, node, leader);
    if (leader === null || trouble === null) return null;
    const blockage = this.blocked("network", `${node} ${trouble.replace(/\S+$/, this.#title)}`);
    return isCutFromQuorum(this.#now, leader)
      ? unrepaired(this.#now, blockage, [leader], this.#followers)
      : blockage;
  }
}

export function describeDeleted(partition: string): string {
  return `${partition} has been deleted`;
}
