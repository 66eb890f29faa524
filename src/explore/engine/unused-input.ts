/** Finds the parts of a scenario that no search uses. */
import type { Scenario } from "../../scenario/scenario.ts";

/** The parts of a scenario that describe one run, whereas a search tries its own. */
const REPLACED_FIELDS = [
  "faults",
  "nemesis",
  "admin",
  "steps",
  "quorumSteps",
  "zookeeperClients",
  "transfers",
  "streams",
  "apps",
] as const;

export function replacedFieldsNote(scenario: Scenario): string | false {
  const replaced = REPLACED_FIELDS.filter((field) => isPresent(scenario[field]));
  return (
    replaced.length > 0 &&
    `the search takes its own steps, and not the scenario's ${replaced.join(", ")}`
  );
}

/** The fields that neither a search nor its ordinary trials run. */
export function unrunFields({ apps, checks, services, producers, rollout }: Scenario): string[] {
  const has = {
    apps: apps.length > 0,
    checks: checks.length > 0,
    services: services.length > 0,
    keySchema: producers.some(({ keySchema }) => keySchema !== undefined),
    valueSchema: producers.some(({ valueSchema }) => valueSchema !== undefined),
    rollout: rollout !== undefined,
  };
  return Object.entries(has).flatMap(([field, isWritten]) => (isWritten ? field : []));
}

function isPresent(value: Scenario[(typeof REPLACED_FIELDS)[number]]): boolean {
  return Array.isArray(value) ? value.length > 0 : value !== undefined;
}

/** A resolved scenario has its release's defaults among its own settings. */
export function changedKeys(settings: object, defaults: object): string[] {
  const changed = Object.entries(settings).filter(
    ([key, value]) => Reflect.get(defaults, key) !== value,
  );
  return changed.map(([key]) => key);
}
