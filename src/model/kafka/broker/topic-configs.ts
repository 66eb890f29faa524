/** A broker's cached topic configs, and the change notifications that keep them current [ZK-42]. */

import { type Flow, MILLISECOND, type ProcessContext, SECOND } from "../../../sim/index.ts";
import { ALL_BROKERS, type BrokerSettings } from "../broker-settings.ts";
import {
  type BrokerConfig,
  THROTTLE_SIDES,
  THROTTLED_REPLICAS,
  type TopicConfig,
  type TopicOverrides,
  topicConfig,
} from "../config.ts";
import type { TopicConfigs } from "../contracts.ts";
import { ThrottledReplicas } from "../topic-settings.ts";
import { ZooKeeperFailure } from "../zookeeper/failures.ts";
import {
  ALL_BROKERS_NODE,
  CONFIG_CHANGE_PREFIX,
  CONFIG_CHANGES,
  sequenceOf,
  TOPIC_CONFIGS,
} from "../zookeeper/paths.ts";
import { type ClusterStore, UNSET } from "../zookeeper/store.ts";
import { decodeConfigChange } from "../zookeeper/znodes.ts";

/** Age at which brokers purge notifications. */
const NOTIFICATION_LIFETIME_MS = (15 * 60 * SECOND) / MILLISECOND;

export class KnownTopicConfigs implements TopicConfigs {
  readonly #broker: BrokerConfig;
  #defaults: TopicConfig;
  readonly #topics = new Map<string, TopicConfig>();
  /** Each topic's overrides. */
  readonly #own = new Map<string, TopicOverrides>();
  /** Caches the last lookup, because every append needs one and it is usually for the same topic. */
  #lastTopic: string | null = null;
  #last: TopicConfig;
  /** Topics without a local log. Their config is reread when the next log is created. */
  readonly #stale = new Set<string>();
  areRead = false;
  readonly throttledReplicas = {
    leader: new Map<string, ThrottledReplicas>(),
    follower: new Map<string, ThrottledReplicas>(),
  };
  readonly #used: (topic: string, config: TopicConfig) => void;

  constructor(broker: BrokerConfig, used: (topic: string, config: TopicConfig) => void = () => {}) {
    this.#used = used;
    this.#broker = broker;
    this.#defaults = topicConfig(broker, {});
    this.#last = this.#defaults;
  }

  get(topic: string): TopicConfig {
    if (topic !== this.#lastTopic) {
      this.#last = this.#topics.get(topic) ?? this.#defaults;
      this.#lastTopic = topic;
    }
    return this.#last;
  }

  /** False if the topic's config must be read before a log is created. */
  known(topic: string): boolean {
    return this.#topics.has(topic) && !this.#stale.has(topic);
  }

  /**
   * Called when a log is deleted, because a new topic with the same name may have a different
   * config.
   */
  expire(topic: string): void {
    this.#stale.add(topic);
  }

  set(topic: string, overrides: TopicOverrides): void {
    this.#stale.delete(topic);
    this.#lastTopic = null;
    this.#own.set(topic, overrides);
    for (const side of THROTTLE_SIDES) {
      const list = overrides[THROTTLED_REPLICAS[side]];
      if (list) this.throttledReplicas[side].set(topic, new ThrottledReplicas(list));
      else this.throttledReplicas[side].delete(topic);
    }
    this.#topics.set(topic, topicConfig(this.#broker, overrides));
    this.#used(topic, this.get(topic));
  }

  /** Recomputes the configs after a broker config change, and returns the topics that changed. */
  brokerChanged(): readonly string[] {
    this.#lastTopic = null;
    this.#defaults = topicConfig(this.#broker, {});
    const changed: string[] = [];
    for (const [topic, own] of this.#own) {
      const before = this.#topics.get(topic);
      const now = topicConfig(this.#broker, own);
      this.#topics.set(topic, now);
      this.#used(topic, now);
      const isSame = Object.entries(now).every(
        ([key, value]) => before?.[key as keyof TopicConfig] === value,
      );
      if (!isSame) changed.push(topic);
    }
    return changed;
  }
}

export class ConfigChangeListener {
  readonly #context: ProcessContext;
  readonly #store: ClusterStore;
  readonly #configs: KnownTopicConfigs;
  readonly #settings: BrokerSettings;
  /** Called for each topic whose config a notification changed. */
  readonly #changed: (topic: string) => void;
  /** Highest notification processed. */
  #processed = -1;
  #running = false;
  #again = false;

