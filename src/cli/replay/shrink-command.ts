/** `trial shrink`: minimizes a failing trial, then prints the required faults and a narrative. */

import { dirname } from "node:path";
import {
  type FailureFile,
  failureFile,
  formatFailureFile,
} from "../../analysis/replay/failure-file.ts";
import { withPropertyFailure } from "../../analysis/replay/property-failure.ts";
import type { Finished } from "../../analysis/shrink/attempt.ts";
import { watchPlacement } from "../../analysis/shrink/placement.ts";
import { regressionText } from "../../analysis/shrink/regression.ts";
import {
  NotReproduced,
  Shrinker,
  type ShrinkRequest,
  type ShrinkResult,
} from "../../analysis/shrink/shrink.ts";
import { findTarget } from "../../analysis/shrink/target.ts";
import { withDecision } from "../../analysis/summary/decided-summary.ts";
import {
  BRIEF_STORY_EVENTS,
  type Summary,
  storyRow,
  summarize,
} from "../../analysis/summary/summary.ts";
import { readCallFile } from "../../api/fast-check/call-file.ts";
import { joinPath, legalName } from "../../campaign/files/paths.ts";
import type { OpenedFailure } from "../../campaign/files/read-failure.ts";
import { folderName, Store } from "../../campaign/files/store.ts";
import { shellWord } from "../../campaign/shell-word.ts";
import { TOOL } from "../../campaign/version.ts";
import { type RealKafka, realKafkaOf } from "../../cluster/backend.ts";
import { CannotRunKafka } from "../../cluster/errors.ts";
import type { NarratedEvent } from "../../trial/events.ts";
import { PATIENCE } from "../../trial/failure/conditions.ts";
import type { Requirements } from "../../trial/failure/findings.ts";
import { unmetDemands } from "../../trial/failure/requirements.ts";
import { decide } from "../../trial/gate/decide.ts";
import { failedDemand } from "../../trial/gate/question.ts";
import type { TrialResult } from "../../trial/result.ts";
import { runTrial, type Trial } from "../../trial/trial.ts";
import { runCommand } from "../../ui/report/terminal/commands.ts";
import { field } from "../../ui/report/terminal/fields.ts";
import { closeUpEvents, storyLines } from "../../ui/report/terminal/narrative.ts";
import {
  formatProgress,
  type Shrunk,
  shrinkJson,
  shrinkLines,
} from "../../ui/report/terminal/shrink-screen.ts";
import { paint } from "../../ui/report/terminal/text.ts";
import { UsageError } from "../../util/usage-error.ts";
import { ExitCode } from "../exit-code.ts";
import type { Io } from "../io.ts";
import { jsonLine } from "../json.ts";
import { readBudget } from "../options.ts";
import { printerOf, warnAboutStore } from "../output.ts";
import { ProgressLine } from "../progress-line.ts";
import { type Backend, backendFor, searchBudgetMs } from "../request/backend.ts";
import { readFailure, withoutProperty } from "../request/named-failure.ts";
import {
  type NamingOptions,
  readFailureArgument,
  readScenarioArgument,
} from "../request/named-trial.ts";
import { clusterOptionsOf, realOverrides } from "../request/real-option.ts";
import { gateOf } from "../stored-code.ts";
import { findRecurrence, printNoAnswer } from "./recurring-failure.ts";
import {
  type Choice,
  chooseTarget,
  conditionsOf,
  type Filters,
  propertyOf,
  validateFilters,
} from "./shrink-target.ts";

export interface ShrinkCommandOptions extends NamingOptions, Filters {
  readonly budget?: string;
  readonly json?: boolean;
  readonly verbose?: boolean;
}

/** The search yields to the event loop this often, so that Ctrl-C works. */
const TURN_MS = 50;
/** An interrupted search runs several more trials for its report, if each takes less than this. */
const QUICK_TRIAL_MS = 1_000;

type Input = Omit<ShrinkRequest, "target" | "budget">;

