/** What decides whether a trial has reached a limit of the simulation. */
import type { AppliedFault } from "../../../faults/injector.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import type { SettingNote } from "../../../scenario/settings/read-settings.ts";
import type { Outcome } from "../../outcome/outcome.ts";

export interface Course {
  readonly scenario: Scenario;
  readonly notes: readonly SettingNote[];
  readonly isReal: boolean;
  readonly applied: readonly AppliedFault[];
  /** Those of `applied` that the user wrote. */
  readonly written: readonly AppliedFault[];
  outcome(): Outcome;
}
