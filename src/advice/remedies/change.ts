/** A change to a scenario, and the parts of a scenario that have settings. */

import type { Scenario } from "../../scenario/scenario.ts";
import type { Config, SettingOwner, Settings, SettingValue } from "../settings.ts";

export type OwnerName = SettingOwner | "zookeeper";

export interface Setting {
  /** Kafka's name for it, or the name of a scenario's field. */
  readonly setting: string;
  readonly value: SettingValue;
  /** `scenario` stands for the fields outside the cluster, the topics and the clients. */
  readonly owner: OwnerName | "scenario";
  /** The topics, clients or other parts that get it, as `--set` names them. Absent if all of them do. */
  readonly only?: readonly string[];
  /** The value for which `default` stands, if that is known. */
  readonly default?: string;
}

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
  /** The milder form of this change. This one is tried only if nothing has prevented the harm so far. */
  readonly strengthens?: ScenarioChange;
  /** True if an outage may merely come at another time with it, so that one at any time counts. */
  readonly movesHarm?: boolean;
  /** True if it changes the faults, which it does after they have been fitted to the other changes. */
  readonly movesFaults?: boolean;
  apply(scenario: Scenario): ChangedScenario;
}

/** Makes one change out of several, each of which sees the result of those before it. */
export function together(changes: readonly ScenarioChange[], risk?: string): ScenarioChange {
  return {
    risk,
    apply: (scenario) =>
      changes.reduce<ChangedScenario>(
        (before, change) => {
          const after = change.apply(before.scenario);
          return { ...after, settings: [...before.settings, ...after.settings] };
        },
        { scenario, settings: [] },
      ),
  };
}

export function listed(
  owner: Setting["owner"],
  settings: Settings,
  only?: readonly string[],
): Setting[] {
  return Object.entries(settings).map(([setting, value]) => ({
    owner,
    setting,
    value,
    ...(only && { only }),
  }));
}

/** Lists a setting of some topics. */
export function listedFor(
  topics: Scenario["topics"],
  settings: Settings,
  scenario: Scenario,
): Setting[] {
  if (topics.length === 0) return [];
  const isAll = topics.length === scenario.topics.length;
  return listed(
    "topics",
    settings,
    isAll ? undefined : topics.map(({ name }) => `topics[${name}]`),
  );
}

export function withBrokerSettings(scenario: Scenario, settings: Settings): ChangedScenario {
  return {
    scenario: OWNERS.cluster.edit(scenario, (config) => ({ ...config, ...settings })),
    settings: listed("cluster", settings),
  };
}

export type Editor = (config: Config) => Config;

interface Owner {
  configsOf(scenario: Scenario): Config[];
  edit(scenario: Scenario, editor: Editor): Scenario;
}

export function edited<Part extends { readonly config: Config }>(part: Part, editor: Editor): Part {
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

export const OWNERS: { readonly [Name in OwnerName]: Owner } = {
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
  zookeeper: {
    configsOf: ({ cluster }) => (cluster.zookeeper > 0 ? [cluster.zookeeperConfig] : []),
    edit: ({ cluster, ...scenario }, editor) => ({
      ...scenario,
      cluster: { ...cluster, zookeeperConfig: editor(cluster.zookeeperConfig) },
    }),
  },
};
