/** What a campaign found, summed by cause: its failures, the known bugs and the expected harm. */

import type {
  CampaignSummary,
  FailureEntry,
  FailureNeeds,
  Occurrences,
} from "../../../campaign/results/summary.ts";
import { waiversOf } from "../../../checks/waivers/table.ts";
import type { Status } from "../../../trial/status.ts";
import { shapeOf } from "../../../trial/summary/alike.ts";
import { formatBug, formatPossibleBug } from "../../../trial/summary/finding-rows.ts";
import { shortened } from "../../../trial/summary/format-outcome.ts";
import type { SummaryRow } from "../../../trial/summary/summary.ts";
import { tableRow } from "../../../trial/summary/table.ts";
import { distinctBy, groupBy } from "../../../util/group-by.ts";
import type { CampaignOutcome } from "../campaign-outcome.ts";
import { grouped, plural, screenWidth, wrap } from "./text.ts";

/** How many entries get a full description without `--verbose`. The others are still named. */
const DESCRIBED = { failures: 2, bugs: 2, causes: 4, ofManyCauses: 2 };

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

export function failureRows(failures: readonly DistinctFailure[], verbose: boolean): SummaryRow[] {
  const described = verbose ? failures : failures.slice(0, DESCRIBED.failures);
  const others = failures.slice(described.length);
  const bugs = failures.flatMap(({ trials }) => trials.flatMap((one) => one.possibleBugs ?? []));
  return [
    ...described.flatMap((failure): SummaryRow[] => {
      const [{ check, description, observed, logged, file }] = failure.trials;
      const { needs } = failure;
      return [
        { label: "Failure", lines: [formatFailure(failure)] },
        { label: "  Guarantee", lines: description ? [description] : [] },
        { label: check === null ? "  Reason" : "  Observed", lines: [observed] },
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

export function knownBugRow({ knownBugs }: CampaignOutcome, verbose: boolean): SummaryRow {
  const described =
    verbose || knownBugs.length <= DESCRIBED.bugs ? knownBugs : knownBugs.slice(0, 1);
  const byEvidence = groupBy(knownBugs.slice(described.length), (bug) => {
    if (bug.evidence === "model") return "suspected, seen only in the model:";
    if (bug.onlyInModelOf !== undefined) return "on the release that ran, seen only in the model:";
    return bug.isUnconfirmedForm ? "not yet reproduced in this form:" : "also";
  });
  const lines = [
    ...described.map(
      (bug) =>
        `${formatBug(bug)}: ${waiversOf(bug.name)[0]?.reason ?? bug.summary}; ${formatOccurrences(bug)}`,
    ),
    ...[...byEvidence]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([evidence, bugs]) => `${evidence} ${formatCauses(bugs)}`),
  ];
  return { label: "Known bugs", lines: byEvidence.size > 0 ? [lines.join("; ")] : lines };
}

interface Cause extends Occurrences {
  readonly name: string;
  readonly reason: string;
  readonly status: Status;
  /** The records that it lost. */
  readonly records: number;
}

/** The causes of losses, worst first, and then the other expected ones, most frequent first. */
function causesOf(summary: CampaignSummary, { losses }: CampaignOutcome): Cause[] {
  const others = summary
    .sortedOutside("cause")
    .filter(({ cause }) => !summary.knownBugs.has(cause) && !summary.losses.has(cause));
  const harmless = [...groupBy(others, ({ cause }) => cause)].map(([name, counts]): Cause => {
    const [{ scenario, seed, because }] = counts;
    const trials = counts.reduce((sum, count) => sum + count.trials, 0);
    const reason = waiversOf(name)[0]?.reason ?? because;
    return { name, reason, status: "expected", records: 0, trials, scenario, seed };
  });
  return [
    ...losses.map(({ cause, ...loss }) => ({ ...loss, name: cause })),
    ...harmless.sort((a, b) => b.trials - a.trials),
  ];
}

/** The width of the margin and of the table's two figures. */
const BEFORE_CAUSE = 19;

/** The lost records in these rows add up to the campaign's total. */
export function causeRows(
  summary: CampaignSummary,
  outcome: CampaignOutcome,
  verbose: boolean,
): SummaryRow[] {
  const causes = causesOf(summary, outcome);
  const most = causes.length > 2 * DESCRIBED.causes ? DESCRIBED.ofManyCauses : DESCRIBED.causes;
  // The losses of a tour are on purpose.
  const described = verbose ? causes : causes.slice(0, summary.isTour ? 0 : most);
  const cells = described.map(({ name, reason, status, records, trials, scenario, seed }) => {
    const example = verbose ? `, as in ${scenario} seed ${seed}` : "";
    const text = `${status.replace("-", " ")}: ${reason} (${name})${example}`;
    return [
      records === 0 ? "-" : grouped(records),
      grouped(trials),
      wrap(text, screenWidth() - BEFORE_CAUSE, 2),
    ];
  });
  const columns = [
    ["Lost", "right"],
    ["Trials", "right"],
    ["Cause", "left"],
  ] as const;
  const others = groupBy(causes.slice(described.length), ({ status }) => status);
  return [
    tableRow({ columns, cells }),
    {
      label: described.length > 0 ? "Other causes" : "Causes",
      lines: [...others].map(
        ([status, own]) => `${status.replace("-", " ")}: ${formatCauses(own)}`,
      ),
    },
  ];
}

/** For example `acks-1 (12 lost), compacted`. */
function formatCauses(
  causes: readonly { readonly name: string; readonly records?: number }[],
): string {
  return causes
    .map(({ name, records }) => (records ? `${name} (${grouped(records)} lost)` : name))
    .join(", ");
}
