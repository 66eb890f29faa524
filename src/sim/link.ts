/**
 * One direction between two nodes, with its latency, bandwidth and current faults.
 *
 * Blocks and clogs are counters, because faults overlap. A path is open once every fault on it has
 * ended. Neither counter is ever negative.
 */
import { drawLatency, type LatencyProfile } from "./latency.ts";
import type { RandomStream } from "./random.ts";
import { lossPenalty, type TcpTimers } from "./retransmission.ts";
import type { Micros } from "./time.ts";

/** A sender that is holding messages until a clog ends. */
export interface HeldSender {
  release(): void;
}

/** A sender whose messages wait for retransmissions. */
export interface DelayedSender {
  resampleLosses(isStillLost: () => boolean): void;
}

export class Link {
  readonly from: number;
  readonly to: number;
  readonly random: RandomStream;
  latency: LatencyProfile;
  /** The number of active partitions, which drop packets. */
  blocks = 0;
  /** The number of active clogs, which hold packets for later delivery. */
  clogs = 0;
  /** True while new connections are refused, as by a firewall. Open ones keep working. */
  refusesConnections = false;
  /** Packet loss per thousand. Each loss costs a retransmission timeout. */
  lossPerMille = 0;
  /** Added to each message while the link is slow. */
  extraLatency: LatencyProfile | null = null;
  /** 0 is unlimited. */
  bytesPerSecond = 0;
  #busyUntil: Micros = 0;
  readonly held = new Set<HeldSender>();
  readonly delayed = new Set<DelayedSender>();

  constructor(from: number, to: number, random: RandomStream, latency: LatencyProfile) {
    this.from = from;
    this.to = to;
    this.random = random;
    this.latency = latency;
  }

  /** True while nothing is wrong with the path. */
  get open(): boolean {
    return this.blocks === 0 && this.clogs === 0;
  }

  unclog(): void {
    this.clogs--;
    if (this.clogs > 0) return;
    const held = [...this.held];
    this.held.clear();
    for (const sender of held) sender.release();
  }

  /** A lower rate also applies to the retransmissions that are still to come. */
  setLoss(perMille: number): void {
    const before = this.lossPerMille;
    this.lossPerMille = perMille;
    if (perMille >= before) return;
    for (const sender of this.delayed)
      sender.resampleLosses(() => this.random.chance(perMille, before));
  }

  /** Samples a message's retransmission delay. */
  drawLossPenalty(timers: TcpTimers): Micros {
    return lossPenalty(timers, () => this.random.chance(this.lossPerMille, 1000));
  }

  /**
   * Samples the arrival time of a message sent at `now`. `bytes` matters only with a bandwidth
   * limit.
   */
  arrival(now: Micros, bytes: number): Micros {
    let departure = now;
    if (this.bytesPerSecond > 0) {
      const transmission = Math.floor((bytes * 1_000_000) / this.bytesPerSecond);
      departure = Math.max(now, this.#busyUntil) + transmission;
      this.#busyUntil = departure;
    }
    let delay = drawLatency(this.latency, this.random);
    if (this.extraLatency !== null) delay += drawLatency(this.extraLatency, this.random);
    return departure + delay;
  }
}
