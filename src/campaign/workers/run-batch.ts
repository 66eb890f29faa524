/**
 * Runs a batch of seeds in sequence, in a worker or in the main thread.
 *
 * An exception is a bug in kafka-trial. It is reported as that seed's result, so the rest of the
 * batch is not lost.
 */

import { performance } from "node:perf_hooks";
import { failureFile, formatFailureFile } from "../../analysis/replay/failure-file.ts";
import { newerReleaseFor, newerZooKeeperFor } from "../../analysis/replay/newer-release.ts";
import { checkRepetition } from "../../analysis/replay/repetition.ts";
import { formatUnexpectedError } from "../../analysis/summary/format-real.ts";
import { applicationFlaws } from "../../analysis/summary/headline.ts";
import { formatModelCheck } from "../../analysis/summary/model-checks.ts";
import { CannotRunKafka } from "../../cluster/errors.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { ScenarioError } from "../../scenario/scenario-error.ts";
import { nameFromFile } from "../../scenario/scenario-name.ts";
import { expectedOfEach, unmetDemands } from "../../trial/failure/requirements.ts";
import {
  demandsOn,
  excusedConditions,
  forbiddenLossToBugs,
  type Question,
  requirementsBesideDemands,
} from "../../trial/gate/question.ts";
import type { Coverage } from "../../trial/judge/coverage.ts";
import { lossesOf, releasedCause } from "../../trial/judge/losses.ts";
import { possibleBugsOf } from "../../trial/judge/possible-bugs.ts";
import { RECORD_FIGURES } from "../../trial/outcome/harm-names.ts";
import type { Outcome } from "../../trial/outcome/outcome.ts";
import type { TrialResult } from "../../trial/result.ts";
import { runTrial, type TrialOptions } from "../../trial/trial.ts";
import { sumAmounts } from "../../trial/volume.ts";
import { distinctBy, groupBy } from "../../util/group-by.ts";
import type { Extension } from "../extension.ts";
import { originOf } from "../files/scenario-digest.ts";
import { parseOnce } from "../library.ts";
import type { RunCompared } from "../results/patch-difference.ts";
import { remarksOfTrial } from "../results/remarks.ts";
import { prepare } from "../trial-request.ts";
import { compareWithKafka } from "../variants/comparison.ts";
import { TOOL } from "../version.ts";
import { type RerunSummary, type Run, rerunStored } from "./rerun-stored.ts";
import type { Batch, HarmShare, SeedTask, TrialSummary } from "./task.ts";

/** Options that apply to every trial in the batch, such as the cluster backend. */
type Otherwise = Partial<TrialOptions> & { readonly extensions?: readonly Extension[] };

/** Where an extension keeps the twins that the trials of one campaign share. */
type KnownTwins = Map<string, unknown>;

let shared: { readonly key: string; readonly knownTwins: KnownTwins } | undefined;

function sharedTwins({ twinKey: key }: Batch): { readonly knownTwins: KnownTwins } | undefined {
  if (key !== shared?.key) shared = key === undefined ? undefined : { key, knownTwins: new Map() };
  return shared && { knownTwins: shared.knownTwins };
}

/** Throws ScenarioError if the scenario file is invalid. */
export function runBatch(
  batch: Batch,
  otherwise: Otherwise = {},
  runCompared?: RunCompared,
): TrialSummary[] {
  const { extensions = [] } = otherwise;
  const prepared = prepare({ ...batch, extensions }, parseOnce(batch.source, extensions));
  const name = String(prepared.file.value["name"] ?? nameFromFile(prepared.file.file));
  return batch.seeds.flatMap((task) => {
    const { seed, stored = [], storedOnly = false } = task;
    // Fingerprints can only be compared between whole runs.
    const whole = stored.length === 0 ? batch : { ...batch, verdictOnly: false };
    const run: Run = (optionsOf) =>
      runSeed(name, () => ({ ...optionsOf(), ...otherwise }), whole, task, runCompared);
    const rerun: Run = (optionsOf) =>
      run(() => withConditionsOf(prepared.scenarioFor(seed).scenario, optionsOf()));
    const reruns = stored.map((trial) => rerunStored(trial, rerun, otherwise));
    return storedOnly
      ? reruns
      : withPresent(
          reruns,
          run(() => prepared.trialFor(seed)),
        );
  });
}

