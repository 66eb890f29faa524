/** The changes to a scenario that are worth trying against a finding: the audit's, and some that it never advises. */

import { BROKER_DEFAULTS, TOPIC_KEYS } from "../../model/kafka/config.ts";
import { brokerIds } from "../../scenario/cluster/broker-ids.ts";
import { brokerDefaultsOf, findRelease } from "../../scenario/cluster/kafka-release.ts";
import { TIMEOUTS } from "../../scenario/cluster/timeouts.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Sought } from "../../trial/failure/sought.ts";
import type { HarmName } from "../../trial/outcome/harm-names.ts";
import { plural } from "../../util/numbers.ts";
import type { Edit, Settings } from "./edits.ts";
import {
  CLIENT_RULES,
  type ClientRule,
  clientSettings,
  internalReplication,
  TOPIC_RULES,
  type TopicRule,
} from "./setting-rules.ts";
import { COPIES, type Config, settingOf } from "./system.ts";

export type Setting = Pick<Edit, "owner" | "setting" | "value">;

export interface ChangedScenario {
  readonly scenario: Scenario;
  /** Empty if the scenario does not need the change. */
  readonly settings: readonly Setting[];
  /** Why the scenario cannot have these settings. */
  readonly obstacle?: string | undefined;
}

export interface ScenarioChange {
  /** The cost that a trial may not show. */
  readonly risk?: string | undefined;
  apply(scenario: Scenario): ChangedScenario;
}

/** `check` stands for the finding of a check that is about no particular harm. */
type Aim = HarmName | "check";

const OF_RECORDS: readonly Aim[] = ["check", "duplicate", "reorder", "skip", "reprocessed"];
const OF_WAITING: readonly Aim[] = ["failed-send", "outage", "lag"];
/** An outage counts as prevented if less than half of it is left, so halving a timeout would not do. */
const SHORTER_BY = 3;

/** In the order in which they are combined. */
const REMEDIES: readonly (readonly [change: ScenarioChange, against: readonly Aim[]])[] = [
  [{ apply: withReplicas }, ["loss", ...OF_RECORDS, ...OF_WAITING]],
  [ofTopics(TOPIC_RULES.twoInSync), ["loss", ...OF_RECORDS, ...OF_WAITING]],
  [ofTopics(TOPIC_RULES.cleanElections), ["loss", ...OF_RECORDS]],
  [ofClients(CLIENT_RULES.acksAll), ["loss", ...OF_RECORDS]],
  [ofClients(CLIENT_RULES.retries), ["failed-send", ...OF_RECORDS]],
  [ofClients(CLIENT_RULES.idempotence), OF_RECORDS],
  [ofClients(CLIENT_RULES.producerTimeout), OF_WAITING],
  [ofClients(CLIENT_RULES.deliveryTimeout), ["failed-send"]],
  [ofClients(CLIENT_RULES.consumerTimeout), ["outage", "lag"]],
  [ofClients(CLIENT_RULES.sessionTimeout), ["outage", "lag"]],
  [ofTopics(TOPIC_RULES.flushEachWrite), ["loss"]],
  [ofTopics(TOPIC_RULES.oneInSync), OF_WAITING],
  [
    shorter("any pause that long moves the broker's leaders", ({ cluster }) =>
      cluster.controllers
        ? ["broker.session.timeout.ms", "broker.heartbeat.interval.ms"]
        : ["zookeeper.session.timeout.ms"],
    ),
    OF_WAITING,
  ],
  [
    shorter("a follower that is only slow leaves the ISR", () => ["replica.lag.time.max.ms"]),
    OF_WAITING,
  ],
];

/** A property's own code may be about anything, so every remedy is worth trying against it. */
export function remediesFor({ kind, about }: Sought): ScenarioChange[] {
  const isOpen = about === undefined && (kind === "invariant" || kind === "predicate");
  return REMEDIES.filter(([, against]) => isOpen || against.includes(about ?? "check")).map(
    ([change]) => change,
  );
}

function listed(owner: Edit["owner"], settings: Settings): Setting[] {
  return Object.entries(settings).map(([setting, value]) => ({ owner, setting, value }));
}

function withBrokerSettings(scenario: Scenario, settings: Settings): ChangedScenario {
  return {
    scenario: OWNERS.cluster.edit(scenario, (config) => ({ ...config, ...settings })),
    settings: listed("cluster", settings),
  };
}

function shorter(
  risk: string,
  keysOf: (scenario: Scenario) => readonly (keyof typeof BROKER_DEFAULTS)[],
): ScenarioChange {
  return {
    risk,
    apply(scenario) {
      const config = {
        ...BROKER_DEFAULTS,
        ...TIMEOUTS[scenario.timeouts].broker,
        ...scenario.cluster.config,
      };
      const entries = keysOf(scenario).map((key) => [
        key,
        Math.ceil(Number(config[key]) / SHORTER_BY),
      ]);
      return withBrokerSettings(scenario, Object.fromEntries(entries));
    },
  };
}

