/** Builds a campaign's plan from the command line, or from the journal of an interrupted campaign. */

import { resolve } from "node:path";
import type { CodeGate } from "../../campaign/code/code-gate.ts";
import { expectationsOf, requireJournalCode } from "../../campaign/code/journal-code.ts";
import {
  type JournalFile,
  type JournalHeader,
  readJournalHeader,
  readTrialsOfAll,
  rejectRunning,
  unfinishedJournal,
  type WrittenHeader,
} from "../../campaign/files/journal.ts";
import type { Merged } from "../../campaign/files/merge.ts";
import { relativePath } from "../../campaign/files/paths.ts";
import { contentDigest, hasChanged, textDigest } from "../../campaign/files/scenario-digest.ts";
import type { Store } from "../../campaign/files/store.ts";
import {
  findScenarios,
  parseOnce,
  parseText,
  type ScenarioSource,
  shippedScenarios,
} from "../../campaign/library.ts";
import { sizeWarnings } from "../../campaign/memory.ts";
import { type FailureFilter, knownFailures } from "../../campaign/planning/known-failures.ts";
import { planReruns, type SkippedFailure } from "../../campaign/planning/plan-reruns.ts";
import { costOf, inOrderOfWorth, loadWithin } from "../../campaign/planning/quick-campaign.ts";
import type { CampaignScenario } from "../../campaign/planning/schedule.ts";
import {
  formatSeedRange,
  isInRange,
  parseSeedRange,
  type SeedRange,
} from "../../campaign/planning/seeds.ts";
import { formatShard, parseShard, type Shard } from "../../campaign/planning/shard.ts";
import type { TrialRequest } from "../../campaign/trial-request.ts";
import { prepare } from "../../campaign/trial-request.ts";
import { rejectUntestable } from "../../campaign/untestable.ts";
import { variantDigest } from "../../campaign/variants/variant-files.ts";
import { TOOL } from "../../campaign/version.ts";
import { realKafkaOf } from "../../cluster/backend.ts";
import { type Crash, crashesOf } from "../../scenario/applications/crashes.ts";
import { historicalRelease } from "../../scenario/cluster/historical.ts";
import { isFields } from "../../scenario/fields.ts";
import { gridOf } from "../../scenario/overlaps/grid.ts";
import { isGrid } from "../../scenario/overlaps/index.ts";
import { siteOf } from "../../scenario/overlaps/site.ts";
import type { Override } from "../../scenario/overrides.ts";
import { withPlannedLoad } from "../../scenario/planned-load.ts";
import { isFitReal } from "../../scenario/real/fit.ts";
import { type UntestedRequirement, untested } from "../../scenario/requirement.ts";
import {
  type Expected,
  type ResolvedScenario,
  resolveScenario,
  type Scenario,
} from "../../scenario/scenario.ts";
import { ScenarioError } from "../../scenario/scenario-error.ts";
import type { ScenarioFile } from "../../scenario/scenario-file.ts";
import { isWarning } from "../../scenario/settings/names/relevance.ts";
import type { SettingNote } from "../../scenario/settings/read-settings.ts";
import {
  notesOfWarnings,
  rejectIgnoredInput,
} from "../../scenario/settings/setting-requirements.ts";
import type { ServiceEngine } from "../../trial/applications/records.ts";
import { conditionsFor } from "../../trial/failure/requirements.ts";
import { UsageError } from "../../util/usage-error.ts";
import type { Io } from "../io.ts";
import { generateSeed, readBudget, readVariant } from "../options.ts";
import { printWarnings } from "../request/named-trial.ts";
import {
  forScenarios,
  type RequestFlags,
  type RequestOptions,
  readRequest,
} from "../request/request-options.ts";
import { gateOf, guardScenario } from "../stored-code.ts";

/** The grid has its own seeds, and the options for Kafka do not apply to an ensemble. */
const RUN_BY_NAME = ["overlaps", "zookeeper-search"];

