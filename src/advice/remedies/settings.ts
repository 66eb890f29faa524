/** Builds the changes to the settings of brokers, topics, clients and ZooKeeper. */
import { CONSUMER_DEFAULTS, PRODUCER_DEFAULTS } from "../../model/clients/config.ts";
import { BROKER_DEFAULTS, TOPIC_KEYS, topicDefaults } from "../../model/kafka/config.ts";
import { type ZooKeeperConfig, zooKeeperConfig } from "../../model/zookeeper/config.ts";
import { brokerDefaultsOf, findRelease } from "../../scenario/cluster/kafka-release.ts";
import { TIMEOUTS } from "../../scenario/cluster/timeouts.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { MILLISECOND, parseDuration } from "../../sim/index.ts";
import { WORKLOAD_CONSUMER } from "../../workloads/consume.ts";
import { type ClientRule, clientSettings, type TopicRule } from "../setting-rules.ts";
import { type Config, type Settings, settingOf } from "../settings.ts";
import {
  type Editor,
  edited,
  listed,
  listedFor,
  OWNERS,
  type OwnerName,
  type ScenarioChange,
  withBrokerSettings,
} from "./change.ts";
import { copiesOf } from "./counts.ts";

/** Multiplies some of the settings in `config` by a factor. */
export function scaled(config: Partial<Config>, factor: number, keys: readonly string[]): Settings {
  return Object.fromEntries(keys.map((key) => [key, Math.ceil(Number(config[key]) * factor)]));
}

export function ofBrokers(
  settingsFor: (config: Partial<Config>, scenario: Scenario) => Settings,
  risk?: string,
): ScenarioChange {
  return {
    risk,
    apply: (scenario) =>
      withBrokerSettings(scenario, settingsFor(brokerSettingsOf(scenario), scenario)),
  };
}

function brokerSettingsOf({ timeouts, cluster }: Scenario): Partial<Config> {
  return { ...BROKER_DEFAULTS, ...TIMEOUTS[timeouts].broker, ...cluster.config };
}

export function ofZooKeeper(
  settingsFor: (config: ZooKeeperConfig, scenario: Scenario) => Settings,
  risk?: string,
): ScenarioChange {
  return {
    risk,
    apply(scenario) {
      const { timeouts, cluster } = scenario;
      const config = zooKeeperConfig({
        ...TIMEOUTS[timeouts].zookeeper,
        ...cluster.zookeeperConfig,
      });
      const settings = cluster.zookeeper > 0 ? settingsFor(config, scenario) : {};
      return {
        scenario: OWNERS.zookeeper.edit(scenario, (own) => ({ ...own, ...settings })),
        settings: listed("zookeeper", settings),
      };
    },
  };
}

/** Moves ZooKeeper's limits, if they keep its clients from getting the session timeout that they request. */
export function grantedSession(
  { tickTime, minSessionTimeoutTicks, maxSessionTimeoutTicks }: ZooKeeperConfig,
  scenario: Scenario,
): Settings {
  const own = parseDuration(scenario.zookeeperClients?.sessionTimeout ?? "");
  const wanted =
    own === null
      ? Number(brokerSettingsOf(scenario)["zookeeper.session.timeout.ms"])
      : own / MILLISECOND;
  if (wanted > maxSessionTimeoutTicks * tickTime)
    return { maxSessionTimeoutTicks: Math.ceil(wanted / tickTime) };
  return wanted < minSessionTimeoutTicks * tickTime
    ? { tickTime: Math.max(1, Math.floor(wanted / minSessionTimeoutTicks)) }
    : {};
}

export function ofClients(rule: Omit<ClientRule, "name">): ScenarioChange {
  return {
    risk: rule.risk,
    apply(scenario) {
      const { configsOf, edit } = OWNERS[rule.owner];
      const settingsFor = (config: Config): Settings =>
        clientSettings(rule, config, scenario.timeouts);
      const each = configsOf(scenario).map(settingsFor);
      const isAlike = new Set(each.map((settings) => JSON.stringify(settings))).size === 1;
      return {
        scenario: edit(scenario, (config) => ({ ...config, ...settingsFor(config) })),
        settings: each.flatMap((own, i) =>
          listed(rule.owner, own, isAlike ? undefined : [`${rule.owner}s[${i}]`]),
        ),
      };
    },
  };
}

/** Changes a setting where the topics get it from: their own configuration, or the brokers'. */
export function ofTopics({
  risk,
  key,
  value,
  isWrong,
}: Omit<TopicRule, "risk"> & Pick<ScenarioChange, "risk">): ScenarioChange {
  return {
    risk,
    apply(before) {
      const wrong = before.topics.filter((topic) =>
        isWrong(settingOf(topic, key, before.cluster), copiesOf(topic)),
      );
      const own = wrong.filter(({ config }) => key in config);
      const topics = before.topics.map((topic) =>
        own.includes(topic) ? edited(topic, (config) => ({ ...config, [key]: value })) : topic,
      );
      const shared = own.length < wrong.length ? { [TOPIC_KEYS[key]]: value } : {};
      const { scenario, settings } = withBrokerSettings({ ...before, topics }, shared);
      return { scenario, settings: [...settings, ...listedFor(own, { [key]: value }, before)] };
    },
  };
}

/** The values that a trial uses where its scenario has none. */
export function unwrittenSettings(
  owner: OwnerName,
  scenario: Scenario,
): { readonly [key: string]: unknown } {
  const timeouts = TIMEOUTS[scenario.timeouts];
  switch (owner) {
    case "cluster":
      return { ...BROKER_DEFAULTS, ...timeouts.broker };
    case "topics":
      return topicDefaults(brokerSettingsOf(scenario));
    case "zookeeper":
      return { ...zooKeeperConfig(timeouts.zookeeper) };
    // A client library has defaults of its own.
    case "producer":
      return scenario.clients ? {} : { ...PRODUCER_DEFAULTS, ...timeouts.producer };
    case "consumer":
      return scenario.clients
        ? {}
        : { ...CONSUMER_DEFAULTS, ...timeouts.consumer, ...WORKLOAD_CONSUMER };
  }
}

/** One change for each setting that differs from its default, which puts it back. */
export function resetsOf(scenario: Scenario): ScenarioChange[] {
  const { kafka, clients } = scenario;
  const { version, from } = typeof kafka === "object" ? kafka : { version: kafka, from: undefined };
  const release = findRelease(version ?? "");
  // A resolved scenario spells out the defaults of its release.
  const ofRelease: { readonly [Name in OwnerName]?: Partial<Config> } =
    release === undefined
      ? {}
      : {
          cluster: brokerDefaultsOf({ release, from: findRelease(from ?? "") ?? null }),
          ...(clients === undefined && { producer: release.producer, consumer: release.consumer }),
        };
  return (Object.keys(OWNERS) as OwnerName[]).flatMap((owner) => {
    const defaults = ofRelease[owner] ?? {};
    const { configsOf, edit } = OWNERS[owner];
    const changed = configsOf(scenario).flatMap((config) =>
      Object.keys(config).filter((key) => config[key] !== defaults[key]),
    );
    return [...new Set(changed)].map((setting) => {
      const value = defaults[setting];
      const shown = value ?? unwrittenSettings(owner, scenario)[setting];
      const reset: Editor = ({ [setting]: _, ...rest }) =>
        value === undefined ? rest : { ...rest, [setting]: value };
      return {
        apply: (before) => ({
          scenario: edit(before, reset),
          settings: [
            {
              owner,
              setting,
              value: "default",
              ...(shown !== undefined && { default: String(shown) }),
            },
          ],
        }),
      };
    });
  });
}
