/** Resets configs to their defaults, as many as possible while the case still fails. */
import { withOwnRelease } from "../../scenario/cluster/kafka-release.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { type Case, withScenario } from "./case.ts";
import { type Best, leaveOut, type Search, tryCase } from "./search.ts";

/** Identifies one key in one of a scenario's config maps. */
interface Setting {
  readonly place: string;
  readonly key: string;
}

type Config = { readonly [key: string]: unknown };

export function* cutSettings(best: Best): Search {
  let changed = false;
  if (best.case.scenario.cluster.racks !== undefined) {
    const { racks: _, ...cluster } = best.case.scenario.cluster;
    changed = yield* tryCase(withScenario(best.case, { cluster }));
  }
  const settings: Setting[] = [];
  visit(withoutReleaseDefaults(best.case.scenario), (place, config) => {
    for (const key of Object.keys(config)) settings.push({ place, key });
    return config;
  });
  const origin = best.case;
  const cut = yield* leaveOut(settings, (kept) =>
    keepSettings({ ...origin, seed: best.case.seed }, kept),
  );
  return cut || changed;
}

/** Removes the settings whose values follow from the scenario's release. */
export function withoutReleaseDefaults(scenario: Scenario): Scenario {
  const defaults = new Map<string, Config>();
  visit(withOwnRelease(visit(scenario, () => ({}))), (place, config) => {
    defaults.set(place, config);
    return config;
  });
  return visit(scenario, (place, config) => {
    const own = Object.entries(config).filter(([key, value]) => {
      return defaults.get(place)?.[key] !== value;
    });
    return Object.fromEntries(own);
  });
}

/** True if everything that remains in `reduced` has the settings and replication factor of `original`. */
export function hasSettingsOf(original: Scenario, reduced: Scenario): boolean {
  const known = new Set(describeSettings(original));
  return describeSettings(reduced).every((one) => known.has(one));
}

/** Leaves out the numbers of brokers and clients, which change as others are removed. */
function describeSettings(scenario: Scenario): string[] {
  const all = scenario.topics.map(({ name, replicationFactor }) => `${name} ${replicationFactor}`);
  const { controllers, zookeeper } = scenario.cluster;
  all.push((controllers ?? zookeeper) >= 3 ? "a quorum" : "a single point of failure");
  visit(withOwnRelease(scenario), (place, config) => {
    all.push(JSON.stringify([place.replace(/\d+/, ""), Object.entries(config).sort()]));
    return config;
  });
  return all;
}

function keepSettings(from: Case, kept: readonly Setting[]): Case {
  const scenario = visit(from.scenario, (place, config) => {
    const rest: { [key: string]: unknown } = {};
    for (const [key, value] of Object.entries(config)) {
      if (kept.some((one) => one.place === place && one.key === key)) rest[key] = value;
    }
    return rest;
  });
  return { ...from, scenario };
}

/** Applies `change` to every config map in the scenario. */
function visit(scenario: Scenario, change: (place: string, config: Config) => Config): Scenario {
  const { cluster, topics, producers, consumers } = scenario;
  const at = <Map extends Config>(place: string, config: Map): Map => change(place, config) as Map;
  const brokerConfig: typeof cluster.brokerConfig = {};
  for (const [id, config] of Object.entries(cluster.brokerConfig)) {
    const rest = at(`cluster.brokerConfig.${id}`, config as Config);
    if (Object.keys(rest).length > 0) brokerConfig[id] = rest as typeof config;
  }
  const each = <Group extends { readonly config: Config }>(
    name: string,
    groups: readonly Group[],
  ) => groups.map((group, i) => ({ ...group, config: at(`${name}[${i}].config`, group.config) }));
  return {
    ...scenario,
    cluster: {
      ...cluster,
      config: at("cluster.config", cluster.config),
      zookeeperConfig: at("cluster.zookeeperConfig", cluster.zookeeperConfig),
      brokerConfig,
    },
    topics: each("topics", topics),
    producers: each("producers", producers),
    consumers: each("consumers", consumers),
  } as Scenario;
}
