/** Chooses the settings that go into a snapshot. Only values that cannot be secrets are kept. */

import { MIN_ISR, UNCLEAN } from "../../../src/advice/settings.ts";
import { BROKER_DEFAULTS, parseSetting, TOPIC_KEYS } from "../../../src/model/kafka/config.ts";
import { DEFAULT_CONFIG, DYNAMIC_TOPIC_CONFIG } from "../../../src/protocol/constants.ts";
import { findRelease } from "../../../src/scenario/cluster/kafka-release.ts";
import { isSimulated, meaningOf } from "../../../src/scenario/settings/names/spelling.ts";
import { whyWithheld } from "../../../src/scenario/settings/names/withheld.ts";
import type { DescribedConfig } from "./describer.ts";

export type Settings = DescribedConfig["configs"];
type Setting = Settings[number];
type Values = { [name: string]: string };

/** These switches turn on something that is not simulated, which deserves a warning. */
const SWITCH = /^(remote|zookeeper\.metadata)\..*\.enable$/;

export function settingIn(settings: Settings, name: string): Setting | undefined {
  return settings.find((setting) => setting.name === name);
}

function isShareable({ name, value, isSensitive }: Setting, owner: "broker" | "topic"): boolean {
  if (value === null || isSensitive || meaningOf(name, owner) === null) return false;
  if (isSimulated(name, owner)) return true;
  if (SWITCH.test(name)) return value === "true";
  return whyWithheld(name, value) === null && /^[\w.,-]+$/.test(value);
}

function valuesOf(settings: Settings, owner: "broker" | "topic"): Values {
  const kept = settings.filter((setting) => isShareable(setting, owner));
  return Object.fromEntries(kept.map(({ name, value }) => [name, value]).sort());
}

export class KeptSettings {
  readonly #defaults: { readonly [name: string]: string | number | boolean | undefined };
  readonly #described: ReadonlySet<string>;
  /** If one broker changes a setting, the others' values are needed too. */
  readonly #notable: ReadonlySet<string>;

  /** `ofBrokers` has the settings of all brokers. */
  constructor(ofBrokers: Settings, release: string) {
    this.#defaults = { ...BROKER_DEFAULTS, ...findRelease(release)?.broker };
    this.#described = new Set(ofBrokers.map(({ name }) => name));
    this.#notable = new Set(
      ofBrokers.filter((setting) => this.#isNotable(setting)).map(({ name }) => name),
    );
  }

  ofBroker(settings: Settings): Values {
    return valuesOf(
      settings.filter(({ name }) => this.#notable.has(name)),
      "broker",
    );
  }

  /** Keeps the topic's own values, and those that it inherits from a setting that no broker described. */
  ofTopic(settings: Settings): Values {
    const isKept = (setting: Setting): boolean => {
      if (setting.configSource === DYNAMIC_TOPIC_CONFIG) return true;
      const name = (TOPIC_KEYS as Values)[setting.name];
      return (
        name !== undefined && !this.#described.has(name) && this.#isNotable({ ...setting, name })
      );
    };
    return valuesOf(settings.filter(isKept), "topic");
  }

  /** True if it was configured, protects records, or has another default than in the model. */
  #isNotable({ name, value, configSource }: Setting): boolean {
    if (configSource !== DEFAULT_CONFIG || [MIN_ISR, UNCLEAN].includes(name)) return true;
    const usual = this.#defaults[name];
    return usual !== undefined && value !== null && parseSetting(value, usual) !== usual;
  }
}
