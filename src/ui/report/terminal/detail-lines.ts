/** The sections that `--verbose` adds to the result screen. */

import type { ToolVersion } from "../../../analysis/replay/failure-file.ts";
import { formatBug } from "../../../analysis/summary/finding-rows.ts";
import { formatSkipped } from "../../../analysis/summary/format-coverage.ts";
import { formatAvailability, formatLatency } from "../../../analysis/summary/format-outcome.ts";
import type { PublicFinding } from "../../../checks/finding.ts";
import { causeName } from "../../../checks/waivers/outside.ts";
import type { NemesisDraw } from "../../../faults/nemesis.ts";
import { formatTime } from "../../../sim/index.ts";
import { briefly } from "../../../trial/phrases.ts";
import type { TrialResult } from "../../../trial/result.ts";
import { groupBy } from "../../../util/group-by.ts";
import { field, items, together } from "./fields.ts";
import { groupLines } from "./group-lines.ts";
import { planLines } from "./plan-lines.ts";
import { formatTool } from "./setup-lines.ts";
import { streamLines } from "./stream-lines.ts";
import { elapsed, grouped, type Paint, plural, wall } from "./text.ts";
import { transferLines } from "./transfer-lines.ts";

export interface Details {
  readonly tool: ToolVersion;
  readonly wallMs: number;
  /** The nemesis's configuration, or null if the trial had none. */
  readonly nemesis: NemesisDraw | null;
  /** The state of the replicas at the first violation. May be empty. */
  readonly replicas: readonly string[];
}

/** Findings shown per check after the first. `--json` has the rest. */
const FURTHER_FINDINGS = 2;

export function detailLines(result: TrialResult, details: Details, colors: Paint): string[] {
  const section = (title: string, lines: readonly string[]) =>
    lines.length === 0 ? [] : ["", colors.bold(title), ...lines];
  const { coverage, scenario } = result;
  return [
    ...section("VIOLATIONS", violationLines(result, details.replicas, colors)),
    ...section("WAIVED FINDINGS", waivedLines(result, colors)),
    ...section("STREAMS", streamLines(result.streams)),
    ...section("TRANSFERS", transferLines(result.transfers)),
    ...groupLines(result.groups ?? [], colors),
    ...section("CHECKS", [
      field("Evaluated", coverage.evaluated.join(", ") || "none"),
      ...items(
        "In part",
        groupsOf(coverage.partial, ({ except }) => except).map(
          (alike) => `${alike.map(({ check }) => check).join(", ")}, except ${alike[0].except}`,
        ),
      ),
      ...items("Skipped", formatSkipped(coverage)),
    ]),
    ...section("RUN", [
      ...planLines(scenario, details.nemesis),
      ...statisticsLines(result, details),
    ]),
  ];
}

function groupsOf<Item>(list: readonly Item[], keyOf: (item: Item) => string): [Item, ...Item[]][] {
  return [...groupBy(list, keyOf).values()];
}

function formatTotal({ findings }: TrialResult, check: string): string {
  const count = findings[check] ?? 1;
  return count > 1 ? ` (${grouped(count)} findings)` : "";
}

function violationLines(result: TrialResult, replicas: readonly string[], colors: Paint): string[] {
  return groupsOf<PublicFinding>(result.violations, ({ check }) => check).flatMap(
    ([first, ...others], i) => {
      const total = formatTotal(result, first.check);
      const further = others.slice(0, FURTHER_FINDINGS);
      return [
        `  ${colors.red(first.check)} at ${formatTime(first.at, 6)}${total}`,
        field("  Guarantee", first.description),
        field("  Observed", first.observed),
        ...items(
          "  Also",
          further.map(({ at, observed }) => `${formatTime(at)} ${observed}`),
        ),
        ...(i === 0 && replicas.length > 0 ? ["", ...replicas, ""] : []),
      ];
    },
  );
}

function waivedLines(result: TrialResult, colors: Paint): string[] {
  const { outside, violations } = result;
  const all: readonly PublicFinding[] = [...violations, ...outside];
  return groupsOf(outside, ({ waiver, bug }) => `${waiver} ${bug?.name}`).flatMap((findings) => {
    const { clause, bug, reason, because } = findings[0];
    const checks = groupsOf(findings, ({ check }) => check).map((same) => {
      const { check, at, observed } = same[0];
      // Totals are kept per check, so they only apply if this waiver covers every listed finding.
      const coversAll = all.filter((one) => one.check === check).length === same.length;
      return `${check} at ${formatTime(at)}${coversAll ? formatTotal(result, check) : ""}: ${observed}`;
    });
    return [
      `  ${colors.yellow(causeName(findings[0]))} (${clause})`,
      bug === undefined
        ? field("  By design", reason)
        : field("  Known bug", `${formatBug(bug)}: ${bug.summary} See ${bug.report}`),
      field("  Evidence", because),
      ...items("  Findings", checks),
    ];
  });
}

function statisticsLines(result: TrialResult, { wallMs, tool }: Details): string[] {
  const { counts, http, phases, events, virtualMicros, goals, outcome } = result;
  const speed = wallMs > 0 ? `, ${grouped(virtualMicros / 1000 / wallMs)}x real time` : "";
  const spans = phases.map(({ name, from, to }) =>
    together(`${name} ${formatTime(from)}..${formatTime(to)}`),
  );
  const { acknowledged, failed, indeterminate, polled } = counts;
  const failover =
    outcome.failover.count === 0 ? "" : `; longest failover ${briefly(outcome.failover.longest)}`;
  const available = formatAvailability(outcome);
  return [
    field("Verdict", result.verdict),
    field("Phases", spans.join(", ")),
    field(
      "Records",
      `${grouped(acknowledged)} acknowledged, ${grouped(failed)} failed, ${grouped(indeterminate)} indeterminate; ${grouped(polled)} polled`,
    ),
    ...(available === "" ? [] : [field("Available", `${available}${failover}`)]),
    ...(outcome.latency.count === 0 ? [] : [field("Latency", formatLatency(outcome))]),
    ...(http === undefined || http.requests.length + http.calls.length === 0
      ? []
      : [field("HTTP", formatHttp(http))]),
    field("Goals", goals.join(", ") || "none"),
    field(
      "Speed",
      `${grouped(events)} events, ${elapsed(virtualMicros)} simulated in ${wall(wallMs)}${speed}`,
    ),
    field("Tool", formatTool(tool)),
  ];
}

function formatHttp({ requests, calls }: NonNullable<TrialResult["http"]>): string {
  const responses = groupsOf(requests, ({ status }) => String(status))
    .map((same) => {
      const { status } = same[0];
      return `${grouped(same.length)} ${status === null ? "without a response" : `with status ${status}`}`;
    })
    .join(", ");
  const lost = calls.filter((call) => call.lost).length;
  const outgoing = `${plural(calls.length, "outgoing call")}${lost === 0 ? "" : `, ${plural(lost, "response")} lost`}`;
  return [
    ...(requests.length === 0 ? [] : [`${plural(requests.length, "request")}: ${responses}`]),
    ...(calls.length === 0 ? [] : [outgoing]),
  ].join("; ");
}
