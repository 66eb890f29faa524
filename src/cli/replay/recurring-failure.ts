/** Finds the trial to shrink or explain, if today's model may not repeat the failure in a file. */

import { NO_LONGER_OCCURS } from "../../analysis/replay/earlier-model.ts";
import { Exposure } from "../../analysis/replay/exposure.ts";
import type { OpenedFailure } from "../../campaign/files/read-failure.ts";
import { runTrial } from "../../trial/trial.ts";
import { ExitCode } from "../exit-code.ts";
import type { Io } from "../io.ts";
import { jsonLine } from "../json.ts";
import { trialOfFile } from "../request/named-trial.ts";
import type { TwinOptions } from "../twin-session.ts";
import { replayRequestOf } from "./replay-request.ts";
import { describeVariations, readVariationLimits, runVariations } from "./replay-variations.ts";
import { failsAgain } from "./replay-verdict.ts";

/** The failure file to go on with, or why there is none. */
type Recurrence = { readonly path: string } | { readonly why: string };

/** Tries the variations of a failure that an earlier model recorded, unless its own trial still fails. */
export async function findRecurrence(
  file: OpenedFailure | null,
  path: string,
  options: TwinOptions,
  io: Io,
): Promise<Recurrence> {
  if (file?.isOfEarlierModel !== true) return { path };
  const request = replayRequestOf(file, path, {}, io);
  if (!request.hasFailed || file.verdict === "unknown") return { path };
  const trial = await trialOfFile(file, io);
  const replay = { ...request, trial, result: runTrial(trial), exposure: new Exposure() };
  if (failsAgain(replay)) return { path };
  const variations = await runVariations(replay, null, readVariationLimits(options), io);
  if (variations?.failed == null) {
    const tried = variations === null ? "" : ` It ${describeVariations(variations)}.`;
    return { why: `${NO_LONGER_OCCURS.reason}.${tried} ${NO_LONGER_OCCURS.remedy}` };
  }
  const { file: varied } = variations.failed;
  if (varied === null) return { why: "it fails only in a variation, which could not be stored" };
  io.err(`${path} fails only with another timing, so this goes on with ${varied}\n`);
  return { path: varied };
}

/** Ends a command that has no failure to work on. */
export function printNoAnswer(
  message: string,
  { json }: { readonly json?: boolean },
  io: Io,
): ExitCode {
  io.err(`${message}\n`);
  if (json === true) io.out(jsonLine({ error: { message } }));
  return ExitCode.UNKNOWN;
}
