/** If a stored failure passes with another fingerprint, its bug may only have moved. This looks for it. */

import { readFileSync } from "node:fs";
import { formatFailureFile } from "../../analysis/replay/failure-file.ts";
import type { RecordTimes } from "../../analysis/replay/record-times.ts";
import { Store } from "../../campaign/files/store.ts";
import { rateOf } from "../../campaign/results/odds.ts";
import type { TwinResult } from "../../campaign/twins/twin-job.ts";
import {
  anchorsOf,
  DEFAULT_VARIATIONS,
  planAsRun,
  stepsOf,
  variationsOf,
} from "../../campaign/twins/variations.ts";
import { realKafkaOf } from "../../cluster/backend.ts";
import type { TrialResult } from "../../trial/result.ts";
import type { TrialOptions } from "../../trial/trial.ts";
import { commandLines, replayCommand } from "../../ui/report/terminal/commands.ts";
import { field } from "../../ui/report/terminal/fields.ts";
import { plural } from "../../util/numbers.ts";
import { orElse } from "../../util/or-else.ts";
import type { Io } from "../io.ts";
import { readCount } from "../options.ts";
import { warnAboutStore } from "../output.ts";
import { gateOf } from "../stored-code.ts";
import {
  readTwinLimits,
  type TwinLimits,
  type TwinOptions,
  withTwinRunner,
} from "../twin-session.ts";
import type { ReplayRequest } from "./replay-request.ts";

export interface VariationOptions extends TwinOptions {
  readonly variations?: string;
}

export interface VariationLimits extends TwinLimits {
  readonly planned: number;
}

export interface Variations {
  readonly planned: number;
  readonly passed: number;
  /** These could not be judged, or none of their faults happened. */
  readonly inconclusive: number;
  /** The first one that fails, which ends the search. `file` is null if it could not be stored. */
  readonly failed: {
    readonly headline: string;
    readonly file: string | null;
    /** True if it only shows the recorded known bug again, with no harm that fails a command. */
    readonly isAllowed: boolean;
  } | null;
  readonly isInterrupted: boolean;
}

/** Throws UsageError. */
export function readVariationLimits(options: VariationOptions): VariationLimits {
  const planned = readCount("--variations", options.variations, 0) ?? DEFAULT_VARIATIONS;
  return { ...readTwinLimits(options), planned };
}

/**
 * Call it for a failure that now passes. Returns null if there is nothing to vary. The variation that fails
 * is stored, unless these are a control.
 */
export async function runVariations(
  replay: ReplayRequest & { readonly trial: TrialOptions; readonly result: TrialResult },
  recorded: RecordTimes | null,
  limits: VariationLimits,
  io: Io,
  { isControl = false } = {},
): Promise<Variations | null> {
  const { file, trial, result, conditions: sought } = replay;
  // Recorded clients cannot react to another timing, and a procedure that waits again has no times to vary.
  const canVary = file.inputs === undefined && trial.plan !== null && limits.planned > 0;
  if (!canVary || result.fingerprint === file.fingerprint) return null;
  const plan = planAsRun(file, result);
  const twins = variationsOf(
    { ...file, plan },
    stepsOf(trial),
    anchorsOf({ ...trial, plan }, recorded),
  );
  const { planned } = limits;
  const tally = { planned, passed: 0, inconclusive: 0 };
  let failure = undefined as TwinResult["failure"];
  const hasFaults = file.plan.faults.some(({ target }) => target !== "none");
  return withTwinRunner(
    { ...limits, kafka: realKafkaOf(result), sought },
    io,
    async (runner, budgetMs) => {
      await runner.within(budgetMs, async () => {
        for (let left = planned; left > 0; left -= runner.concurrency) {
          const batch = Array.from(
            { length: Math.min(left, runner.concurrency) },
            () => twins.next().value,
          );
          for (const varied of await runner.run(batch)) {
            failure = varied.failure;
            if (failure !== undefined) return;
            tally[
              varied.isHarmed === null || (hasFaults && varied.faults === 0)
                ? "inconclusive"
                : "passed"
            ]++;
          }
        }
      });
      const failed =
        failure === undefined
          ? null
          : isControl
            ? { ...failure, file: null }
            : stored(failure, replay, io);
      return { ...tally, failed, isInterrupted: failed === null && runner.isInterrupted };
    },
  );
}

function stored(
  { headline, file: varied, isAllowed }: NonNullable<TwinResult["failure"]>,
  {
    file: { overrides, drawn, failOn, expected, isShipped },
    conditions: { property },
  }: ReplayRequest,
  io: Io,
): Variations["failed"] {
  const { scenario, fingerprint, variant } = varied;
  const text = formatFailureFile({
    ...varied,
    overrides,
    drawn,
    ...(failOn && { failOn }),
    ...(expected && { expected }),
    ...(isShipped && { isShipped }),
  });
  const store = new Store(io.cwd, io.outputs.inputs, gateOf(io));
  const predicate =
    property && varied.property
      ? orElse(() => readFileSync(property.path, "utf8"), null)
      : undefined;
  // The replay may not have run this copy.
  if (property && predicate) gateOf(io).open(property.path, predicate);
  const file = store.writeFailure(`${scenario.name}-varied`, fingerprint, variant, text, predicate);
  warnAboutStore(store, io);
  return { headline, file, isAllowed };
}

export function describeVariations({ planned, passed, inconclusive, failed }: Variations): string {
  const ran = passed + inconclusive;
  if (failed !== null) return `still fails in variation ${ran + 1}: ${failed.headline}`;
  const rate = Math.ceil(rateOf(0, passed).high * 100);
  return [
    `failed in 0 of ${plural(passed, "variation")}`,
    ...(inconclusive === 0 ? [] : [`${inconclusive} more proved nothing`]),
    ...(ran === planned ? [] : [`there was no time for the other ${planned - ran} (see --budget)`]),
    ...(passed === 0
      ? []
      : [`a bug could remain if it needs other faults, or shows in under ${rate}% of timings`]),
  ].join("; ");
}

export function variationLines(variations: Variations | null): string[] {
  if (variations === null) return [];
  const { failed } = variations;
  if (failed !== null)
    return failed.file === null ? [] : commandLines([["Still fails", replayCommand(failed.file)]]);
  return [field("Variations", describeVariations(variations))];
}
