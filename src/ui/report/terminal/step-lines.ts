/** The table of a campaign's enumerated crashes: a row for each step, and a column for each kind. */

import type { CrashResult, CrashTally } from "../../../campaign/results/targets.ts";
import { CRASH_KINDS } from "../../../scenario/applications/crashes.ts";
import { groupBy } from "../../../util/group-by.ts";
import { items } from "./fields.ts";

const TITLES = {
  before: "Kill before",
  after: "Kill after",
  paused: "Long pause",
  error: "Error",
  outage: "Outage",
};
const STEP_WIDTH = 26;
const TABLE_WIDTH = 78;

function textOf(cell: CrashResult | undefined): string {
  return cell?.result === "violated" ? "VIOLATED" : (cell?.result.replace("-", " ") ?? "-");
}

/** Each column is as wide as its texts. A long name gets a line of its own. */
function tableOf(application: string, cells: readonly CrashResult[]): string[] {
  const rows = [
    { name: `Steps of ${application}`, texts: CRASH_KINDS.map((kind) => TITLES[kind]) },
    ...[...groupBy(cells, ({ step }) => step)].map(([name, ofStep]) => ({
      name,
      texts: CRASH_KINDS.map((kind) => textOf(ofStep.find((cell) => cell.kind === kind))),
    })),
  ];
  const widthOf = (column: number): number =>
    Math.max(...rows.map(({ texts }) => texts[column]?.length ?? 0));
  return rows.flatMap(({ name, texts }) => {
    const results = texts.map((text, i) => `  ${text.padEnd(widthOf(i))}`).join("");
    const width = Math.min(STEP_WIDTH, TABLE_WIDTH - results.length);
    const lines =
      name.length > width ? [name, " ".repeat(width) + results] : [name.padEnd(width) + results];
    return lines.map((line) => `  ${line}`.trimEnd());
  });
}

export function stepLines({ cells }: CrashTally): string[] {
  const applications = groupBy(cells, ({ scenario, application }) => `${scenario} ${application}`);
  const missed = cells.filter(({ reached }) => reached === false);
  return [
    ...[...applications.values()].flatMap((own) => tableOf(own[0].application, own)),
    ...items(
      "Not reached",
      missed.map(({ seed, reason }) => `${seed}: ${reason}`),
    ),
  ];
}
