/** `trial replay FILE --confirm`: carries a failure of the model over to real Kafka. */

import { realpathSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { relativePath } from "../../campaign/files/paths.ts";
import { loadProperty } from "../../campaign/files/property-file.ts";
import { Store } from "../../campaign/files/store.ts";
import { TOOL } from "../../campaign/version.ts";
import { CannotRunKafka } from "../../cluster/errors.ts";
import { EXTENSIONS } from "../../extensions/index.ts";
import { watchCircumstances } from "../../extensions/real-kafka/confirm/circumstances.ts";
import { type Claim, claimOf } from "../../extensions/real-kafka/confirm/claim.ts";
import { type Failure, MATCHES, matchOf } from "../../extensions/real-kafka/confirm/match.ts";
import { makePortable, type Portable } from "../../extensions/real-kafka/confirm/portable.ts";
import { findScenario, readFailureFile } from "../../extensions/scenarios.ts";
import { recordedTrial } from "../../extensions/serve/server/recorded-trial.ts";
import { runTrial } from "../../extensions/trials.ts";
import { failsRun, publicFieldsOf, type TrialFinding } from "../../trial/failure/trial-finding.ts";
import type { OwnParts } from "../../trial/own-parts.ts";
import type { FailureFile } from "../../trial/replay/failure-file.ts";
import { type AttemptOptions, attemptInput } from "../../trial/shrink/attempt.ts";
import type { Case } from "../../trial/shrink/case.ts";
import { scenarioText } from "../../trial/shrink/regression.ts";
import { type ShrinkTarget, targetOf } from "../../trial/shrink/target.ts";
import { describeVariant } from "../../trial/variant/names.ts";
import { runCommand } from "../../ui/report/terminal/commands.ts";
import {
  type Attempt,
  confirmationJson,
  confirmationLines,
} from "../../ui/report/terminal/confirmation-screen.ts";
import { UsageError } from "../../util/usage-error.ts";
import { ExitCode } from "../exit-code.ts";
import type { Io } from "../io.ts";
import { jsonLine } from "../json.ts";
import { readCount } from "../options.ts";
import type { Output } from "../output.ts";
import { readFailure } from "../request/named-failure.ts";
import { trialOfRequest } from "../request/named-trial.ts";
import { clusterOptionsOf } from "../request/real-option.ts";
import { readRequest } from "../request/request-options.ts";

const ATTEMPTS = 10;
const MAX_EVENTS = 50_000_000;

export async function confirmFailure(
  path: string,
  options: { readonly attempts?: string; readonly json?: boolean },
  { io, say, colors }: Output,
): Promise<ExitCode> {
  const limit = readCount("--attempts", options.attempts, 1) ?? ATTEMPTS;
  const file = readFailureFile(path, io.cwd, io.err);
  const failure = failureToConfirm(file, path, io);
  io.err("Expressing the faults in roles and triggers\n");
  const portable = portableFormOf(file, failure);
  const forms = [
    writeScenario(portable.rewritten, "with-roles.yaml", path, io),
    writeScenario(portable.literal, "as-recorded.yaml", path, io),
  ];
  const attempts: Attempt[] = [];
  for (let i = 0; i < limit && attempts.at(-1)?.match.kind !== "confirmed"; i++) {
    // The two forms take turns, because a role can also select the wrong node.
    const [form, seed] = [forms[i % 2] as string, String(1 + Math.floor(i / 2))];
    io.err(`Running ${form} on real Kafka, seed ${seed}\n`);
    attempts.push(await attempt(form, seed, file, failure, io));
    // Lets Ctrl-C through.
    await new Promise<void>((resume) => setImmediate(resume));
  }
  const { claim, main, finding, note } = failure;
  const rank = ({ match }: Attempt): number => MATCHES.indexOf(match.kind);
  const best = attempts.reduce((a, b) => (rank(b) < rank(a) ? b : a));
  const confirmation = {
    claim: claim.text,
    note,
    finding: finding ?? publicFieldsOf(main),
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

interface ModelFailure {
  /** The finding that the model's screen leads with. */
  readonly main: TrialFinding;
  readonly claim: Claim;
  /** The finding of a check that explains it. */
  readonly finding: Failure | undefined;
  readonly target: ShrinkTarget;
  /** The property's invariant. */
  readonly own: OwnParts | undefined;
  /** Says what the claim has to do with a property. */
  readonly note: string | undefined;
}

/** Replays the file. Throws UsageError. */
function failureToConfirm(file: FailureFile, path: string, io: Io): ModelFailure {
  const obstacles = [
    file.real !== undefined && "already ran on real Kafka",
    file.variant !== null && `has the ${describeVariant(file.variant)}, which real Kafka lacks`,
    file.inputs !== undefined &&
      "has the requests of external clients, which only repeat in the model",
  ];
  const obstacle = obstacles.find((text) => text !== false);
  if (obstacle !== undefined) throw new UsageError(`--confirm: ${path} ${obstacle}`);
  const failure = readFailure(recordedTrial(file), file, path, io);
  const { findings, note } = failure;
  // Without a demand or a property, only the finding of a check is a failure.
  const isDemanded = file.property !== undefined || findings.some(failsRun);
  const main = isDemanded ? failure.main : findings.find(({ reported }) => reported);
  if (main === undefined) {
    const why = note ?? `no check fails when ${path} is replayed in the model`;
    throw new UsageError(`--confirm: ${why}`);
  }
  const code = failure.code && loadProperty(failure.code);
  const { property, expected } = file;
  const finding = main.reported;
  const isOfCheck = finding !== undefined && code === undefined && main.kind !== "expect";
  const target = isOfCheck
    ? { check: finding.check, clause: "clause" in finding ? String(finding.clause) : null }
    : targetOf(main, { expected, ...code });
  const claim = claimOf(main, { property, expected, code });
  return { main, claim, finding, target, own: code?.own, note };
}

function portableFormOf(file: FailureFile, { main: finding, target, own }: ModelFailure): Portable {
  const { scenario, drawn, seed, plan, startDate = 0 } = file;
  const options: AttemptOptions = {
    target,
    variant: null,
    backend: { startDate, extensions: EXTENSIONS, ...(own && { own }) },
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
  return makePortable(outcome, circumstances, {
    ...options,
    sought,
    maxEvents: 100_000 + 3 * events,
  });
}

/** Writes a scenario next to the failure file, and returns its path. Throws UsageError. */
function writeScenario({ scenario }: Case, name: string, failure: string, { cwd }: Io): string {
  const path = join(dirname(realpathSync(resolve(cwd, failure))), name);
  const { expect: _, ...withoutExpectations } = scenario;
  if (new Store(cwd).write(path, scenarioText(withoutExpectations as Case["scenario"]))) {
    return relativePath(realpathSync(cwd), path);
  }
  throw new UsageError(`${failure}: its scenario cannot be written to ${path}`);
}

async function attempt(
  scenario: string,
  seed: string,
  file: FailureFile,
  { claim, finding, own }: ModelFailure,
  io: Io,
): Promise<Attempt> {
  const cluster = clusterOptionsOf(file.scenario);
  const flags = readRequest({ ...cluster, real: true }, io);
  const source = findScenario(scenario, io.cwd);
  const { trial } = await trialOfRequest({ ...flags, source }, seed, io);
  const overrides = Object.entries({ ...cluster, real: "" }).map(([key, value]) => ({
    key,
    value,
  }));
  const command = runCommand({ scenario, seed, variant: null, overrides });
  try {
    const result = runTrial({ ...trial, ...(own && { own }) });
    const violated = [...new Set(result.violations.map(({ check }) => check))];
    return { command, match: matchOf(claim, finding, result), violated };
  } catch (error) {
    if (!(error instanceof CannotRunKafka)) throw error;
    throw new UsageError(`--confirm: ${error.message}`);
  }
}
