/** What became of the user's data, on the first lines of a trial's screen. */

import { formatTime } from "../../../sim/index.ts";
import { headlineOf } from "../../../trial/outcome/headline.ts";
import {
  availableWords,
  briefly,
  groupedOutages,
  latencyWords,
  outageWords,
} from "../../../trial/outcome/words.ts";
import type { TrialResult } from "../../../trial/result.ts";
import { field, item } from "./fields.ts";
import { streamLines } from "./stream-lines.ts";
import { type Paint, plural, screenWidth, wrap } from "./text.ts";
import { transferLines } from "./transfer-lines.ts";

/** So many outages are told; `verbose` tells all. */
const OUTAGES_TOLD = 2;

export function outcomeLines(result: TrialResult, colours: Paint, verbose: boolean): string[] {
  const { outcome } = result;
  const { text, more, tone } = headlineOf(result);
  const colour = { good: colours.green, warning: colours.yellow, bad: colours.red }[tone];
  const whole = wrap(more === "" ? text : `${text}: ${more}`, screenWidth(), 2);
  return [
    ...whole.split("\n").map((line, i) => (i === 0 ? colours.bold(colour(line)) : line)),
    ...lostLines(result, verbose),
    ...streamLines(result.streams, verbose),
    ...transferLines(result.transfers, verbose),
    ...outageLines(result, verbose),
    ...(outcome.latency.count === 0 ? [] : [field("latency", latencyWords(outcome))]),
  ];
}

function lostLines({ outcome }: TrialResult, verbose: boolean): string[] {
  const hit = outcome.partitions.filter(({ lost }) => lost > 0).sort((a, b) => b.lost - a.lost);
  const reported = verbose ? hit : hit.slice(0, OUTAGES_TOLD);
  const lines = reported.map(({ partition, lost, lostOffsets, lostSpan }, i) => {
    const [first, last] = lostOffsets ?? [];
    const offsets =
      first === undefined ? "" : first === last ? ` at ${first}` : ` at ${first} to ${last}`;
    const [from, to] = lostSpan ?? [0, 0];
    const when =
      from === to
        ? `acknowledged at ${formatTime(from)}`
        : `acknowledged from ${formatTime(from)} to ${formatTime(to)}`;
    return item(
      i === 0 ? "lost" : "",
      `${partition}${offsets}: ${plural(lost, "record")}, ${when}`,
    );
  });
  if (hit.length > reported.length)
    lines.push(item("", `and of ${plural(hit.length - reported.length, "other partition")}`));
  return lines;
}

function outageLines({ outcome }: TrialResult, verbose: boolean): string[] {
  const groups = groupedOutages(outcome);
  if (groups.length === 0) return [];
  const reported = verbose ? groups : groups.slice(0, OUTAGES_TOLD);
  const lines = reported.map((group, i) => item(i === 0 ? "down" : "", outageWords(group)));
  if (groups.length > reported.length) {
    lines.push(item("", `and ${plural(groups.length - reported.length, "shorter outage")}`));
  }
  const { count, longest } = outcome.failover;
  const failover = count === 0 ? "" : `; the next leader took over within ${briefly(longest)}`;
  return [...lines, field("available", `${availableWords(outcome)}${failover}`)];
}
