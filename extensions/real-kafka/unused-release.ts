/** Warns where the defaults of `--real` replace a release, a control plane or voters that the model would run. */

import type { ImpliedCluster } from "../../src/campaign/extension.ts";
import { findRelease } from "../../src/scenario/cluster/kafka-release.ts";
import { namedMode } from "../../src/scenario/cluster/named-mode.ts";
import { isFields } from "../../src/scenario/fields.ts";
import type { Override } from "../../src/scenario/overrides.ts";
import { isPick } from "../../src/scenario/random/draw.ts";
import { isFitReal } from "../../src/scenario/real/fit.ts";
import { hasDynamicVoters } from "../../src/scenario/rollout/steps.ts";
import { resolveScenario } from "../../src/scenario/scenario.ts";
import type { ScenarioFile } from "../../src/scenario/scenario-file.ts";
import { type SettingNote, warningNote } from "../../src/scenario/settings/read-settings.ts";
import { orElse } from "../../src/util/or-else.ts";

export function unusedReleaseNotes(
  file: ScenarioFile,
  overrides: readonly Override[],
  implied: ImpliedCluster,
): SettingNote[] {
  return [
    ...(implied.kafka === undefined ? [] : releaseNotes(file, overrides, implied.kafka)),
    ...(implied.mode === undefined ? [] : modeNotes(file, withoutImplied(overrides, implied))),
  ];
}

export function voterNotes(file: ScenarioFile, overrides: readonly Override[]): SettingNote[] {
  if (!overrides.some(isFitReal)) return [];
  // The trial itself reports an invalid scenario.
  const isDynamic = (given: readonly Override[]): boolean =>
    orElse(() => hasDynamicVoters(resolveScenario(file, "1", given).scenario), false);
  if (isDynamic(overrides) || !isDynamic(overrides.filter((one) => !isFitReal(one)))) return [];
  const warning =
    "with real Kafka, the voters are static unless you set kraft.version=1, whereas the model alone has dynamic ones";
  return [warningNote("kraft.version", warning)];
}

function releaseNotes(
  { value: { kafka }, file }: ScenarioFile,
  overrides: readonly Override[],
  used: string,
): SettingNote[] {
  const written = [
    { value: isFields(kafka) ? kafka["version"] : kafka, from: file },
    ...overrides.filter((one) => one.key === "kafka" && one.isDefault !== true),
  ];
  const nameOf = (word: string): string => findRelease(word)?.name ?? word;
  const other = written.findLast(
    (one) => one.value !== undefined && nameOf(String(one.value)) !== used,
  );
  if (other === undefined) return [];
  const what = `kafka: ${other.value} from ${other.from ?? "--set"}`;
  return [warningNote("kafka", `${what} is not used: --real runs ${used} unless you pass --kafka`)];
}

/** The only mode that `--real` implies is KRaft. */
function modeNotes(file: ScenarioFile, given: readonly Override[]): SettingNote[] {
  const named = namedMode(file, given);
  if (named?.mode === "kraft" || (named?.from === "--set" && given.some(isMode))) return [];
  if (named !== null) {
    const what = `ZooKeeper from ${named.from ?? file.file} is not used`;
    const remedy = "ZooKeeper needs --mode zookeeper, and Kafka 3.9 or earlier";
    return [warningNote("mode", `${what}: these trials run on KRaft. ${remedy}`)];
  }
  const isDrawn = isPick(file.value["mode"]);
  // The trial itself reports an invalid scenario.
  const onModel = () => resolveScenario(file, "1", given).scenario.cluster.zookeeper > 0;
  if (!isDrawn && !orElse(onModel, false)) return [];
  const model = isDrawn ? "the model's seeds choose" : "the model runs ZooKeeper";
  return [warningNote("mode", `--real runs KRaft unless you pass --mode, whereas ${model}`)];
}

function isMode({ key, from }: Override): boolean {
  return key === "mode" && from === undefined;
}

/** The implied overrides precede those of `--set`. */
function withoutImplied(overrides: readonly Override[], implied: ImpliedCluster): Override[] {
  const places = Object.keys(implied).map((name) =>
    overrides.findIndex(({ key, from }) => key === name && from === undefined),
  );
  return overrides.filter((_, i) => !places.includes(i));
}
