/** Runs a single trial for `run` and `replay`, with its log or progress, and prints its result. */

import { checkRepetition } from "../../analysis/replay/repetition.ts";
import type { Difference } from "../../analysis/replay/verify.ts";
import { verifyWith } from "../../analysis/replay/verify.ts";
import type { Summary } from "../../analysis/summary/summary.ts";
import { TOOL } from "../../campaign/version.ts";
import type { NemesisDraw } from "../../faults/nemesis.ts";
import type { TrialResult } from "../../trial/result.ts";
import type { Trial, TrialOptions } from "../../trial/trial.ts";
import { runTrial } from "../../trial/trial.ts";
import { variantName } from "../../trial/variant/names.ts";
import { attachFullLog } from "../../ui/report/log/full-log.ts";
import { ShortLog } from "../../ui/report/log/short-log.ts";
import type { Commands } from "../../ui/report/terminal/commands.ts";
import { field } from "../../ui/report/terminal/fields.ts";
import { pictureOf } from "../../ui/report/terminal/replica-table.ts";
import { type RunScreen, runLines } from "../../ui/report/terminal/run-screen.ts";
import { setupLines } from "../../ui/report/terminal/setup-lines.ts";
import { type Paint, plural } from "../../ui/report/terminal/text.ts";
import type { Output } from "../output.ts";
import { fixable } from "../request/real-option.ts";
import { TrialProgress } from "./trial-progress.ts";

export interface Executed {
  readonly result: TrialResult;
  /** Wall time of one run. */
  readonly wallMs: number;
  /** Undefined if the trial was not verified, and null if both runs were identical. */
  readonly difference: Difference | null | undefined;
  readonly nemesis: NemesisDraw | null;
  /** Replaces the result's own summary. */
  readonly summary?: Summary | undefined;
}

/** Log lines are written in chunks, because one write per line would cost more than the trial. */
const LOG_CHUNK = 500;

export function execute(
  options: TrialOptions,
  { log, verify }: { readonly log: "short" | "full" | null; readonly verify: boolean },
  { io, say }: Output,
): Executed {
  const progress = new TrialProgress(io);
  const buffered: string[] = [];
  const write = (line: string) => {
    if (buffered.push(line) >= LOG_CHUNK) say(buffered.splice(0));
  };
  let started = null as Trial | null;
  const onWorld = (trial: Trial) => {
    started = trial;
    options.onWorld?.(trial);
    if (log === null) progress.attach(trial);
    else if (log === "short") new ShortLog(trial, write);
    else attachFullLog(trial, write);
  };
  const from = io.now();
  try {
    const { result, difference } = fixable(() =>
      verify
        ? verifyWith(runTrial, { ...options, onWorld })
        : { result: runTrial({ ...options, onWorld }), difference: undefined },
    );
    const wallMs = (io.now() - from) / (verify ? 2 : 1);
    if (!verify) checkRepetition(result, options);
    return { result, wallMs, difference, nemesis: started?.nemesis ?? null };
  } catch (error) {
    // The seed may have been random, and it is needed to report the error.
    const { scenario: resolved, seed } = options;
    const variant = variantName(options.variant);
    const real = started?.cluster.real ?? null;
    const lines = setupLines({ resolved, seed, variant, real }, false);
    // Only a cluster that was built says which Kafka it runs.
    buffered.push(...(started ? lines : lines.slice(0, 1)));
    throw error;
  } finally {
    progress.clear();
    say(log === null ? buffered : [...buffered, ""]);
  }
}

export function printResult(
  { result, wallMs, difference, nemesis, summary }: Executed,
  options: TrialOptions,
  commands: Commands,
  { say, colors, verbose }: Output,
  { above = [], below = [] }: Pick<RunScreen, "above" | "below"> = {},
): void {
  const details = verbose
    ? { tool: TOOL, wallMs, nemesis, replicas: replicasAtViolation(result, options) }
    : null;
  const verified = field(
    "Verified",
    `two runs of ${plural(result.events, "event")} were identical`,
  );
  const screen = {
    result,
    resolved: options.scenario,
    details,
    summary,
    commands,
    above: difference == null ? above : [...above, ...differenceLines(difference, colors), ""],
    below: difference === null ? [verified, ...below] : below,
  };
  say(runLines(screen, colors));
}

/** Runs the trial once more, which would take too long on real Kafka. */
function replicasAtViolation(
  { violations: [first], real }: TrialResult,
  options: TrialOptions,
): string[] {
  if (first === undefined || real !== undefined) return [];
  return pictureOf(first, (onWorld) => {
    runTrial({ ...options, onWorld: (trial) => onWorld(trial.world) });
  });
}

export function differenceLines({ event, first, second }: Difference, colors: Paint): string[] {
  return [
    `${colors.red(colors.bold("NOT DETERMINISTIC"))}  two runs differ from event ${event}`,
    field("First run", first),
    field("Second run", second),
  ];
}
