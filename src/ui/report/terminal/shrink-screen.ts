/** Formats the output of `trial shrink`: progress, the result screen and JSON. */

import { stringify } from "yaml";
import { formatDifferences } from "../../../analysis/shrink/differences.ts";
import { writtenScenario } from "../../../analysis/shrink/regression.ts";
import type { ShrinkProgress, ShrinkResult } from "../../../analysis/shrink/shrink.ts";
import { joined } from "../../../analysis/summary/format-outcome.ts";
import { inBriefForm } from "../../../analysis/summary/row.ts";
import type { Summary, SummaryRow } from "../../../analysis/summary/summary.ts";
import { shellWord } from "../../../campaign/shell-word.ts";
import type { Fault } from "../../../faults/plan.ts";
import { formatFault } from "../../../faults/schema.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import { formatTime } from "../../../sim/index.ts";
import { groupBy } from "../../../util/group-by.ts";
import { TRIAL_COMMAND } from "../../../util/trial-command.ts";
import { type Commands, commandLines } from "./commands.ts";
import { formatChanges } from "./shrink-changes.ts";
import { rowLines } from "./summary-lines.ts";
import { grouped, type Paint, plural, screenWidth, wrap } from "./text.ts";

/** A search that ran out of time may have left more faults or actions than a screen should list. */
const ENTRIES_LISTED = 6;

/** The files and commands for a shrunk trial. */
export interface Shrunk {
  /** As on the command line. */
  readonly argument: string;
  /** Path of the shrunk trial's failure file, or null if it could not be written. */
  readonly file: string | null;
  /** Path of the shrunk scenario file, or null if it could not be written. */
  readonly scenarioFile: string | null;
  /** Contents of the scenario file. */
  readonly text: string;
  /** The command that reproduces the failure from the scenario file. */
  readonly command: string;
  /** True if the failure is in a property's own code, which that command does not run. */
  readonly isOfProperty: boolean;
  /** The shrunk trial's own summary, with a short story. */
  readonly summary: Summary;
  /** The story in full detail. */
  readonly story: readonly string[];
}

/** `41 -> 6 faults, 63 attempts`. */
export function formatProgress({ faultsBefore, faultsNow, attempts }: ShrinkProgress): string {
  return `${faultsBefore} -> ${plural(faultsNow, "fault")}, ${plural(attempts, "attempt")}`;
}

export interface ShrinkScreen extends Shrunk {
  readonly result: ShrinkResult;
  readonly original: Scenario;
}

export function shrinkLines(screen: ShrinkScreen, verbose: boolean, colors: Paint): string[] {
  const { result, original, summary, scenarioFile } = screen;
  const label = "SHRUNK";
  const headline = joined([summary.headline.replace(/\.$/, ""), formatReduction(result, original)]);
  const { harm, failOn } = result.target;
  // The headline is enough for outages that merely accompany a worse failure.
  const mayBeOfOutage =
    summary.status === "passed" || harm === "outage" || failOn !== undefined || screen.isOfProperty;
  const isShown = ({ isContext, role }: SummaryRow): boolean => {
    if (verbose) return role !== "story";
    return !isContext && (role !== "outage" || mayBeOfOutage);
  };
  const { tried, failed } = result.otherSeeds;
  const changes = formatChanges(original, result.scenario, result.differences);
  const rows = [
    ...summary.rows.filter(isShown).map((row) => (verbose ? row : inBriefForm(row))),
    ...(verbose ? detailRows(result) : [{ label: "Changed", lines: changes ? [changes] : [] }]),
    {
      label: "Other seeds",
      lines:
        tried === 0
          ? []
          : [`${failed} of ${tried} fail too, with the same faults and other latencies`],
    },
    { label: "Caveat", lines: caveatsOf(screen) },
  ];
  const lines = [
    `${colors.bold(colors.red(label))}  ${wrap(headline, screenWidth(), label.length + 2)}`,
    "",
    ...inputLines(result, verbose ? Infinity : ENTRIES_LISTED),
    ...rowLines(rows),
    ...(verbose ? ["", colors.bold("STORY"), ...screen.story] : []),
    "",
  ];
  // Print the scenario, so that a full disk does not lose the result.
  if (scenarioFile === null)
    return [...lines, colors.bold("SCENARIO  (could not be saved)"), screen.text];
  return [...lines, ...commandLines(commandsOf(screen, verbose))];
}

