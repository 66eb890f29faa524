/** The part of `trial explore --real` that follows the search: it takes paths, and lays out their result. */

import { changeLines } from "../../analysis/summary/format-real.ts";
import type { RealAnswer, RealFinding } from "../../explore/partition/real/real-answer.ts";
import type { RealPaths } from "../../explore/partition/real/real-paths.ts";
import { PART_SEPARATOR } from "../../trial/steps/state-text.ts";
import { alignedRows, stepTable } from "../../trial/steps/step-table.ts";
import { commandLines, replayCommand } from "../../ui/report/terminal/commands.ts";
import { items } from "../../ui/report/terminal/fields.ts";
import { headlineLine } from "../../ui/report/terminal/summary-lines.ts";
import { type Paint, wall } from "../../ui/report/terminal/text.ts";
import { grouped, plural } from "../../util/numbers.ts";
import type { Io } from "../io.ts";
import { ProgressLine } from "../progress-line.ts";
import { openingOf } from "./explore-screen.ts";

const SHOWN_GAPS = 5;

/** It takes at least one path, unless it is interrupted. */
export async function takeRealPaths(
  paths: RealPaths,
  isOutOfTime: () => boolean,
  io: Io,
): Promise<RealAnswer> {
  const line = new ProgressLine(io);
  let isInterrupted = false;
  const release = io.onInterrupt(() => {
    isInterrupted = true;
  });
  try {
    for (const finished of paths.run()) {
      if (isInterrupted || (finished > 0 && isOutOfTime())) break;
      line.show((elapsedMs) => `real Kafka: ${plural(finished, "path")}, ${wall(elapsedMs)}`);
      // This lets signals through.
      await new Promise<void>((resume) => setImmediate(resume));
    }
  } finally {
    release();
    line.clear();
  }
  return paths.answer();
}

export function realHeadline(real: RealAnswer): string {
  return real.reason === null ? pathSentences(real).join("; ") : `on real Kafka, ${real.reason}`;
}

/** If this result is worse than the search's, it takes its place, and gets its headlines and warnings. */
export function realLines(
  real: RealAnswer,
  colors: Paint,
  searches: readonly string[] = [],
  warnings: readonly string[] = [],
): string[] {
  const { finding, reason, changeCoverage } = real;
  return [
    ...(reason === null ? [] : [headlineLine(openingOf(real, realHeadline(real)), colors), ""]),
    ...(finding === null ? [] : tableLines(finding)),
    ...items(
      "To test it",
      real.untested.map(({ remedy }) => remedy),
    ),
    ...items("Warning", warnings),
    ...items("Search", searches),
    ...items("Real paths", pathSentences(real)),
    ...items("Your change", changeLines(changeCoverage, SHOWN_GAPS)),
    "",
    ...(finding?.file == null ? [] : commandLines([["Replay", replayCommand(finding.file)]])),
  ];
}

function tableLines({ steps, difference }: RealFinding): string[] {
  const table = steps.length === 0 ? [] : [...stepTable({ steps }).map((line) => ` ${line}`), ""];
  if (difference === null) return table;
  const [search, kafka] = [difference.search, difference.kafka].map((state) =>
    state.split(PART_SEPARATOR),
  ) as [string[], string[]];
  const rows = search.map((part, index) => [
    part === kafka[index] ? " " : "*",
    `${part} `,
    kafka[index] ?? "",
  ]);
  return [
    ...table,
    ...alignedRows([["", "The search", "Real Kafka"], ...rows]).map((line) => ` ${line}`),
    "",
  ];
}

function pathSentences({ kafka, paths, agreedSteps, outcomes, endedByBugs }: RealAnswer): string[] {
  return [
    `${kafka} agreed with the search on ${grouped(paths.agreed)} of ${plural(paths.taken, "path")}, and after ${plural(agreedSteps, "step")} in all`,
    ...Object.entries(endedByBugs).map(
      ([bug, count]) => `${plural(count, "path")} ended early in the known bug ${bug}`,
    ),
    `this sample covers ${grouped(outcomes.covered)} of ${grouped(outcomes.known)} known pairs of a step and a decision's outcome`,
  ];
}