/** A stored failure is held to the scenario's present conditions, and not to those that it recorded. */
function withConditionsOf({ failOn }: Scenario, options: TrialOptions): TrialOptions {
  const { failOn: _, ...recorded } = options.scenario.scenario;
  const scenario = { ...recorded, ...(failOn && { failOn }) };
  return { ...options, scenario: { ...options.scenario, scenario } };
}

/** Adds the seed's present trial, which counts only once if it is also a stored one. */
function withPresent(reruns: readonly RerunSummary[], present: TrialSummary): TrialSummary[] {
  const same = reruns.find(
    ({ fingerprint, status }) => fingerprint === present.fingerprint && status === present.status,
  );
  if (same === undefined) return [...reruns, present];
  return [
    ...reruns.filter((trial) => trial !== same),
    { ...present, rerun: { ...same.rerun, isExtra: false } },
  ];
}

/** Returns the leads for a violation on an older release: its fixed bugs, and the releases to try. */
function releaseHints(
  result: TrialResult,
): Pick<TrialSummary, "newerRelease" | "newerZooKeeper" | "possibleBugs"> {
  const newerRelease = newerReleaseFor(result);
  const newerZooKeeper = newerZooKeeperFor(result);
  const possibleBugs = possibleBugsOf(result);
  return {
    ...(newerRelease && { newerRelease }),
    ...(newerZooKeeper && { newerZooKeeper }),
    ...(possibleBugs.length > 0 && { possibleBugs }),
  };
}

function runSeed(
  name: string,
  optionsOf: () => TrialOptions,
  batch: Batch,
  task: SeedTask,
  runCompared?: RunCompared,
): TrialSummary {
  const { verdictOnly = false } = batch;
  const { seed, known } = task;
  const from = performance.now();
  try {
    const options = {
      verdictOnly,
      allowUnchanged: true,
      ...(!runCompared && sharedTwins(batch)),
      ...optionsOf(),
    };
    const compared = runCompared?.(options);
    const watch = controllerWatch(batch);
    const result = compared?.result ?? runTrial({ ...options, ...watch.options });
    const wallMs = performance.now() - from;
    if (!task.verify) checkRepetition(result, options);
    const second = task.verify ? runTrial(options).fingerprint : null;
    const failed = result.verdict !== "held" || (second !== null && second !== result.fingerprint);
    const { verdict, why, violations, outside, goals, fingerprint, events, virtualMicros } = result;
    const endedEarly = verdictOnly && verdict === "violated";
    const question = questionOf(batch, options);
    const { executed, serverErrors } = result;
    const logged = failed ? formatUnexpectedError(serverErrors, violations[0]?.observed) : null;
    return {
      scenario: result.scenario.name,
      seed,
      known,
      status: result.status,
      verdict,
      ...(result.scenario.failOn && { failOn: result.scenario.failOn }),
      coverage: coverageInShort(result.coverage),
      ...(endedEarly ? { requirements: [] } : openRequirements(question, result)),
      ...besideResult(result, failed),
      ...(endedEarly ? { losses: [] } : damageByCause(result)),
      why,
      outcome: endedEarly ? null : inShort(result.outcome),
      error: null,
      violations,
      outside,
      goals,
      ...(result.groups === undefined ? {} : { groups: result.groups }),
      ...(result.overlap && { overlap: result.overlap }),
      ...(result.followed && { followed: result.followed }),
      ...(result.znodes && { znodes: result.znodes }),
      ...(result.applications && { applications: result.applications }),
      ...(executed && { executed: { digest: executed.code.digest, probes: executed.probes } }),
      ...(compared && { firstDifference: compared.firstDifference }),
      ...compareWithKafka(result, options),
      ...(logged === null ? {} : { logged }),
      ...releaseHints(result),
      ...watch.seen,
      fingerprint,
      secondFingerprint: second,
      events,
      virtualMicros,
      wallMs,
      failureFile: endedEarly ? null : failureText(result, failed, batch, question),
    };
  } catch (error) {
    if (error instanceof ScenarioError) throw error;
    const ended = crashed(name, task, error, performance.now() - from);
    return error instanceof CannotRunKafka ? { ...ended, why: error.message, error: null } : ended;
  }
}

/** `seen` is filled in while a trial runs with `options`. Watching changes no event. */
function controllerWatch({ controllerAfter }: Batch): {
  readonly options: Pick<TrialOptions, "onWorld">;
  readonly seen: Pick<TrialSummary, "controller">;
} {
  const seen: { controller?: string } = {};
  if (controllerAfter === undefined) return { options: {}, seen };
  const onWorld: TrialOptions["onWorld"] = ({ world, roles, phases }) => {
    let isFirst = true;
    world.observers.on("FaultStarted", () => {
      if (!isFirst || world.now < (phases[0]?.to ?? 0) + controllerAfter) return;
      isFirst = false;
      const node = roles.controller();
      if (node !== null) seen.controller = node.name;
    });
  };
  return { options: { onWorld }, seen };
}