/** For example `from 19 faults to 3, and from 197 operations to 1`. */
function formatReduction(result: ShrinkResult, original: Scenario): string {
  const { faultsBefore, faultsAfter, opsBefore, opsAfter } = result;
  const operation = original.zookeeperClients === undefined ? "operation" : "request";
  const reductions = [
    [faultsBefore, faultsAfter, "fault"],
    [opsBefore, opsAfter, operation],
  ] as const;
  return reductions
    .filter(([before, after]) => before !== after)
    .map(([before, after, noun]) => `from ${plural(before, noun)} to ${grouped(after)}`)
    .join(", and ");
}

/** The faults and the operator's actions that are left, as the scenario file has them. */
function inputLines(
  { necessary, plan, complete, scenario }: ShrinkResult,
  limit: number,
): string[] {
  const actions = writtenScenario(scenario)["admin"] as readonly unknown[];
  const lists = {
    faults: (complete ? necessary : plan.faults).map(formatFault),
    admin: actions.map((action) =>
      stringify(action, { collectionStyle: "flow", lineWidth: 0 }).trim(),
    ),
  };
  const lines = Object.entries(lists).flatMap(([name, entries]) => {
    const more = entries.length - limit;
    return [
      ...(entries.length === 0 ? [] : [`  ${name}:`]),
      ...entries.slice(0, limit).map((entry) => `    - ${entry}`),
      ...(more > 0 ? [`    # and ${grouped(more)} more`] : []),
    ];
  });
  return lines.length === 0 ? [] : [...lines, ""];
}

function detailRows(result: ShrinkResult): SummaryRow[] {
  const { target, finding, irrelevant, attempts, events, differences } = result;
  const waived = target.clause === null ? "" : ` (waived, ${target.clause})`;
  return [
    {
      label: "Kept",
      lines: [`${target.check}${waived} at ${formatTime(finding.at)}: ${finding.observed}`],
    },
    { label: "Irrelevant", lines: irrelevant.length === 0 ? [] : [formatKinds(irrelevant)] },
    { label: "Changed", lines: formatDifferences(differences) },
    { label: "Attempts", lines: [`${grouped(attempts)}, with ${plural(events, "event")}`] },
  ];
}

/** `3 kill, 12 partition`. */
function formatKinds(faults: readonly Fault[]): string {
  return [...groupBy(faults, ({ kind }) => kind)]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([kind, { length }]) => `${length} ${kind}`)
    .join(", ");
}

function caveatsOf({ result, isOfProperty }: ShrinkScreen): string[] {
  const { complete, fewestFaults, scenario } = result;
  return [
    complete ? [] : "the budget ran out, so a smaller trial may exist",
    fewestFaults === undefined
      ? []
      : `in a rare timing, it also fails with ${plural(fewestFaults, "fault")}`,
    (scenario.steps ?? scenario.quorumSteps) === undefined
      ? []
      : "the scenario's steps do not shrink",
    isOfProperty ? "the scenario file runs without the property" : [],
  ].flat();
}

function commandsOf({ file, command, isOfProperty }: Shrunk, verbose: boolean): Commands {
  return [
    ...(file === null ? [] : [["Replay", `${TRIAL_COMMAND} replay ${shellWord(file)}`] as const]),
    [isOfProperty ? "Trial only" : "Keep", command],
    ...(verbose ? [["Log", `${command} --log short`] as const] : []),
  ];
}

export function shrinkJson(
  result: ShrinkResult,
  shrunk: Shrunk,
): { readonly [key: string]: unknown } {
  const { target } = result;
  return {
    check: target.check,
    clause: target.clause,
    faultsBefore: result.faultsBefore,
    faultsAfter: result.faultsAfter,
    opsBefore: result.opsBefore,
    opsAfter: result.opsAfter,
    necessary: result.necessary.map(formatFault),
    irrelevant: result.irrelevant.map(formatFault),
    differences: result.differences,
    file: shrunk.file,
    scenarioFile: shrunk.scenarioFile,
    command: shrunk.command,
    seed: result.seed,
    variant: result.variant,
    finding: result.finding,
    attempts: result.attempts,
    events: result.events,
    complete: result.complete,
    fewestFaults: result.fewestFaults,
    harm: target.harm,
    otherSeeds: result.otherSeeds,
    story: shrunk.story,
  };
}
