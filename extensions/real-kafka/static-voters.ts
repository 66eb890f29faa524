/** Notes that real Kafka has static voters where the model alone has dynamic ones. */

import type { Override } from "../../src/scenario/overrides.ts";
import { isFitReal } from "../../src/scenario/real/fit.ts";
import { hasDynamicVoters } from "../../src/scenario/rollout/steps.ts";
import { resolveScenario } from "../../src/scenario/scenario.ts";
import type { ScenarioFile } from "../../src/scenario/scenario-file.ts";
import { remark, type SettingNote } from "../../src/scenario/settings/read-settings.ts";
import { orElse } from "../../src/util/or-else.ts";

export function voterNotes(file: ScenarioFile, overrides: readonly Override[]): SettingNote[] {
  if (!overrides.some(isFitReal)) return [];
  // The trial itself reports an invalid scenario.
  const isDynamic = (given: readonly Override[]): boolean =>
    orElse(() => hasDynamicVoters(resolveScenario(file, "1", given).scenario), false);
  if (isDynamic(overrides) || !isDynamic(overrides.filter((one) => !isFitReal(one)))) return [];
  const warning =
    "with real Kafka, the voters are static unless you set kraft.version=1, whereas the model alone has dynamic ones";
  return [remark("kraft.version", warning, "not-stated")];
}
