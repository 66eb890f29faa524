/** A focused trial while it is being generated, in the form in which a scenario file is written. */
import type { WaiverId } from "../../checks/waivers/table.ts";
import type { Users } from "../../model/variants/registry.ts";
import type { RandomStream } from "../../sim/index.ts";
import type { Mode } from "../cluster/mode.ts";
import type { Fields } from "../fields.ts";
import { Schedule, type Written } from "../situations/schedule.ts";
import type { Stage } from "../situations/stage.ts";
import type { Dealer } from "./dealing.ts";

/** A search gains more from further trials than from the backlog of an outage. */
export const MAX_OPEN_OF_A_SEARCH = 100;

/** One subsystem. `index.ts` lists them. */
export interface Focus {
  /** The control plane that the subsystem belongs to, if only one has it. */
  readonly mode?: Mode;
  /** Sets up the cluster, its clients, and the steps that come before the first situation. */
  prepare(trial: Draft): void;
  /** False if `prepare` describes the whole trial. */
  readonly hasSituations?: false;
  /** Adds to each situation. */
  everyRound?(stage: Stage): void;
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

export class Draft extends Schedule {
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
  /** Further fields of the scenario, such as `transfers`. */
  readonly workloads: Written = {};
  /** The documented limits that the opening steps may reach. */
  readonly waivers: WaiverId[] = [];
  /** When the first round starts, in milliseconds. Clients have started by then. */
  start = 1_500;

  constructor(random: RandomStream, setting: Setting) {
    super(random);
    this.random = random;
    this.setting = setting;
  }

  get isReal(): boolean {
    return this.setting.isReal;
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

  override pick<T>(...choices: readonly T[]): T {
    return (this.dealer ?? this.random).pick(choices);
  }

  override oneIn(count: number): boolean {
    if (this.dealer === null) return this.random.chance(1, count);
    return this.dealer.pick([...Array(count).keys()]) === 0;
  }

  topic(name: string, partitions: number, config: Fields = {}, replicationFactor = 3): void {
    const settings = { "min.insync.replicas": 2, ...config };
    this.topics.push({ name, partitions, replicationFactor, config: settings });
  }

  /** The scenario's fields in ZooKeeper's terms, which `mode: kraft` translates. */
  written(): Fields {
    const { brokers, config, topics, consumers, faults, admin } = this;
    const producers = this.producers.map((producer) => ({
      maxOpen: MAX_OPEN_OF_A_SEARCH,
      ...producer,
    }));
    const cluster = { zookeeper: this.servers, brokers, ...this.cluster, config };
    return { cluster, topics, producers, consumers, ...this.workloads, faults, admin };
  }
}
