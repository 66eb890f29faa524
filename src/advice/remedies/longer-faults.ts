/** Finds out whether a change helps only because a timeout that it raises outlasts the scenario's faults. */
import {
  type Arm,
  type Count,
  countHarm,
  type Runner,
  runTimings,
} from "../../campaign/twins/counts.ts";
import type { Fault } from "../../faults/plan.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { formatDuration, MILLISECOND, type Micros, parseDuration } from "../../sim/index.ts";
import type { Sought } from "../../trial/failure/sought.ts";
import { OWNERS, type OwnerName } from "./change.ts";
import type { RemedyComparison } from "./comparison.ts";
import { unwrittenSettings } from "./settings.ts";

export interface LongerFaults {
  /** The time that was added to each fault. */
  readonly by: Micros;
  /** The timings that had the finding. Null if time ran out. */
  readonly count: Count | null;
  /** True if the longer faults undo the gain. */
  readonly isHarmBack: boolean;
}

const IN_MILLISECONDS = /(timeout|lag\.time\.max|max\.poll\.interval)\.ms$/;
const IN_TICKS = /^(syncLimit|initLimit|maxSessionTimeoutTicks)$/;
/** A leader notices a silent follower only after this many times its limit. */
const SLOWEST_EXPIRY = 1.5;

/** The timeouts of each broker, server and client, under a key that says whose they are. */
function timeoutsOf(scenario: Scenario): Map<string, Micros> {
  const timeouts = new Map<string, Micros>();
  for (const owner of Object.keys(OWNERS) as OwnerName[]) {
    for (const [i, own] of OWNERS[owner].configsOf(scenario).entries()) {
      const config = { ...unwrittenSettings(owner, scenario), ...own };
      for (const [key, value] of Object.entries(config)) {
        const unit = IN_TICKS.test(key) ? config["tickTime"] : IN_MILLISECONDS.test(key) ? 1 : 0;
        if (unit) timeouts.set(`${owner} ${i} ${key}`, Number(value) * Number(unit) * MILLISECOND);
      }
    }
  }
  return timeouts;
}

/**
 * Returns the times to add to the faults, shortest first: the largest rise of a timeout, and then enough for
 * every raised timeout to expire. A harm may need a fault that ends soon after that, before a client gives
 * up. Empty if no timeout was raised, or if no fault lasts.
 */
export function timesToOutlast(original: Scenario, changed: Scenario): Micros[] {
  const before = timeoutsOf(original);
  const raised = [...timeoutsOf(changed)]
    .map(([key, time]) => ({ time, rise: time - (before.get(key) ?? time) }))
    .filter(({ rise }) => rise > 0);
  if (raised.length === 0 || changed.faults.every(({ duration }) => duration === 0)) return [];
  const longest = Math.max(...raised.map(({ time }) => time));
  return [Math.max(...raised.map(({ rise }) => rise)), longest, SLOWEST_EXPIRY * longest].map(
    (time) => Math.ceil(time / MILLISECOND) * MILLISECOND,
  );
}

/**
 * Inserts time just before the end of each fault that ends after `from`. Everything later moves along, so
 * faults, operations and scripted sends keep their order, and no new overlap can do a harm of its own.
 */
export function withLongerFaults(scenario: Scenario, by: Micros, from: Micros = 0): Scenario {
  const loadEnd = parseDuration(scenario.duration) as Micros;
  const endOf = ({ at, duration }: Fault): Micros => Math.min(at + (duration ?? loadEnd), loadEnd);
  const gaps: Micros[] = [];
  for (const fault of scenario.faults.toSorted((a, b) => endOf(a) - endOf(b))) {
    const end = endOf(fault);
    if (end > Math.max(fault.at, from) && fault.at >= (gaps.at(-1) ?? 0)) gaps.push(end);
  }
  const moved = (time: Micros): Micros => time + by * gaps.filter((gap) => gap <= time).length;
  const later = <Timed extends { readonly at?: string | undefined }>(entry: Timed): Timed => {
    const at = parseDuration(entry.at ?? "");
    return at === null ? entry : { ...entry, at: formatDuration(moved(at)) };
  };
  return {
    ...scenario,
    duration: formatDuration(moved(loadEnd)),
    faults: scenario.faults.map((fault) => ({
      ...fault,
      at: moved(fault.at),
      duration: fault.duration && moved(fault.at + fault.duration) - moved(fault.at),
    })),
    admin: scenario.admin.map(later),
    producers: scenario.producers.map((producer) =>
      producer.sends ? { ...producer, sends: producer.sends.map(later) } : producer,
    ),
  };
}

/** `changed` has the change, and `gain` is what that did under the scenario's own faults. */
export async function tryLongerFaults(
  runner: Runner,
  changed: Arm,
  sought: Sought,
  [by = 0, ...longer]: readonly Micros[],
  gain: RemedyComparison,
): Promise<LongerFaults> {
  // An outage is known by its time, so it must not move.
  const from = sought.kind === "outage" ? sought.from - changed.from : 0;
  const scenario = withLongerFaults(changed.twin.scenario, by, from);
  const arm = { ...changed, twin: { ...changed.twin, scenario } };
  const count = await countHarm(runner, arm);
  const most = Math.max(...(await runTimings(runner, arm)).map(({ amount = 0 }) => amount));
  const isMoreFrequent = count.harmed * gain.with.timings > gain.with.harmed * count.timings;
  const isHarmBack = isMoreFrequent || (count.harmed > 0 && most >= gain.harm.before);
  if (isHarmBack || longer.length === 0) return { by, count, isHarmBack };
  return tryLongerFaults(runner, changed, sought, longer, gain);
}
