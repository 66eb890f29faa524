/** What one application did in a trial, over all its instances. */
import { isInternal } from "../../../src/model/protocol/internal-topics.ts";

import { KafkaUsage, type Subscribers } from "./kafka-usage.ts";
import type { Address } from "./missing-neighbors.ts";

/** What is known about one instance. */
export interface InstanceActivity {
  readonly name: string;
  /** True once it has produced or consumed a record, served a request, or exited successfully. */
  readonly worked: boolean;
  /** The topics that it has requested from a broker. */
  readonly topics: ReadonlySet<string>;
  /** The addresses that it could not connect to, and has not connected to since, by `host:port`. */
  readonly refused: ReadonlyMap<string, Address>;
  /** The databases and other machines that it has connected to, apart from brokers. */
  readonly neighbors: ReadonlySet<string>;
  /** Its first failure, or null. */
  readonly failure: string | null;
  /** Describes how its latest process exited by itself, or null. */
  readonly exit: string | null;
  /** The file and line of that failure, or null. */
  readonly failedAt: string | null;
  /** The last exception that its current process has printed, or null. */
  readonly lastException: string | null;
}

export class ApplicationActivity {
  readonly name: string;
  readonly instances: InstanceActivity[] = [];
  readonly kafka: KafkaUsage;
  /** The ports that it has listened on. */
  readonly ports = new Set<number>();
  readonly #listeners = new Map<number, number>();
  /** The features that it has asked for, and that its machines do not have. */
  readonly lacked = new Set<string>();

  constructor(name: string, subscribers: Subscribers) {
    this.kafka = new KafkaUsage(subscribers);
    this.name = name;
  }

  /** A change of -1 takes back a listener that was never meant to serve. */
  countListener(port: number, change: 1 | -1): void {
    const count = (this.#listeners.get(port) ?? 0) + change;
    this.#listeners.set(port, count);
    if (count > 0) this.ports.add(port);
    else this.ports.delete(port);
  }

  get refused(): Address[] {
    return this.instances.flatMap(({ refused }) => [...refused.values()]);
  }

  get neighbors(): string[] {
    return this.instances.flatMap(({ neighbors }) => [...neighbors]);
  }

  /** The reason for its first failure, or null. */
  get failure(): string | null {
    return this.instances.find(({ failure }) => failure !== null)?.failure ?? null;
  }

  /** Describes the exit of an instance that has not run since, or null. */
  get exit(): string | null {
    return this.instances.find(({ exit }) => exit !== null)?.exit ?? null;
  }

  /** The topics that it has asked a broker about. */
  get topicsNamed(): string[] {
    return [...new Set(this.instances.flatMap(({ topics }) => [...topics]))].filter(
      (one) => !isInternal(one),
    );
  }

  get topicsRead(): string[] {
    return [...new Set([...this.kafka.positions.values()].map(({ topic }) => topic))];
  }

  /** True if it has not used Kafka for anything, although it is not just a backend or a migration. */
  get isUnusedClient(): boolean {
    const { positions, written, created, hasConnected } = this.kafka;
    const hasOtherWork = this.ports.size + this.neighbors.length > 0;
    const isUsed = positions.size + written.size > 0 || (created.size > 0 && this.ports.size === 0);
    return !isUsed && (hasConnected || !hasOtherWork);
  }

  /** True if it consumes records, and neither writes any nor connects to anything else. */
  get isSink(): boolean {
    const { positions, written } = this.kafka;
    return positions.size > 0 && written.size === 0 && this.neighbors.length === 0;
  }
}
