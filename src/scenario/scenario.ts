/**
 * Resolves a scenario file with a seed: makes the random choices, fills in defaults and validates
 * the result.
 *
 * A resolved scenario is plain data. It can be printed, stored in a failure file, and run again
 * without repeating the random choices.
 */

import { RandomStreams } from "../sim/index.ts";
import { withCrash } from "./applications/crashes.ts";
import { expandClients, withClients } from "./clients/clients-schema.ts";
import {
  steerProtocols,
  withGroupProtocols,
  withImpliedRelease,
} from "./clients/group-protocol.ts";
import { forLibrary } from "./clients/library-overrides.ts";
import { withChangelog } from "./clients/streams.ts";
import { withRecordSizes } from "./clients/throughput.ts";
import { withListedBrokers } from "./cluster/broker-ids.ts";
import { realSizeComplaints } from "./cluster/existing-data.ts";
import { withFeatureLevels } from "./cluster/feature-levels.ts";
import { withInternalSettings } from "./cluster/internal-data.ts";
import {
  DEFAULT_KAFKA,
  type KafkaRelease,
  kafkaOf,
  modeOfRelease,
  withReleaseDefaults,
} from "./cluster/kafka-release.ts";
import { inItsMode, type Mode, modeOf, withoutZooKeeper } from "./cluster/mode.ts";
import { withTopicDefaults } from "./cluster/topic-defaults.ts";
import { withRacksOfZones, withUnknownZones } from "./cluster/zones.ts";
import { inZooKeeperForm } from "./cluster/zookeeper-form.ts";
import { expectationsFor } from "./expectations.ts";
import { withExpectedStatus } from "./expected-status.ts";
import { unknownExtras, withExtras } from "./extras/index.ts";
import { type Fields, isFields } from "./fields.ts";
import { type Focused, withFocus } from "./focus/index.ts";
import { withRounds } from "./focus/rounds.ts";
import { withCell } from "./overlaps/index.ts";
import { applyOverrides, isOfNemesis, type Override, overrideAt } from "./overrides.ts";
import { withConcerned, withNeededSettings } from "./random/concerned.ts";
import { type Drawn, drawValues, isPick } from "./random/draw.ts";
import { drawMaintenance } from "./random/draw-admin.ts";
import { fitsReal, withFit } from "./real/fit.ts";
import { asProperty, withProperties } from "./real/real-settings.ts";
import { withRolloutFaults } from "./rollout/search.ts";
import { formatPath, ScenarioError } from "./scenario-error.ts";
import type { ScenarioFile } from "./scenario-file.ts";
import { nameFromFile } from "./scenario-name.ts";
import { type ParsedScenario, scenarioSchema } from "./schema/scenario-schema.ts";
import { type Complaint, complaintsOf } from "./schema/schema-message.ts";
import { withPartsOfFiles } from "./settings/described-parts.ts";
import { droppedDataNotes, withLeadersBySeed, yieldToTopics } from "./settings/listed-logs.ts";
import { type SettledScenario, settleSettings } from "./settings/places.ts";
import {
  fitInternalTopics,
  fitTopics,
  hiddenSettings,
  withBrokerPaths,
  withCommitPolicies,
  withFlushIntervals,
  yieldToFiles,
  yieldToLayout,
  yieldToRelease,
  yieldToVoterChanges,
} from "./settings/precedence.ts";
import { formatPlace, remark, type SettingNote } from "./settings/read-settings.ts";
import { withRemovedClass } from "./settings/removed-classes.ts";
import { rejectedSegmentSizes } from "./settings/segment-sizes.ts";
import { unappliedNotes } from "./unapplied/index.ts";
import { contradictions } from "./validation/contradictions.ts";
import { type WrittenInput, writtenInput } from "./written-input.ts";

/**
 * A validated scenario with all defaults filled in and no random choices left. It is plain data.
 */
export type Scenario = ParsedScenario;

/** The result of `resolveScenario`: a runnable scenario and how it was derived from the file. */
export interface ResolvedScenario {
  readonly scenario: Scenario;
  /** The random choices that the seed made, in file order. */
  readonly drawn: readonly Drawn[];
  /** Notes about settings that were given under another name or have no effect in the simulation. */
  readonly notes?: readonly SettingNote[];
  /** The fields of `expect:` that the file sets explicitly. Only these are enforced. */
  readonly expected?: Expected;
  /** True if it was resolved from a scenario that comes with kafka-trial. */
  readonly isShipped?: boolean | undefined;
  /** True if a property has generated it. */
  readonly isGenerated?: boolean | undefined;
  /** Where the file has the faults and actions that a pass needs. Without it, all of them may miss. */
  readonly written?: WrittenInput | undefined;
}

