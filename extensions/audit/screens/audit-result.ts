/** One row of an audit's table: its figures, and the commands that reproduce them. */
import { MEASURE_NAMES, type Measure, type Measures } from "../../../src/advice/measures.ts";
import type { Status } from "../../../src/trial/status.ts";
import { runCommand } from "../../../src/ui/report/terminal/commands.ts";
import type { Question } from "../decision.ts";
import { type Impact, otherSources, type Run } from "../impact.ts";
import { formatAmount, LABELS } from "./audit-amounts.ts";

export interface Result {
  readonly status: Status;
  /** Counts of records, and durations in microseconds. Each is the worst of any target and seed. */
  readonly measures: Measures;
  /** The outages that did not end by themselves. */
  readonly untilRepair: readonly Measure[];
  /** The formatted value for each column. */
  readonly cells: readonly string[];
  /** Reproduces the worst trial, which has every figure that `otherCommands` does not list. */
  readonly command: string;
  /** Reproduce the figures that come from another target, role or seed. */
  readonly otherCommands: readonly {
    readonly measures: readonly Measure[];
    /** Those measures in words. */
    readonly label: string;
    readonly command: string;
  }[];
}

/** Returns the file that has a run's scenario. */
export type FileOf = (run: Run) => string;

export type Conditions = Pick<Question, "failOn" | "allowKnownBugs">;

export function resultFor(
  impact: Impact,
  columns: readonly Measure[],
  fileOf: FileOf,
  { failOn, allowKnownBugs }: Conditions = { failOn: [] },
): Result {
  const commandOf = (run: Run): string => {
    const { seed, fingerprint } = run.trial;
    const command = runCommand({
      scenario: fileOf(run),
      seed,
      variant: null,
      overrides: [],
      failOn,
      fingerprint,
    });
    return allowKnownBugs ? `${command} --allow-known-bugs` : command;
  };
  return {
    status: impact.status,
    measures: Object.fromEntries(MEASURE_NAMES.map((name) => [name, impact[name]])) as Measures,
    untilRepair: impact.untilRepair,
    cells: columns.map((name) => formatAmount(name, impact)),
    command: commandOf(impact.worst),
    otherCommands: [...otherSources(impact)].map(([run, measures]) => ({
      measures,
      label: measures.map((name) => LABELS[name]).join(", "),
      command: commandOf(run),
    })),
  };
}
