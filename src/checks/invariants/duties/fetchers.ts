/** FollowersKeepFetching: a follower's fetch loop never stops, even while its leader is unreachable. */
import type { BrokerConfigured } from "../../../model/kafka/duty-steps.ts";
import type { OFFSETS_TOPIC as OffsetsTopic } from "../../../model/protocol/internal-topics.ts";
import { MILLISECOND, type Micros } from "../../../sim/index.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import type { PartitionShadow } from "../shadow/partition-shadow.ts";
import { stepRule } from "../steps/step-rule.ts";
import { Deadlines, UNHINDERED } from "./deadlines.ts";
import { trackBrokers } from "./running-brokers.ts";

const OFFSETS_TOPIC: typeof OffsetsTopic = "__consumer_offsets";

/** The time that a healthy disk takes for one leader epoch checkpoint [EPO-1]. */
const EPOCH_SYNC = 4 * MILLISECOND;

export const FETCHER_DUTIES = {
  guarantees: {
    FollowersKeepFetching: stepRule(
      "A broker that follows a leader sends it the next request within twice the fetch backoff unless it is throttled, and gives up on a response after the request timeout.",
      "[REP-80], [REP-83], KAFKA-8346",
      UNHINDERED,
    ),
  },
  watch: watchFetchers,
} satisfies Invariants;

/** What one broker has to do with one leader. */
interface Link {
  readonly followed: Set<PartitionShadow>;
  /** Those that are not known to be throttled, or null if the settings have changed since that was known. */
  unthrottled: Set<PartitionShadow> | null;
  inFlight: number;
}

interface Fetchers {
  readonly id: number;
  readonly backoff: Micros;
  readonly timeout: Micros;
  readonly links: Map<number, Link>;
  /** When a healthy disk has synced the epochs of its new leaderships. It starts to follow only then. */
  syncedAt: Micros;
  isRegistered: boolean;
  isStopping: boolean;
}

function fetchersOf({ broker: id, config }: BrokerConfigured): Fetchers {
  return {
    id,
    // A partition's backoff can end just after the fetcher has started its own.
    backoff: 2 * config["replica.fetch.backoff.ms"] * MILLISECOND,
    timeout:
      Math.max(config["request.timeout.ms"], config["replica.socket.timeout.ms"]) * MILLISECOND,
    links: new Map<number, Link>(),
    syncedAt: 0,
    isRegistered: false,
    isStopping: false,
  };
}

/** A follower sends no request while a throttle holds back everything that it could fetch. */
function mayPause({ id }: Fetchers, link: Link, { kafka }: CheckContext): boolean {
  const { settings } = kafka.view;
  if (!settings.hasThrottles || link.inFlight > 0) return false;
  link.unthrottled ??= new Set(link.followed);
  for (const partition of link.unthrottled) {
    if (link.followed.has(partition) && !settings.mayThrottleFollower(id, partition)) return false;
    link.unthrottled.delete(partition);
  }
  return true;
}

function trackFetchers(
  context: CheckContext,
  deadlines: Deadlines<number>,
): ReadonlyMap<number, Fetchers> {
  const brokers = trackBrokers(context, deadlines, fetchersOf);
  const { observers, kafka } = context;
  kafka.view.settings.onChanged(() => {
    for (const { links } of brokers.values())
      for (const link of links.values()) link.unthrottled = null;
  });
  observers.on("BrokerRegistered", (_, node) => {
    const broker = brokers.get(node);
    if (broker !== undefined) broker.isRegistered = true;
  });
  observers.on("BecameLeader", (_, node, at) => {
    const broker = brokers.get(node);
    if (broker !== undefined) broker.syncedAt = Math.max(broker.syncedAt, at) + EPOCH_SYNC;
  });
  observers.on("NodeStopping", (_, node) => {
    const broker = brokers.get(node);
    if (broker !== undefined) broker.isStopping = true;
  });
  return brokers;
}

