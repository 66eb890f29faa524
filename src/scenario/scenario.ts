/**
 * From a scenario file and a seed to a resolved scenario: draws made, defaults in, everything checked.
 *
 * A resolved scenario is plain data: it can be printed, stored in a failure file and run again
 * without the seed's configuration draws.
 */

import { RandomStreams } from "../sim/index.ts";
import { inPresentNames, type WithFormerNames, withFormerNames } from "../util/former-names.ts";
import { withConcerned } from "./concerned.ts";
import { contradictions } from "./contradictions.ts";
import { type Drawn, drawValues } from "./draw.ts";
import { drawMaintenance } from "./draw-admin.ts";
import { kafkaOf, modeOfRelease, withReleaseDefaults } from "./kafka-release.ts";
import { inItsMode, modeOf, withoutZooKeeper } from "./mode.ts";
import { applyOverrides, type Override, overrideAt } from "./overrides.ts";
import { formatPath, ScenarioError } from "./scenario-error.ts";
import type { ScenarioFile } from "./scenario-file.ts";
import { type ParsedScenario, scenarioSchema } from "./scenario-schema.ts";
import { type Complaint, complaintsOf } from "./schema-message.ts";
import { settleSettings } from "./settings/places.ts";
import type { SettingNote } from "./settings/read-settings.ts";
import { withChangelog } from "./streams.ts";
import { withTopicDefaults } from "./topic-defaults.ts";

export type Scenario = WithFormerNames<ParsedScenario>;

export interface ResolvedScenario {
  readonly scenario: Scenario;
  /** What the seed decided, in order of the file. */
  readonly drawn: readonly Drawn[];
  /** Settings that were written otherwise than Kafka has them, or have no effect here. */
  readonly notes?: readonly SettingNote[];
  /** The fields of `expect:` that were written: only those count. */
  readonly expected?: Expected;
}

export type Expected = Partial<Scenario["expect"]>;

/**
 * Draws, validates, checks. Throws ScenarioError with all that is wrong. `notes` are those of
 * settings that came as overrides; a seed that may choose the control plane, or who uses the cluster, takes
 * what `variant` is about.
 */
export function resolveScenario(
  file: ScenarioFile,
  seed: string,
  overrides: readonly Override[] = [],
  notes: readonly SettingNote[] = [],
  variant: string | null = null,
): ResolvedScenario {
  const drawn: Drawn[] = [];
  const streams = new RandomStreams(seed);
  const draw = { streams, drawn };
  const own = inPresentNames(file.value);
  const { kafka, file: written, others } = kafkaOf(own, overrides, draw);
  const { mode, others: changes } = modeOf(others);
  const meant = inItsMode(written, modeOfRelease(kafka, mode), variant, draw);
  const settled = settleSettings(meant);
  const left: SettingNote[] = [];
  const concerned = withConcerned(applyOverrides(settled.value, changes, left), seed, variant);
  const value = drawValues(concerned, streams, drawn);
  const resolved = withReleaseDefaults(withoutZooKeeper(withTopicDefaults(value)), kafka);
  const refuse = (complaints: readonly Complaint[]) => {
    const problems = complaints.map(({ path, message }) => {
      const given = overrideAt(path, changes);
      if (given !== null) {
        const { key, from = "--set", line = null, name = key } = given;
        return { file: from, line, field: name, message };
      }
      const written = settled.written(path);
      return { line: file.lineOf(written), field: formatPath(written), message };
    });
    return ScenarioError.of(file.file, problems);
  };
  const result = scenarioSchema.safeParse(resolved);
  if (!result.success) throw refuse(complaintsOf(result.error.issues, resolved));
  const whole = withChangelog(withoutNobody(result.data));
  const wrong = contradictions(whole);
  if (wrong.length > 0) throw refuse(wrong);
  const scenario = withMaintenance(underLoad(withFormerNames(whole)), streams, drawn);
  const { outside, ...demands } = writtenOf(resolved, scenario.expect);
  // The control plane decides which clause excuses a loss: what the file expects of another is no demand.
  const isOther = meant !== written || written !== own;
  const expected = outside === undefined || isOther ? demands : { ...demands, outside };
  return { scenario, drawn, notes: [...notes, ...settled.notes, ...left], expected };
}

/** Transactions by no clients are none: the seed may have decided so. */
function withoutNobody({ transfers, streams, ...rest }: ParsedScenario): ParsedScenario {
  return {
    ...rest,
    ...(transfers === undefined || transfers.count === 0 ? {} : { transfers }),
    ...(streams === undefined || streams.count === 0 ? {} : { streams }),
  };
}

/** Without what the schema filled in. */
function writtenOf(written: unknown, expect: Scenario["expect"]): Expected {
  const names = Object.keys((written as { readonly expect?: object }).expect ?? {});
  return Object.fromEntries(Object.entries(expect).filter(([name]) => names.includes(name)));
}

/** The rates as they are under `load`, which is in them from then on. */
function underLoad({ load, ...scenario }: Scenario): Scenario {
  if (load === undefined) return scenario;
  const { producers, transfers } = scenario;
  return {
    ...scenario,
    producers: producers.map((group) => ({ ...group, rate: group.rate * load })),
    ...(transfers === undefined
      ? {}
      : { transfers: { ...transfers, rate: transfers.rate * load } }),
  };
}

/** What was drawn becomes explicit, so that a failure file needs no draws and can be cut down. */
function withMaintenance(scenario: Scenario, streams: RandomStreams, drawn: Drawn[]): Scenario {
  if (scenario.maintenance === undefined) return scenario;
  const { maintenance, ...rest } = scenario;
  const { admin, faults } = drawMaintenance(scenario, streams);
  for (const value of [...admin, ...faults]) drawn.push({ path: "maintenance", value });
  return {
    ...rest,
    admin: [...scenario.admin, ...admin],
    faults: [...scenario.faults, ...faults],
  };
}
