/** Turns a failure file back into the options of its trial. */
import {
  notesOfRequirements,
  notesOfWarnings,
} from "../../scenario/settings/setting-requirements.ts";
import { recordedStartDate } from "../../trial/assemble/recorded-date.ts";
import { RECORDED } from "../../trial/judge/warnings.ts";
import type { TrialOptions } from "../../trial/trial.ts";
import type { FailureFile } from "./failure-file.ts";

/** The caller adds real Kafka and external clients, if the file has them. */
export function recordedOptions(file: FailureFile): TrialOptions {
  const { scenario, drawn, seed, variant, plan, isShipped, untested = [], warnings = [] } = file;
  const notes = [...notesOfRequirements(untested), ...notesOfWarnings(warnings, RECORDED)];
  if (file.compression) notes.push({ name: file.compression, key: null, compresses: true });
  return {
    scenario: { scenario, drawn, notes, ...(isShipped && { isShipped }) },
    seed,
    variant,
    plan,
    startDate: recordedStartDate(file),
  };
}