export interface PlanOptions extends RequestOptions {
  readonly seeds?: string;
  readonly budget?: string;
  readonly failOn?: readonly string[];
  readonly allowKnownBugs?: boolean;
  /** Reduce the load, so that every scenario runs within the budget. */
  readonly brief?: boolean;
  /** The shard to run, such as `3/10`. */
  readonly shard?: string;
  /** The journal to resume, or true for the newest unfinished one. */
  readonly resume?: string | true;
  /** What `merge` has read. */
  readonly merged?: Merged;
  /** Redis URL for distributing trials to remote workers. */
  readonly queue?: string;
  /** Also run each trial without the patch, and find the first difference. */
  readonly firstDifference?: boolean;
  /** The settings to compare. A comparison runs only the seeds of its range. */
  readonly with?: readonly string[];
  /** If false, the journal is only summarized and no trial runs. */
  readonly runs?: boolean;
}

export interface LoadedScenario extends CampaignScenario {
  /** Estimated cost of one trial. See `costOf`. */
  readonly cost: number;
  readonly expectedOutside: readonly string[];
  readonly expected: Expected;
  /** What no trial of it can test. */
  readonly untested?: readonly UntestedRequirement[];
  /** In a tour: the older Kafka that it runs as, whatever `--kafka` says. */
  readonly historical?: string;
  readonly services?: Scenario["services"];
  /** The engines that run its services on this machine. */
  readonly engines?: readonly ServiceEngine[];
  /** The stored failures that are not rerun. */
  readonly skipped?: readonly SkippedFailure[];
  readonly clients?: Scenario["clients"];
  readonly crashes?: readonly Crash[];
}

export interface CampaignPlan {
  readonly scenarios: readonly LoadedScenario[];
  readonly range: SeedRange;
  readonly variant: string | null;
  readonly overrides: readonly Override[];
  readonly notes: readonly SettingNote[];
  readonly failOn: readonly string[];
  /** Time limit, or null to run until the seeds are exhausted. */
  readonly budgetMs: number | null;
  /** Null if the campaign is not sharded. */
  readonly shard: Shard | null;
  /** The journal being resumed, if any. */
  readonly resumed: ResumedJournal | null;
  /** The plan as the journal records it. */
  readonly header: JournalHeader;
}

export interface ResumedJournal {
  readonly path: string;
  /** The path to print. */
  readonly shown: string;
  /** The files that have its trials. */
  readonly journals: readonly JournalFile[];
  readonly header: WrittenHeader;
  /** Wall time spent on the trials in the journal. */
  readonly elapsedMs: number;
  /** The shipped scenarios that differ from those of the build that started the campaign. */
  readonly changed: readonly string[];
}

/** Scenarios with a nemesis get more time, because each seed gives them different faults. */
const NEMESIS_WEIGHT = 4;
const DEFAULT_BUDGET_MS = 60_000;
const SEEDS_AFTER_STEPS = 10;