  constructor(
    context: ProcessContext,
    store: ClusterStore,
    configs: KnownTopicConfigs,
    settings: BrokerSettings,
    changed: (topic: string) => void,
  ) {
    this.#context = context;
    this.#store = store;
    this.#configs = configs;
    this.#settings = settings;
    this.#changed = changed;
  }

  /**
   * Reads all configs, then the existing notifications, which sets the watch. The result applies
   * only to the loaded logs. A later log reads its own config, as in Kafka's
   * `LogManager.fetchLogConfig`, because the topic may have been re-created by then.
   */
  *start(loaded: ReadonlySet<string>): Flow<void> {
    const topics = yield* this.#store.children(TOPIC_CONFIGS);
    yield* this.read(topics);
    for (const topic of topics) if (!loaded.has(topic)) this.#configs.expire(topic);
    this.#configs.areRead = true;
    this.#store.access.registerChildHandler(CONFIG_CHANGES, () => this.refresh());
    yield* this.#process();
  }

  /** Reads topic configs from ZooKeeper, and returns the topics that have no config znode. */
  *read(topics: readonly string[]): Flow<readonly string[]> {
    const overrides = yield* this.#store.topicOverrides(topics);
    for (const [index, topic] of topics.entries()) {
      this.#configs.set(topic, overrides[index] as TopicOverrides);
    }
    return topics.filter((_, index) => overrides[index] === UNSET);
  }

  /** Checks for new notifications, after a watch fires or a new session starts [ZK-6]. */
  refresh(): void {
    this.#again = true;
    if (this.#running) return;
    this.#context.spawn("configuration changes", this.#refreshing());
  }

  *#refreshing(): Flow<void> {
    this.#running = true;
    while (this.#again) {
      this.#again = false;
      try {
        yield* this.#process();
      } catch (error) {
        // The session ended. The next session triggers another refresh.
        if (!(error instanceof ZooKeeperFailure)) throw error;
      }
    }
    this.#running = false;
  }

  *#process(): Flow<void> {
    const names = [...(yield* this.#store.children(CONFIG_CHANGES))].sort();
    const fresh = names.filter((name) => sequenceOf(name, CONFIG_CHANGE_PREFIX) > this.#processed);
    for (const { name, data } of yield* this.#store.notifications(CONFIG_CHANGES, fresh)) {
      this.#processed = sequenceOf(name, CONFIG_CHANGE_PREFIX);
      const [type, topic] = decodeConfigChange(data).split("/");
      if (type === "brokers" && topic !== undefined) yield* this.#readBroker(topic);
      if (type !== "topics" || topic === undefined) continue;
      const wasKnown = this.#configs.known(topic);
      const [overrides] = yield* this.#store.topicOverrides([topic]);
      const known = wasKnown && this.#configs.known(topic);
      this.#configs.set(topic, overrides as TopicOverrides);
      // The topic may be deleted, even during the read, and a later one with its name has its own config.
      if (!known) this.#configs.expire(topic);
      this.#changed(topic);
    }
    yield* this.#purge(names.filter((name) => !fresh.includes(name)));
  }

  *#readBroker(entity: string): Flow<void> {
    const changed = yield* this.#store.brokerOverrides(entity);
    this.#settings.set(entity === ALL_BROKERS_NODE ? ALL_BROKERS : entity, changed);
    for (const topic of this.#configs.brokerChanged()) this.#changed(topic);
  }

  /**
   * Deletes old, already processed notifications. Broker notifications stay, because a starting
   * broker in the model reads broker configs only if it finds one. Kafka always reads them.
   */
  *#purge(names: readonly string[]): Flow<void> {
    const oldest = this.#context.wallMillis() - NOTIFICATION_LIFETIME_MS;
    const notes = yield* this.#store.notifications(CONFIG_CHANGES, names);
    const old = notes
      .filter(({ createdMs, data }) => createdMs < oldest && !isOfBroker(data))
      .map(({ name }) => name);
    yield* this.#store.deleteChildren(CONFIG_CHANGES, old, -1);
  }
}

function isOfBroker(notification: string): boolean {
  return decodeConfigChange(notification).startsWith("brokers/");
}