function questionOf({ failOn, allowKnownBugs }: Batch, { scenario }: TrialOptions): Question {
  const { isShipped, expected } = scenario;
  return { failOn, allowKnownBugs, isShipped, expected };
}

function openRequirements(
  question: Question,
  result: TrialResult,
): Pick<TrialSummary, "requirements" | "excused"> {
  const excused = excusedConditions(question, result);
  return {
    requirements: requirementsBesideDemands(question, result).filter(
      ({ state }) => state !== "met",
    ),
    ...(excused.length > 0 && { excused }),
  };
}

/** Returns null if the trial has not failed, and fails no requirement. */
function failureText(
  result: TrialResult,
  hasFailed: boolean,
  { overrides, source }: Batch,
  question: Question,
): string | null {
  const { failOn } = demandsOn(question, result);
  const expected = expectedOfEach(question.expected);
  const isUnmet = (): boolean =>
    unmetDemands({ failOn, expected }, result).length > 0 ||
    forbiddenLossToBugs(question, result).length > 0;
  if (!hasFailed && !isUnmet()) return null;
  return formatFailureFile({
    ...failureFile(result, TOOL, overrides, process.cwd(), failOn, expected),
    ...originOf(source),
  });
}

function besideResult(
  result: TrialResult,
  failed: boolean,
): Pick<TrialSummary, "warnings" | "remarks"> {
  const remarks = remarksOfTrial(result, failed);
  return { warnings: result.warnings, ...(remarks.length > 0 && { remarks }) };
}

function damageByCause(
  result: TrialResult,
): Pick<TrialSummary, "losses" | "harms" | "flaws" | "modelCheck"> {
  const harms = harmSharesOf(result);
  const flaws = applicationFlaws(result);
  const modelCheck = formatModelCheck(result);
  return {
    losses: lossesOf(result),
    ...(harms.length > 0 && { harms }),
    ...(flaws.length > 0 && { flaws }),
    ...(modelCheck !== "" && { modelCheck }),
  };
}

function harmSharesOf(result: TrialResult): HarmShare[] {
  const figures = RECORD_FIGURES.filter((figure) => figure !== "lost" && figure !== "unsent");
  // Finding the causes takes time.
  if (!figures.some((figure) => result.outcome[figure])) return [];
  const parts = result.harmedRecords.flatMap(({ figure, cause, records, volume }) =>
    cause && figures.some((own) => own === figure)
      ? { figure, ...releasedCause(cause), records, ...(volume && { volume }) }
      : [],
  );
  const alike = groupBy(parts, ({ figure, cause, reason }) => `${figure} ${cause} ${reason}`);
  return [...alike.values()].map((same) => ({
    ...same[0],
    ...sumAmounts(same),
  }));
}

function inShort(outcome: Outcome): Outcome {
  const longestFirst = outcome.outages.toSorted((a, b) => b.to - b.from - (a.to - a.from));
  const longest = distinctBy(longestFirst, ({ of }) => of);
  // The copy evaluates the spans, and so lets go of the trial.
  const { topics: _topics, readers: _readers, ...totals } = outcome;
  return { ...totals, partitions: [], outages: longest.map((outage) => ({ ...outage })) };
}

function coverageInShort({ evaluated, partial, exposure }: Coverage): TrialSummary["coverage"] {
  return { evaluated, partial, exposure };
}

/** Builds the summary of a trial that threw an exception or killed its worker. */
export function crashed(
  scenario: string,
  task: SeedTask,
  error: unknown,
  wallMs: number,
): TrialSummary {
  const message = error instanceof Error ? error.message : String(error);
  return {
    scenario,
    seed: task.seed,
    known: task.known,
    status: "inconclusive",
    verdict: "unknown",
    coverage: null,
    requirements: [],
    warnings: [],
    losses: [],
    why: `internal error: ${message}`,
    outcome: null,
    error: error instanceof Error ? (error.stack ?? error.message) : String(error),
    violations: [],
    outside: [],
    goals: [],
    fingerprint: "",
    secondFingerprint: null,
    events: 0,
    virtualMicros: 0,
    wallMs,
    failureFile: null,
  };
}