/** Throws UsageError or ScenarioError. */
export function planCampaign(
  names: readonly string[],
  options: PlanOptions,
  store: Store,
  io: Io,
  readFlags: FlagReader = readCampaignFlags,
): CampaignPlan {
  for (const name of names) guardScenario(name, io);
  if (options.resume !== undefined) return resumedPlan(names, options, store, io);
  const { failOn = [] } = options;
  const shard = options.shard === undefined ? null : parseShard(options.shard);
  const sources = findAll(
    names.length === 0 ? shippedScenarios().filter((name) => !RUN_BY_NAME.includes(name)) : names,
    io,
  );
  const flags = readFlags(options, sources, io);
  const { overrides: settings, notes, variant } = flags;
  const hasGrid = sources.length === 1 && sources.every((source) => isGrid(parseText(source)));
  const given = hasGrid
    ? cellRange(options.seeds, gridOf(siteOf(settings, variant)).cells.length)
    : options.seeds;
  if (shard !== null && given === undefined) {
    throw new UsageError("--shard: needs --seeds, so that all shards use the same range");
  }
  const budgetMs = readBudget(options.budget);
  const seeds = given ?? defaultSeeds(sources, budgetMs);
  const range = parseSeedRange(seeds);
  const isOpen = range.to === Number.POSITIVE_INFINITY;
  if (options.seeds !== undefined && isOpen && budgetMs === null) {
    throw new UsageError(`--seeds ${seeds}: an open range needs --budget`);
  }
  const overrides = options.brief === true ? withBriefLoad(settings, sources, budgetMs) : settings;
  const code = flags.kafka;
  const isTour = names.length === 0 && code === null;
  const loaded = load(
    sources,
    {
      ...flags,
      isNew: true,
      range,
      overrides,
      isTour,
      kafka: code,
      gate: options.with?.length ? null : gateOf(io),
      failOn,
    },
    io,
  );
  const stored = notes.filter(isWarning);
  const plan = {
    scenarios: names.length === 0 ? inOrderOfWorth(loaded) : loaded,
    range,
    variant,
    overrides,
    notes,
    failOn,
    shard,
    budgetMs: budgetMs ?? (isOpen ? DEFAULT_BUDGET_MS : null),
  };
  const header = {
    ...headerOf(plan),
    ...(stored.length === 0 ? {} : { notes: stored }),
    ...(isTour && { isTour }),
    ...crashesIn(loaded),
    ...(hasGrid && { isGrid: true }),
    ...code,
    ...switchesOf(options),
  };
  return { ...plan, resumed: null, header };
}

function switchesOf({ firstDifference, allowKnownBugs }: PlanOptions): Partial<JournalHeader> {
  return {
    ...(firstDifference === true && { firstDifference }),
    ...(allowKnownBugs === true && { allowKnownBugs }),
  };
}

export type FlagReader = (
  options: PlanOptions,
  sources: readonly ScenarioSource[],
  io: Io,
) => RequestFlags;

const readCampaignFlags: FlagReader = (options, sources, io) =>
  forScenarios(readRequest(options, io, sources), sources, options, io);

/** The default time limit could end a project's campaign before its last step, so it gets a range instead. */
function defaultSeeds(sources: readonly ScenarioSource[], budgetMs: number | null): string {
  const first = generateSeed();
  const hasSteps = sources.every((source) => {
    const { effects } = parseText(source).value;
    return isFields(effects) && "steps" in effects;
  });
  return `${first}..${hasSteps && budgetMs === null ? Number(first) + SEEDS_AFTER_STEPS - 1 : ""}`;
}

function crashesIn(scenarios: readonly LoadedScenario[]): Pick<JournalHeader, "crashes"> {
  const entries = scenarios.flatMap(({ name, crashes = [] }) =>
    crashes.length === 0 ? [] : [[name, crashes] as const],
  );
  return entries.length === 0 ? {} : { crashes: Object.fromEntries(entries) };
}

/** Limits `--seeds` to the positions of a grid's cells. Throws UsageError. */
function cellRange(seeds: string | undefined, cells: number): string {
  const { from, to } = parseSeedRange(seeds ?? "1..");
  if (from >= 1 && from <= cells) return formatSeedRange({ from, to: Math.min(to, cells) });
  throw new UsageError(`--seeds ${seeds}: the grid's cells are numbered 1..${cells}`);
}

/** Throws UsageError. */
function withBriefLoad(
  settings: readonly Override[],
  sources: readonly ScenarioSource[],
  budgetMs: number | null,
): Override[] {
  if (settings.some(({ key }) => key === "load"))
    throw new UsageError("--brief: chooses the load, so it cannot be combined with --set load");
  const share = loadWithin(budgetMs ?? DEFAULT_BUDGET_MS, sources.length);
  return [{ key: "load", value: String(share) }, ...settings];
}

