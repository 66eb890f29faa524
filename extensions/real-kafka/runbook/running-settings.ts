/** Gives the servers of a rollout the part of their stage's file that can run in the simulation. */
import type { Fields } from "../../../src/scenario/fields.ts";
import {
  authorizerSettings,
  HIDDEN,
  mergedProperties,
  type Properties,
  REFERENCE,
  type ServerRole,
  SUPER_USERS,
  serverFiles,
  simulatedSettings,
} from "../../../src/scenario/rollout/files.ts";
import type { NodeMode } from "../../../src/scenario/rollout/schema.ts";
import type { Scenario } from "../../../src/scenario/scenario.ts";
import { isSimulated, meaningOf } from "../../../src/scenario/settings/names/spelling.ts";
import { whyWithheld } from "../../../src/scenario/settings/names/withheld.ts";
import { ANONYMOUS, allowsEveryone } from "./guide.ts";
import { itemsOf } from "./listeners.ts";
import { fileAt } from "./stages.ts";

/** The settings that all servers of a role share. Those of the scenario include the brokers' files. */
export function sharedSettings(scenario: Scenario, role: ServerRole, mode: NodeMode): Fields {
  const { cluster, rollout } = scenario;
  const shared = { ...cluster.config, ...cluster.properties };
  if (rollout?.files === undefined) return shared;
  const broker = mergedProperties(rollout, "broker");
  const hasOwnFile = role === "controller" && serverFiles(rollout, role).length > 0;
  const original = hasOwnFile ? mergedProperties(rollout, role) : broker;
  const { properties } = fileAt(scenario, role, original, { mode, hasMigrated: false });
  const removed = hasOwnFile
    ? Object.keys({ ...broker, ...simulatedSettings(broker) })
    : Object.keys(broker).filter((name) => !(name in properties));
  const kept = Object.entries(shared).filter(
    ([name]) => name === "log.dirs" || !removed.includes(name),
  );
  return {
    ...Object.fromEntries(kept),
    ...(hasOwnFile && passedSettings(properties)),
    ...runningAuthorizer(properties, role),
  };
}

function isKnownValue(value: string): boolean {
  return value !== HIDDEN && value.search(REFERENCE) < 0;
}

function passedSettings(file: Properties): Fields {
  const others = Object.entries(file).filter(
    ([name, value]) =>
      meaningOf(name, "broker") !== null &&
      !isSimulated(name, "broker") &&
      isKnownValue(value) &&
      whyWithheld(name, value) === null,
  );
  return { ...Object.fromEntries(others), ...simulatedSettings(file) };
}

/** No connection authenticates and the user's ACLs are absent, so the anonymous user must be admitted. */
function runningAuthorizer(file: Properties, role: ServerRole): Fields {
  const names = authorizerSettings(file);
  if (names.length === 0) return {};
  const settings = Object.fromEntries(
    Object.entries(file)
      .filter(([name, value]) => names.includes(name) && isKnownValue(value))
      .map(([name, value]) => [name, value.replace(/[\\\r\n]/g, "\\$&")]),
  );
  if (role === "broker" && allowsEveryone(file)) return settings;
  const users = new Set([...itemsOf(settings[SUPER_USERS], ";"), ANONYMOUS]);
  return { ...settings, [SUPER_USERS]: [...users].join(";") };
}
