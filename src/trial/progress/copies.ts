/** Follows the replicas that are out of sync: how much they lack, and whether they gain on their leaders. */
import { isReplicaInSync } from "../../cluster/in-sync.ts";
import type { ClusterView, PartitionView } from "../../observe/state/cluster-view.ts";
import { bytesBetween, existingEnd } from "../../protocol/existing-data.ts";
import { type Micros, SECOND, type World } from "../../sim/index.ts";
import { getOrCreate } from "../../util/maps.ts";
import { sum } from "../../util/numbers.ts";

/** What has been appended to the replicas of one partition. */
interface Flow {
  /** The bytes, the offsets and the batches that its leaders have appended. */
  written: number;
  offsets: number;
  batches: number;
  /** `written` at the last change. */
  writtenBefore: number;
  /** By broker: the bytes that it has fetched. */
  readonly fetched: number[];
  /** By broker. */
  readonly copies: Map<number, Copy>;
  /** The brokers whose copy has ended since the last disturbance. One that drops out again is no progress. */
  readonly finished: Set<number>;
}

/** A replica that is out of sync. */
export interface Copy {
  readonly partition: PartitionView;
  readonly broker: number;
  /** True if it has been in sync since the last disturbance. */
  isRelapse: boolean;
  /** One sample for each look since it last gained or could not fetch, oldest first. */
  trend: Sample[];
  gainedAt: Micros;
  leaderEpoch: number;
  /** The leader's log end offset at the last look. */
  leaderEnd: number;
}

export interface Sample {
  readonly at: Micros;
  readonly written: number;
  readonly fetched: number;
}

/** How far some copies were. */
export interface CopyProgress {
  /** The bytes that the replicas had. */
  readonly copied: number;
  /** The bytes that they still lacked. */
  readonly left: number;
}

export class Copies {
  /** As of the last look. */
  open: readonly Copy[] = [];
  /** When a copy last ended, or was closer to its leader than before. */
  advancedAt: Micros;
  readonly #world: World;
  readonly #view: ClusterView;
  readonly #hasLimits: boolean;
  readonly #flows = new Map<PartitionView, Flow>();
  #changedAt: Micros;
  /** The brokers that have served existing data to a consumer since the last look. */
  readonly #serving = new Set<number>();

  /** `hasLimits` is true if a network or a disk has a rate. */
  constructor(world: World, view: ClusterView, hasLimits: boolean) {
    this.#hasLimits = hasLimits;
    this.#world = world;
    this.#view = view;
    this.advancedAt = world.now;
    this.#changedAt = world.now;
    world.observers.on("LogAppended", ({ topic, partition, broker, asLeader, batch }) => {
      const flow = this.#flowOf(view.partition(topic, partition));
      if (asLeader) {
        flow.written += batch.sizeInBytes;
        flow.batches++;
        flow.offsets += batch.lastOffsetDelta + 1;
      } else flow.fetched[broker] = (flow.fetched[broker] ?? 0) + batch.sizeInBytes;
    });
    world.observers.on("FetchServed", (served) => {
      const { data } = view.existing.of(served) ?? {};
      if (data && served.fetchOffset < existingEnd(data)) this.#serving.add(served.broker);
    });
  }