function headerOf(plan: Omit<CampaignPlan, "header" | "resumed">): JournalHeader {
  const { scenarios, range, variant, overrides, failOn, budgetMs, shard } = plan;
  return {
    seeds: formatSeedRange(range),
    variant,
    variantDigest: variantDigest(variant),
    scenarios: scenarios.map(({ name }) => name),
    arguments: scenarios.map(({ source }) => source.argument),
    texts: scenarios.map(({ source }) => textDigest(source.text)),
    contents: scenarios.map(({ source }) => contentDigest(source)),
    expectations: scenarios.map(({ expected }) => expected),
    overrides,
    failOn,
    budgetMs,
    ...(shard === null ? {} : { shard: formatShard(shard) }),
  };
}

/** Removes duplicates, since several arguments may match the same file. */
function findAll(names: readonly string[], { cwd, extensions }: Io): ScenarioSource[] {
  const found = new Map<string, ScenarioSource>();
  for (const name of names) {
    for (const source of findScenarios(name, cwd, extensions)) {
      if (!found.has(source.file)) found.set(source.file, source);
    }
  }
  return [...found.values()];
}

/** A scenario with random choices cannot measure a condition if none of this many seeds can. */
const SAMPLED_SEEDS = 20;

/** Resolves every file once, so that errors are reported before anything runs. */
function load(
  sources: readonly ScenarioSource[],
  under: Omit<TrialRequest, "source"> &
    FailureFilter &
    Pick<CampaignPlan, "range" | "variant" | "overrides"> & {
      /** Null if the command reruns no stored failure, so that none is opened. */
      readonly gate: CodeGate | null;
      readonly isTour: boolean;
      /** False for a resumed campaign, whose conditions were accepted when it began. */
      readonly isNew?: boolean;
    },
  io: Io,
): LoadedScenario[] {
  const { cwd, extensions } = io;
  const { range, gate } = under;
  const scenarios: LoadedScenario[] = [];
  const firsts: ResolvedScenario[] = [];
  for (const source of sources) {
    const file = parseOnce(source, extensions);
    const historical = under.isTour ? releaseShownBy(file) : null;
    const overrides = under.overrides.filter(
      ({ key }) => historical === null || (key !== "kafka" && key !== "mode"),
    );
    const { scenarioFor } = prepare({ ...under, source, overrides, extensions }, file);
    const first = scenarioFor(String(range.from));
    firsts.push(first);
    const { scenario, drawn, expected = {} } = first;
    const { name, expect, nemesis } = scenario;
    if (scenarios.some((other) => other.name === name)) {
      throw new UsageError(`two scenarios are named "${name}": the second is ${source.file}`);
    }
    if (under.isNew)
      printWarnings(sizeWarnings(withPlannedLoad(first), undefined, overrides.some(isFitReal)), io);
    // Another seed of a scenario with random choices may have other clients.
    const failOn = conditionsFor(scenario, under.failOn);
    const seeds = drawn.length > 0 && failOn.length > 0 ? SAMPLED_SEEDS : 1;
    const samples = Array.from({ length: seeds }, (_, i) =>
      i === 0 ? first : scenarioFor(String(Math.min(range.from + i, range.to))),
    );
    if (under.isNew && !under.isTour) rejectUntestable(under.failOn, samples);
    const known = () => knownFailures(cwd, name, { ...under, overrides, failOn });
    const ownFor = (seed: string) => ({ ...under.kafka, scenario: scenarioFor(seed).scenario });
    scenarios.push({
      name,
      source,
      cost: costOf(scenario),
      services: scenario.services,
      clients: scenario.clients,
      crashes: crashesOf(scenario),
      overrides,
      notes: (under.notes ?? []).filter(isWarning),
      weight: nemesis === undefined ? 1 : NEMESIS_WEIGHT,
      knownSeeds: [],
      ...(gate && planReruns(known(), { source, ownFor }, cwd, gate)),
      expectedOutside: expect.outside,
      expected,
      ...(historical !== null && { historical }),
    });
  }
  if (under.isNew) rejectIgnoredInput(firsts);
  return scenarios;
}

