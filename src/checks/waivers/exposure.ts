/**
 * Measures how much of a trial was exempt from the checks, by asking the waivers about made-up findings.
 *
 * Loss and stall are sampled every 250 ms of the fault phase, for each partition of the user's topics. The
 * meter schedules no events, so it cannot change a fingerprint: it takes the samples that are due whenever
 * an observation shows that time has passed.
 */
import type { RecordAcknowledged, RecordSent } from "../../model/clients/observations.ts";
import { MILLISECOND, type Micros, type Observers } from "../../sim/index.ts";
import type { Finding } from "../finding.ts";
import type { KafkaGhost } from "../invariants/kafka-ghost.ts";
import type { PartitionGhost } from "../invariants/partition-ghost.ts";
import type { Ledger, Waiver } from "./ledger.ts";

/** `exempt` of `total` samples would have been waived. Counts, so that a campaign can add them up. */
export interface Share {
  readonly exempt: number;
  readonly total: number;
}

export interface Exposure {
  /** Partition-time in which the loss of the newest committed record would have been waived. */
  readonly loss: Share;
  /** Partition-time in which a stall would have been waived. */
  readonly stall: Share;
  /** Retried and then acknowledged `acks=all` records whose duplicate would have been waived. */
  readonly duplicate: Share;
}

const SAMPLE_INTERVAL = 250 * MILLISECOND;
/** A sample is exempt if any one of these checks would have been waived. */
const LOSS_CHECKS = ["NoAcknowledgedWriteLost", "NoCommittedRecordLost"];
const STALL_CHECKS = ["WritesProceed", "Convergence"];
/** The observations that can change what a sample finds. */
const SAMPLED_ON = [
  "HighWatermarkMoved",
  "BecameLeader",
  "LogLoaded",
  "FaultStarted",
  "FaultEnded",
  "QuorumRoleChanged",
];

export class ExposureMeter {
  readonly #ghost: KafkaGhost;
  readonly #ledger: Ledger;
  readonly #loss = { exempt: 0, total: 0 };
  readonly #stall = { exempt: 0, total: 0 };
  /** Waivers of loss or stall that have not expired. Most samples have none and cost almost nothing. */
  #candidates: Waiver[] = [];
  /** When the next sample is due. Infinity outside the fault phase. */
  #next: Micros = Number.POSITIVE_INFINITY;
  readonly #retried = new Set<string>();
  readonly #duplicates: Finding[] = [];

  constructor(observers: Observers, ghost: KafkaGhost, ledger: Ledger) {
    this.#ghost = ghost;
    this.#ledger = ledger;
    const sampled = [...LOSS_CHECKS, ...STALL_CHECKS];
    ledger.onOpen((waiver) => {
      if (sampled.some((check) => waiver.waives({ check }))) this.#candidates.push(waiver);
    });
    for (const kind of SAMPLED_ON) observers.on(kind, (_o, _node, at) => this.#sampleUntil(at));
    for (const kind of ["RecordSent", "ApplicationSent"]) {
      observers.on<RecordSent>(kind as "RecordSent", ({ attempt, value }) => {
        if (attempt > 1 && value !== null) this.#retried.add(value);
      });
    }
    for (const kind of ["RecordAcknowledged", "ApplicationAcknowledged"]) {
      observers.on<RecordAcknowledged>(kind as "RecordAcknowledged", (o, _node, at) => {
        const { topic, partition, offset, value: record } = o;
        if (this.#retried.size === 0 || record === null) return;
        if (!this.#retried.delete(record) || o.acks !== -1) return;
        const about = { topic, partition, offset, record };
        this.#duplicates.push({ check: "duplicate", at, description: "", observed: "", ...about });
      });
    }
  }

  start(at: Micros): void {
    this.#next = at + SAMPLE_INTERVAL;
  }

  stop(at: Micros): void {
    this.#sampleUntil(at);
    this.#next = Number.POSITIVE_INFINITY;
  }

  /** Duplicates are checked at the end of a trial, so they count against all the waivers opened by now. */
  result(): Exposure {
    const exempt = this.#duplicates.filter((finding) => this.#ledger.find(finding) !== null).length;
    const duplicate = { exempt, total: this.#duplicates.length };
    return { loss: { ...this.#loss }, stall: { ...this.#stall }, duplicate };
  }

  #sampleUntil(now: Micros): void {
    for (; this.#next <= now; this.#next += SAMPLE_INTERVAL) {
      const at = this.#next;
      this.#candidates = this.#candidates.filter(({ until }) => until >= at);
      for (const partition of this.#ghost.partitions) {
        if (partition.state !== null && !partition.topic.startsWith("__"))
          this.#sample(partition, at);
      }
    }
  }

  #sample(partition: PartitionGhost, at: Micros): void {
    const { committed, state } = partition;
    const newest = committed.log.batches.at(-1);
    this.#stall.total++;
    if (newest !== undefined) this.#loss.total++;
    if (!this.#candidates.some(({ extent }) => (extent.partition ?? partition) === partition))
      return;
    const leader = state?.leader ?? -1;
    const place = { topic: partition.topic, partition: partition.partition };
    const about = {
      at,
      description: "",
      observed: "",
      ...place,
      brokers: leader < 0 ? [] : [leader],
    };
    const isWaived = (checks: readonly string[], detail: Partial<Finding>): boolean =>
      checks.some((check) => this.#ledger.find({ check, ...about, ...detail }) !== null);
    if (isWaived(STALL_CHECKS, { offset: committed.end })) this.#stall.exempt++;
    if (newest === undefined) return;
    const lost = { offset: committed.end - 1, writtenIn: newest.partitionLeaderEpoch };
    if (isWaived(LOSS_CHECKS, lost)) this.#loss.exempt++;
  }
}
