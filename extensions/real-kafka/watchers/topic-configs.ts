/** Follows the settings of topics in KRaft's committed metadata. */
import {
  type BrokerConfig,
  TOPIC_KEYS,
  type TopicConfigKey,
} from "../../../src/model/kafka/config.ts";
import type { QuorumView } from "../../../src/observe/state/quorum-view.ts";

export type TopicSetting = (key: TopicConfigKey | "file.delete.delay.ms") => string;

/** The model lacks this setting, but an operator can give it to a real broker. */
export function deleteDelayMs(config: { readonly [key: string]: unknown }): number {
  return Number(config["log.segment.delete.delay.ms"] ?? 60_000);
}

export class TopicConfigs {
  /** By topic name, `broker 1`, or `broker ` for all brokers. */
  readonly #resources = new Map<
    string,
    { changedAt: number; values: Map<string, string | null> }
  >();

  constructor(quorum: Pick<QuorumView, "onCommitted">) {
    const names = new Map<string, string>();
    quorum.onCommitted(({ baseOffset, records }) => {
      const changedAt = baseOffset + records.length - 1;
      for (const record of records) {
        if (record.type === "Topic") names.set(record.topicId, record.name);
        else if (record.type === "RemoveTopic") {
          this.#resources.set(names.get(record.topicId) ?? "", { changedAt, values: new Map() });
        } else if (record.type === "Config") {
          const key = `${record.resourceType === undefined ? "" : "broker "}${record.resourceName}`;
          const values = this.#resources.get(key)?.values ?? new Map<string, string | null>();
          this.#resources.set(key, { changedAt, values: values.set(record.name, record.value) });
        }
      }
    });
  }

  /** `changedAt` is the metadata offset that the broker must have applied to use these values. */
  of(
    topic: string,
    broker: number,
    defaults: BrokerConfig,
  ): { changedAt: number; setting: TopicSetting } {
    const sources = [topic, `broker ${broker}`, "broker "].map((key) => this.#resources.get(key));
    const [own, ofBroker, ofAll] = sources.map((one) => one?.values);
    return {
      changedAt: Math.max(...sources.map((one) => one?.changedAt ?? 0)),
      setting(key) {
        const value = own?.get(`internal.${key}`) ?? own?.get(key);
        if (key === "file.delete.delay.ms") return value ?? `${deleteDelayMs(defaults)}`;
        const inherited = TOPIC_KEYS[key];
        return (
          value ?? ofBroker?.get(inherited) ?? ofAll?.get(inherited) ?? `${defaults[inherited]}`
        );
      },
    };
  }
}
