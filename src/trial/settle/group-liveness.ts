/**
 * Liveness of consumer groups: after healing, each group must be stable, with every partition
 * assigned to a running member.
 */

import type { Finding } from "../../checks/finding.ts";
import {
  type GroupAccount,
  GroupAccounts,
  type GroupProcessing,
} from "../../checks/group-accounts.ts";
import type { Cluster } from "../../cluster/cluster.ts";
import type { Liveness, Pending } from "../../cluster/liveness.ts";
import type { TopicPartition } from "../../model/clients/api.ts";
import { CONSUMER_DEFAULTS, type ConsumerConfig } from "../../model/clients/config.ts";
import type { OffsetsServed, OffsetsWithheld } from "../../model/kafka/coordinator/observations.ts";
import { OFFSETS_TOPIC } from "../../model/protocol/internal-topics.ts";
import { ErrorCode } from "../../protocol/errors.ts";
import { TIMEOUTS } from "../../scenario/cluster/timeouts.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { MILLISECOND, type Micros, SECOND, type World } from "../../sim/index.ts";
import type { BusyMembers } from "../../workloads/streams/application.ts";

/** Time allowed for a late member to join and for the group to rebalance. */
const TO_SETTLE = 10 * SECOND;

/** A member retries an offset fetch within this time. */
const OFFSET_FETCH_RETRY = 5 * SECOND;

type GroupPending = Pending & Pick<Finding, "excusedAs">;

/** A JoinGroup request that ends with one of these errors starts no rebalance. */
const NOT_ADMITTED: readonly (number | undefined)[] = [
  ErrorCode.GROUP_MAX_SIZE_REACHED,
  ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
];

interface GroupState {
  readonly consumers: readonly { readonly name: string; readonly topics: readonly string[] }[];
  /** Client ids of the expected members. Empty if the group may legitimately reject members. */
  readonly members: readonly string[];
  /** The largest value among the members. */
  readonly maxPollIntervalMs: number;
}

/** Controls the members of consumer groups and stream applications. */
export interface Members {
  stopped: boolean;
  /** Stream application members that have unfinished work. */
  readonly busy: BusyMembers;
  readonly retrying: Liveness["retrying"];
}

/**
 * Registers the liveness check for groups, which applies once `load` has stopped. Returns the
 * members' controls.
 */
export function expectGroups(
  cluster: Cluster,
  scenario: Scenario,
  liveness: Liveness,
  load: { readonly stopped: boolean },
): Members {
  if (scenario.consumers.some(({ group, count }) => group !== undefined && count > 0)) {
    liveness.groups = new GroupLiveness(cluster, scenario, liveness, load);
  }
  return { stopped: false, busy: new Map(), retrying: liveness.retrying };
}

class GroupLiveness {
  readonly #groups = new Map<string, GroupState>();
  /** Offset fetches that the coordinator has rejected as unstable, by group and partition. */
  readonly #withheld = new Map<string, OffsetsWithheld & { readonly at: Micros }>();
  /** By node: how many of its JoinGroup requests have ended since its assignment was last updated. */
  readonly #joins = new Map<number, number>();
  /**
   * The nodes that their group rejects. A cooperative member still has its partitions, but reads nothing.
   */
  readonly #keptOut = new Set<number>();
  /** By client ID. */
  readonly #assignors = new Map<string, readonly string[] | null>();
  /** How long a member's raised timeouts can delay its group. `converge` allows for Kafka's defaults. */
  readonly slowFor: Micros;
  readonly #world: World;
  readonly #liveness: Liveness;
  readonly #accounts: GroupAccounts;
  readonly #view: Cluster["view"]["groups"];
  readonly #lost: Cluster["view"]["lost"];
  readonly #load: { readonly stopped: boolean };