/** The fields of `expect:` that a scenario file sets. */
export type Expected = Partial<Scenario["expect"]>;

/**
 * Turns a scenario file into a runnable scenario. It applies the overrides, makes the file's random
 * choices with the seed, fills in defaults and validates the result. The same arguments always give
 * the same scenario.
 *
 * @param file The result of `parseScenarioFile`.
 * @param seed Decides the `{ pick }` and `{ between }` values and the generated maintenance
 *   operations.
 * @param overrides Values that replace those in the file, like `--set`. Later ones win.
 * @param notes Notes from reading the overrides out of a settings file, which are passed through to
 *   the result.
 * @param variant The variant under test, if any. Where the file randomizes the control plane or the
 *   kinds of clients, the choice is steered toward those that the variant affects.
 * @returns The scenario to pass to `runTrial`.
 * @throws ScenarioError if the scenario is invalid, listing the problems with their lines.
 * @example
 * ```ts
 * const file = parseScenarioFile(readFileSync("orders.yaml", "utf8"), "orders.yaml");
 * const scenario = resolveScenario(file, "1", [{ key: "acks", value: "1" }]);
 * const result = runTrial({ scenario, seed: "1" });
 * ```
 */
export function resolveScenario(
  file: ScenarioFile,
  seed: string,
  overrides: readonly Override[] = [],
  notes: readonly SettingNote[] = [],
  variant: string | null = null,
): ResolvedScenario {
  const draw = { streams: new RandomStreams(seed), drawn: [] };
  const whole = withPartsOfFiles(file, overrides);
  const focused = withFocus(withCell(whole, overrides, variant, draw), overrides, variant, draw);
  try {
    return resolveFocused(focused, { file, seed, overrides, notes, variant, draw });
  } catch (error) {
    if (!(error instanceof ScenarioError && focused.isOptional && overrides.length > 0))
      throw error;
    // If the settings themselves are wrong, the file's own trial throws too.
    const reason = `${error.field}: ${error.problems[0]?.message}`;
    const note = remark(
      "focus",
      `the focus ${focused.rounds?.name} does not apply: ${reason}`,
      "outside",
    );
    const unfocused = [...overrides, { key: "focus", value: "none" }];
    return resolveScenario(file, seed, unfocused, [...notes, note], variant);
  }
}

interface Request {
  readonly file: ScenarioFile;
  readonly seed: string;
  readonly overrides: readonly Override[];
  readonly notes: readonly SettingNote[];
  readonly variant: string | null;
  readonly draw: { readonly streams: RandomStreams; readonly drawn: Drawn[] };
}

function defaultsOf({ file, value }: Request["file"]): { name: string; topics?: [] } {
  // Applications may create all topics themselves, and ZooKeeper's clients need none.
  const isEnsemble = isFields(value["cluster"]) && value["cluster"]["brokers"] === 0;
  const needsTopics = !(isEnsemble || "apps" in value || "zookeeperClients" in value);
  return { name: nameFromFile(file), ...(!needsTopics && { topics: [] }) };
}

/** Returns the release on which `resolveScenario` puts this trial. Throws ScenarioError. */
export function releaseOfTrial(
  file: ScenarioFile,
  seed: string,
  overrides: readonly Override[],
): KafkaRelease {
  const draw = { streams: new RandomStreams(seed), drawn: [] };
  const focused = withFocus(withCell(file, overrides, null, draw), overrides, null, draw);
  const request = { file, seed, overrides, notes: [], variant: null, draw };
  return chooseRelease(focused, request).kafka?.release ?? DEFAULT_KAFKA;
}

function chooseRelease(given: Focused, { file, seed, overrides, variant, draw }: Request) {
  const { drawn } = draw;
  const focused = withFit(given);
  const own = steerProtocols({ ...defaultsOf(file), ...focused.value }, variant);
  const { isShipped = false } = file;
  const isUsers = !isShipped && !drawn.some(({ path }) => path === "focus" || path === "cell");
  const isReal = fitsReal(file.value, overrides);
  const passed = passedOn(focused.overrides, own, isReal);
  const requested = isUsers ? yieldToRelease(own, passed) : passed;
  const implied = withImpliedRelease(own, requested, seed, variant);
  return { ...kafkaOf(own, implied, draw, isReal), own, isShipped, isUsers, isReal };
}

