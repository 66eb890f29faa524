/**
 * OrderPerKey: a producer's acknowledged records appear in a partition in the order in which they
 * were first sent [C-23]. src/trial/judge/guarantee-findings.ts checks a key that went to several partitions.
 *
 * An offset is compared once all earlier sends have settled, so responses may arrive in any order.
 * Records are identified by value, and equal values in flight at the same time are skipped. An
 * offset counts only while its record is still there, so a loss is not reported as a reordering.
 */

import type { RecordAcknowledged, RecordFailed } from "../../../model/clients/observations.ts";
import type { Micros } from "../../../sim/index.ts";
import { getOrCreate } from "../../../util/maps.ts";
import { quoted } from "../../record-text.ts";
import type { Check, CheckContext, Invariants } from "../invariant.ts";
import type { PartitionShadow } from "../shadow/partition-shadow.ts";

const PENDING = -1;
/** Failed, acknowledged without an offset, or ambiguous. */
const IGNORED = -2;
/** Up to this many pending sends are searched linearly. */
const FEW = 16;

/** Sends of one producer to one partition that have not settled in order yet. */
class SendOrder {
  readonly partition: PartitionShadow;
  readonly producer: string;
  /** Position of each pending send by value. Built only when there are many. */
  #places: Map<string, number> | null = null;
  /** The offset, PENDING or IGNORED of the send at position `first + i`. */
  readonly offsets: number[] = [];
  readonly values: string[] = [];
  /** Position of offsets[head]. Earlier array entries are settled. */
  first = 0;
  head = 0;
  /** The highest settled offset and its record. */
  lastOffset = -1;
  lastValue = "";

  constructor(partition: PartitionShadow, producer: string) {
    this.partition = partition;
    this.producer = producer;
  }

  sent(value: string): void {
    if (this.#indexOf(value) >= 0) {
      this.settle(value, IGNORED);
      return;
    }
    this.#places?.set(value, this.first + (this.offsets.length - this.head));
    this.offsets.push(PENDING);
    this.values.push(value);
  }

  settle(value: string, offset: number): void {
    const index = this.#indexOf(value);
    if (index < 0) return;
    this.#places?.delete(value);
    this.offsets[index] = offset;
  }

  /**
   * Index of a pending send, or -1. Scanning a few strings is cheaper than maintaining a map for
   * every record.
   */
  #indexOf(value: string): number {
    const { offsets, values, head, first } = this;
    if (offsets.length - head <= FEW) {
      this.#places = null;
      for (let i = head; i < offsets.length; i++) {
        if (offsets[i] === PENDING && values[i] === value) return i;
      }
      return -1;
    }
    this.#places ??= this.#mapped();
    const place = this.#places.get(value);
    return place === undefined ? -1 : head + place - first;
  }

  #mapped(): Map<string, number> {
    const places = new Map<string, number>();
    for (let i = this.head; i < this.offsets.length; i++) {
      if (this.offsets[i] !== PENDING) continue;
      places.set(this.values[i] as string, this.first + (i - this.head));
    }
    return places;
  }

  /** Drops the settled entries once there are many. */
  compact(): void {
    if (this.head < 1024) return;
    this.offsets.splice(0, this.head);
    this.values.splice(0, this.head);
    this.head = 0;
  }
}

export const PRODUCER_ORDER = {
  guarantees: {
    OrderPerKey: {
      description:
        "A producer's records appear in a partition in the order in which they were sent, and the records of a key are first read in that order.",
      source: "C-23, KIP-98, KAFKA-8483",
      promisedWhen:
        "the producer is idempotent or has at most one request in flight, and each key stays in one partition",
      clauses: ["C-23", "C-24", "C-38", "C-41"],
    },
  },
  watch: watchProducerOrder,
} satisfies Invariants;

function watchProducerOrder(context: CheckContext): void {
  const { kafka, observers } = context;
  const check = context.check("OrderPerKey");
  const orders = new Map<string, Map<PartitionShadow, SendOrder>>();
  const orderOf = (o: { producer: string; topic: string; partition: number }): SendOrder => {
    const byPartition = getOrCreate(orders, o.producer, () => new Map());
    const partition = kafka.partition(o.topic, o.partition);
    return getOrCreate(byPartition, partition, () => new SendOrder(partition, o.producer));
  };
  const settled = (o: RecordAcknowledged | RecordFailed, offset: number, at: Micros) => {
    if (o.value === null || o.partition < 0) return;
    const order = orderOf(o);
    order.settle(o.value, offset);
    advance(check, order, at);
  };

  observers.on("RecordSent", (o) => {
    if (o.attempt !== 1 || o.value === null || o.partition < 0) return;
    orderOf(o).sent(o.value);
  });
  observers.on("RecordAcknowledged", (o, _node, at) => {
    settled(o, o.offset < 0 ? IGNORED : o.offset, at);
  });
  observers.on("RecordFailed", (o, _node, at) => settled(o, IGNORED, at));
  context.onFinish((at) => {
    for (const byPartition of orders.values()) {
      for (const order of byPartition.values()) advance(check, order, at, true);
    }
  });
}

/** Checks the settled sends up to the first pending one, or all of them at the end. */
function advance(check: Check, order: SendOrder, at: Micros, atEnd = false): void {
  const { offsets, values } = order;
  while (order.head < offsets.length) {
    const offset = offsets[order.head] as number;
    if (offset === PENDING && !atEnd) break;
    const value = values[order.head] as string;
    order.head++;
    order.first++;
    if (offset >= 0) judge(check, order, { offset, value }, at);
  }
  order.compact();
}

function judge(
  check: Check,
  order: SendOrder,
  { offset, value }: { readonly offset: number; readonly value: string },
  at: Micros,
): void {
  check.evaluated++;
  const { partition, lastOffset, lastValue } = order;
  const log = partition.newestLeader?.log;
  if (
    offset > lastOffset ||
    log?.valueAt(lastOffset) !== lastValue ||
    log.valueAt(offset) !== value
  ) {
    order.lastOffset = offset;
    order.lastValue = value;
    return;
  }
  const observed =
    `producer ${order.producer} sent ${quoted(lastValue)} to ${partition.name} before ` +
    `${quoted(value)}, but they are at offsets ${lastOffset} and ${offset}`;
  check.fail(at, observed, { partition, offset, record: value, others: [lastValue] });
}
