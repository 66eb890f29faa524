/** The changes that add a replication throttle, or remove all of them. */
import { effectsOf } from "../../faults/plan.ts";
import { isThrottledRate, THROTTLED_RATES, THROTTLED_REPLICAS } from "../../model/kafka/config.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Config } from "../settings.ts";
import {
  type ChangedScenario,
  listed,
  OWNERS,
  type ScenarioChange,
  type Setting,
  withBrokerSettings,
} from "./change.ts";

/** Too high a rate changes nothing, and too low a rate never ends a move. */
const SHARES_OF_CAPACITY = [1 / 4, 1 / 16];

export const THROTTLES: readonly ScenarioChange[] = SHARES_OF_CAPACITY.map((share) => ({
  risk: "replicas take longer to catch up, and never do if more is written than the throttle allows",
  apply: (scenario) => withThrottle(scenario, share),
}));

/** No network has this rate. Unlike a missing setting, it can be passed to `--set`. */
export const BEYOND_ANY_NETWORK = 1_000_000_000_000;

export const NO_THROTTLE: ScenarioChange = {
  risk: "this lifts the throttle, so replicas that catch up can saturate the network",
  apply: (scenario) => withRates(scenario, BEYOND_ANY_NETWORK),
};

/** Only followers are throttled, because a leader would also count what it sends to those in sync. */
function withThrottle(scenario: Scenario, share: number): ChangedScenario {
  const capacities = [
    ...Object.values(scenario.capacity ?? {}).flatMap((rates) => [
      rates.in ?? Infinity,
      rates.out ?? Infinity,
    ]),
    ...scenario.faults.flatMap((fault) => effectsOf(fault).link?.nodeRate?.(fault) ?? []),
  ];
  const rate = Math.ceil(share * Math.min(...capacities));
  if (rate === Infinity) return { scenario, settings: [] };
  const lowered = withRates(scenario, rate);
  if (lowered.settings.length > 0) return lowered;
  const all = { [THROTTLED_REPLICAS.follower]: "*" };
  const changed = withBrokerSettings(scenario, { [THROTTLED_RATES.follower]: rate });
  return {
    scenario: OWNERS.topics.edit(changed.scenario, (config) => ({ ...config, ...all })),
    settings: [...changed.settings, ...listed("topics", all)],
  };
}

/** Replaces the rate of every throttle that the scenario sets. */
function withRates({ cluster, admin, ...scenario }: Scenario, rate: number): ChangedScenario {
  const settings: Setting[] = [];
  const replaced = <Section extends Config>(section: Section, place?: string): Section => {
    const keys = Object.keys(section).filter((key) => key === "throttle" || isThrottledRate(key));
    const changes = Object.fromEntries(keys.map((key) => [key, rate]));
    settings.push(...listed("cluster", changes, place === undefined ? undefined : [place]));
    return { ...section, ...changes };
  };
  const brokerConfig = Object.entries(cluster.brokerConfig).map(([id, own]) => [
    id,
    replaced(own, `cluster.brokerConfig.${id}`),
  ]);
  return {
    scenario: {
      ...scenario,
      cluster: {
        ...cluster,
        config: replaced(cluster.config),
        brokerConfig: Object.fromEntries(brokerConfig),
      },
      admin: admin.map((entry, i) =>
        entry.set === undefined
          ? replaced(entry, `admin[${i}]`)
          : { ...entry, set: replaced(entry.set, `admin[${i}].set`) },
      ),
    },
    settings,
  };
}
