/** Applies `--set` and `--config` to the scenario of a failure file, which is already resolved. */

import { withChangelog } from "../../scenario/clients/streams.ts";
import { brokerIds } from "../../scenario/cluster/broker-ids.ts";
import { type Fields, isFields } from "../../scenario/fields.ts";
import type { Override } from "../../scenario/overrides.ts";
import { resolveScenario, type Scenario } from "../../scenario/scenario.ts";
import { formatPath, ScenarioError } from "../../scenario/scenario-error.ts";
import type { ScenarioFile } from "../../scenario/scenario-file.ts";
import type { SettingNote } from "../../scenario/settings/read-settings.ts";
import { writtenScenario } from "../shrink/regression.ts";
import type { FailureFile } from "./failure-file.ts";

/** One value that differs from the recording. A side is absent if the value is not set there. */
export interface Change {
  readonly path: string;
  readonly recorded?: unknown;
  readonly now?: unknown;
}

export interface ChangedScenario {
  readonly scenario: Scenario;
  readonly changes: readonly Change[];
  /** The notes that the overrides caused. */
  readonly notes: readonly SettingNote[];
}

/** A replay takes its faults and its requirement from the recording. */
const RECORDED_FIELDS = /^(faults|nemesis|steps|quorumSteps|stepCheck|stepStates|expect|failOn)\b/;

type Recording = Pick<FailureFile, "scenario" | "seed" | "real">;
type Source = Pick<ScenarioFile, "file" | "isShipped">;

/**
 * Resolves the scenario with and without the overrides, and applies only the differences. So the overrides
 * follow the rules of `run`, and today's rules change nothing else in an older file. Throws ScenarioError.
 */
export function applyOverrides(
  { scenario: recorded, seed, real }: Recording,
  overrides: readonly Override[],
  source: Source,
): ChangedScenario {
  const written = writtenScenario(withoutImpliedChangelog(recorded));
  // The recorded faults name the brokers, so those keep their IDs whatever a settings file says.
  const [firstBroker = 1] = brokerIds(recorded.cluster);
  const ids = recorded.cluster.brokerIds === undefined && { firstBroker };
  const cluster = { ...(written["cluster"] as Fields), ...ids };
  const value = { ...written, cluster, fit: real && "real" };
  const file = { ...source, value: JSON.parse(JSON.stringify(value)), lineOf: () => null };
  const before = resolveScenario(file, seed);
  // A recording gets no further topics or clients from the files.
  const after = resolveScenario(
    file,
    seed,
    overrides.map(({ config: _, ...override }) => override),
  );
  const scenario = merged(recorded, before.scenario, after.scenario) as Scenario;
  const isNew = (note: SettingNote): boolean => !before.notes?.some((old) => isSame(old, note));
  const notes = (after.notes ?? []).filter(isNew);
  return { scenario, changes: differences(recorded, scenario, []), notes };
}

/** Like `applyOverrides`, but rejects the changes that a replay cannot make. */
export function changeScenario(
  recording: Recording,
  overrides: readonly Override[],
  source: Source,
): ChangedScenario {
  const { scenario: recorded, real } = recording;
  const { scenario, changes, notes } = applyOverrides(recording, overrides, source);
  const reject = (field: string, message: string): never => {
    throw new ScenarioError(source.file, null, field, message);
  };
  for (const { path } of changes) {
    if (RECORDED_FIELDS.test(path))
      reject(path, "a replay cannot change the recorded faults or expectations. Use trial run");
    if (real !== undefined && /^kafka\b/.test(path))
      reject(path, "use --kafka to replay on another release of real Kafka");
  }
  if ((recorded.cluster.controllers === undefined) !== (scenario.cluster.controllers === undefined))
    reject("mode", "a replay cannot switch between ZooKeeper and KRaft. Use trial run");
  return { scenario, changes, notes };
}

/** A setting for all topics does not reach a changelog that the user did not write. */
function withoutImpliedChangelog(scenario: Scenario): Scenario {
  const without = { ...scenario, topics: scenario.topics.slice(0, -1) };
  const { topics } = withChangelog(without);
  return differences(scenario.topics, topics, []).length === 0 ? without : scenario;
}

function isSame(one: unknown, other: unknown): boolean {
  return JSON.stringify(one) === JSON.stringify(other);
}

/** Returns null unless the values are all maps, or all lists of one length. */
function keysOf(...values: unknown[]): (string | number)[] | null {
  if (values.every(isFields)) return [...new Set(values.flatMap(Object.keys))];
  const [first] = values as [unknown[]];
  const areAlike = values.every((list) => Array.isArray(list) && list.length === first.length);
  return areAlike ? [...first.keys()] : null;
}

function partOf(value: unknown, key: string | number): unknown {
  return (value as Fields)[key];
}

function merged(recorded: unknown, before: unknown, after: unknown): unknown {
  if (isSame(before, after)) return recorded;
  const entries = keysOf(after, recorded, before)?.map((key) => [
    key,
    merged(partOf(recorded, key), partOf(before, key), partOf(after, key)),
  ]);
  if (entries === undefined) return after;
  if (Array.isArray(after)) return entries.map(([, item]) => item);
  return Object.fromEntries(entries.filter(([, part]) => part !== undefined));
}

function differences(recorded: unknown, now: unknown, path: (string | number)[]): Change[] {
  if (isSame(recorded, now)) return [];
  const keys = keysOf(recorded, now);
  if (keys === null) return [{ path: formatPath(path), recorded, now }];
  return keys.flatMap((key) =>
    differences(partOf(recorded, key), partOf(now, key), [...path, key]),
  );
}

export function formatChange({ path, recorded, now }: Change): string {
  const shown = (value: unknown): string =>
    typeof value === "string" ? value : (JSON.stringify(value) ?? "not set");
  return `${path}: ${shown(recorded)} -> ${shown(now)}`;
}