/** The older Kafka that a scenario is about, or null. One that varies its features by seed is about none. */
function releaseShownBy(file: ScenarioFile): string | null {
  if ("focus" in file.value) return null;
  const { scenario, drawn } = resolveScenario(file, "1");
  return drawn.some(({ path }) => path.includes("feature.")) ? null : historicalRelease(scenario);
}

/** Options that a resumed campaign takes from its journal. */
const FIXED_OPTIONS = [
  "seeds",
  "shard",
  "kafka",
  "mode",
  "clients",
  "variant",
  "set",
  "config",
  "brief",
  "failOn",
  "allowKnownBugs",
] as const;

/** Throws UsageError. */
function rejectFixedOptions(options: PlanOptions): void {
  for (const name of FIXED_OPTIONS) {
    const given = options[name];
    if (given === undefined || (Array.isArray(given) && given.length === 0)) continue;
    const flag = name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
    throw new UsageError(`--${flag}: cannot be changed when resuming a campaign`);
  }
}

/** Throws UsageError if the remaining trials would run other code than the finished ones. */
function resumedVariant(header: JournalHeader): string | null {
  const variant = readVariant(header.variant ?? undefined, ".");
  if (variantDigest(variant) === header.variantDigest) return variant;
  throw new UsageError(`--resume: ${variant} has changed since the campaign began`);
}

function resumedPlan(
  names: readonly string[],
  options: PlanOptions,
  store: Store,
  io: Io,
): CampaignPlan {
  rejectFixedOptions(options);
  const { resume, merged } = options;
  const path =
    typeof resume === "string" ? resolve(io.cwd, resume) : unfinishedJournal(store.journals);
  if (path === null) {
    throw new UsageError("--resume: there is no unfinished campaign in store/campaigns");
  }
  const shown = typeof resume === "string" ? resume : relativePath(io.cwd, path);
  const header = merged?.header ?? readJournalHeader(path, shown);
  if (merged === undefined) rejectRunning(path, shown);
  const journals = merged?.journals ?? [{ path, name: shown }];
  const range = parseSeedRange(header.seeds);
  const { overrides = [], failOn = [], warnings = [], isTour = false } = header;
  const notes = header.notes ?? notesOfWarnings(warnings, "file");
  const wanted = names.length > 0 ? names : (header.arguments ?? header.scenarios);
  const gate = options.runs === false ? null : gateOf(io);
  if (gate !== null) requireJournalCode(header, names, shown, io.cwd, gate);
  const variant = options.runs === false ? (header.variant ?? null) : resumedVariant(header);
  const loadAll = (all: readonly string[]) =>
    load(
      findAll(all, io),
      { range, variant, overrides, isTour, kafka: realKafkaOf(header), gate, failOn },
      io,
    );
  const loaded = options.runs === false ? summarized(header, loadAll, io) : loadAll(wanted);
  const changed = options.runs === false ? [] : checkSame(loaded, header, shown);
  const done = new Map(loaded.map(({ name }) => [name, { seeds: new Set<string>(), wallMs: 0 }]));
  const rerunFiles = new Set<string>();
  const elapsedMs = readTrialsOfAll(journals, ({ trial }) => {
    const of = done.get(trial.scenario);
    if (of === undefined) return;
    if (!(trial.rerun?.isExtra && isPlanned(trial.seed, header))) of.seeds.add(trial.seed);
    if (trial.rerun) rerunFiles.add(trial.rerun.file);
    of.wallMs += trial.wallMs;
  });
  const isOpen = range.to === Number.POSITIVE_INFINITY;
  const whole = header.budgetMs ?? (isOpen ? DEFAULT_BUDGET_MS : null);
  const budgetMs =
    readBudget(options.budget) ?? (whole === null ? null : Math.max(0, whole - elapsedMs));
  return {
    scenarios: loaded.map((one) => ({
      ...one,
      notes,
      stored: (one.stored ?? []).filter(({ file }) => !rerunFiles.has(file)),
      ...doneOf(done.get(one.name)),
    })),
    range,
    variant,
    overrides,
    notes,
    failOn,
    budgetMs,
    shard: header.shard ? parseShard(header.shard) : null,
    resumed: { path, shown, journals, header, elapsedMs, changed },
    header,
  };
}

