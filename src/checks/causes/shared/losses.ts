/**
 * Extends a waived loss to its effects on clients: missing records, reused offsets, and retries
 * that the new log does not recognize. A loss that is not waived has no such effect.
 */
import { identityOf } from "../../../protocol/records.ts";
import type {
  Context,
  Loss,
  Micros,
  Occurrence,
  PartitionShadow,
  Shortening,
  Waiver,
} from "../cause.ts";
import { endOf, GONE, REWRITTEN, Signal, time } from "../cause.ts";
import { Replicas } from "./replicas.ts";

/** The part of a loss that one waiver covers. */
type Part = { readonly waiver: Waiver; readonly because: string; loss: Loss };

interface WaivedLoss {
  readonly partition: PartitionShadow;
  readonly loss: Loss;
  /** The explanation of the waiver that covers the loss. */
  readonly root: Occurrence;
  /** Describes the loss, and then quotes `root`. */
  readonly effect: Occurrence;
}

export class Losses {
  readonly waived = new Signal<[WaivedLoss]>();
  readonly #context: Context;
  /**
   * Records that only a stale leader committed. They are lost once a later leader lacks them
   * [REP-121].
   */
  readonly #exposed = new Map<PartitionShadow, Loss[]>();

  constructor(context: Context) {
    this.#context = context;
  }

  /** Call this after the causes have subscribed, because one event can cause a loss and reveal it. */
  start(): void {
    const { observers, shadow } = this.#context;
    shadow.onLoss((partition, loss) => {
      if (loss.deleted) this.#reopened(partition, loss);
      else if (loss.deposed === null) this.#lost(partition, loss, loss.at);
      else {
        const known = this.#exposed.get(partition) ?? [];
        this.#exposed.set(partition, [...known, ...eachBatch(loss)]);
        this.#again(partition, loss.at);
      }
    });
    for (const kind of ["BecameLeader", "LogLoaded"] as const) {
      observers.on(kind, (o, _node, at) => this.#again(shadow.partition(o.topic, o.partition), at));
    }
    shadow.onStateWritten((partition, { at }) => this.#again(partition, at));
  }

  /** Checks whether any of the exposed records are lost by now. */
  #again(partition: PartitionShadow, at: Micros): void {
    const known = this.#exposed.get(partition);
    if (known === undefined || known.length === 0) return;
    const { log } = partition.newestLeader ?? partition.committed;
    const left = known.filter(
      (loss) => loss.batches.every((batch) => log.has(batch)) || !this.#lost(partition, loss, at),
    );
    this.#exposed.set(partition, left);
  }

  /**
   * Waives the effects of each part of a loss that has a waiver. Returns whether every part has
   * one.
   */
  #lost(partition: PartitionShadow, loss: Loss, at: Micros): boolean {
    const parts: Part[] = [];
    let isCovered = true;
    for (const batch of eachBatch(loss)) {
      const finding = {
        ...{ check: "NoCommittedRecordLost" as const, at },
        ...{ topic: partition.topic, partition: partition.partition, offset: batch.retainedFrom },
        writtenIn: batch.batches[0]?.partitionLeaderEpoch ?? -1,
        brokers: [loss.leader],
      };
      const waiver = this.#context.registry.find(finding);
      const last = parts.at(-1);
      if (waiver === null) isCovered = false;
      else if (last?.waiver === waiver && last.loss.to === batch.from) {
        const batches = [...last.loss.batches, ...batch.batches];
        last.loss = { ...last.loss, batches, to: batch.to };
      } else parts.push({ waiver, because: waiver.because(finding), loss: batch });
    }
    for (const part of parts) this.#waive(partition, part, at);
    return isCovered;
  }

  /**
   * Waives what clients will see of a loss that a waiver covers. They may see it long after that
   * waiver has closed:
   *
   * 1. `x` is acknowledged at offset 120, and an unclean election replaces it with `y`.
   * 2. The replicas catch up, and `unclean-election` closes.
   * 3. At the end of the trial, the checkers find that `x` was never read, and that two records
   *    were acknowledged at offset 120.
   *
   * So the waivers here are opened at the moment of the loss, and do not close. They name the lost
   * values and the replaced offsets instead. If a bug loses `y` later, no waiver lists that value,
   * which prevents the first loss from excusing the second.
   */
  #waive(partition: PartitionShadow, { waiver, because, loss }: Part, at: Micros): void {
    const { registry } = this.#context;
    const { cause, bug } = waiver;
    const { from, to, deposed } = loss;
    const records = new Set<string>();
    for (const { baseOffset, records: own } of loss.batches) {
      for (const record of own.slice(
        Math.max(0, from - baseOffset),
        Math.max(0, to - baseOffset),
      )) {
        const value = identityOf(record);
        if (value !== null) records.add(value);
      }
    }
    registry.open(cause, { at, because, bug, partition, records, checks: GONE });
    registry.open(cause, { at, because, bug, partition, records, from, to, checks: REWRITTEN });
    // A produce response may wait for another partition of the same request, and be sent after the
    // loss.
    const epochs = loss.batches.at(-1)?.partitionLeaderEpoch ?? -1;
    const acknowledged = { from, to, epochs, checks: ["NoAcknowledgedWriteLost"] } as const;
    registry.open(cause, { at, because, bug, partition, ...acknowledged });
    const how =
      deposed === null ? "were replaced" : `were committed by stale leader ${deposed} and lost`;
    const what = `offsets ${from} to ${to - 1} of ${partition.name} ${how} at ${time(loss.at)}`;
    const effect = { at, because: `${what} (${cause.clause}): ${because}` };
    this.waived.emit({ partition, loss, root: { at, because }, effect });
  }

  /** The offsets of deleted records are reused. */
  #reopened(partition: PartitionShadow, loss: Loss): void {
    const { from, to, leader } = loss;
    // These have waivers of their own, which an election without a clean candidate must not hide.
    if (this.#context.use(Replicas).lostBy(partition, leader, from) !== null) return;
    if (to <= (splitBatch(partition, leader, from)?.load.to ?? -1)) return;
    // The leader's log was not shortened, but has different records there.
    this.#lost(partition, loss, loss.at);
  }
}

/**
 * A truncation inside a batch removes the whole batch, but keeps the requested log end offset until the log
 * is loaded again [REP-87]. Returns those two steps if they are why a broker lacks `offset`.
 */
export function splitBatch(
  partition: PartitionShadow,
  broker: number,
  offset: number,
): { readonly truncation: Shortening; readonly load: Shortening } | null {
  const [truncation, load] = partition.replica(broker).shortenings.slice(-2);
  if (truncation?.reason !== "divergence" || load?.kind !== "lost") return null;
  const isSplit = load.to === truncation.from && load.batches?.length === 0;
  return isSplit && load.from <= offset && offset < load.to ? { truncation, load } : null;
}

/** Splits a loss into its batches, because other replicas may have kept some of them. */
function eachBatch(loss: Loss): Loss[] {
  return loss.batches.map((batch) => {
    const [from, to] = [Math.max(loss.from, batch.baseOffset), Math.min(loss.to, endOf(batch))];
    return { ...loss, batches: [batch], from, to, retainedFrom: Math.max(from, loss.retainedFrom) };
  });
}
