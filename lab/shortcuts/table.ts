/** Our shortcuts. To add one, write one value and list it here. */
import { CUT_PLAN } from "./cut-plan.ts";
import { EXISTING_DATA } from "./existing-data.ts";
import { LIGHTER_TRIALS } from "./lighter-trials.ts";
import { MISSING_RATES } from "./missing-rates.ts";
import { SETTINGS_FILES } from "./settings-files.ts";
import type { Shortcut } from "./shortcut.ts";
import { THROUGHPUT } from "./throughput.ts";

export const SHORTCUTS: readonly Shortcut[] = [
  THROUGHPUT,
  EXISTING_DATA,
  SETTINGS_FILES,
  CUT_PLAN,
  LIGHTER_TRIALS,
  MISSING_RATES,
];