/** During a controlled shutdown with KRaft, a replica outside the ISR stops fetching [BRK-13]. */
function releaseDuringShutdown(
  { observers, kafka }: CheckContext,
  brokers: ReadonlyMap<number, Fetchers>,
  stopFollowing: (partition: PartitionShadow, node: number, at: Micros) => void,
): void {
  function releaseIfOutOfSync(partition: PartitionShadow, node: number, at: Micros): void {
    const broker = brokers.get(node);
    if (broker?.isStopping && kafka.view.isKRaft && !partition.state?.isr.includes(broker.id))
      stopFollowing(partition, node, at);
  }

  observers.on("NodeStopping", (_, node, at) => {
    for (const { followed } of brokers.get(node)?.links.values() ?? [])
      for (const partition of followed) releaseIfOutOfSync(partition, node, at);
  });
  kafka.view.onState(({ topic, partition }, _before, { at }) => {
    for (const [node, { isStopping }] of brokers)
      if (isStopping) releaseIfOutOfSync(kafka.partition(topic, partition), node, at);
  });
}

function watchFetchers(context: CheckContext): void {
  const { observers, kafka } = context;
  const deadlines = new Deadlines<number>(context, "FollowersKeepFetching");
  const brokers = trackFetchers(context, deadlines);

  function change(node: number, leader: number, since: Micros, update: (link: Link) => void): void {
    const broker = brokers.get(node);
    if (broker === undefined) return;
    const link = broker.links.get(leader) ?? {
      followed: new Set(),
      unthrottled: null,
      inFlight: 0,
    };
    broker.links.set(leader, link);
    const { inFlight } = link;
    update(link);
    if (link.followed.size === 0 || mayPause(broker, link, context))
      deadlines.end(node, leader, since);
    else if (link.inFlight !== inFlight || !deadlines.has(node, leader)) {
      const waits = link.inFlight > 0;
      const what = waits ? "has waited for a response from" : "has sent no request to";
      const omission = () => `broker ${broker.id} ${what} its leader, broker ${leader},`;
      deadlines.begin(node, leader, {
        since,
        within: waits ? broker.timeout : broker.backoff + Math.max(0, broker.syncedAt - since),
        omission,
      });
    }
  }

  function stopFollowing(partition: PartitionShadow, node: number, at: Micros): void {
    for (const [leader, { followed }] of brokers.get(node)?.links ?? []) {
      if (followed.has(partition)) change(node, leader, at, () => followed.delete(partition));
    }
  }

  releaseDuringShutdown(context, brokers, stopFollowing);
  // A throttle may come during a backoff.
  observers.onStep("FetchThrottled", ({ leader }, node, at) => change(node, leader, at, () => {}));
  observers.onStep("LeadsUnregistered", ({ topic, partition }, node, at) => {
    stopFollowing(kafka.partition(topic, partition), node, at);
  });
  observers.onStep("LeaderRequested", ({ leader, isDone }, node, at) => {
    change(node, leader, at, (link) => {
      link.inFlight += isDone ? -1 : 1;
    });
  });
  for (const kind of [
    "BecameLeader",
    "BecameFollower",
    "ReplicaStopped",
    "FollowerFailed",
  ] as const) {
    observers.on(kind, (o, node, at) => {
      // A storage error counts once the directory fails. ExcusesHaveCauses verifies the other reasons.
      if (o.kind === "FollowerFailed" && o.reason === "storage") return;
      const partition = kafka.partition(o.topic, o.partition);
      stopFollowing(partition, node, at);
      // After SIGTERM, a broker starts no new fetchers.
      if (o.kind !== "BecameFollower" || o.leader < 0 || brokers.get(node)?.isStopping) return;
      // Until it has registered, a KRaft broker does not report that it leads this topic again [BRK-1].
      if (o.topic === OFFSETS_TOPIC && brokers.get(node)?.isRegistered !== true) return;
      change(node, o.leader, at, ({ followed, unthrottled }) => {
        followed.add(partition);
        unthrottled?.add(partition);
      });
    });
  }
}