/**
 * The scenarios of a journal that is only summarized. Their files may have changed or be missing. Journals
 * of earlier releases lack the `expect:` blocks, so those are read from the files where that is possible.
 */
function summarized(
  header: WrittenHeader,
  loadAll: (names: readonly string[]) => LoadedScenario[],
  io: Io,
): LoadedScenario[] {
  return header.scenarios.map((name, i) => {
    const argument = header.arguments?.[i] ?? name;
    let expected = header.expectations?.[i];
    let release: Pick<LoadedScenario, "overrides" | "historical"> = {
      overrides: header.overrides ?? [],
    };
    if (header.isTour === true && shippedScenarios().includes(argument)) {
      const [{ overrides = [], historical }] = loadAll([argument]) as [LoadedScenario];
      release = { overrides, ...(historical !== undefined && { historical }) };
    }
    const unchecked: UntestedRequirement[] = [];
    try {
      expected ??= expectationsOf(argument, header, io.cwd, io.extensions);
    } catch (error) {
      if (!(error instanceof UsageError || error instanceof ScenarioError)) throw error;
      const reason = `${argument} cannot be loaded, so its expectations were not checked`;
      const remedy = "Merge the journals in the folder of their campaign";
      unchecked.push(untested({ kind: "condition", name: "expect" }, { reason, remedy }));
    }
    const source = { argument, file: argument, text: "" };
    const unused = { cost: 0, weight: 1, knownSeeds: [] };
    const expects = { expected: expected ?? {}, expectedOutside: expected?.outside ?? [] };
    return { name, source, ...release, ...unused, ...expects, untested: unchecked };
  });
}

function isPlanned(
  seed: string,
  { isGrid: hasGrid = false, seeds, crashes = {} }: JournalHeader,
): boolean {
  const isCrash = Object.values(crashes)
    .flat()
    .some((crash) => crash.seed === seed);
  return hasGrid || isCrash || isInRange(seed, parseSeedRange(seeds));
}

function doneOf(done: CampaignScenario["done"]): Pick<CampaignScenario, "done"> {
  return done === undefined ? {} : { done };
}

/**
 * Rejects added, missing or changed scenarios, to which the results so far would not apply. Returns the
 * shipped ones that a release has changed.
 */
function checkSame(
  loaded: readonly LoadedScenario[],
  header: WrittenHeader,
  shown: string,
): string[] {
  const changed: string[] = [];
  const missing = header.scenarios.filter((name) => !loaded.some((one) => one.name === name));
  if (missing.length > 0) {
    throw new UsageError(
      `--resume ${shown}: the campaign also includes ${missing.join(", ")}; name all of its scenario files, or none`,
    );
  }
  for (const { name, source } of loaded) {
    const at = header.scenarios.indexOf(name);
    if (at < 0) throw new UsageError(`--resume ${shown}: the campaign does not include ${name}`);
    if (!hasChanged(source, header, at)) continue;
    // Like the model, a shipped scenario can change with a release, which must still resume its journals.
    if (source.isShipped && header.tool.build !== TOOL.build) {
      changed.push(name);
      continue;
    }
    throw new UsageError(
      `--resume ${shown}: ${source.file} has changed since the campaign started. Start a new campaign.`,
    );
  }
  return changed;
}
