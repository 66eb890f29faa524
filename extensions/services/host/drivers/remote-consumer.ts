/** A consumer of a real client library. Each call is a request to its driver. */
import { LIBRARY_CHECKS, type LibraryCheck } from "../../../../src/checks/library-polls.ts";
import type {
  ConsumerRecord,
  RebalanceListener,
  TopicPartition,
} from "../../../../src/model/clients/api.ts";
import { CONSUMER_DEFAULTS, type ConsumerConfig } from "../../../../src/model/clients/config.ts";
import type { ResetStrategy } from "../../../../src/model/clients/consumer/reset-strategy.ts";
import { observe } from "../../../../src/model/clients/observe.ts";
import { encodeUtf8 } from "../../../../src/model/clients/serializers.ts";
import { type Flow, formatTime, MILLISECOND, type Micros } from "../../../../src/sim/index.ts";
import type { WorkloadConsumer } from "../../../../src/workloads/client-factory.ts";
import { partitionName } from "../../../../src/workloads/history-recorder.ts";
import type { DriverError, DriverRecord, Rebalance } from "./messages.ts";
import { clientErrorOf, type DriverSession } from "./session.ts";
import type { ConsumerTraffic, Offset } from "./traffic.ts";

type Polled = ConsumerRecord<string | null, string | null>;

const OF_GROUPS =
  /^(group\.|session\.|heartbeat\.|partition\.assign|max\.poll\.interval|.*auto\.commit)/;

const nameOf = ({ topic, partition }: TopicPartition): string => partitionName(topic, partition);

export class RemoteConsumer implements WorkloadConsumer, ConsumerTraffic {
  readonly knownBrokers: readonly number[] = [];
  hasFailed = false;
  readonly #session: DriverSession;
  readonly #given: Partial<ConsumerConfig>;
  readonly #config: ConsumerConfig;
  readonly #assigned = new Map<string, TopicPartition>();
  /** The offset after the last record that a poll returned, or the one that the library moved to. */
  readonly #positions = new Map<string, number>();
  readonly #fetchOffsets = new Map<string, number>();
  /** The fetch offsets before the last poll, if it was empty. They pass markers and aborted records. */
  #drained = new Map<string, number>();
  /** Describes how and when the member last gave up each partition. */
  readonly #releases = new Map<string, string>();
  #listener: Required<RebalanceListener> | null = null;
  /** Rebalances that the workload has not seen. A library may report them between polls. */
  readonly #rebalances: Rebalance[] = [];
  /** An error that came with records, and that the next poll throws. */
  #heldError: DriverError | null = null;
  /** When the last poll returned, or null during a poll. */
  #idleSince: Micros | null = null;
  #isOpen = false;

  constructor(session: DriverSession, given: Partial<ConsumerConfig>) {
    this.#session = session;
    this.#config = { ...CONSUMER_DEFAULTS, ...given };
    // The checks rely on this setting, so it is never left to the library's default.
    this.#given = { ...given, "isolation.level": this.#config["isolation.level"] };
    session.traffic.consumer = this;
    session.link.onRebalance = (event) => this.#rebalanced(event);
  }

  get generation(): number {
    return this.#session.traffic.generation;
  }

