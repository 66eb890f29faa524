/** `trial replay FILE --confirm`: carries a failure of the model over to real Kafka. */

import { realpathSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import type { FailureFile } from "../../../src/analysis/replay/failure-file.ts";
import { type AttemptOptions, attemptInput } from "../../../src/analysis/shrink/attempt.ts";
import type { Case } from "../../../src/analysis/shrink/case.ts";
import { scenarioText } from "../../../src/analysis/shrink/regression.ts";
import { codeOfScenarios } from "../../../src/campaign/code/scenario-code.ts";
import { relativePath } from "../../../src/campaign/files/paths.ts";
import { readFailureFile } from "../../../src/campaign/files/read-failure.ts";
import { Store } from "../../../src/campaign/files/store.ts";
import { findScenario } from "../../../src/campaign/library.ts";
import { TOOL } from "../../../src/campaign/version.ts";
import { ExitCode } from "../../../src/cli/exit-code.ts";
import type { Io } from "../../../src/cli/io.ts";
import { jsonLine } from "../../../src/cli/json.ts";
import { readCount } from "../../../src/cli/options.ts";
import type { Output } from "../../../src/cli/output.ts";
import { progressLog } from "../../../src/cli/progress-line.ts";
import { trialOfRequest } from "../../../src/cli/request/named-trial.ts";
import { clusterOptionsOf } from "../../../src/cli/request/real-option.ts";
import { readRequest } from "../../../src/cli/request/request-options.ts";
import { gateOf } from "../../../src/cli/stored-code.ts";
import { CannotRunKafka } from "../../../src/cluster/errors.ts";
import { publicFieldsOf } from "../../../src/trial/failure/trial-finding.ts";
import type { OwnParts } from "../../../src/trial/own-parts.ts";
import type { TrialResult } from "../../../src/trial/result.ts";
import { runTrial } from "../../../src/trial/trial.ts";
import { runCommand } from "../../../src/ui/report/terminal/commands.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import { watchCircumstances } from "../confirm/circumstances.ts";
import { MATCHES, type Match, matchOf } from "../confirm/match.ts";
import { makePortable, type Portable } from "../confirm/portable.ts";
import { Subscriptions } from "../confirm/subscriptions.ts";
import {
  type Attempt,
  confirmationJson,
  confirmationLines,
  untestedJson,
  untestedLines,
} from "../screens/confirmation-screen.ts";
import { failureToConfirm, type ModelClaim, type ModelFailure } from "./model-failure.ts";

const ATTEMPTS = 10;
const MAX_EVENTS = 50_000_000;

interface TestedAttempt extends Attempt {
  /** The claim that `match` is about. */
  readonly tested: ModelClaim;
}

/** A trial of one of the scenarios that were written next to the failure file. */
interface Rerun {
  readonly scenario: string;
  readonly seed: string;
  readonly file: FailureFile;
  readonly own: OwnParts | undefined;
}

export async function confirmFailure(
  path: string,
  options: { readonly attempts?: string; readonly json?: boolean },
  { io, say, colors }: Output,
  run = runOnRealKafka,
): Promise<ExitCode> {
  const limit = readCount("--attempts", options.attempts, 1) ?? ATTEMPTS;
  const gate = gateOf(io);
  // A file with a variant, or from real Kafka, is rejected below.
  const file = readFailureFile(path, io.cwd, gate, { ignores: ["variant", "real"] });
  const failure = failureToConfirm(file, path, io);
  if (!("claims" in failure)) {
    say(untestedLines(failure, colors));
    if (options.json === true) io.out(jsonLine({ ...untestedJson(failure), tool: TOOL }));
    return ExitCode.UNKNOWN;
  }
  const log = progressLog(io);
  log("Expressing the faults in roles and triggers");
  const portable = portableFormOf(file, failure, io);
  const forms = [
    writeScenario(portable.rewritten, "with-roles.yaml", path, io),
    writeScenario(portable.literal, "as-recorded.yaml", path, io),
  ];
  const attempts: TestedAttempt[] = [];
  for (let i = 0; i < limit && !isFinal(attempts.at(-1)?.match, failure); i++) {
    // The two forms take turns, because a role can also select the wrong node.
    const [form, seed] = [forms[i % 2] as string, String(1 + Math.floor(i / 2))];
    const use = { real: String(file.scenario.kafka), overrides: [{ key: "fit", value: "real" }] };
    gate.require(path, codeOfScenarios(form, io.cwd, use, gate.extensions), "no trial was run");
    log(`Running ${form} on real Kafka, seed ${seed}`);
    const reads = failure.own && new Subscriptions(failure.own);
    const result = await run({ scenario: form, seed, file, own: reads?.own }, io);
    attempts.push(attempt(commandOf(form, seed, file), result, failure, reads));
    // No other trial would have that observation either.
    if (reads?.missing !== undefined) break;
    // Lets Ctrl-C through.
    await new Promise<void>((resume) => setImmediate(resume));
  }
  const best = bestOf(attempts);
  const { shown, finding } = best.tested;
  const claims = best.match.kind === "confirmed" ? [best.tested] : failure.claims;
  const confirmation = {
    claim: claims.map((one) => one.claim.text).join(" or "),
    note: failure.note,
    finding: finding ?? publicFieldsOf(shown),
    isOfCheck: finding !== undefined,
    seeds: portable.seeds,
    attempts,
    best,
  };
  say(confirmationLines(confirmation, colors));
  if (options.json === true) io.out(jsonLine({ ...confirmationJson(confirmation), tool: TOOL }));
  if (attempts.some(({ violated }) => violated.length > 0)) return ExitCode.VIOLATED;
  return best.match.kind === "confirmed" ? ExitCode.HELD : ExitCode.UNKNOWN;
}

function portableFormOf(file: FailureFile, failure: ModelFailure, io: Io): Portable {
  const { main: finding, target, own, claims } = failure;
  const { scenario, drawn, seed, plan, startDate = 0 } = file;
  const options: AttemptOptions = {
    target,
    variant: null,
    backend: { startDate, extensions: io.extensions, ...(own && { own }) },
    maxEvents: MAX_EVENTS,
    lastPhase: "final reads",
  };
  const topic = finding.topic ?? scenario.topics[0]?.name;
  const partitions = topic === undefined ? [] : [`${topic}-${finding.partition ?? 0}`];
  let circumstances: ReturnType<typeof watchCircumstances> = new Map();
  const { outcome, events } = attemptInput(
    { scenario: { scenario, drawn }, seed, plan },
    options,
    (trial) => {
      circumstances = watchCircumstances(trial, partitions);
    },
  );
  if (outcome === null)
    throw new UsageError(`--confirm: the finding of ${finding.check} cannot be isolated`);
  const { sought } = outcome;
  const ofRewrites = { ...options, sought, maxEvents: 100_000 + 3 * events };
  const mayLengthen = claims.every(({ claim }) => claim.isGeneral);
  return makePortable(outcome, circumstances, ofRewrites, mayLengthen);
}

/** Writes a scenario next to the failure file, and returns its path. Throws UsageError. */
function writeScenario({ scenario }: Case, name: string, failure: string, { cwd }: Io): string {
  const path = join(dirname(realpathSync(resolve(cwd, failure))), name);
  const { expect: _, ...withoutExpectations } = scenario;
  const text = scenarioText(withoutExpectations as Case["scenario"]);
  const written = new Store(cwd).writeScenario(path, () => text);
  if (written !== null) return relativePath(realpathSync(cwd), written);
  throw new UsageError(`${failure}: its scenario cannot be written to ${path}`);
}

function attempt(
  command: string,
  result: TrialResult,
  { claims }: ModelFailure,
  reads: Subscriptions | undefined,
): TestedAttempt {
  const unreliable = reads?.missing && reads.own.checks?.[0]?.name;
  const checks = new Set(result.violations.map(({ check }) => check));
  const violated = [...checks].filter((check) => check !== unreliable);
  const matches = claims.map((tested) => ({
    tested,
    match: matchOf(tested.claim, tested.finding, result, reads),
  }));
  return { command, violated, ...bestOf(matches) };
}

/** True if further trials cannot tell more. */
function isFinal(match: Match | undefined, { isUndecidable }: ModelFailure): boolean {
  return match !== undefined && (match.kind === "confirmed" || (isUndecidable && isShown(match)));
}

function isShown(match: Match): boolean {
  return "observed" in match && match.observed !== undefined;
}

/** Returns the first of those that came closest. */
function bestOf<Matched extends { readonly match: Match }>(all: readonly Matched[]): Matched {
  const rank = ({ match }: Matched): number =>
    2 * MATCHES.indexOf(match.kind) + (isShown(match) ? 0 : 1);
  return all.reduce((a, b) => (rank(b) < rank(a) ? b : a));
}

function commandOf(scenario: string, seed: string, file: FailureFile): string {
  const flags = { ...clusterOptionsOf(file.scenario), real: "" };
  const overrides = Object.entries(flags).map(([key, value]) => ({ key, value }));
  return runCommand({ scenario, seed, variant: null, overrides, failOn: file.failOn ?? [] });
}

async function runOnRealKafka({ scenario, seed, file, own }: Rerun, io: Io): Promise<TrialResult> {
  const flags = readRequest({ ...clusterOptionsOf(file.scenario), real: true }, io);
  const source = findScenario(scenario, io.cwd, io.extensions);
  const { trial } = await trialOfRequest({ ...flags, source }, seed, io);
  try {
    return runTrial({ ...trial, ...(own && { own }) });
  } catch (error) {
    if (!(error instanceof CannotRunKafka)) throw error;
    throw new UsageError(`--confirm: ${error.message}`);
  }
}
