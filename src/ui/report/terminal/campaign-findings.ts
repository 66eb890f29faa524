/** What a campaign found, summed by cause: its failures and the known bugs. */

import { shapeOf } from "../../../analysis/summary/alike.ts";
import { formatBug, formatPossibleBug } from "../../../analysis/summary/finding-rows.ts";
import { shortened } from "../../../analysis/summary/format-outcome.ts";
import type { SummaryRow } from "../../../analysis/summary/summary.ts";
import type {
  CampaignSummary,
  FailureEntry,
  FailureNeeds,
  Occurrences,
} from "../../../campaign/results/summary.ts";
import { waiversOf } from "../../../checks/waivers/table.ts";
import { distinctBy, groupBy } from "../../../util/group-by.ts";
import type { CampaignOutcome } from "../campaign-outcome.ts";
import { plural } from "./text.ts";

/** How many entries get a full description without `--verbose`. The others are still named. */
const DESCRIBED = { failures: 2, bugs: 2 };

/** The trials that failed in the same way, in any scenario. */
export interface DistinctFailure {
  readonly trials: readonly [FailureEntry, ...FailureEntry[]];
  readonly needs: FailureNeeds | null;
}

/** Violations come first. With `verbose`, each scenario has its own entries. */
export function distinctFailures(summary: CampaignSummary, verbose: boolean): DistinctFailure[] {
  const keyOf = ({ scenario, kind, check, observed }: FailureEntry): string =>
    `${verbose ? scenario : ""} ${check ?? (kind === "not deterministic" ? kind : shapeOf(observed))}`;
  return [...groupBy(summary.sortedFailures(), keyOf).values()]
    .sort(([a], [b]) => Number(b.kind === "violated") - Number(a.kind === "violated"))
    .map((trials) => ({
      trials,
      needs: trials.map(({ file }) => summary.needs.get(file ?? "")).find(Boolean) ?? null,
    }));
}

/** The first failure file that a screen shows. */
export function leadingFile(failures: readonly DistinctFailure[]): string | undefined {
  return failures.flatMap(({ trials: [{ file }] }) => file ?? [])[0];
}

export function failureRows(failures: readonly DistinctFailure[], verbose: boolean): SummaryRow[] {
  const described = verbose ? failures : failures.slice(0, DESCRIBED.failures);
  const others = failures.slice(described.length);
  const bugs = failures.flatMap(({ trials }) => trials.flatMap((one) => one.possibleBugs ?? []));
  return [
    ...described.flatMap((failure): SummaryRow[] => {
      const [{ check, description, observed, modelCheck, logged, file }] = failure.trials;
      const { needs } = failure;
      return [
        { label: "Failure", lines: [formatFailure(failure)] },
        { label: "  Guarantee", lines: description ? [description] : [] },
        { label: check === null ? "  Reason" : "  Observed", lines: [observed] },
        { label: "  Our model", lines: modelCheck ? [modelCheck] : [] },
        { label: "  Logged", lines: logged ? [logged] : [] },
        { label: "  Needs", lines: needs ? [needs.faults.join(", ") || "no faults"] : [] },
        { label: "  File", lines: file ? [file] : [] },
      ];
    }),
    {
      label: "Also failed",
      lines: others.map(({ trials }) => {
        const [{ check, observed, scenario, seed, file }] = trials;
        return `${check ?? shortened(observed)} in ${plural(trials.length, "trial")}: ${file ?? `${scenario} seed ${seed}`}`;
      }),
    },
    {
      label: "Possible bug",
      lines: distinctBy(bugs, ({ name }) => name).map(formatPossibleBug),
    },
  ];
}

function formatFailure({ trials }: DistinctFailure): string {
  const [{ check, kind, scenario, seed }] = trials;
  const { size } = new Set(trials.map((one) => one.scenario));
  const title = check ?? (kind === "unknown" ? "inconclusive" : kind);
  const where = size === 1 ? scenario : plural(size, "scenario");
  const first = size === 1 ? `with seed ${seed}` : `${scenario} seed ${seed}`;
  return `${title}: ${plural(trials.length, "trial")} of ${where}, first ${first}`;
}

/** For example `3 trials, such as swarm seed 8`. */
export function formatOccurrences({ trials, scenario, seed }: Occurrences): string {
  return `${plural(trials, "trial")}, such as ${scenario} seed ${seed}`;
}

/** The known bugs that the screen puts into words. */
export function describedBugs(
  { knownBugs }: CampaignOutcome,
  verbose: boolean,
): CampaignOutcome["knownBugs"] {
  return verbose || knownBugs.length <= DESCRIBED.bugs ? knownBugs : knownBugs.slice(0, 1);
}

export function knownBugRow(outcome: CampaignOutcome, verbose: boolean): SummaryRow {
  const { knownBugs } = outcome;
  const described = describedBugs(outcome, verbose);
  const lines = [
    ...described.map((bug) => `${formatBug(bug)}: ${describeBug(bug)}; ${formatOccurrences(bug)}`),
    ...namesByEvidence(knownBugs.slice(described.length)).map((names) => `also ${names}`),
  ];
  const brief = described.length < knownBugs.length ? namesByEvidence(knownBugs) : lines;
  return { label: "Known bugs", lines, brief };
}

/** A bug with several causes needs its summary, because the trials may have had any of them. */
function describeBug({ name, summary }: CampaignOutcome["knownBugs"][number]): string {
  const [only, ...others] = waiversOf(name);
  return only !== undefined && others.length === 0 ? only.reason : summary.replace(/\.$/, "");
}

function namesByEvidence(knownBugs: CampaignOutcome["knownBugs"]): string[] {
  const byEvidence = groupBy(knownBugs, (bug) => {
    if (bug.evidence === "model") return " (suspected, seen only in the model)";
    if (bug.onlyInModelOf !== undefined) return " (suspected here, reproduced on another release)";
    return bug.isUnconfirmedForm ? " (not yet reproduced in this form)" : "";
  });
  return [...byEvidence]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([evidence, bugs]) => `${bugs.map(({ name }) => name).join(", ")}${evidence}`);
}