export async function shrinkCommandLine(
  argument: string,
  options: ShrinkCommandOptions,
  io: Io,
): Promise<ExitCode> {
  validateFilters(options);
  const budgetMs = readBudget(options.budget);
  const say = printerOf(io, options.json === true);
  const file = readShrinkable(argument, options, io);
  const recurrence = await findRecurrence(file, argument, {}, io);
  if ("path" in recurrence && recurrence.path !== argument)
    return shrinkCommandLine(recurrence.path, options, io);
  // A finding that the user names need not be the recorded failure.
  if ("why" in recurrence && (options.check ?? options.clause) === undefined)
    return printNoAnswer(`${argument}: ${recurrence.why}`, options, io);
  const began = io.now();
  const { input, choice, kafka, original } = await readInput(argument, file, options, io);
  if (typeof choice === "string") return printNoAnswer(`${argument}: ${choice}`, options, io);
  const { target, keepSettings, note, scope } = choice;
  if (scope !== undefined) say([field("Limits", scope), ""]);
  if (note !== undefined) say([field("Property", note), ""]);
  let shrinker: Shrinker;
  try {
    shrinker = new Shrinker(
      {
        ...input,
        target,
        ...(keepSettings && { keepSettings }),
        isUnsupported: (error) => error instanceof CannotRunKafka,
      },
      io.extensions,
      original,
    );
  } catch (error) {
    if (!(error instanceof NotReproduced)) throw error;
    return printNoAnswer(`${argument}: ${error.message} any more: nothing to shrink`, options, io);
  }
  const isModelOnly = kafka === null && input.scenario.scenario.apps.length === 0;
  const isQuick = isModelOnly && io.now() - began < QUICK_TRIAL_MS;
  const draft = isQuick ? null : draftOf(shrinker, { ...input, target }, kafka, io);
  const limitMs = budgetMs ?? searchBudgetMs(kafka);
  const { interrupted, wallMs } = await search(shrinker, limitMs, io, draft);
  const result = shrinker.result();
  const shrunk = writeFiles(
    result,
    choice,
    { backend: input.backend ?? {}, kafka },
    { argument, original: file, isShipped: (file ?? input.scenario).isShipped === true },
    io,
  );
  if (shrunk.scenarioFile !== null) draft?.remove();
  const colors = paint(io.color && options.json !== true);
  const screen = { ...shrunk, result, original: input.scenario.scenario };
  say(shrinkLines(screen, options.verbose === true, colors));
  if (options.json === true) {
    io.out(jsonLine({ ...shrinkJson(result, shrunk), wallMs: Math.round(wallMs), tool: TOOL }));
  }
  return interrupted ? ExitCode.INTERRUPTED : ExitCode.HELD;
}

/** Returns null if the argument names a scenario. Throws UsageError. */
function readShrinkable(argument: string, options: NamingOptions, io: Io): OpenedFailure | null {
  if (readCallFile(argument, io.cwd) !== null) {
    throw new UsageError(
      `${argument}: records the calls of a test, which only fast-check can shrink`,
    );
  }
  return readFailureArgument(argument, options, io);
}

async function readInput(
  argument: string,
  file: FailureFile | null,
  options: ShrinkCommandOptions,
  io: Io,
): Promise<{
  readonly input: Input;
  readonly choice: Choice | string;
  readonly kafka: RealKafka | null;
  /** Set if the trial had to run before its target was known. */
  readonly original: Finished | undefined;
}> {
  const { trial, backend, kafka } =
    file === null
      ? await readScenarioArgument(argument, options, "that failed", io)
      : {
          ...(await backendFor(realKafkaOf(file), io)),
          trial: { ...file, scenario: { scenario: file.scenario, drawn: file.drawn } },
        };
  const { scenario, seed, variant } = trial;
  const input = { scenario, seed, variant, plan: file?.plan ?? null };
  const isNamed = (options.check ?? options.clause) !== undefined;
  let original: Finished | undefined;
  const choice = chooseTarget(options, file, () => {
    let started: Omit<Finished, "result"> | undefined;
    const onWorld = (one: Trial): void => {
      started ??= { trial: one, placement: watchPlacement(one.view) };
    };
    const named = isNamed ? withoutProperty(file) : file;
    const failure = readFailure({ ...input, ...backend, onWorld }, named, argument, io);
    // A property's own parts were not in that run.
    if (named?.property === undefined) original = started && { ...started, result: failure.result };
    return failure;
  });
  const own = typeof choice === "string" ? undefined : choice.own;
  return {
    input: { ...input, backend: { ...backend, ...(own && { own }) } },
    choice,
    kafka,
    original,
  };
}

/** A scenario file with the best result so far, which remains if the command is ended. */
interface Draft {
  readonly update: () => void;
  readonly remove: () => void;
}

function draftOf(
  shrinker: Shrinker,
  { seed, variant, target }: ShrinkRequest,
  kafka: RealKafka | null,
  io: Io,
): Draft {
  const store = new Store(io.cwd);
  const path = store.unusedScenarioPath(
    joinPath(
      "store",
      legalName(shrinker.smallest.scenario.name),
      `from-${folderName(seed, variant)}.yaml`,
    ),
  );
  let saved = JSON.stringify(shrinker.smallest);
  io.err(`each improvement is saved in ${path}\n`);
  return {
    update(): void {
      const { smallest } = shrinker;
      if (JSON.stringify(smallest) === saved) return;
      saved = JSON.stringify(smallest);
      const text = regressionText(
        { ...smallest, target },
        commandFor(path, { ...smallest, variant, target }, kafka),
      );
      const hasWarned = store.problem !== null;
      if (!store.replace(path, text) && !hasWarned) warnAboutStore(store, io);
    },
    remove: () => void store.replace(path, null),
  };
}

