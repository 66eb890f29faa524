/** Replays what each real coordinator writes to `__consumer_offsets`, and reports it to the step rules. */
import type { BrokerConfig } from "../../../src/model/kafka/config.ts";
import { targetStep } from "../../../src/model/kafka/coordinator/consumer/assignment-steps.ts";
import { ASSIGNORS } from "../../../src/model/kafka/coordinator/consumer/assignors.ts";
import {
  type ConsumerGroup,
  isHomogeneous,
  replay,
  staticMember,
  topicsOf,
} from "../../../src/model/kafka/coordinator/consumer/consumer-group.ts";
import { preferredAssignor } from "../../../src/model/kafka/coordinator/consumer/group-change.ts";
import {
  decodeRecord,
  type GroupRecord,
} from "../../../src/model/kafka/coordinator/consumer/records.ts";
import {
  readStored,
  type StoredGroup,
} from "../../../src/model/kafka/coordinator/offset-records.ts";
import type { ConsumerGroupWritten } from "../../../src/model/kafka/coordinator/steps.ts";
import type { AssignmentComputed } from "../../../src/model/protocol/assignment-steps.ts";
import { OFFSETS_TOPIC } from "../../../src/model/protocol/internal-topics.ts";
import type { RecordBatch } from "../../../src/protocol/records.ts";
import type { Micros, Observers } from "../../../src/sim/index.ts";
import type { TopicsSince } from "./known-topics.ts";

/** A group's state after one batch. Each version links to the next. */
export interface GroupVersion {
  readonly at: Micros;
  consumer: ConsumerGroup | null;
  classic: StoredGroup | null;
  /** The batch's records for a consumer group. They may stem from several requests and timeouts. */
  readonly records: GroupRecord[];
  next: GroupVersion | null;
}

/** The groups of one partition in one leader epoch, by ID. */
export type Term = Map<string, GroupVersion>;

export interface GroupLogParts {
  readonly observers: Observers;
  /** Null if the broker's release writes records that cannot be decoded. */
  readonly batchesOf: (broker: number, home: number) => readonly RecordBatch[] | null;
  readonly topicsSince: TopicsSince;
  readonly configOf: (broker: number) => BrokerConfig;
  readonly observe: (
    step: ConsumerGroupWritten | (AssignmentComputed & { readonly broker: number }),
  ) => void;
}

const CLASSIC_GROUP_KEY = "\x00\x02";

/** Applies a batch, and returns the previous version of each group that it changed. */
function apply(term: Term, batch: RecordBatch, at: Micros): Map<string, GroupVersion | undefined> {
  const former = new Map<string, GroupVersion | undefined>();
  const versionOf = (group: string): GroupVersion => {
    const old = term.get(group);
    if (old !== undefined && former.has(group)) return old;
    const version = { consumer: null, classic: null, ...old, at, records: [], next: null };
    if (old !== undefined) old.next = version;
    former.set(group, old);
    term.set(group, version);
    return version;
  };
  for (const record of batch.isControl ? [] : batch.records) {
    const stored = record.key?.startsWith(CLASSIC_GROUP_KEY) ? readStored(record) : null;
    if (stored?.kind === "group") {
      Object.assign(versionOf(stored.group), { consumer: null, classic: stored.value });
    }
    const decoded = record.key === null ? null : decodeRecord(record);
    if (decoded === null) continue;
    const version = versionOf(decoded[0]);
    version.records.push(decoded[1]);
    version.consumer = replay(version.consumer, decoded[1]);
  }
  return former;
}

export class GroupLogs {
  readonly #parts: GroupLogParts;
  /** By broker and partition. */
  readonly #terms = new Map<string, Term>();

  constructor(parts: GroupLogParts) {
    const { observers, batchesOf } = parts;
    this.#parts = parts;
    observers.on("BecameLeader", ({ topic, broker, partition }, _node, at) => {
      if (topic !== OFFSETS_TOPIC) return;
      const [key, batches] = [`${broker}/${partition}`, batchesOf(broker, partition)];
      // The checks keep only the end of a long log.
      if (batches === null || (batches[0]?.baseOffset ?? 0) > 0) this.#terms.delete(key);
      else this.#terms.set(key, new Map());
      for (const batch of batches ?? []) this.#apply(key, batch, at);
    });
    observers.on("BecameFollower", ({ topic, broker, partition }) => {
      if (topic === OFFSETS_TOPIC) this.#terms.delete(`${broker}/${partition}`);
    });
    observers.on("BrokerStarting", ({ broker }) => {
      for (const key of this.#terms.keys())
        if (key.startsWith(`${broker}/`)) this.#terms.delete(key);
    });
    observers.on("LogAppended", ({ topic, broker, partition, batch }, _node, at) => {
      if (topic !== OFFSETS_TOPIC) return;
      for (const [group, old] of this.#apply(`${broker}/${partition}`, batch, at)) {
        // Kafka can forget an empty group without writing anything.
        if (old?.next && old.consumer?.members.size)
          this.#report(broker, group, old.consumer, old.next);
      }
    });
  }

  /** Undefined unless the broker leads the partition and all of its records are known. */
  termOf(broker: number, home: number): Term | undefined {
    return this.#terms.get(`${broker}/${home}`);
  }

  #apply(key: string, batch: RecordBatch, at: Micros): ReturnType<typeof apply> {
    const term = this.#terms.get(key);
    try {
      if (term !== undefined) return apply(term, batch, at);
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      this.#terms.delete(key);
    }
    return new Map();
  }

  #report(broker: number, group: string, before: ConsumerGroup, version: GroupVersion): void {
    const written = { kind: "ConsumerGroupWritten", broker, group, before } as const;
    let after = before;
    let hasTarget = false;
    for (const record of version.records) {
      const next = replay(after, record);
      if (next === null) {
        this.#parts.observe({ ...written, after, isDeleted: true });
        return;
      }
      after = next;
      if (hasTarget || record.kind !== "targetEpoch" || record.value === null) continue;
      hasTarget = true;
      this.#reportTarget({ ...written, after }, version.at);
    }
    this.#parts.observe({ ...written, after });
  }

  #reportTarget({ broker, group, before, after }: ConsumerGroupWritten, at: Micros): void {
    const { topicsSince, configOf, observe } = this.#parts;
    const known = topicsSince(broker, at);
    const members = [...after.members.values()];
    const wishes = new Set(members.flatMap(({ metadata }) => metadata.serverAssignor ?? []));
    const assignor = preferredAssignor(after, { config: configOf(broker) });
    if (known === null || members.length === 0 || wishes.size > 1) return;
    if (!ASSIGNORS.has(assignor) || [...wishes].some((wish) => wish !== assignor)) return;
    // A member may have left and returned within the batch.
    if (after.epoch > before.epoch + 1) return;
    // The log does not show whether Kafka has compared the subscriptions again.
    const isEven = isHomogeneous(after);
    if (before.wasHomogeneous && !isEven && after.epoch === before.epoch) return;
    const subscribers = members.map((member) => {
      const {
        memberId,
        metadata: { instanceId },
      } = member;
      const existing = topicsOf(after, member).flatMap((name) => known.get(name) ?? []);
      const topics = new Map(existing.map(({ id, count }) => [id, count]));
      const target =
        before.targets.get(staticMember(before, instanceId)?.memberId ?? memberId) ?? [];
      return { memberId, instanceId, topics, target };
    });
    const change = { groupId: group, group: after };
    observe({
      ...targetStep(change, assignor, subscribers, isEven && before.wasHomogeneous),
      broker,
    });
  }
}