  /**
   * A reader's backlog is finite, so a copy that shares a limit with that reader gets more of it later.
   * `brokers` are those that the reader fetches from, if that is known.
   */
  makeWayForReader(brokers?: ReadonlySet<number>): void {
    const { settings } = this.#view;
    const shares = ({ partition, broker }: Copy): boolean => {
      const leader = partition.state?.leader ?? -1;
      const isThrottled =
        settings.throttleOn(broker, "follower", partition) !== null ||
        settings.throttleOn(leader, "leader", partition) !== null;
      return !isThrottled && [broker, leader].some((id) => brokers?.has(id) ?? true);
    };
    if (!this.#hasLimits || !this.open.some(shares)) return;
    this.advancedAt = this.#world.now;
    this.#startOver();
    for (const copy of this.open) this.#measure(copy);
  }

  /** `isDisturbed` says that a fault or an action has begun or ended since the last look. */
  look(isDisturbed: boolean): void {
    const { topics, deletions } = this.#view;
    const { now } = this.#world;
    if (isDisturbed) for (const { finished } of this.#flows.values()) finished.clear();
    const open: Copy[] = [];
    for (const [topic, partitions] of topics) {
      if (!deletions.has(topic)) for (const partition of partitions) this.#find(partition, open);
    }
    const current = new Set(open);
    const ended = this.open.filter((copy) => !current.has(copy));
    for (const { partition, broker } of ended) {
      const { copies, finished } = this.#flowOf(partition);
      copies.delete(broker);
      finished.add(broker);
    }
    this.open = open;
    const hasEnded = ended.some(({ isRelapse }) => !isRelapse);
    if (hasEnded) this.advancedAt = now;
    // The others may get another share of a limit from now on.
    if (isDisturbed || hasEnded) this.#startOver();
    for (const copy of open) this.#measure(copy);
    if (this.#serving.size > 0) this.makeWayForReader(this.#serving);
    this.#serving.clear();
  }

  /** The bytes per second that were written to a partition since the last change. */
  writeRateOf(partition: PartitionView): number {
    const { written, writtenBefore } = this.#flowOf(partition);
    return ((written - writtenBefore) * SECOND) / Math.max(1, this.#world.now - this.#changedAt);
  }

  /**
   * The bytes that are sent for each byte that a copy appends. A response to a replica that is behind is
   * filled up with the start of a batch that does not fit.
   */
  overheadOf({ partition, broker }: Copy): number {
    const { written, batches } = this.#flowOf(partition);
    const limit = this.#view.settings.propertiesOf(broker)?.["replica.fetch.max.bytes"] ?? 0;
    const batch = written / batches;
    return batch < limit ? limit / (Math.floor(limit / batch) * batch) : 1;
  }

  progressOf(copies: readonly Copy[]): CopyProgress {
    const parts = copies.map(({ partition, broker }) => {
      const { logStartOffset: start = 0, logEndOffset: end = 0 } = partition.newestLeader ?? {};
      const reached = Math.min(end, Math.max(start, partition.replicas[broker]?.logEndOffset ?? 0));
      return {
        copied: this.#bytesIn(partition, start, reached),
        left: this.#bytesIn(partition, reached, end),
      };
    });
    return {
      copied: sum(parts.map(({ copied }) => copied)),
      left: sum(parts.map(({ left }) => left)),
    };
  }

  /** Records count with their partition's mean size. */
  #bytesIn(partition: PartitionView, from: number, to: number): number {
    const { data } = this.#view.existing.of(partition) ?? {};
    const { written, offsets } = this.#flowOf(partition);
    const records = Math.max(0, to - Math.max(from, data ? existingEnd(data) : 0));
    const ofRecords = Math.round((records * written) / Math.max(1, offsets));
    return ofRecords + (data ? bytesBetween(data, from, to) : 0);
  }

  #find(partition: PartitionView, open: Copy[]): void {
    const { assignment } = partition;
    for (const broker of assignment?.replicas ?? []) {
      if (isReplicaInSync(partition, broker) || assignment?.removingReplicas.includes(broker))
        continue;
      const { copies, finished } = this.#flowOf(partition);
      const isRelapse = finished.has(broker);
      const start = { trend: [], gainedAt: -Infinity, leaderEpoch: -1, leaderEnd: Infinity };
      const copy = getOrCreate(copies, broker, () => ({ partition, broker, isRelapse, ...start }));
      copy.isRelapse &&= isRelapse;
      open.push(copy);
    }
  }

  #startOver(): void {
    this.#changedAt = this.#world.now;
    for (const flow of this.#flows.values()) flow.writtenBefore = flow.written;
    for (const copy of this.open) copy.trend = [];
  }

  #measure(copy: Copy): void {
    const { partition, broker } = copy;
    const { written, fetched } = this.#flowOf(partition);
    const sample = { at: this.#world.now, written, fetched: fetched[broker] ?? 0 };
    const replica = partition.replicas[broker];
    const leaderEpoch = partition.state?.leaderEpoch ?? -1;
    const [first] = copy.trend;
    const hasGained = first !== undefined && deficitOf(sample) < deficitOf(first);
    if (hasGained) copy.gainedAt = sample.at;
    if (hasGained && !copy.isRelapse) this.advancedAt = sample.at;
    // One that has all records waits for something else, such as the controller.
    const isBehind = replica?.role === "follower" && replica.logEndOffset < copy.leaderEnd;
    if (hasGained || !isBehind || leaderEpoch !== copy.leaderEpoch) copy.trend = [sample];
    else copy.trend.push(sample);
    copy.leaderEpoch = leaderEpoch;
    copy.leaderEnd = partition.newestLeader?.logEndOffset ?? 0;
  }

  #flowOf(partition: PartitionView): Flow {
    return getOrCreate(this.#flows, partition, newFlow);
  }
}

function newFlow(): Flow {
  const counts = { written: 0, offsets: 0, batches: 0, writtenBefore: 0 };
  return { ...counts, fetched: [], copies: new Map(), finished: new Set() };
}

/** It differs from the bytes that the replica lacks only by a constant. */
export function deficitOf({ written, fetched }: Sample): number {
  return written - fetched;
}

/** What has happened during a copy's trend. The rates are in bytes per second. */
export function trendOf({ trend }: Copy): { time: Micros; written: number; fetched: number } {
  const [first, last] = [trend[0], trend.at(-1)] as [Sample, Sample];
  const time = last.at - first.at;
  const rateOf = (field: "written" | "fetched"): number =>
    ((last[field] - first[field]) * SECOND) / Math.max(1, time);
  return { time, written: rateOf("written"), fetched: rateOf("fetched") };
}

/** Like `trendOf`, between the first and the last fetch. A copy may first have to wait for a connection. */
export function steadyTrendOf(copy: Copy): ReturnType<typeof trendOf> {
  const fetches = copy.trend.filter(
    ({ fetched }, i) => fetched > (copy.trend[i - 1]?.fetched ?? fetched),
  );
  return trendOf(fetches.length > 2 ? { ...copy, trend: fetches } : copy);
}

/** Writes and fetches come in bursts, so the whole last third of the trend must be worse than the first. */
export function isFallingBehind({ trend }: Copy): boolean {
  const third = Math.ceil(trend.length / 3);
  const worstEarly = trend.slice(0, third).reduce((a, b) => Math.max(a, deficitOf(b)), -Infinity);
  return trend.slice(-third).every((sample) => deficitOf(sample) > worstEarly);
}
