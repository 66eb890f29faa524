/**
 * Settings under which a client can never make progress, whatever the faults. Except for a rejected marker
 * and a slow follower, the waiver covers only findings that are marked as its own, so it hides no
 * other stall.
 */
import type { Excuse } from "../../excuse.ts";
import type { Finding } from "../../finding.ts";
import type {
  CheckName,
  Micros,
  ObservationOf,
  ReplicaShadow,
  Subject,
  Waiver,
  Watch,
} from "../cause.ts";
import { defineCause, MILLISECOND, SECOND, time } from "../cause.ts";
import { BLOCKED_MARKER, watchBlockedMarkers } from "../shared/blocked-markers.ts";
import { sizeOf, type WriteLimit } from "../shared/limits.ts";
import { outOfSyncOrLast, type WhySlow, waiveSlowFollowers } from "../shared/slow-followers.ts";

export const MISCONFIGURED = defineCause({
  name: "misconfigured",
  clause: "C-3",
  reason: "the cluster cannot work as configured",
  fact: "a topic has fewer replicas than `min.insync.replicas` before Kafka 3.7, or a size limit or compaction rejects every record of a producer, or `buffer.memory` is below `batch.size`, or a group's metadata was rejected as too large, or a follower that is still copying has a `replica.fetch.max.bytes` below its `replica.fetch.min.bytes`",
  reach:
    "that producer's writes to that topic; for `__consumer_offsets`, groups that cannot finish a rebalance; a partition that rejects a marker and that transaction's ID, while it does; the partition that such a follower copies",
  remedies: ["three-replicas", "two-in-sync", "larger-messages"],
  waives: BLOCKED_MARKER,
  watch(context) {
    const { facts, use, waive } = context;
    const { groupLimit: because } = facts;
    if (because !== undefined) waive({ at: 0, because, checks: ["unformed-group"] });
    watchOversizedGroups(context);
    watchTooFewReplicas(context);
    watchHeldFetches(context);
    use(BlockedWrites).watch(context);
  },
});

const TOO_LARGE = ["MESSAGE_TOO_LARGE", "RECORD_TOO_LARGE"];
const WRITES_PROCEED = {
  check: "WritesProceed" satisfies CheckName,
  description: "A healthy cluster accepts writes",
} as const;

export class BlockedWrites {
  /** The first write that a limit rejects, by producer and topic. */
  readonly #blocked = new Map<string, Finding & { readonly producer: string }>();
  /** By topic: the producers that have had a record acknowledged. */
  readonly #writers = new Map<string, Set<string>>();

  watch({ observers, facts, waive }: Watch): void {
    const { writeLimits = [], unserved = [] } = facts;
    for (const { workload, because } of unserved) {
      const excusedAs: Excuse = { kind: "blocked-writes", producer: workload };
      waive({ at: 0, because, checks: [excusedAs] });
      const observed = `${workload} could not start`;
      this.#blocked.set(workload, {
        ...WRITES_PROCEED,
        at: 0,
        observed,
        excusedAs,
        producer: workload,
      });
    }
    for (const { topic } of writeLimits) this.#writers.set(topic, new Set());
    observers.on("RecordAcknowledged", ({ topic, producer }) => {
      this.#writers.get(topic)?.add(producer);
    });
    const attempted = (
      record: ObservationOf<"RecordSent"> | ObservationOf<"RecordFailed">,
      _node: number,
      at: Micros,
    ) => {
      const { producer, topic } = record;
      const key = `${producer} ${topic}`;
      if (this.#blocked.has(key)) return;
      const limit = writeLimits.find((one) => explains(one, record));
      if (limit === undefined) return;
      const excusedAs: Excuse = { kind: "blocked-writes", producer, topic };
      waive({ at, because: limit.because, checks: [excusedAs] });
      this.#blocked.set(key, {
        ...WRITES_PROCEED,
        at,
        observed: `${producer} could not write any record to ${topic}`,
        topic,
        excusedAs,
        producer,
      });
    };
    observers.on("RecordFailed", attempted);
    // Such a record is retried, perhaps beyond the end of the trial.
    if (writeLimits.some(({ rejects }) => rejects === "all")) {
      observers.on("RecordSent", attempted);
    }
  }

  /** Returns a finding for each producer that a setting kept from writing anything to a topic. */
  findings(): Finding[] {
    return [...this.#blocked.values()].flatMap(({ producer, ...finding }) =>
      this.#writers.get(finding.topic ?? "")?.has(producer) ? [] : [finding],
    );
  }
}

