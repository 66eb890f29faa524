/** Finds the input that a generated trial would ignore, without running it. */

import { findRelease } from "../../scenario/cluster/kafka-release.ts";
import { formatDuration, parseDuration } from "../../sim/index.ts";
import type { GeneratedTrial } from "./generated-scenario.ts";
import { writtenValue } from "./implied-settings.ts";
import { originOf } from "./origins.ts";
import { clientSettingsOf } from "./workloads.ts";

/** Each describes a mistake and its remedy, or returns null. */
export const IGNORED_INPUTS: readonly ((trial: GeneratedTrial) => string | null)[] = [
  overriddenSetting,
  overriddenCommit,
  lateProducer,
  unsupportedMode,
];

function loadOf({ workload }: GeneratedTrial): number {
  return parseDuration(String(workload.duration)) ?? Number.POSITIVE_INFINITY;
}

function overriddenSetting({ settings, workload }: GeneratedTrial): string | null {
  const normal = (value: unknown): string => (value === "all" ? "-1" : String(value));
  for (const [name, value] of clientSettingsOf(workload)) {
    const other = settings[name as keyof typeof settings];
    if (other === undefined || normal(other) === normal(value)) continue;
    return `The workload's ${name}=${value} has no effect, because settings has ${name}=${other}. Remove one of them.`;
  }
  return null;
}

function overriddenCommit({ settings, workload }: GeneratedTrial): string | null {
  const isOverridden =
    writtenValue(settings, "enable.auto.commit") === "false" &&
    workload.consumers?.some(({ commit }) => commit === "auto");
  return isOverridden
    ? 'The workload\'s commit: "auto" has no effect, because enable.auto.commit is false. Remove one of them.'
    : null;
}

function lateProducer(trial: GeneratedTrial): string | null {
  const { producers, duration } = trial.workload;
  const late = producers?.find(({ start }) => (parseDuration(String(start)) ?? 0) >= loadOf(trial));
  if (late === undefined) return null;
  return `A producer starts at ${late.start}, but the load ends after ${duration}. Raise the workload's duration.`;
}

function unsupportedMode({ cluster: { kafka, mode } }: GeneratedTrial): string | null {
  const modes = findRelease(String(kafka))?.modes;
  if (mode === undefined || modes === undefined || modes.includes(mode)) return null;
  return `The cluster's mode is ${mode}, but Kafka ${kafka} runs with ${modes.join(" or ")}. Change one of them.`;
}

/** Returns a test for loads that end before the time limits of this trial's generators. */
export function limitsBeyondLoad({ faults, actions }: GeneratedTrial) {
  const origins = [...faults, ...actions].map(originOf);
  return (trial: GeneratedTrial): string | null => {
    for (const option of ["within", "maxDuration"] as const) {
      const limit = Math.max(0, ...origins.map((origin) => origin?.[option] ?? 0));
      if (limit <= loadOf(trial)) continue;
      return `${option} is ${formatDuration(limit)}, but the load ends after ${trial.workload.duration}. Raise the workload's duration.`;
    }
    return null;
  };
}

/** A workload can have any field of a scenario, and so replace what the part `cluster` says. */
export function replacedCluster({ workload }: GeneratedTrial): string | null {
  const field = ["kafka", "timeouts", "cluster", "topics"].find((name) => name in workload);
  if (field === undefined) return null;
  return `The workload's field ${field} replaces the value from the part cluster. Remove the field or the part.`;
}
