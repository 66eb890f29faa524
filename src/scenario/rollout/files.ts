/** The user's own files of brokers and controllers, which a rollout keeps whole in `rollout.files`. */
import { BROKER_DEFAULTS } from "../../model/kafka/config.ts";
import { TIMEOUTS } from "../cluster/timeouts.ts";
import type { Fields } from "../fields.ts";
import type { ParsedScenario } from "../schema/scenario-schema.ts";
import { isSimulated, meaningOf, properName } from "../settings/names/spelling.ts";
import { isAssigned, looksSecret } from "../settings/names/withheld.ts";
import { readSettings } from "../settings/read-settings.ts";
import type { RolloutPlan } from "./schema.ts";

export const PROTOCOL_VERSION = "inter.broker.protocol.version";

export type Properties = { readonly [name: string]: string };
export type ServerRole = "broker" | "controller";

export interface ServerFile {
  readonly name: string;
  readonly properties: Properties;
}

/** Takes the place of a value that may be a secret. */
export const HIDDEN = "<hidden>";
/** A part of a value that a config provider or a template fills in. */
export const REFERENCE = /\$\{[^}]*\}|\{\{.*?\}\}/g;

/** Plugins choose their own names below these prefixes, so any of their values may be a secret. */
const OF_PLUGIN = /^(confluent|schema|spring|basic|telemetry|rsm|rlmm|config\.providers)\./;
const CLASS = /\.class(\.name)?$/;
const LISTENER_PREFIX = /^listener\.name\.[^.]+\./;

/** Failure files and journals store the result, so it has only the values that are known to be harmless. */
export function withoutSecrets(settings: Fields): Properties {
  const entries = Object.entries(settings).map(([name, given]) => {
    const value = String(given ?? "");
    const bare = name.replace(LISTENER_PREFIX, "");
    const isKnown = meaningOf(bare, "broker") !== null || isAssigned(bare) || CLASS.test(bare);
    const isForeign = !isKnown || OF_PLUGIN.test(bare);
    const isSecret =
      looksSecret(name, value) || (isForeign && !/^(-?[\d.]+|true|false)$/i.test(value));
    return [name, isSecret && value !== "" ? HIDDEN : value];
  });
  return Object.fromEntries(entries);
}

export const AUTHORIZER = "authorizer.class.name";
export const SUPER_USERS = "super.users";
export const ALLOW_EVERYONE = "allow.everyone.if.no.acl.found";

/** The settings that a rollout does not withhold, because they belong to one of Kafka's own authorizers. */
export function authorizerSettings(settings: Fields): readonly string[] {
  const isKafkas = /^(org\.apache\.)?kafka\./.test(String(settings[AUTHORIZER]));
  return isKafkas ? [AUTHORIZER, SUPER_USERS, ALLOW_EVERYONE] : [];
}

export function roleOf(properties: Properties): ServerRole {
  return properties["process.roles"] === "controller" ? "controller" : "broker";
}

export function idOf(properties: Properties): string | undefined {
  return properties["node.id"] ?? properties["broker.id"];
}

/** Returns one file for each ID. A file without an ID is a part of every other, and later parts win. */
export function serverFiles(plan: RolloutPlan | undefined, role: ServerRole): ServerFile[] {
  const files = Object.values(plan?.files ?? {}).filter((file) => roleOf(file.properties) === role);
  if (files.length === 0) return [];
  const ids = new Set(files.flatMap(({ properties }) => idOf(properties) ?? []));
  return (ids.size === 0 ? [undefined] : [...ids]).map((id) => {
    const parts = files.filter(({ properties }) => (idOf(properties) ?? id) === id);
    return {
      name: parts.map(({ name }) => name).join(" with "),
      properties: Object.assign({}, ...parts.map(({ properties }) => properties)),
    };
  });
}

/** All nodes of a role run with the same settings, so a later file overrides an earlier one. */
export function mergedProperties(plan: RolloutPlan | undefined, role: ServerRole): Properties {
  return Object.assign({}, ...serverFiles(plan, role).map(({ properties }) => properties));
}

/** The settings that the checks know, in their names and units. Folders are left to the trial. */
export function simulatedSettings(properties: Properties): Fields {
  const known = Object.entries(properties).filter(
    ([name, value]) =>
      isSimulated(name, "broker") &&
      properName(name, "broker") === null &&
      !/^log\.dirs?$/.test(name) &&
      value.search(REFERENCE) < 0,
  );
  return readSettings(Object.fromEntries(known), "broker").config;
}

/** How controllers differ from `cluster.config`. Empty unless they have their own file. */
export function controllerConfig({ rollout, timeouts }: ParsedScenario): Fields {
  if (serverFiles(rollout, "controller").length === 0) return {};
  const defaults: Fields = { ...BROKER_DEFAULTS, ...TIMEOUTS[timeouts].broker };
  const ofBrokers = Object.keys(simulatedSettings(mergedProperties(rollout, "broker")));
  return {
    ...Object.fromEntries(ofBrokers.map((key) => [key, defaults[key]])),
    ...simulatedSettings(mergedProperties(rollout, "controller")),
  };
}
