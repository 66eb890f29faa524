/** The tables on a campaign's screen: lost records by cause, and results by scenario. */
import type { CampaignSummary, LossTotal } from "../../../campaign/results/summary.ts";
import { briefly } from "../../../trial/phrases.ts";
import { worstStatus } from "../../../trial/status.ts";
import { tableRow, widthOf } from "../../../trial/summary/table.ts";
import { colored, rowLines } from "./summary-lines.ts";
import { grouped, type Paint, plural, screenWidth } from "./text.ts";

function tableLines(
  columns: { readonly [head: string]: "left" | "right" },
  rows: readonly string[][],
): string[] {
  return rowLines([tableRow({ columns: Object.entries(columns), cells: rows })]);
}

/** Causes beyond `limit` share the last row, so that the column still adds up to the total. */
export function lossTable(losses: readonly LossTotal[], limit: number, colors: Paint): string[] {
  if (losses.length === 0) return [];
  const rest = losses.length > limit + 1 ? losses.slice(limit) : [];
  const rows = losses
    .slice(0, losses.length - rest.length)
    .map(({ records, status, cause, scenario, seed }) => [
      grouped(records),
      colored(status, status, colors),
      cause,
      `${scenario} seed ${seed}`,
    ]);
  if (rest.length > 0) {
    const records = rest.reduce((sum, loss) => sum + loss.records, 0);
    rows.push([grouped(records), "", plural(rest.length, "other cause"), ""]);
  }
  const columns = { Lost: "right", Status: "left", Cause: "left" } as const;
  const wide = tableLines({ ...columns, Example: "left" }, rows);
  if (wide.every((line) => widthOf(line) <= screenWidth())) return wide;
  // There is no room for a fourth column, so each example goes below its cause.
  return tableLines(
    columns,
    rows.map(([records = "", status = "", ...rest]) => [
      records,
      status,
      rest.join("\n  ").trimEnd(),
    ]),
  );
}

export function scenarioTable({ scenarios }: CampaignSummary, colors: Paint): string[] {
  const duration = (time: number) => (time === 0 ? "-" : briefly(time));
  const rows = [...scenarios.values()].map(({ name, trials, statuses, outcomes }) => {
    const { lost, longestOutage, latency } = outcomes.summary();
    const status = worstStatus(statuses);
    return [
      name,
      trials === 0 ? "not run" : colored(status, status, colors),
      grouped(trials),
      lost === 0 ? "-" : grouped(lost),
      duration(longestOutage),
      duration(latency.p99),
    ];
  });
  return tableLines(
    {
      Scenario: "left",
      Status: "left",
      Trials: "right",
      Lost: "right",
      Outage: "right",
      p99: "right",
    },
    rows,
  );
}
