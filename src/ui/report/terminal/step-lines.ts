/** The table of a campaign's enumerated crashes: a row for each step, and a column for each kind. */

import type { CrashResult, CrashTally } from "../../../campaign/results/targets.ts";
import { CRASH_KINDS } from "../../../scenario/applications/crashes.ts";
import { groupBy } from "../../../util/group-by.ts";
import { items } from "./fields.ts";

const TITLES = {
  before: "Kill before",
  after: "Kill after",
  paused: "Long pause",
  outage: "Outage",
};
const STEP_WIDTH = 26;
const CELL_WIDTH = 12;

function textOf(cell: CrashResult | undefined): string {
  return cell?.result === "violated" ? "VIOLATED" : (cell?.result.replace("-", " ") ?? "-");
}

/** A long name gets a line of its own. */
function row(name: string, texts: readonly string[]): string[] {
  if (name.length > STEP_WIDTH) return [`  ${name}`, ...row("", texts)];
  const cells = texts.map((text) => text.padEnd(CELL_WIDTH));
  return [`  ${name.padEnd(STEP_WIDTH)} ${cells.join(" ")}`.trimEnd()];
}

export function stepLines({ cells }: CrashTally): string[] {
  const applications = groupBy(cells, ({ scenario, application }) => `${scenario} ${application}`);
  const missed = cells.filter(({ reached }) => reached === false);
  return [
    ...[...applications.values()].flatMap((own) => [
      ...row(
        `Steps of ${own[0].application}`,
        CRASH_KINDS.map((kind) => TITLES[kind]),
      ),
      ...[...groupBy(own, ({ step }) => step)].flatMap(([step, ofStep]) =>
        row(
          step,
          CRASH_KINDS.map((kind) => textOf(ofStep.find((cell) => cell.kind === kind))),
        ),
      ),
    ]),
    ...items(
      "Not reached",
      missed.map(({ seed, reason }) => `${seed}: ${reason}`),
    ),
  ];
}