function resolveFocused({ rounds, ...given }: Focused, request: Request): ResolvedScenario {
  const { file, seed, overrides, notes, variant, draw } = request;
  const { streams, drawn } = draw;
  const chosen = chooseRelease(given, request);
  const { kafka, file: written, others, own, isShipped, isUsers, isReal } = chosen;
  const locate = (path: readonly PropertyKey[]): string =>
    formatPlace(file.file, file.lineOf(path));
  const { mode, others: remaining } = modeOf(others, kafka?.release.modes);
  const changes = withBrokerPaths(written, remaining);
  const meant = inRequestedMode(written, modeOfRelease(kafka, mode), { file, variant, draw });
  const left: SettingNote[] = [];
  const settled = settleSettings(
    isReal ? withProperties(meant, left) : meant,
    hasLibrary(meant, changes),
    locate,
  );

  const base = isShipped ? yieldToFiles(settled.value, changes) : settled.value;
  const layout = yieldToTopics(base, yieldToLayout(base, changes), isShipped, left);
  const applied = yieldToVoterChanges(base, layout, left);
  const changed = withListedBrokers(applyOverrides(base, applied, left, !isUsers));
  const value = withNeededSettings(
    drawValues(withConcerned(changed, seed, variant), streams, drawn),
    isShipped ? variant : null,
  );
  const fitted = fitTopics(withWholeTopics(value, applied, streams), changes, isShipped, left);
  const { patch } = kafka?.release ?? DEFAULT_KAFKA;
  const withLibrary = withClients(withoutZooKeeper(fitted), patch);
  const released = withReleaseDefaults(withLibrary, kafka);
  const grouped = withGroupProtocols(released, { written, overrides: changes, notes: left });
  const resolved = withExpectedStatus(grouped);
  const refuse = (complaints: readonly Complaint[]) =>
    errorOf(complaints, file, settled, resolved, changes);
  // Compiling the schema would add to the startup time, and a trial parses only once.
  const result = scenarioSchema.safeParse(resolved, { jitless: true });
  if (!result.success) throw refuse(complaintsOf(result.error.issues, resolved));
  left.push(...hiddenSettings(result.data, changes, isShipped));
  const loaded = withoutEmptyWorkloads(result.data);
  const parsed = "zones" in file.value ? withRacksOfZones(loaded) : loaded;
  const played = rounds === undefined ? parsed : withRounds(parsed, rounds, left);
  const used = withCommitPolicies(played, changes, left);
  const whole = withChangelog(fitInternalTopics(withFlushIntervals(used), changes, left));
  const wrong = [...contradictions(whole), ...unknownExtras(whole)];
  if (isReal) wrong.push(...realSizeComplaints(whole));
  if (wrong.length > 0) throw refuse(wrong);
  const unapplied = unappliedNotes(whole, {
    file: isUsers ? own : null,
    given: value,
    overrides: changes,
    isConverted: asksForConversion(own, overrides),
    hasClusterFile: overrides.some(({ key, from }) => from && (key === "mode" || key === "kafka")),
    locate: (path) => locate(settled.written(path)),
    fitsReal: isReal,
  });
  if (!file.isGenerated) left.push(...unapplied);
  left.push(...rejectedSegmentSizes(whole, changes), ...droppedDataNotes(whole.topics, changes));
  const isWritten = (key: string): boolean =>
    isUsers || overrideAt(["cluster", "config", key], changes) !== null;
  const origin = { written: value as Fields, focus: rounds?.name, changes, isReal };
  const extended = withExtras(whole, { ...origin, ...draw, notes: left });
  const leveled = isReal ? withFeatureLevels(extended, kafka, isWritten) : extended;
  const searched = withCrash(withRolloutFaults(leveled, streams, drawn), seed, drawn);
  const maintained = withMaintenance(underLoad(searched), streams, drawn);
  const scenario = withUnknownZones(withRecordSizes(maintained, value, refuse));
  const isElsewhere = isShipped && meant !== own;
  const expected = expectationsFor(writtenOf(resolved, scenario.expect), isElsewhere);
  const input = { isShipped, written: writtenInput(parsed, file, drawn, value as Fields) };
  const all = [...notes, ...settled.notes, ...left].map((one) => withRemovedClass(one, scenario));
  return { scenario, drawn, notes: all, expected, isGenerated: file.isGenerated, ...input };
}

