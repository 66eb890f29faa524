/** Resets configs to their defaults, as many as possible while the case still fails. */

import { withOwnRelease } from "../../scenario/cluster/kafka-release.ts";
import { withUnknownZones } from "../../scenario/cluster/zones.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { type Case, withScenario } from "./case.ts";
import { type Best, leaveOut, type Search, tryCase } from "./search.ts";

/** Identifies one key in one of a scenario's config maps. */
interface Setting {
  readonly place: string;
  readonly key: string;
}

type Config = { readonly [key: string]: unknown };

/** Kafka's guarantees of durability, order and isolation rest on these settings. */
const PREMISES: readonly string[] = [
  "acks",
  "enable.idempotence",
  "retries",
  "max.in.flight.requests.per.connection",
  "min.insync.replicas",
  "unclean.leader.election.enable",
  "eligible.leader.replicas.enable",
  "default.replication.factor",
  "offsets.topic.replication.factor",
  "transaction.state.log.replication.factor",
  "transaction.state.log.min.isr",
  "transaction.version",
  "transaction.partition.verification.enable",
  "flush.messages",
  "flush.ms",
  "log.flush.interval.messages",
  "log.flush.interval.ms",
  "log.flush.scheduler.interval.ms",
  "isolation.level",
  "auto.offset.reset",
  "enable.auto.commit",
];

/** The settings that shrinking must leave as they are. */
export type KeptSettings = "all" | "premises" | "none";

function isKept(key: string, keeps: KeptSettings): boolean {
  return keeps === "all" || (keeps === "premises" && PREMISES.includes(key));
}

/** Equal for two configs that agree in the kept settings. */
export function describeConfig(config: Config, keeps: KeptSettings): string {
  return JSON.stringify(
    Object.entries(config)
      .filter(([key]) => isKept(key, keeps))
      .sort(),
  );
}

export function* cutSettings(best: Best, keeps: KeptSettings): Search {
  let changed = false;
  if (best.case.scenario.cluster.racks?.length) {
    const { racks: _, ...others } = best.case.scenario.cluster;
    const { cluster } = withUnknownZones({ ...best.case.scenario, cluster: others });
    changed = yield* tryCase(withScenario(best.case, { cluster }));
  }
  const settings: Setting[] = [];
  visit(withoutReleaseDefaults(best.case.scenario), (place, config) => {
    for (const key of Object.keys(config)) settings.push({ place, key });
    return config;
  });
  const fixed = settings.filter(({ key }) => isKept(key, keeps));
  const free = settings.filter((setting) => !fixed.includes(setting));
  const origin = best.case;
  const cut = yield* leaveOut(free, (kept) =>
    keepSettings({ ...origin, seed: best.case.seed }, [...fixed, ...kept]),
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

/** Returns a test of whether all that remains of `original` has its kept settings and its redundancy. */
export function settingsGuard(
  original: Scenario,
  keeps: KeptSettings,
): (reduced: Scenario) => boolean {
  if (keeps === "none") return () => true;
  const known = new Set(describeSettings(original, keeps));
  return (reduced) => {
    const needsQuorum = hasQuorum(original) && (keeps === "all" || hasFaultOnQuorum(reduced));
    if (needsQuorum && !hasQuorum(reduced)) return false;
    return describeSettings(reduced, keeps).every((description) => known.has(description));
  };
}

function hasQuorum({ cluster }: Scenario): boolean {
  return (cluster.controllers ?? cluster.zookeeper) >= 3;
}

function hasFaultOnQuorum({ cluster, faults }: Scenario): boolean {
  const server = cluster.combined ? /\b(b|ctl)\d/ : /\b(zk|ctl)\d/;
  return faults.some(({ target }) => server.test(target));
}

/** Leaves out the numbers of brokers and clients, which change as others are removed. */
function describeSettings(scenario: Scenario, keeps: KeptSettings): string[] {
  const all = scenario.topics.map(({ name, replicationFactor }) => `${name} ${replicationFactor}`);
  visit(withOwnRelease(scenario), (place, config) => {
    all.push(`${place.replace(/\d+/, "")} ${describeConfig(config, keeps)}`);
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
