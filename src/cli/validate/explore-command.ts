/** `trial explore`: searches a partition or a quorum for a user's question. */

import { sampleVariant } from "../../api/explore/variant-sample.ts";
import { Store } from "../../campaign/files/store.ts";
import { findScenario, type ScenarioSource } from "../../campaign/library.ts";
import { variantPath } from "../../campaign/variants/variant-files.ts";
import { TOOL } from "../../campaign/version.ts";
import { decideSearch } from "../../explore/decision.ts";
import { MOST_FAULTS } from "../../explore/engine/inquiry.ts";
import type { ExplorationProgress } from "../../explore/exploration.ts";
import {
  headlineOf,
  mainCounterexample,
  questionSentence,
  violationOf,
} from "../../explore/partition/partition-text.ts";
import type { RealAnswer } from "../../explore/partition/real/real-answer.ts";
import type { AnyAnswer } from "../../explore/plan.ts";
import {
  mainQuorumCounterexample,
  quorumHeadline,
  quorumQuestionSentence,
} from "../../explore/quorum/quorum-text.ts";
import { Explorations } from "../../explore/readings.ts";
import { isVariantPath } from "../../trial/variant/names.ts";
import { replayCommand } from "../../ui/report/terminal/commands.ts";
import { compact, type Paint, plural, wall } from "../../ui/report/terminal/text.ts";
import { UsageError } from "../../util/usage-error.ts";
import type { ExitCode } from "../exit-code.ts";
import type { Io } from "../io.ts";
import { jsonLine } from "../json.ts";
import { readBudget, readCount } from "../options.ts";
import { outputOf, warnAboutStore } from "../output.ts";
import { ProgressLine, progressBar } from "../progress-line.ts";
import { backendFor, searchBudgetMs } from "../request/backend.ts";
import {
  forScenarios,
  type RequestFlags,
  type RequestOptions,
  readRequest,
} from "../request/request-options.ts";
import { screenOf } from "./explore-answers.ts";
import { reportSearches, type SearchCase } from "./explore-cases.ts";
import { nextCommands } from "./explore-next.ts";
import { realHeadline, realLines, takeRealPaths } from "./explore-real.ts";

export interface ExploreCommandOptions extends RequestOptions {
  readonly json?: boolean;
  readonly junit?: string;
  readonly property?: readonly string[];
  readonly faults?: string;
  readonly budget?: string;
  readonly also?: readonly string[];
  readonly only?: readonly string[];
  readonly atMost?: readonly string[];
  readonly failOn?: readonly string[];
  readonly allowKnownBugs?: boolean;
  readonly down?: string;
  readonly verbose?: boolean;
}

export async function exploreCommandLine(
  scenario: string | undefined,
  options: ExploreCommandOptions,
  io: Io,
): Promise<ExitCode> {
  const { property: properties = [] } = options;
  if (properties.length > 1)
    throw new UsageError(`--property: expected one, found ${properties.join(", ")}`);
  const { say, colors } = outputOf(options, io);
  const from = io.now();
  const givenBudgetMs = readBudget(options.budget);
  const faults = readFaults(options.faults);
  const source = scenario === undefined ? null : findScenario(scenario, io.cwd, io.extensions);
  const { variant, property } = options;
  const fromHere = (name: string | undefined): string | null =>
    isVariantPath(name) ? variantPath(name as string, io.cwd) : (name ?? null);
  const { overrides, notes, kafka, ambiguity } = readSystem(options, source, io);
  const { backend } = await backendFor(kafka, io);
  const store = new Store(io.cwd);
  const request = {
    source,
    overrides,
    notes,
    variant: fromHere(variant),
    faults,
    budgetMs: givenBudgetMs ?? (kafka && searchBudgetMs(kafka)),
    hasRealPaths: kafka !== null,
    also: options.also ?? [],
    only: options.only,
    atMost: options.atMost,
    failOn: options.failOn ?? [],
    allowKnownBugs: options.allowKnownBugs,
    down: readCount("--down", options.down, 0) ?? undefined,
    property: fromHere(property?.[0]),
    sampler: sampleVariant,
    threads: io.searchThreads,
    extensions: io.extensions,
    store,
  };
  const explorations = new Explorations(request, ambiguity);
  const exploration = explorations.first;
  const paths = kafka && exploration.realPaths(backend, kafka.real);
  await runWithProgress(explorations, io);
  const answers = explorations.answers();
  const worst = answers[0] as AnyAnswer;
  const real =
    paths &&
    (exploration.isInterrupted
      ? paths.answer()
      : await takeRealPaths(paths, () => exploration.isOutOfTime, io));
  const decision = decideSearch(real === null ? answers : [...answers, real]);
  const { verdict } = decision;
  if (real !== null && verdict !== worst.verdict) say(worseOnRealKafka(real, answers, colors));
  else {
    const next =
      verdict === "held" && real === null ? nextCommands(scenario, options, answers) : [];
    say(screenOf(answers, colors, options.verbose === true, next));
    if (real !== null) say(["", ...realLines(real, colors)]);
  }
  const [ofModel, ofKafka] = [mainFileOf(worst), real?.finding?.file];
  store.offer(verdict === worst.verdict ? (ofModel ?? ofKafka) : ofKafka);
  warnAboutStore(store, io);
  const shared = { file: source?.file ?? variant ?? "", wallMs: io.now() - from };
  reportSearches(casesOf(answers, real, shared), options, io);
  if (options.json === true)
    io.out(jsonLine({ tool: TOOL, ...decision, answers, ...(real && { real }) }));
  return decision.exitCode;
}