/** Fills in what the topics leave open. */
function withWholeTopics(
  value: unknown,
  overrides: readonly Override[],
  streams: RandomStreams,
): unknown {
  return withInternalSettings(withTopicDefaults(withLeadersBySeed(value, overrides, streams)));
}

/** Translates the overrides that real brokers or a real client library take under their own names. */
function passedOn(
  overrides: readonly Override[],
  file: Fields,
  isReal: boolean,
): readonly Override[] {
  const ofBrokers = isReal ? overrides.map(asProperty) : overrides;
  return hasLibrary(file, ofBrokers)
    ? ofBrokers.flatMap((one) => forLibrary(one, file))
    : ofBrokers;
}

function inRequestedMode(
  written: Fields,
  mode: Mode | null,
  { file, variant, draw }: Pick<Request, "file" | "variant" | "draw">,
): Fields {
  const isForRealKafka = "fit" in file.value || "rollout" in file.value;
  const isTranslated = mode === "zookeeper" && file.isShipped === true && isForRealKafka;
  return inItsMode(isTranslated ? inZooKeeperForm(written) : written, mode, variant, draw);
}

/** Attributes each complaint to the override or the line that it concerns. */
function errorOf(
  complaints: readonly Complaint[],
  file: ScenarioFile,
  settled: SettledScenario,
  resolved: unknown,
  changes: readonly Override[],
): ScenarioError {
  const problems = complaints.map(({ path, ...problem }) => {
    const list = (resolved as Fields)[String(path[0])];
    const owner = Array.isArray(list) ? list[Number(path[1])] : undefined;
    const given = overrideAt(path, changes, owner?.name);
    if (given !== null) {
      const flag = given.key === "clients" ? "--clients" : "--set";
      const { key, from = flag, line = null, name = key } = given;
      return { file: from, line, field: name, ...problem };
    }
    const written = settled.written(path);
    return { line: file.lineOf(written), field: formatPath(written), ...problem };
  });
  return ScenarioError.of(file.file, problems);
}

/** True if a flag or the seed chooses the mode or the release. */
function asksForConversion({ mode, kafka }: Fields, overrides: readonly Override[]): boolean {
  const isFlag = ({ key, from }: Override): boolean =>
    from === undefined && ["mode", "kafka", "kafka.version"].includes(key);
  return isPick(mode) || isPick(kafka) || overrides.some(isFlag);
}

/** True if the workloads will run on a real client library, once the overrides are applied. */
function hasLibrary(file: Fields, overrides: readonly Override[]): boolean {
  const last = overrides.findLast((one) => /^clients(\.|$)/.test(one.key) && !isOfNemesis(one));
  if (last !== undefined && last.key !== "clients") return true;
  return expandClients(last?.value ?? file["clients"]) !== undefined;
}

/** Removes `transfers` and `streams` if their count is 0, which a random choice can produce. */
function withoutEmptyWorkloads({ transfers, streams, ...rest }: ParsedScenario): ParsedScenario {
  return {
    ...rest,
    ...(transfers === undefined || transfers.count === 0 ? {} : { transfers }),
    ...(streams === undefined || streams.count === 0 ? {} : { streams }),
  };
}

/** Returns the fields of `expect` that the file sets, without the schema's defaults. */
function writtenOf(written: unknown, expect: Scenario["expect"]): Expected {
  const names = Object.keys((written as { readonly expect?: object }).expect ?? {});
  return Object.fromEntries(Object.entries(expect).filter(([name]) => names.includes(name)));
}

/** Multiplies the rates by `load` and removes that field. */
function underLoad({ load, ...scenario }: Scenario): Scenario {
  if (load === undefined) return scenario;
  const { producers, transfers, zookeeperClients } = scenario;
  return {
    ...scenario,
    ...(zookeeperClients && {
      zookeeperClients: { ...zookeeperClients, rate: zookeeperClients.rate * load },
    }),
    producers: producers.map((group) => ({
      ...group,
      rate: group.rate * load,
      ...(group.throughput && { throughput: Math.ceil(group.throughput * load) }),
    })),
    ...(transfers === undefined
      ? {}
      : { transfers: { ...transfers, rate: transfers.rate * load } }),
  };
}

/**
 * Expands `maintenance` into explicit operations and faults, so that a failure file can be replayed
 * and shrunk.
 */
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
