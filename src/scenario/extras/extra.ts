/** An extra adds one feature of Kafka to a trial that is otherwise complete. */
import { type BrokerConfig, TOPIC_KEYS, type TopicConfig } from "../../model/kafka/config.ts";
import type { ZooKeeperConfig } from "../../model/zookeeper/config.ts";
import { MILLISECOND, type Micros, parseDuration } from "../../sim/index.ts";
import { brokerIds } from "../cluster/broker-ids.ts";
import { withOwnRelease } from "../cluster/kafka-release.ts";
import { scaleOf } from "../cluster/timeouts.ts";
import { brokerConfigs } from "../facts.ts";
import { type Fields, isFields } from "../fields.ts";
import { type ParsedScenario, scenarioSchema } from "../schema/scenario-schema.ts";
import { type Dice, Schedule } from "../situations/schedule.ts";

export interface Extra {
  /** With `extras: true`, the seed chooses it in one of this many trials to which it applies. */
  readonly oneIn: number;
  /**
   * Set if it injects no fault, and cannot make Kafka lose, reorder or replace a record. Retention may still
   * remove unread records. A property's `extras: true` chooses among these.
   */
  readonly isHarmless?: true;
  readonly description: string;
  applies(trial: Host): boolean;
  add(trial: Host): void;
}

export type Extras = { readonly [name: string]: Extra };

/** The values from which each setting is chosen. */
export type Choices<Config> = { readonly [Key in keyof Config]?: readonly Config[Key][] };

/** What was decided about a trial before its extras. */
export interface Origin {
  /** The scenario before any default was filled in. An extra never replaces a setting that it has. */
  readonly written: Fields;
  /** True if an extra may change the size of the cluster, its topics and its timeouts. */
  readonly mayReshape: boolean;
}

type Topic = ParsedScenario["topics"][number];

/** The trial to which one extra is added. */
export class Host extends Schedule {
  readonly isReal = false;
  /** It is changed in place. */
  readonly scenario: ParsedScenario;
  readonly mayReshape: boolean;
  readonly #written: Fields;

  constructor(scenario: ParsedScenario, { written, mayReshape }: Origin, dice: Dice) {
    super(dice);
    this.scenario = scenario;
    this.mayReshape = mayReshape;
    this.#written = written;
  }

  get isKRaft(): boolean {
    return this.scenario.cluster.controllers !== undefined;
  }

  /** The settings of the first broker. */
  get config(): BrokerConfig {
    return brokerConfigs(this.scenario)[0] as BrokerConfig;
  }

  get brokerIds(): number[] {
    return brokerIds(this.scenario.cluster);
  }

  /** Most extras aim at the first topic. */
  get topic(): Topic {
    return this.scenario.topics[0] as Topic;
  }

  get group(): string | undefined {
    return this.scenario.consumers.find(({ group, count }) => group && count > 0)?.group;
  }

  get hasReaders(): boolean {
    return this.scenario.consumers.some(({ count }) => count > 0);
  }

  get hasTransactions(): boolean {
    return (this.scenario.transfers ?? this.scenario.streams) !== undefined;
  }

  /** False if the trial's situations promise its clients an outcome, which further trouble would break. */
  get isOpenEnded(): boolean {
    return this.scenario.owed === undefined;
  }

  /** The length of the load in milliseconds. */
  get millis(): number {
    return Math.floor((parseDuration(this.scenario.duration) as Micros) / MILLISECOND);
  }

  /** A time in the first three quarters of the load, in milliseconds. */
  sometime(): number {
    return this.between(Math.floor(this.millis / 16), Math.floor((this.millis * 3) / 4));
  }

  /** A duration between two numbers of milliseconds, stretched to the trial's timeouts. */
  span(least: number, most: number): string {
    return `${this.between(least, most) * scaleOf(this.scenario.timeouts)}ms`;
  }

  partition(): string {
    return `${this.topic.name}-${this.oneIn(4) ? this.below(this.topic.partitions) : 0}`;
  }

  /** Chooses a value for about half of the settings. */
  some<Config>(choices: Choices<Config>): Partial<Config> {
    const chosen = Object.entries<readonly unknown[] | undefined>(choices).flatMap(
      ([key, values = []]) => (this.oneIn(2) ? [[key, this.pick(...values)]] : []),
    );
    return Object.fromEntries(chosen);
  }

  isWritten(...path: readonly (string | number)[]): boolean {
    const child = (parent: unknown, key: string | number): unknown =>
      isFields(parent) || Array.isArray(parent) ? (parent as Fields)[key] : undefined;
    return path.reduce(child, this.#written) !== undefined;
  }

  setBrokers(settings: Partial<BrokerConfig>): void {
    this.#set(this.scenario.cluster.config, settings, ["cluster", "config"]);
  }

  setZooKeeper(settings: Partial<ZooKeeperConfig>): void {
    this.#set(this.scenario.cluster.zookeeperConfig, settings, ["cluster", "zookeeperConfig"]);
  }

  /** Gives settings to the first topic, either as its own or as the brokers' defaults. */
  setTopic(settings: Partial<TopicConfig>, areInherited = false): void {
    for (const [key, value] of Object.entries(settings)) {
      const brokerKey = TOPIC_KEYS[key as keyof TopicConfig];
      if (areInherited) this.setBrokers({ [brokerKey]: value });
      else if (!this.isWritten("cluster", "config", brokerKey))
        this.#set(this.topic.config, { [key]: value }, ["topics", 0, "config"]);
    }
  }

  /** `settings` is called for each entry of the list. */
  setClients(list: "producers" | "consumers", settings: () => Fields): void {
    for (const [i, { config }] of this.scenario[list].entries())
      this.#set(config, settings(), [list, i, "config"]);
  }

  /** Adds a consumer without a group, with the defaults of the trial's release. */
  addReader(): void {
    const added = scenarioSchema.shape.consumers.parse([{}], { jitless: true });
    const { consumers } = withOwnRelease({ ...this.scenario, consumers: added });
    this.scenario.consumers.push(...consumers);
  }

  setTransfers(settings: Fields): void {
    this.#set(this.scenario.transfers?.config ?? {}, settings, ["transfers", "config"]);
  }

  #set(config: object, settings: object, path: readonly (string | number)[]): void {
    for (const [key, value] of Object.entries(settings))
      if (!this.isWritten(...path, key)) Object.assign(config, { [key]: value });
  }
}