  constructor(
    { world, view }: Cluster,
    scenario: Scenario,
    liveness: Liveness,
    load: { readonly stopped: boolean },
  ) {
    const { observers } = world;
    this.#world = world;
    this.#liveness = liveness;
    this.#load = load;
    this.slowFor = raisedTimeout(scenario);
    const all = scenario.topics.map(({ name }) => name);
    const limits = ["group.max.size", "group.consumer.max.size"];
    const isLimited = limits.some((key) => key in scenario.cluster.config);
    let clients = 0;
    for (const consumer of scenario.consumers) {
      const { group, count, topics = all, config } = consumer;
      const names = Array.from({ length: count }, (_, i) => `c${clients + i + 1}`);
      clients += count;
      if (group === undefined || count === 0) continue;
      for (const name of names) this.#assignors.set(name, assignorsOf(consumer));
      const known = this.#groups.get(group);
      const { "max.poll.interval.ms": interval } = {
        ...CONSUMER_DEFAULTS,
        ...TIMEOUTS[scenario.timeouts].consumer,
        ...(config as Partial<ConsumerConfig>),
      };
      this.#groups.set(group, {
        consumers: [...(known?.consumers ?? []), ...names.map((name) => ({ name, topics }))],
        members:
          isLimited ||
          config["group.instance.id"] !== undefined ||
          mayRejectProtocol(scenario, group) ||
          !shareAnAssignor(scenario, group)
            ? []
            : [...(known?.members ?? []), ...names],
        maxPollIntervalMs: Math.max(interval, known?.maxPollIntervalMs ?? 0),
      });
    }
    this.#accounts = new GroupAccounts(observers, view.groups.members, [...this.#groups.keys()]);
    this.#view = view.groups;
    this.#lost = view.lost;
    observers.onStep("JoinRequestEnded", ({ errorCode }, node) => {
      if (NOT_ADMITTED.includes(errorCode)) this.#keptOut.add(node);
      else this.#keptOut.delete(node);
      this.#joins.set(node, (this.#joins.get(node) ?? 0) + 1);
    });
    observers.on("AssignmentChanged", (_, node) => {
      this.#joins.delete(node);
      this.#keptOut.delete(node);
    });
    observers.on("OffsetsWithheld", (o, _node, at) => {
      if (this.#groups.has(o.group)) this.#withheld.set(keyOf(o), { ...o, at });
    });
    observers.on("OffsetsServed", (o) => void this.#withheld.delete(keyOf(o)));
  }

  get rebalancesFor(): Micros {
    const waiting = [...this.#groups].filter(([group]) => this.#rebalances(group));
    if (waiting.length === 0) return 0;
    const longest = Math.max(...waiting.map(([, { maxPollIntervalMs }]) => maxPollIntervalMs));
    return longest * MILLISECOND + TO_SETTLE;
  }

  /** Returns the client that believes it owns the partition in this group, or null. */
  readerOf(group: string, { topic, partition }: TopicPartition): string | null {
    for (const [node, own] of this.#view.members.ownedIn(group)) {
      if (own.has(`${topic}-${partition}`)) return this.#world.nodes[node]?.name ?? null;
    }
    return null;
  }

  /** Freezes the groups' accounts. Later activity is not part of the result. */
  settle(): void {
    this.#accounts.settle(this.#world.now);
  }

  readonly explain: GroupAccounts["explain"] = (group, records) =>
    this.#accounts.explain(group, records);

  accounts(processingOf: (group: string) => GroupProcessing | undefined): readonly GroupAccount[] {
    return this.#accounts.finish(this.#world.now, processingOf);
  }

  /** Returns the first reason why a group is not stable, or null. */
  pending(): GroupPending | null {
    for (const pending of this.allPending()) return pending;
    return null;
  }

  /** The reasons of every group that is not stable. */
  *allPending(): Generator<GroupPending> {
    if (!this.#load.stopped) return;
    const unformed = new Set<string>();
    for (const [group, state] of this.#groups) {
      if (this.#isLost(group, state)) {
        unformed.add(group);
        continue;
      }
      for (const pending of this.#whyUnformed(group, state)) {
        unformed.add(group);
        yield pending;
      }
    }
    yield* this.#waitsForOffsets(unformed);
  }

  /** True if the group needs a lost broker for its coordinator, or has lost all its consumers. */
  #isLost(group: string, { consumers }: GroupState): boolean {
    if (this.#lost.nodes.size === 0) return false;
    return this.#lost.blocksCoordinator(OFFSETS_TOPIC, group) || consumers.every(this.#isGone);
  }

  readonly #isGone = ({ name }: { readonly name: string }): boolean => this.#lost.has(name);

  #whyUnformed(group: string, { consumers, members }: GroupState): GroupPending[] {
    if (this.#rebalances(group)) {
      const reason = `group ${group} is rebalancing`;
      return [{ detail: "rebalance", reason, group, excusedAs: "unformed-group" }];
    }
    const topics = new Set(consumers.flatMap((one) => (this.#isGone(one) ? [] : one.topics)));
    const all = new Set(this.#admitted(group).flatMap(([, own]) => [...own.keys()]));
    const unassigned = this.#liveness
      .partitions()
      .filter(({ topic, partition }) => topics.has(topic) && !all.has(`${topic}-${partition}`));
    if (unassigned.length > 0) {
      return unassigned.map(({ topic, partition }) => ({
        detail: "unassigned",
        reason: `no member of group ${group} reads ${topic}-${partition}`,
        group,
        excusedAs: "unformed-group",
        topic,
        partition,
      }));
    }
    const missing = this.#missing(group, members);
    if (missing === undefined) return [];
    const assignors = this.#assignors.get(missing);
    const excuse = assignors && { excusedAs: { kind: "not-admitted" as const, assignors } };
    const reason = `${missing} is running but is not a member of ${group}`;
    return [{ detail: "not-member", reason, group, ...excuse }];
  }

  /** The partitions of each node that the group does not keep out. */
  #admitted(group: string): (readonly [number, ReadonlyMap<string, TopicPartition>])[] {
    return [...this.#view.members.ownedIn(group)].filter(([node]) => !this.#keptOut.has(node));
  }

  /**
   * Real coordinators do not report a rebalance that never completes, and cooperative members keep their
   * partitions during it. It shows only in members that join repeatedly without getting an assignment.
   */
  #rebalances(group: string): boolean {
    if (this.#view.coordinators.rebalances(group)) return true;
    return this.#admitted(group).some(
      ([node, own]) =>
        own.size > 0 && (this.#joins.get(node) ?? 0) > 1 && this.#world.node(node).running,
    );
  }

  /**
   * Finds a running client that is not in its group, excluding those that exceed
   * max.poll.interval.ms.
   */
  #missing(group: string, members: readonly string[]): string | undefined {
    const present = this.#view.coordinators.members(group) ?? members;
    return members.find((name) => {
      const isThere = present.includes(name) || this.#accounts.isLate(name);
      return !isThere && this.#world.nodeNamed(name)?.running === true;
    });
  }

  *#waitsForOffsets(except: ReadonlySet<string>): Generator<Pending> {
    for (const { group, client, topic, partition, at } of this.#withheld.values()) {
      if (except.has(group) || this.#world.now - at > OFFSET_FETCH_RETRY) continue;
      const what = `the committed offset of ${topic}-${partition}`;
      const reason = `${client} waits for ${what} (UNSTABLE_OFFSET_COMMIT)`;
      yield { detail: "unstable-offset", reason, topic, partition };
    }
  }
}

/** A timeout of more than an hour is meant never to expire. */
function raisedTimeout({ consumers }: Scenario): Micros {
  const timeouts = consumers
    .filter(({ group }) => group !== undefined)
    .flatMap(({ config }) =>
      [config["session.timeout.ms"], config["metadata.max.age.ms"]].map(Number),
    )
    .filter((ms) => ms > CONSUMER_DEFAULTS["metadata.max.age.ms"] && ms <= 3_600_000);
  return Math.max(0, ...timeouts) * MILLISECOND;
}

/** A classic group that may not be upgraded rejects members on the consumer protocol [CGP-60]. */
function mayRejectProtocol({ cluster, consumers }: Scenario, group: string): boolean {
  const policy = String(cluster.config["group.consumer.migration.policy"]).toLowerCase();
  if (policy !== "downgrade" && policy !== "disabled") return false;
  const own = consumers.filter((one) => one.group === group && one.count > 0);
  const protocols = new Set(own.map(({ config }) => config["group.protocol"] ?? "classic"));
  return protocols.size > 1 || own.some(({ migrates }) => migrates);
}

/** A classic group admits only members that have an assignor in common with the others [GRP-74]. */
function shareAnAssignor({ consumers }: Scenario, group: string): boolean {
  const lists = consumers
    .filter((one) => one.group === group && one.count > 0)
    .map(assignorsOf)
    .filter((list) => list !== null);
  return lists[0]?.some((name) => lists.every((list) => list.includes(name))) ?? true;
}

/** Returns null for consumers that never use the classic protocol. */
function assignorsOf({
  assignor,
  config,
  migrates,
}: Scenario["consumers"][number]): string[] | null {
  if (!migrates && config["group.protocol"] === "consumer") return null;
  const key = "partition.assignment.strategy";
  return String(config[key] ?? assignor ?? CONSUMER_DEFAULTS[key]).split(/\s*,\s*/);
}

function keyOf({ group, topic, partition }: OffsetsServed | OffsetsWithheld): string {
  return `${group} ${topic}-${partition}`;
}
