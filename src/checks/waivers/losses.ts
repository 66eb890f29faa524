/**
 * Extends a waived loss to its effects on clients: missing records, reused offsets, and retries
 * that the new log does not recognize. A loss that is not waived has no such effect.
 */
import type { BecameLeader, LogLoaded } from "../../model/kafka/observations.ts";
import { type Micros, type Observers, formatTime as time } from "../../sim/index.ts";
import type { CheckName } from "../catalogue.ts";
import type { ClusterFacts } from "../invariants/facts.ts";
import { type Loss, lostValue } from "../invariants/replication/committed-log.ts";
import type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import type { PartitionShadow, Shortening } from "../invariants/shadow/partition-shadow.ts";
import { endOf } from "../invariants/shadow/replica-log.ts";
import { ForgottenMembers } from "./forgotten-members.ts";
import { GONE, REWRITTEN, SKIPS } from "./groups-of-checks.ts";
import type { Waiver, WaiverRegistry } from "./registry.ts";
import type { ReplicaFacts } from "./replicas.ts";
import { WAIVERS } from "./table.ts";
import { TornTransactions } from "./torn-transactions.ts";

export class Losses {
  readonly #registry: WaiverRegistry;
  readonly #replicas: ReplicaFacts;
  readonly #members: ForgottenMembers;
  readonly #transactions: TornTransactions;
  readonly #cutsToHighWatermark: boolean;
  /**
   * Records that only a stale leader committed. They are lost once a later leader lacks them
   * [REP-121].
   */
  readonly #exposed = new Map<PartitionShadow, Loss[]>();

  constructor(
    observers: Observers,
    { features, streams }: Pick<ClusterFacts, "features" | "streams">,
    {
      shadow,
      registry,
      replicas,
    }: { shadow: KafkaShadow; registry: WaiverRegistry; replicas: ReplicaFacts },
  ) {
    this.#registry = registry;
    this.#replicas = replicas;
    this.#members = new ForgottenMembers(observers, registry);
    this.#transactions = new TornTransactions(observers, { shadow, registry }, streams?.from);
    this.#cutsToHighWatermark = features.truncation === "hw";
    shadow.onLoss((partition, loss) => {
      if (loss.deleted) this.#reopened(partition, loss);
      else if (loss.deposed === null) this.#lost(partition, loss, loss.at);
      else {
        const known = this.#exposed.get(partition) ?? [];
        this.#exposed.set(partition, [...known, ...eachBatch(loss)]);
        this.#again(partition, loss.at);
      }
    });
    observers.on<BecameLeader>("BecameLeader", (o, _node, at) => {
      const partition = shadow.partition(o.topic, o.partition);
      this.#truncatedInsideBatch(partition, o, at);
      this.#again(partition, at);
    });
    observers.on<LogLoaded>("LogLoaded", (o, _node, at) => {
      this.#again(shadow.partition(o.topic, o.partition), at);
    });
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
    const parts: { cause: Waiver; because: string; loss: Loss }[] = [];
    let isCovered = true;
    for (const batch of eachBatch(loss)) {
      const finding = {
        ...{ check: "NoCommittedRecordLost" satisfies CheckName, at },
        ...{ topic: partition.topic, partition: partition.partition, offset: batch.from },
        writtenIn: batch.batches[0]?.partitionLeaderEpoch ?? -1,
        brokers: [loss.leader],
      };
      const cause = this.#registry.find(finding);
      const last = parts.at(-1);
      if (cause === null) isCovered = false;
      else if (last?.cause === cause && last.loss.to === batch.from) {
        const batches = [...last.loss.batches, ...batch.batches];
        last.loss = { ...last.loss, batches, to: batch.to };
      } else parts.push({ cause, because: cause.because(finding), loss: batch });
    }
    for (const part of parts) this.#waive(partition, part, at);
    return isCovered;
  }

  /**
   * Waives what clients will see of a loss that `cause` covers. They may see it long after that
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
  #waive(
    partition: PartitionShadow,
    { cause: { id, bug }, because, loss }: { cause: Waiver; because: string; loss: Loss },
    at: Micros,
  ): void {
    const { from, to, deposed } = loss;
    const records = new Set<string>();
    for (let offset = from; offset < to; offset++) {
      const value = lostValue(loss, offset);
      if (value !== null) records.add(value);
    }
    this.#registry.open(id, { at, because, bug, partition, records, checks: GONE });
    this.#registry.open(id, { at, because, bug, partition, records, from, to, checks: REWRITTEN });
    // A produce response may wait for another partition of the same request, and be sent after the
    // loss.
    const epochs = loss.batches.at(-1)?.partitionLeaderEpoch ?? -1;
    const acknowledged = { from, to, epochs, checks: ["NoAcknowledgedWriteLost"] } as const;
    this.#registry.open(id, { at, because, bug, partition, ...acknowledged });
    const how =
      deposed === null ? "were replaced" : `were committed by stale leader ${deposed} and lost`;
    const cause = `offsets ${from} to ${to - 1} of ${partition.name} ${how} at ${time(loss.at)}`;
    const replaced = `${cause} (${WAIVERS[id].clause}): ${because}`;
    this.#registry.open("log-replaced", {
      at,
      because: replaced,
      partition,
      from,
      to,
      checks: SKIPS,
    });
    this.#members.lost(partition, loss, { at, because: replaced });
    this.#transactions.lost(partition, loss, { at, because: replaced });
    if (this.#cutsToHighWatermark)
      this.#replicas.openTwoHistories({ at, because, partition, from });
  }

  /**
   * No replica has to keep deleted records, so any failure that shortened the leader's log explains
   * this [C-42].
   */
  #reopened(partition: PartitionShadow, loss: Loss): void {
    const { at, from, to, leader } = loss;
    const cause = this.#replicas.lostBy(partition, leader, from);
    if (cause === null) {
      // That bug has its own waiver, which an election without a clean candidate must not hide.
      if (to <= (splitBatch(partition, leader, from)?.load.to ?? -1)) return;
      // The leader's log was not shortened, but has different records there.
      this.#lost(partition, loss, loss.at);
      return;
    }
    const because =
      `${cause}; its log of ${partition.name} ends at ${from}, below the previous log start offset ${to}, ` +
      "so those offsets are reused";
    this.#registry.open("offsets-reopened", { at, because, partition, from, to });
  }

  #truncatedInsideBatch(
    partition: PartitionShadow,
    { broker, logEndOffset }: BecameLeader,
    at: Micros,
  ): void {
    const split = splitBatch(partition, broker, logEndOffset);
    if (split === null) return;
    const { truncation, load } = split;
    const { from, to } = load;
    const because =
      `broker ${broker} truncated ${partition.name} to offset ${to} at ${time(truncation.at)}, inside a batch that ` +
      `started at ${from}; it restarted at ${time(load.at)} with a log that ended at ${from}, and reuses the offsets as leader`;
    this.#registry.open("truncated-inside-batch", {
      at,
      because,
      partition,
      from: logEndOffset,
      to,
    });
  }
}

/**
 * A truncation inside a batch removes the whole batch, but keeps the requested log end offset until the log
 * is loaded again [REP-87]. Returns those two steps if they are why a broker lacks `offset`.
 */
function splitBatch(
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
    return { ...loss, batches: [batch], from, to };
  });
}