  assign(partitions: readonly TopicPartition[]): void {
    if (!this.#isOpen) {
      const settings = Object.entries(this.#given).filter(([name]) => !OF_GROUPS.test(name));
      this.#session.open("consumer", Object.fromEntries(settings));
    }
    this.#isOpen = true;
    const names = new Set(partitions.map(nameOf));
    const add = partitions.filter((one) => !this.#assigned.has(nameOf(one)));
    const remove = this.assignment().filter((one) => !names.has(nameOf(one)));
    this.#change(remove, false);
    this.#change(add, true);
    const reply = this.#session.link.request({ op: "assign", add, remove });
    reply.onSettled(() => {
      this.#heldError ??= reply.value?.error ?? null;
    });
  }

  subscribe(topics: readonly string[], listener: Required<RebalanceListener>): void {
    this.#listener = listener;
    this.#session.open("consumer", this.#given, topics);
  }

  assignment(): readonly TopicPartition[] {
    return [...this.#assigned.values()];
  }

  position(partition: TopicPartition): number | null {
    return this.#positions.get(nameOf(partition)) ?? null;
  }

  drainedTo(partition: TopicPartition): number | undefined {
    return this.#drained.get(nameOf(partition));
  }

  *poll(timeoutMs: number): Flow<readonly Polled[]> {
    const { context, link } = this.#session;
    yield* this.#applyRebalances(this.#rebalances.length);
    this.#throwHeldError();
    this.#idleSince = null;
    const fetchOffsets = new Map(this.#fetchOffsets);
    this.#drained.clear();
    const reply = yield* link.request({ op: "poll", timeoutMs }).wait();
    const records = reply.records ?? [];
    this.#idleSince = context.now();
    this.#checkAssigned(records);
    // A library may take a partition away after it has handed out records, and before its driver replies.
    const names = new Set(records.map(nameOf));
    const isLater = ({ event, partitions }: Rebalance): boolean =>
      event !== "assigned" && partitions.some((one) => names.has(nameOf(one)));
    const lastAssignment = this.#rebalances.findLastIndex(({ event }) => event === "assigned");
    const later = this.#rebalances.findIndex((one, i) => i > lastAssignment && isLater(one));
    yield* this.#applyRebalances(later < 0 ? this.#rebalances.length : later);
    this.#heldError ??= reply.error ?? null;
    if (records.length === 0) {
      this.#throwHeldError();
      this.#drained = fetchOffsets;
    }
    return this.#polled(records);
  }

  *commitSync(): Flow<void> {
    const offsets = this.assignment().flatMap((one) => {
      const offset = this.position(one);
      return offset === null ? [] : [{ ...one, offset }];
    });
    const { error } = yield* this.#session.link.request({ op: "commit-offsets" }).wait();
    this.#observeCommit("manual", offsets, error?.code ?? null);
    if (error != null) this.#throw(error);
  }

  *leave(): Flow<void> {
    this.#idleSince = null;
    yield* this.#session.link.request({ op: "close" }).wait();
    yield* this.#applyRebalances(this.#rebalances.length);
    // Not every library calls back when it is closed.
    const partitions = this.assignment();
    if (partitions.length > 0) this.#rebalanced({ event: "lost", partitions: [...partitions] });
    yield* this.#applyRebalances(this.#rebalances.length);
  }

  fetches({ topic, partition, offset: to }: Offset, wasRejected: boolean): void {
    const { context, traffic } = this.#session;
    const name = partitionName(topic, partition);
    const [previous, position] = [this.#fetchOffsets.get(name), this.#positions.get(name)];
    this.#fetchOffsets.set(name, to);
    const divergence = traffic.offsets.takeDivergence(name, previous);
    const from = divergence?.position ?? previous;
    // A consumer resets its position if the leader does not know the position's epoch at all.
    const isReset = wasRejected || divergence?.end === -1;
    if (previous === undefined || (isReset && from !== to))
      this.#checkStart({ topic, partition, offset: to });
    if (from === undefined || from === to) return;
    const place = { consumer: context.name, topic, partition };
    if (isReset) {
      const end = traffic.offsets.endAt(name, to);
      const strategy = end ?? (this.#config["auto.offset.reset"] as ResetStrategy);
      const choice = end === null && { isByTime: true as const };
      observe(context, { kind: "ConsumerReset", ...place, strategy, from, to, ...choice });
    } else if (
      to === divergence?.end ||
      (position !== undefined && to < Math.min(from, position))
    ) {
      const offsets = { position: from, offsetEpoch: -1, divergentOffset: to };
      observe(context, { kind: "TruncationDetected", ...place, ...offsets });
    } else return;
    this.#positions.set(name, to);
  }

  committed(offsets: readonly Offset[], error: string | null): void {
    if (this.#config["enable.auto.commit"]) this.#observeCommit("automatic", offsets, error);
  }

  leaves(): void {
    const { context } = this.#session;
    const { "group.id": group, "max.poll.interval.ms": maxPollIntervalMs } = this.#config;
    const idle = context.now() - (this.#idleSince ?? context.now());
    if (idle < maxPollIntervalMs * MILLISECOND) return;
    const consumer = context.name;
    observe(context, { kind: "PollIntervalExceeded", consumer, group, maxPollIntervalMs });
  }

  /** Checks the first fetch offset after an assignment or a reset. The history has no earlier position. */
  #checkStart(start: Offset): void {
    const { context, traffic, record } = this.#session;
    const name = nameOf(start);
    const furthest = traffic.offsets.furthestStart(name);
    if (this.#config["auto.offset.reset"] !== "earliest" || furthest === null) return;
    record("poll-start", null);
    if (start.offset <= furthest) return;
    const observed = `${context.name} started to read ${name} at offset ${start.offset}, although no committed offset or log start was above ${furthest}`;
    this.#violates("poll-start", start, observed);
  }

  /** Call it before the poll's rebalances are applied: a partition may be owned for only part of a poll. */
  #checkAssigned(records: readonly DriverRecord[]): void {
    const { context, record } = this.#session;
    if (records.length > 0) record("poll-unassigned", null);
    const gained = this.#rebalances.flatMap((one) =>
      one.event === "assigned" ? one.partitions : [],
    );
    const owned = new Set([...this.#assigned.keys(), ...gained.map(nameOf)]);
    const strays = records.filter((one) => !owned.has(nameOf(one)));
    for (const name of new Set(strays.map(nameOf))) {
      const own = strays.filter((one) => nameOf(one) === name);
      const { topic, partition, offset } = own[0] as DriverRecord;
      const what =
        own.length === 1 ? `offset ${offset}` : `offsets ${offset} to ${own.at(-1)?.offset}`;
      const why = this.#releases.get(name) ?? "the partition was not assigned to it";
      const observed = `${context.name} returned ${what} of ${name}, although ${why}`;
      this.#violates("poll-unassigned", { topic, partition, offset }, observed);
    }
  }

  #violates(check: LibraryCheck, place: Offset, observed: string): void {
    const { context, report } = this.#session;
    const { description } = LIBRARY_CHECKS[check];
    report({ check, description, ...place, at: context.kernel.now, observed });
  }

  #throwHeldError(): void {
    const error = this.#heldError;
    this.#heldError = null;
    if (error !== null) this.#throw(error);
  }

  #throw(error: DriverError): never {
    this.hasFailed ||= error.recovery === "close";
    throw clientErrorOf(error);
  }

  #polled(records: readonly DriverRecord[]): Polled[] {
    const { context } = this.#session;
    const byPartition = new Map<string, Polled[]>();
    for (const { key = null, value = null, ...place } of records) {
      const list = byPartition.get(nameOf(place)) ?? [];
      byPartition.set(nameOf(place), list);
      list.push({ ...place, key, value, leaderEpoch: -1, timestamp: -1 });
    }
    for (const [name, list] of byPartition) {
      const { topic, partition, offset: lastOffset } = list.at(-1) as Polled;
      const offsets = list.map(({ offset }) => offset);
      this.#positions.set(name, lastOffset + 1);
      observe(context, {
        kind: "RecordsPolled",
        ...{ consumer: context.name, topic, partition },
        ...{ firstOffset: offsets[0] as number, lastOffset, offsets },
        records: list.map(({ key, value, timestamp }) => ({
          ...{ key: key && encodeUtf8(key), value: value && encodeUtf8(value) },
          ...{ timestamp, headers: [] },
        })),
        readCommitted: this.#config["isolation.level"] === "read_committed",
      });
    }
    return [...byPartition.values()].flat();
  }

  #rebalanced(rebalance: Rebalance): void {
    const { context } = this.#session;
    const { event: change, partitions } = rebalance;
    this.#rebalances.push(rebalance);
    const release = `it had reported the partition ${change} at ${formatTime(context.kernel.now)}`;
    for (const name of partitions.map(nameOf)) {
      this.#fetchOffsets.delete(name);
      if (change !== "assigned") this.#releases.set(name, release);
    }
    const generation = change === "lost" ? -1 : this.generation;
    const member = { consumer: context.name, group: this.#config["group.id"], generation };
    observe(context, { kind: "AssignmentChanged", ...member, change, partitions });
  }

  *#applyRebalances(count: number): Flow<void> {
    const listener = this.#listener;
    if (listener === null) return;
    for (const { event, partitions } of this.#rebalances.splice(0, count)) {
      if (event === "revoked") yield* listener.onPartitionsRevoked(partitions);
      if (event === "lost") yield* listener.onPartitionsLost(partitions);
      if (event === "assigned") yield* this.#forgetStrays(partitions, listener);
      this.#change(partitions, event === "assigned");
      if (event === "assigned") yield* listener.onPartitionsAssigned(partitions);
    }
  }

  /** Records that a poll returned without owning their partition give the next assignment no position. */
  *#forgetStrays(
    gained: readonly TopicPartition[],
    listener: Required<RebalanceListener>,
  ): Flow<void> {
    const strays = gained.filter(
      (one) => this.#positions.has(nameOf(one)) && !this.#assigned.has(nameOf(one)),
    );
    if (strays.length > 0) yield* listener.onPartitionsLost(strays);
    this.#change(strays, false);
  }

  #change(partitions: readonly TopicPartition[], isAdded: boolean): void {
    for (const { topic, partition } of partitions) {
      const name = partitionName(topic, partition);
      if (isAdded) this.#assigned.set(name, { topic, partition });
      else for (const map of [this.#assigned, this.#positions]) map.delete(name);
    }
  }

  #observeCommit(
    by: "automatic" | "manual",
    offsets: readonly Offset[],
    error: string | null,
  ): void {
    const { context } = this.#session;
    const { generation } = this;
    const member = { consumer: context.name, group: this.#config["group.id"], generation };
    if (offsets.length > 0)
      observe(context, { kind: "OffsetsCommitted", ...member, by, offsets, error });
  }
}
