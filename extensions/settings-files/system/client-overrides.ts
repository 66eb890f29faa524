/** Decides which of a scenario's clients get the settings of each client's file. */

import type { SettingsFilesRequest } from "../../../src/campaign/given-settings.ts";
import type { Override } from "../../../src/scenario/overrides.ts";
import { filesOf } from "./choice.ts";
import { clientsIn, groupOf, overridesOf } from "./clients.ts";
import type { Parts } from "./parts.ts";
import type { Reading } from "./readings.ts";

/**
 * A file that is named beside a scenario configures all of its clients, and a later one takes precedence. So
 * does the only client that the files describe. Several are separate clients, so that none hides another.
 */
export function clientOverrides(
  { producers, consumers }: Parts,
  readings: readonly Reading[],
  { config, hasScenario }: Pick<SettingsFilesRequest, "config" | "hasScenario">,
): Override[] {
  if (!hasScenario) {
    const groups = consumers.flatMap((consumer, index) =>
      consumer.file === undefined
        ? []
        : { key: `consumers[${index}].group`, value: groupOf(consumer), from: consumer.file },
    );
    return [...forEach(producers), ...overridesOf(consumers), ...groups];
  }
  return (["producers", "consumers"] as const).flatMap((role) => {
    const ownOf = ({ overrides }: Reading): Override[] =>
      overrides.filter(({ key }) => key.startsWith(`${role}[`));
    const described = readings.filter((reading) => ownOf(reading).length > 0);
    const named = described.filter(
      (reading) =>
        (reading.source.owner !== undefined ||
          filesOf(reading).some((one) => config.includes(one))) &&
        !described.some((other) => other !== reading && other.source === reading.source),
    );
    const others = described.filter((reading) => !named.includes(reading));
    return [...forEach(clientsIn(others, role, undefined)), ...named.flatMap(ownOf)];
  });
}

function forEach(clients: Parts["producers"]): Override[] {
  return clients.length === 1 ? clients.flatMap(({ origins }) => origins) : overridesOf(clients);
}
