/**
 * A broker's budget for sending or for receiving its throttled replicas (KIP-73).
 *
 * The rate is checked before a transfer and recorded after it, so a response can overshoot. Old samples
 * expire, so even the lowest rate lets a follower have one full response in each period of all samples.
 */
import type { ProcessContext } from "../../../sim/index.ts";
import { type BrokerConfig, THROTTLED_RATES, type ThrottleSide } from "../config.ts";
import type { TopicConfigs } from "../contracts.ts";
import type { ThrottledReplicas } from "../topic-settings.ts";
import type { ReplicaDecisions } from "./decisions.ts";

/** Times are in milliseconds on the wall clock. */
interface Sample {
  startedAt: number;
  recordedAt: number;
  bytes: number;
}

interface QuotaOwner {
  readonly context: Pick<ProcessContext, "wallMillis" | "assert">;
  readonly brokerId: number;
  readonly config: BrokerConfig;
  readonly topicConfigs: TopicConfigs;
  readonly decisions: ReplicaDecisions;
}

export class ReplicationQuota {
  readonly #owner: QuotaOwner;
  readonly #side: ThrottleSide;
  /** By topic. */
  readonly #lists: ReadonlyMap<string, ThrottledReplicas>;
  readonly #windowMs: number;
  readonly #windows: number;
  /** A ring. */
  readonly #samples: Sample[] = [];
  #current = 0;

  constructor(owner: QuotaOwner, side: ThrottleSide) {
    this.#owner = owner;
    this.#side = side;
    this.#lists = owner.topicConfigs.throttledReplicas?.[side] ?? new Map();
    this.#windowMs = owner.config["replication.quota.window.size.seconds"] * 1000;
    this.#windows = owner.config["replication.quota.window.num"];
  }

  /** True if the bytes of this broker's replica count, whether or not it is held back. */
  lists(topic: string, partition: number): boolean {
    const list = this.#lists.size === 0 ? undefined : this.#lists.get(topic);
    return list?.has(partition, this.#owner.brokerId) === true;
  }

  record(bytes: number): void {
    const now = this.#owner.context.wallMillis();
    let sample = (this.#samples[this.#current] ??= emptySample(now));
    if (now - sample.startedAt >= this.#windowMs) {
      this.#current = (this.#current + 1) % this.#owner.decisions.quotaSamples(this.#windows);
      sample = emptySample(now);
      this.#samples[this.#current] = sample;
    }
    sample.bytes += bytes;
    sample.recordedAt = now;
    this.#owner.context.assert(
      (this.#samples[this.#current]?.bytes ?? -1) >= bytes,
      "a quota counts each transfer",
    );
  }

  isExceeded(): boolean {
    const { context, config, decisions } = this.#owner;
    const now = context.wallMillis();
    let [bytes, elapsedMs] = [0, this.#windowMs];
    for (const sample of this.#samples) {
      const age = now - decisions.quotaSampleTime(sample.startedAt, sample.recordedAt);
      if (age >= this.#windows * this.#windowMs) Object.assign(sample, emptySample(now));
      bytes += sample.bytes;
      elapsedMs = Math.max(elapsedMs, now - sample.startedAt);
    }
    context.assert(
      elapsedMs <= (this.#windows + 1) * this.#windowMs,
      "a quota forgets what is older than its windows",
    );
    return (bytes * 1000) / elapsedMs > config[THROTTLED_RATES[this.#side]];
  }
}

function emptySample(now: number): Sample {
  return { startedAt: now, recordedAt: now, bytes: 0 };
}