/**
 * Shrinks until no step helps, the budget runs out or the user presses Ctrl-C. A listener would have to
 * wait for the current trial, so a search with a draft lets the signals end the process and its JVMs.
 */
async function search(
  shrinker: Shrinker,
  budgetMs: number,
  io: Io,
  draft: Draft | null,
): Promise<{ readonly interrupted: boolean; readonly wallMs: number }> {
  let interrupted = false;
  const stop = (): void => {
    interrupted = true;
  };
  const forget = draft === null ? io.onInterrupt(stop) : null;
  const began = io.now();
  const progress = new ProgressLine(io);
  let more = true;
  while (more && !interrupted && io.now() - began < budgetMs) {
    const turn = io.now();
    do more = shrinker.step();
    while (more && draft === null && io.now() - turn < TURN_MS);
    draft?.update();
    progress.show(() => formatProgress(shrinker.progress));
    await new Promise<void>((resume) => setImmediate(resume));
  }
  progress.clear();
  forget?.();
  return { interrupted, wallMs: io.now() - began };
}

interface Origin {
  readonly argument: string;
  readonly original: FailureFile | null;
  readonly isShipped: boolean;
}

/** Runs the shrunk trial to the end, and writes its failure file and scenario. */
function writeFiles(
  result: ShrinkResult,
  choice: Choice,
  { backend, kafka }: Backend,
  { argument, original, isShipped }: Origin,
  io: Io,
): Shrunk {
  const { scenario, seed, variant, target, finding } = result;
  const trial = { scenario: { scenario, drawn: [] }, seed, variant, ...backend };
  const whole = runTrial(trial);
  const property = propertyOf(choice, finding);
  const failOn = conditionsOf(choice, original, whole);
  const text = formatFailureFile({
    ...failureFile(whole, TOOL, [], process.cwd(), failOn, target.expected),
    ...(property && { property }),
    ...(isShipped && { isShipped }),
  });
  const store = new Store(io.cwd, io.outputs.inputs, gateOf(io));
  const file = store.writeFailure(scenario.name, seed, variant, text, choice.source);
  const textAt = (path: string): string => regressionText(result, commandFor(path, result, kafka));
  const scenarioFile =
    file && store.writeScenario(joinPath(dirname(file), "scenario.yaml"), textAt);
  const named = scenarioFile ?? `${scenario.name}.yaml`;
  // Where `store/latest` is a copy, it lacks the files that came after the failure.
  store.offer(file);
  warnAboutStore(store, io);
  const found = findTarget(target, whole);
  const about = {
    trial,
    finding,
    until: Math.max(found?.until ?? 0, finding.at),
    clause: found?.waived?.clause ?? null,
    because: found?.waived?.because ?? null,
  };
  const events = closeUpEvents(about);
  return {
    argument,
    file,
    scenarioFile,
    text: textAt(named),
    command: commandFor(named, result, kafka),
    isOfProperty: Boolean(property),
    summary: shrunkSummary(
      whole,
      { failOn, expected: target.expected, property: property ?? undefined },
      events,
    ),
    story: storyLines(about, events),
  };
}

/** A condition or a property that the trial was shrunk for takes the headline. */
function shrunkSummary(
  whole: TrialResult,
  required: Requirements,
  events: readonly NarratedEvent[],
): Summary {
  const { property } = required;
  const own = summarize(whole, false, required);
  // Each fault that is left is needed, unless the search ran out of time.
  const isNeeded = ({ kind }: NarratedEvent): boolean =>
    kind === "fault" && whole.plan.faults.length <= BRIEF_STORY_EVENTS;
  const told = events.map((event) =>
    isNeeded(event) ? { ...event, isRelevant: true as const } : event,
  );
  const rows = own.rows.map((row) =>
    row.role === "story" ? storyRow(whole, BRIEF_STORY_EVENTS, told) : row,
  );
  if (property) return withPropertyFailure({ ...own, rows }, property, "live");
  // Shrinking changes the question on purpose, so only the demand that it kept counts.
  const requirements = unmetDemands(required, whole).map(failedDemand);
  return withDecision({ ...own, rows }, decide({ status: whole.status, requirements }));
}

/** The command that runs a shrunk trial from its scenario file. */
function commandFor(
  path: string,
  {
    scenario,
    seed,
    variant,
    target,
  }: Pick<ShrinkResult, "target" | "scenario" | "seed" | "variant">,
  kafka: RealKafka | null,
): string {
  const cluster = Object.entries(kafka === null ? {} : clusterOptionsOf(scenario));
  const overrides = [...cluster.map(([key, value]) => ({ key, value })), ...realOverrides(kafka)];
  const command = runCommand({ scenario: path, seed, variant, overrides });
  const { failOn = PATIENCE } = target;
  return failOn === PATIENCE ? command : `${command} --fail-on ${shellWord(failOn)}`;
}