/** The exploration loads a variant's file itself, within its budget. */
function readSystem(options: RequestOptions, source: ScenarioSource | null, io: Io): RequestFlags {
  const { variant, ...others } = options;
  const own = isVariantPath(variant) && options.real === undefined ? others : options;
  const sources = source === null ? [] : [source];
  const flags = readRequest(own, io, sources);
  return flags.kafka === null ? flags : forScenarios(flags, sources, own, io);
}

function readFaults(text: string | undefined): number | null {
  const faults = readCount("--faults", text, 0);
  if (faults !== null && faults > MOST_FAULTS)
    throw new UsageError(`--faults ${faults}: expected at most ${MOST_FAULTS}`);
  return faults;
}

function mainFileOf(answer: AnyAnswer): string | null {
  const sampled = answer.sample?.found;
  if (answer.subject === "partition" && sampled?.decides && !violationOf(answer))
    return sampled.file;
  const main =
    answer.subject === "quorum" ? mainQuorumCounterexample(answer) : mainCounterexample(answer);
  return (main ?? sampled ?? answer.outages?.counterexamples[0])?.file ?? null;
}

/** The searches run side by side, so they share the time evenly. */
function casesOf(
  answers: readonly AnyAnswer[],
  real: RealAnswer | null,
  { file, wallMs }: Pick<SearchCase, "file" | "wallMs">,
): SearchCase[] {
  const cases = answers.map((answer) => {
    const failure = answer.verdict === "violated" ? mainFileOf(answer) : null;
    const [name, headline] =
      answer.subject === "quorum"
        ? [quorumQuestionSentence(answer), quorumHeadline(answer)]
        : [questionSentence(answer), headlineOf(answer)];
    return {
      name,
      headline,
      verdict: answer.verdict,
      untested: answer.untested,
      command: failure === null ? "" : replayCommand(failure),
    };
  });
  if (real !== null)
    cases.push({
      name: "the paths on real Kafka",
      headline: realHeadline(real),
      verdict: real.verdict,
      untested: real.untested,
      command: "",
    });
  return cases.map((one) => ({ ...one, file, wallMs: wallMs / cases.length }));
}

async function runWithProgress(explorations: Explorations, io: Io): Promise<void> {
  const line = new ProgressLine(io);
  const release = io.onInterrupt(() => explorations.interrupt());
  try {
    for (const progress of explorations.run()) {
      line.show((elapsedMs) => progressText(progress, elapsedMs));
      // This lets signals through.
      await new Promise<void>((resume) => setImmediate(resume));
    }
  } finally {
    release();
    line.clear();
  }
}

function progressText({ faults, states, done }: ExplorationProgress, elapsedMs: number): string {
  return `${progressBar(done)} ${plural(faults, "fault")}: ${compact(states)} states, ${wall(elapsedMs)}`;
}

function worseOnRealKafka(
  real: RealAnswer,
  answers: readonly AnyAnswer[],
  colors: Paint,
): string[] {
  const headlines = answers.flatMap((answer) =>
    answer.subject === "quorum" ? [] : `by itself, ${headlineOf(answer)}`,
  );
  const warnings = new Set(answers.flatMap((answer) => answer.warnings));
  return realLines(real, colors, headlines, [...warnings]);
}