function ofClients(rule: ClientRule): ScenarioChange {
  return {
    risk: rule.risk,
    apply(scenario) {
      const { configsOf, edit } = OWNERS[rule.owner];
      const settingsFor = (config: Config): Settings =>
        clientSettings(rule, config, scenario.timeouts);
      return {
        scenario: edit(scenario, (config) => ({ ...config, ...settingsFor(config) })),
        settings: configsOf(scenario).flatMap((config) => listed(rule.owner, settingsFor(config))),
      };
    },
  };
}

function copiesOf({ replicas, replicationFactor }: Scenario["topics"][number]): number {
  return (
    replicas?.reduce((least, ids) => Math.min(least, ids.length), Infinity) ?? replicationFactor
  );
}

/** Changes a setting where the topics get it from: their own configuration, or the brokers'. */
function ofTopics({ risk, key, value, isWrong }: TopicRule): ScenarioChange {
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
      return {
        scenario,
        settings: [...settings, ...listed("topics", own.length > 0 ? { [key]: value } : {})],
      };
    },
  };
}

/** A partition keeps its replicas, so that each fault still hits what it hit before. */
function withReplicas(before: Scenario): ChangedScenario {
  const ids = brokerIds(before.cluster);
  const thin = before.topics.filter((topic) => copiesOf(topic) < COPIES);
  const topics = before.topics.map((topic) => {
    if (!thin.includes(topic)) return topic;
    const replicas = topic.replicas?.map((own) =>
      [...new Set([...own, ...ids])].slice(0, Math.max(own.length, COPIES)),
    );
    return { ...topic, replicationFactor: COPIES, ...(replicas && { replicas }) };
  });
  const { scenario, settings } = withBrokerSettings(
    { ...before, topics },
    internalReplication(before.cluster.config),
  );
  return {
    scenario,
    settings: [
      ...listed("topics", thin.length > 0 ? { replicationFactor: COPIES } : {}),
      ...settings,
    ],
    obstacle:
      ids.length < COPIES ? `the cluster has only ${plural(ids.length, "broker")}` : undefined,
  };
}

/** One change for each setting that differs from its default, which puts it back. */
export function resetsOf(scenario: Scenario): ScenarioChange[] {
  const { kafka, clients } = scenario;
  const { version, from } = typeof kafka === "object" ? kafka : { version: kafka, from: undefined };
  const release = findRelease(version ?? "");
  // A resolved scenario spells out the defaults of its release.
  const ofRelease: { readonly [Name in Edit["owner"]]?: Partial<Config> } =
    release === undefined
      ? {}
      : {
          cluster: brokerDefaultsOf({ release, from: findRelease(from ?? "") ?? null }),
          ...(clients === undefined && { producer: release.producer, consumer: release.consumer }),
        };
  return (Object.keys(OWNERS) as Edit["owner"][]).flatMap((owner) => {
    const defaults = ofRelease[owner] ?? {};
    const { configsOf, edit } = OWNERS[owner];
    const changed = configsOf(scenario).flatMap((config) =>
      Object.keys(config).filter((key) => config[key] !== defaults[key]),
    );
    return [...new Set(changed)].map((setting) => {
      const value = defaults[setting];
      const reset: Editor = ({ [setting]: _, ...rest }) =>
        value === undefined ? rest : { ...rest, [setting]: value };
      return {
        apply: (before) => ({
          scenario: edit(before, reset),
          settings: [{ owner, setting, value: "default" }],
        }),
      };
    });
  });
}

type Editor = (config: Config) => Config;

interface Owner {
  configsOf(scenario: Scenario): Config[];
  edit(scenario: Scenario, editor: Editor): Scenario;
}

function edited<Part extends { readonly config: Config }>(part: Part, editor: Editor): Part {
  return { ...part, config: editor(part.config) };
}

function clientsOwner(list: "producers" | "consumers"): Owner {
  return {
    configsOf: (scenario) => scenario[list].map(({ config }) => config),
    edit: (scenario, editor) => ({
      ...scenario,
      [list]: scenario[list].map((client) => edited(client, editor)),
    }),
  };
}

const OWNERS: { readonly [Name in Edit["owner"]]: Owner } = {
  topics: {
    configsOf: ({ topics }) => topics.map(({ config }) => config),
    edit: (scenario, editor) => ({
      ...scenario,
      topics: scenario.topics.map((topic) => edited(topic, editor)),
    }),
  },
  producer: clientsOwner("producers"),
  consumer: clientsOwner("consumers"),
  cluster: {
    configsOf: ({ cluster }) => [cluster.config],
    edit: (scenario, editor) => ({ ...scenario, cluster: edited(scenario.cluster, editor) }),
  },
};
