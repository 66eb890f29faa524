/** A focused trial while it is being generated, in the form in which a scenario file is written. */
import type { Users } from "../../model/variants/registry.ts";
import type { RandomStream } from "../../sim/index.ts";
import type { Fields } from "../fields.ts";
import type { Mode } from "../mode.ts";
import type { Dealer } from "./dealing.ts";

type Written = { [field: string]: unknown };

/** Adds the faults and operations of one round. Their times count from the start of the round. */
export type Situation = (trial: Draft) => void;
export type Situations = { readonly [name: string]: Situation };

/** One subsystem. `index.ts` lists them. */
export interface Focus {
  /** The control plane that the subsystem belongs to, if only one has it. */
  readonly mode?: Mode;
  /** The number of rounds on the model, if it is not the usual one. */
  readonly rounds?: number;
  /** Sets up the cluster and its clients, and returns the situations that are possible with them. */
  prepare(trial: Draft): Situations;
  /** The names of situations, one of which is played in the last round. */
  readonly finales?: readonly string[];
}

/** What has been decided before a trial is generated. */
export interface Setting {
  readonly mode: Mode;
  /** The name of the release, such as `4.4`. */
  readonly release: string;
  /** The clients that the trial must have, because the variant under test affects only those. */
  readonly users: Users | null;
  /** True if the trial must suit real Kafka. `real.ts` says what that changes. */
  readonly isReal: boolean;
}

export class Draft {
  readonly random: RandomStream;
  readonly setting: Setting;
  /** While it is set, it makes the choices of `pick` and `oneIn`. */
  dealer: Dealer | null = null;
  brokers = 3;
  /** The number of ZooKeeper servers or controllers. */
  servers = 1;
  /** Further fields of `cluster`. */
  readonly cluster: Written = {};
  readonly config: Written = { "auto.create.topics.enable": false };
  readonly topics: {
    name: string;
    partitions: number;
    replicationFactor: number;
    config: Written;
  }[] = [];
  readonly producers: Written[] = [];
  readonly consumers: Written[] = [];
  /** `transfers` or `streams`. */
  readonly workloads: Written = {};
  readonly faults: Written[] = [];
  readonly admin: Written[] = [];
  /** The length of a round in milliseconds. */
  period = 3_000;
  /** When the first round starts, in milliseconds. Clients have started by then. */
  start = 1_500;
  /** When the current round starts, in milliseconds. */
  now = 0;

  constructor(random: RandomStream, setting: Setting) {
    this.random = random;
    this.setting = setting;
  }

  get isKRaft(): boolean {
    return this.setting.mode === "kraft";
  }

  get isKafka4(): boolean {
    return this.setting.release.startsWith("4");
  }

  get brokerIds(): number[] {
    return Array.from({ length: this.brokers }, (_, i) => i + 1);
  }

  pick<T>(...choices: readonly T[]): T {
    return (this.dealer ?? this.random).pick(choices);
  }

  oneIn(count: number): boolean {
    if (this.dealer === null) return this.random.chance(1, count);
    return this.dealer.pick([...Array(count).keys()]) === 0;
  }

  /** Returns the fields in one trial of `count`, and none in the others. */
  sometimes(count: number, fields: Fields): Fields {
    return this.oneIn(count) ? fields : {};
  }

  /** A duration between two numbers of milliseconds. */
  ms(least: number, most: number): string {
    return `${this.random.between(least, most)}ms`;
  }

  /** A partition of the first topic, usually its first. */
  partition(): string {
    const { name, partitions } = this.topics[0] as Draft["topics"][number];
    return `${name}-${this.oneIn(4) ? this.random.below(partitions) : 0}`;
  }

  topic(name: string, partitions: number, config: Fields = {}, replicationFactor = 3): void {
    const settings = { "min.insync.replicas": 2, ...config };
    this.topics.push({ name, partitions, replicationFactor, config: settings });
  }

  /** Adds a fault `offset` milliseconds into the round. With `when`, it waits from then on. */
  fault(offset: number, fault: Fields): void {
    this.faults.push({ ...fault, at: `${this.now + offset}ms` });
  }

  operate(offset: number, operation: Fields): void {
    this.admin.push({ ...operation, at: `${this.now + offset}ms` });
  }

  /** Takes a server out of service in one of the ways that lose no data. */
  disrupt(offset: number, target: string, more: Fields = {}): void {
    const kind = this.pick("kill", "kill", "stop", "pause", "partition");
    this.fault(offset, { [kind]: target, for: this.ms(200, this.period - 600), ...more });
  }

  /** Limits the bandwidth of a node's links for most of the round, so that large messages are late. */
  throttle(target: string): void {
    const bytesPerSecond = this.pick(2_000, 10_000);
    this.fault(0, { bandwidth: target, bytesPerSecond, for: this.ms(1_000, this.period - 600) });
  }

  /** Delays, duplicates or reorders one of the types of message for most of the round. */
  disturb(target: string, ...types: readonly string[]): void {
    const kind = this.pick("delay-messages", "duplicate-messages", "reorder-messages");
    const rule = { type: this.pick(...types), by: this.ms(50, 2_500), times: this.pick(1, 2, 5) };
    this.fault(0, { [kind]: target, ...rule, for: this.ms(500, this.period - 600) });
  }

  /** The scenario's fields in ZooKeeper's terms, which `mode: kraft` translates. */
  written(): Fields {
    const { brokers, config, topics, producers, consumers, faults, admin } = this;
    const cluster = { zookeeper: this.servers, brokers, ...this.cluster, config };
    return { cluster, topics, producers, consumers, ...this.workloads, faults, admin };
  }
}
