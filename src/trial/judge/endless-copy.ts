/** What a result says about a move or a copy that never ends under the load. */
import { THROTTLED } from "../../checks/causes/replication/throttled.ts";
import { type Requirement, untested } from "../../scenario/requirement.ts";
import type { ResolvedScenario } from "../../scenario/scenario.ts";
import { withoutDuration } from "../../scenario/written-input.ts";
import { formatSize } from "../../util/format-size.ts";
import { plural } from "../../util/numbers.ts";
import type { Assembly } from "../assembly.ts";
import type { Outcome } from "../outcome/outcome.ts";
import type { Endless, EndlessCopy } from "../progress/endless-copies.ts";

/** Returns nothing unless the load has lasted long enough to show it. */
export function endlessCopyOf({ progress: { atEnd } }: Assembly): Outcome["endlessCopy"] {
  const { at, endless } = atEnd;
  if (!endless?.isShown) return undefined;
  const description = `${subjectOf(endless.copy)} never ends at this load: ${shortageOf(endless.copy)}`;
  return { ...endless.copy, at, description };
}

/** True if such a copy fails the trial. */
export function isEndlessForbidden({ progress, options }: Assembly): boolean {
  const { endless } = progress.atEnd;
  if (endless === null || !endless.isWritten) return false;
  return !isLimitGenerated(options.scenario) && !expectsThrottle(options.scenario, endless);
}

/** A limit that is too low is no pass merely because the load ended before that showed. */
export function unsettledCopy(parts: Assembly): Requirement[] {
  const { endless } = parts.progress.atEnd;
  const { written, isShipped } = parts.options.scenario;
  if (!endless || endless.isShown || !written?.duration || isShipped || !isEndlessForbidden(parts))
    return [];
  return [
    untested(
      { kind: "action", name: "catching up" },
      {
        reason: `the load ended too soon to show that ${subjectOf(endless.copy)} can end under ${endless.copy.bottleneck.limit}`,
        remedy: withoutDuration(written.duration),
      },
    ),
  ];
}

/** Without the load, the copy may end after all. A scenario that expects `throttled` has still shown that. */
export function reportExpectedThrottle(parts: Assembly): void {
  const { progress, options, reporter, cluster } = parts;
  const { endless, at } = progress.atEnd;
  if (!endless?.isShown || !expectsThrottle(options.scenario, endless) || reporter.stopped) return;
  if (reporter.found.outside.some(({ waiver }) => waiver === THROTTLED.name)) return;
  const observed = endlessCopyOf(parts)?.description ?? "";
  const waiver = cluster.waivers?.documented(THROTTLED.name, observed);
  const description = "Replicas catch up while no fault is in force";
  if (waiver) reporter.report({ check: "Convergence", at, description, observed }, waiver);
}

function expectsThrottle({ scenario }: ResolvedScenario, { copy }: Endless): boolean {
  const isNamed = (code: string): boolean => code === THROTTLED.name || code === THROTTLED.clause;
  return copy.bottleneck.kind === "throttle" && scenario.expect.outside.some(isNamed);
}

function isLimitGenerated({ scenario, written, drawn }: ResolvedScenario): boolean {
  const setsThrottle = (entry: object): boolean => /throttle/.test(JSON.stringify(entry));
  return (
    scenario.admin.some((entry, i) => !written?.admin[i] && setsThrottle(entry)) ||
    drawn.some(
      ({ path, value }) =>
        /throttle|^admin\[\d+\]\.(to|reassign)\b/.test(path) ||
        (path === "extras" && [value].flat().length > 0),
    )
  );
}

function subjectOf({ partitions, brokers, isMove }: EndlessCopy): string {
  const what = partitions.length === 1 ? partitions[0] : plural(partitions.length, "partition");
  return isMove
    ? `the move of ${what}`
    : `the copy of ${what} to ${brokers.length === 1 ? brokers[0] : plural(brokers.length, "broker")}`;
}

function shortageOf({ bottleneck: { kind, limit, broker, rate, needed } }: EndlessCopy): string {
  const [has, needs] = [rate, needed].map((bytes) => `${formatSize(bytes)}/s`);
  const isSize = kind === "window" || kind === "fetches";
  const now = isSize ? `, with which it gets ${has}` : ` from ${has}`;
  return `${broker} needs more than ${needs}, so raise ${limit}${now}`;
}