/** A group rebalances until its record is small enough to be stored [GRP-41]. */
function watchOversizedGroups({ observers, shadow, waive }: Watch): void {
  const open = new Map<string, Waiver>();
  observers.onStep("GroupRecordTooLarge", ({ group }, _node, at) => {
    if (open.has(group)) return;
    const because = `the metadata of group ${group} exceeded message.max.bytes at ${time(at)}, and no assignment has been stored since`;
    const isReached = (_: unknown, finding?: Subject): boolean => finding?.group === group;
    open.set(group, waive({ at, because, isReached, checks: ["unformed-group"] }));
  });
  shadow.view.groups.stored.onRecord(({ group }, at) => {
    open.get(group)?.close(at);
    open.delete(group);
  });
}

/** A marker is written with acks=all. A reassignment or a change of settings can make that impossible. */
function watchTooFewReplicas(context: Watch): void {
  const { observers, shadow, facts } = context;
  const review = watchBlockedMarkers(context, (topics) => {
    if (facts.features.minIsrCapped !== false) return [];
    return topics.flatMap(({ name, partitions }) =>
      partitions.flatMap((index) => {
        const partition = shadow.partition(name, index);
        const replicas = partition.assigned?.length ?? Infinity;
        const required = shadow.view.settings.minIsrOn(partition.state?.leader ?? -1, name) ?? 0;
        const clause = `but before Kafka 3.7 a replication factor of ${replicas} cannot meet min.insync.replicas=${required}`;
        return replicas < required ? { partition, clause } : [];
      }),
    );
  });
  shadow.view.onAssigned((_partition, _before, { at }) => review(at));
  for (const kind of ["TopicConfigApplied", "BecameLeader"] as const)
    observers.on(kind, (_o, _node, at) => review(at));
}

const [MIN_BYTES, MAX_BYTES] = ["replica.fetch.min.bytes", "replica.fetch.max.bytes"] as const;

/**
 * A leader counts a partition's bytes only up to the follower's maximum. If that is below the minimum, it holds
 * each fetch for the whole wait, however far behind the follower is.
 */
function watchHeldFetches(context: Watch): void {
  const { observers, shadow } = context;
  const appendedAt = new Map<ReplicaShadow, Micros>();
  const caughtUpAt = new Map<ReplicaShadow, Micros>();
  const whyHeld: WhySlow = (partition, follower, at) => {
    const config = shadow.view.settings.propertiesOf(follower);
    if (config === undefined || config[MAX_BYTES] >= config[MIN_BYTES]) return null;
    const interval = config["replica.fetch.wait.max.ms"] * MILLISECOND + SECOND;
    const isRecent = (times: ReadonlyMap<ReplicaShadow, Micros>): boolean =>
      at - (times.get(partition.replica(follower)) ?? -Infinity) <= interval;
    // A follower that has stopped copying is stuck for another reason.
    if (!isRecent(appendedAt)) return null;
    if (partition.state?.isr.includes(follower) && isRecent(caughtUpAt)) return null;
    return `broker ${follower} has ${MAX_BYTES}=${config[MAX_BYTES]}, below ${MIN_BYTES}=${config[MIN_BYTES]}, so its leader holds each fetch of ${partition.name}`;
  };
  const open = (): void => {
    observers.on("LogAppended", ({ topic, partition, broker }, _node, at) => {
      const copied = shadow.partition(topic, partition);
      const replica = copied.replica(broker);
      const leaderEnd = copied.view.newestLeader?.logEndOffset ?? 0;
      appendedAt.set(replica, at);
      if (copied.view.replica(broker).logEndOffset >= leaderEnd) caughtUpAt.set(replica, at);
    });
    waiveSlowFollowers(context, whyHeld, outOfSyncOrLast);
  };
  let isOpen = false;
  for (const kind of ["BrokerConfigured", "PropertiesRead"] as const) {
    observers.onStep(kind, ({ config }) => {
      if (isOpen || config[MAX_BYTES] >= config[MIN_BYTES]) return;
      isOpen = true;
      open();
    });
  }
}

function explains(
  { topic, producers, rejects }: WriteLimit,
  record: ObservationOf<"RecordSent"> | ObservationOf<"RecordFailed">,
): boolean {
  if (topic !== record.topic || !producers.includes(record.producer)) return false;
  if (rejects === "all") return true;
  if (record.kind !== "RecordFailed") return false;
  const { key, code } = record;
  if (rejects === "unbuffered") return code === "BUFFER_TOO_SMALL";
  if (rejects === "keyless") return key === null && code === "INVALID_RECORD";
  return TOO_LARGE.includes(code) && sizeOf(record) > rejects.largerThan;
}
