/** Finds the settings that keep a cluster from booting, by booting it without them. */
import { brokerDefaultsOf, releaseOfScenario } from "../../scenario/cluster/kafka-release.ts";
import type { Fields } from "../../scenario/fields.ts";
import { BOOT, type UntestedRequirement, untested } from "../../scenario/requirement.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { expiringFetches } from "./blocking-settings.ts";

interface Setting {
  /** The map that has it. */
  readonly section: Fields;
  readonly key: string;
}

/** `pending` says what the boot waited for. `boots` is null if no other boot can be tried. */
export function bootFailure(
  scenario: Scenario,
  pending: string,
  boots: ((other: Scenario) => boolean) | null,
): UntestedRequirement {
  const failure = (cause: string, remedy: string): UntestedRequirement =>
    untested(
      { kind: "setting", name: BOOT },
      { reason: `the cluster did not boot: ${pending}${cause}`, remedy },
    );
  const known = expiringFetches(scenario);
  if (known !== null) return failure(`; ${known}`, "Raise that timeout");
  const found = boots === null ? [] : preventing(scenario, boots);
  if (found.length === 0) return failure("", "Simplify the cluster or its topics until it boots");
  const values = new Set(found.map(({ section, key }) => `${key}=${section[key]}`));
  const keys = new Set(found.map(({ key }) => key));
  return failure(
    `; it boots without ${[...values].join(" and ")}`,
    `Change or remove ${[...keys].join(" and ")}`,
  );
}

/** Returns a minimal set of settings without which the cluster boots, or nothing if there is none. */
function preventing(scenario: Scenario, boots: (other: Scenario) => boolean): Setting[] {
  const all = settingsOf(scenario);
  const bootsWithout = (some: readonly Setting[]): boolean => boots(without(scenario, some));
  if (all.length === 0 || !bootsWithout(all) || bootsWithout([])) return [];
  let removed = all;
  const restore = (some: readonly Setting[]): void => {
    const rest = removed.filter((setting) => !some.includes(setting));
    if (rest.length > 0 && bootsWithout(rest)) removed = rest;
    else if (some.length > 1) {
      restore(some.slice(0, some.length >> 1));
      restore(some.slice(some.length >> 1));
    }
  };
  restore(all);
  return removed;
}

function defaultsOf(scenario: Scenario): Fields {
  return brokerDefaultsOf({ release: releaseOfScenario(scenario), from: null });
}

function settingsOf(scenario: Scenario): Setting[] {
  const { config, brokerConfig, zookeeperConfig } = scenario.cluster;
  const defaults = defaultsOf(scenario);
  return [config, ...Object.values(brokerConfig), zookeeperConfig].flatMap((section) =>
    Object.keys(section)
      .filter((key) => section !== config || section[key] !== defaults[key])
      .map((key) => ({ section, key })),
  );
}

/** Leaves out the producers and the user's programs too, which start only after the boot. */
function without(scenario: Scenario, settings: readonly Setting[]): Scenario {
  const { clients: _clients, http: _http, ...rest } = scenario;
  const { config, brokerConfig, zookeeperConfig } = scenario.cluster;
  const kept = (own: Fields): Fields =>
    Object.fromEntries(
      Object.entries(own).filter(
        ([name]) => !settings.some(({ section, key }) => section === own && key === name),
      ),
    );
  const cluster = {
    ...scenario.cluster,
    config: { ...defaultsOf(scenario), ...kept(config) },
    brokerConfig: Object.fromEntries(
      Object.entries(brokerConfig).map(([id, own]) => [id, kept(own)]),
    ),
    zookeeperConfig: kept(zookeeperConfig),
  };
  return { ...rest, cluster, producers: [], apps: [], services: [], checks: [] };
}
