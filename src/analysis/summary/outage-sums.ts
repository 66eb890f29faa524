/**
 * Sums up all outages of a trial in one row. It has the waits of the longest outage of each kind, and then
 * the other waits that took a good part of some outage.
 */
import { covered, coveredShare } from "../../observe/spans.ts";
import { type Micros, SECOND } from "../../sim/index.ts";
import { kindOf } from "../../trial/failure/harms.ts";
import { OUTAGES_LISTED } from "../../trial/outcome/outages/outages.ts";
import type { BlockingState, Outage } from "../../trial/outcome/outcome.ts";
import { topicOfKey } from "../../trial/outcome/records/topic-incarnations.ts";
import { briefly } from "../../trial/phrases.ts";
import { distinctBy, groupBy } from "../../util/group-by.ts";
import { grouped } from "../../util/numbers.ts";
import { shapeOf } from "./alike.ts";
import { coincides, errorLines, lengthOf, titleOf } from "./format-outages.ts";

/** Completes "waits for". */
export const STATE_NAMES: { readonly [State in BlockingState]: string } = {
  "no-quorum": "a quorum",
  "no-controller": "a controller",
  "no-leader": "an election",
  "leader-stopped": "a stopped leader",
  "leader-not-ready": "a leader to get ready",
  "under-min-isr": "min.insync.replicas",
  replication: "replication",
  "follower-backoff": "a follower's backoff",
  network: "a faulty link",
  saturated: "a saturated network",
  disk: "a slow or stalled disk",
  "read-replica": "a follower that they read from",
  "former-leader": "a former leader",
  "no-response": "a broker that did not respond",
  "client-backoff": "their own backoff",
  errors: "a request that kept failing",
  unassigned: "a rebalance",
  "open-transaction": "an open transaction",
  setting: "a limit in their settings",
  indirect: "an indirect effect of a fault",
  unknown: "an unknown reason",
};

/** The share of its outage from which a wait counts as a cause, a full row shows it, and a rest is shown. */
const SHARES = { cause: 0.2, detail: 0.1, rest: 0.05 };
/** The most waits that one outage gets lines for, and that all the other outages get. */
const WAITS_SHOWN = { own: 3, others: 2 };
/** An outage at another time gets lines from this share of the longest. So does the longest of each topic. */
const NOTABLE_SHARE = 0.2;
const ORDINALS = ["first", "second", "third"];

/** All spans of one outage that have the same state on the same node. */
interface Wait {
  readonly state: BlockingState;
  readonly description: string;
  readonly from: Micros;
  readonly time: Micros;
}

/** Returns the waits that took at least `share` of an outage, or else its longest. The longest comes first. */
function waitsOf(outage: Outage, share: number): Wait[] {
  const alike = groupBy(outage.spans, ({ state, description }) => `${state} ${description}`);
  return [...alike.values()]
    .map((same) => {
      const [{ state, description, from }] = same;
      return { state, description, from, time: covered(same) };
    })
    .sort((a, b) => b.time - a.time)
    .filter(({ time }, i) => i === 0 || time >= share * lengthOf(outage));
}

/** A brief row leaves out the details. `names` are those of the topics and groups. Empty without an outage. */
export function outageLines(
  outages: readonly Outage[],
  names: ReadonlySet<string>,
  isBrief: boolean,
): string[] {
  const longestFirst = outages.toSorted((a, b) => lengthOf(b) - lengthOf(a));
  const [longest] = longestFirst;
  if (longest === undefined) return [];
  const isComplete = outages.length < OUTAGES_LISTED;
  const width = seconds(lengthOf(longest)).length + 2;
  const lineOf = ({ time, description }: Pick<Wait, "time" | "description">): string =>
    `${seconds(time).padStart(width, "\u00a0")}\u00a0 ${description}`;
  const shown: Wait[] = [];
  const named: BlockingState[] = [];
  let previous: readonly Wait[] = [];
  const lines = distinctBy(longestFirst, kindOf).flatMap((outage) => {
    const coinciding = outages.filter((other) => coincides(outage, other));
    const title = titleOf(outage, coinciding, isComplete);
    const share = isBrief || outage !== longest ? SHARES.cause : SHARES.detail;
    const waits = mainWaits(outage, share, outage === longest ? 1 / 2 : 0);
    const reference = referenceTo(previous, waits, outage);
    if (reference !== null) return `${title}, ${reference}`;
    previous = waits;
    shown.push(...waits);
    const isUnknown = waits.some(({ state }) => state === "unknown");
    const rest = restOf(outage, waits);
    named.push(...rest.flatMap(({ states }) => states));
    return [title, ...[...waits, ...rest].map(lineOf), ...(isUnknown ? errorLines(outage) : [])];
  });
  const others = otherWaits(longestFirst, shown, named, names);
  const { states } = others;
  const total = totalOf(longestFirst, isComplete);
  const subject = total === "" ? "Other outages" : "Others";
  const introduction = others.listed.length === 0 ? "" : `${subject} had waits of up to:`;
  return [
    ...lines,
    `${total} ${introduction}`.trim(),
    ...others.listed.map(lineOf),
    states.length === 0 ? "" : `Other outages had waits for ${formatStates(states)}.`,
  ].filter((line) => line !== "");
}

/** Returns the waits with `share` of an outage, and more until they `cover` enough, in the order of time. */
function mainWaits(outage: Outage, share: number, cover: number): Wait[] {
  const waits = waitsOf(outage, 0).slice(0, WAITS_SHOWN.own);
  const isMain = ({ time }: Wait, i: number): boolean =>
    i === 0 ||
    time >= share * lengthOf(outage) ||
    timeOf(waits.slice(0, i)) < cover * lengthOf(outage);
  return waits.filter(isMain).sort((a, b) => a.from - b.from);
}

/** Sums what `shown` leaves of an outage by state, so that its lines add up. Empty if that is next to nothing. */
function restOf(
  outage: Outage,
  shown: readonly Wait[],
): (Pick<Wait, "time" | "description"> & { readonly states: BlockingState[] })[] {
  const rest = waitsOf(outage, 0).filter(
    (wait) => !shown.some(({ description }) => description === wait.description),
  );
  const time = timeOf(rest);
  if (time < Math.max(SECOND / 2, SHARES.rest * lengthOf(outage))) return [];
  const states = [...groupBy(rest, ({ state }) => state)]
    .sort(([, a], [, b]) => timeOf(b) - timeOf(a))
    .filter(([, same], i) => i === 0 || timeOf(same) >= SHARES.rest * lengthOf(outage))
    .map(([state]) => state);
  const share = timeOf(rest.filter(({ state }) => states.includes(state))) / time;
  const mostly = share < 1 - SHARES.detail ? "mainly " : "";
  return [{ time, description: `other waits, ${mostly}for ${formatStates(states)}`, states }];
}

function timeOf(waits: readonly Wait[]): Micros {
  return waits.reduce((sum, { time }) => sum + time, 0);
}

function formatStates(states: readonly BlockingState[]): string {
  const names = states.map((state) => STATE_NAMES[state]);
  return [names.slice(0, -1).join(", "), names.at(-1)].filter(Boolean).join(" and ");
}

/** For example `for the same reason`. Null unless the lines above have all of these waits. */
function referenceTo(
  above: readonly Wait[],
  waits: readonly Wait[],
  outage: Outage,
): string | null {
  const places = waits.map((wait) =>
    above.findIndex((one) => one.description === wait.description),
  );
  if (places.includes(-1) || (places.length > 1 && places.length < above.length)) return null;
  const time = timeOf(waits);
  const mostly = time >= (1 - SHARES.detail) * lengthOf(outage) ? "" : "mostly ";
  if (time < (1 - SHARES.cause) * lengthOf(outage)) return null;
  if (places.length < above.length)
    return `${mostly}for the ${ORDINALS[places[0] as number]} reason`;
  return `${mostly}for the same reason${above.length > 1 ? "s" : ""}`;
}

/** Empty if the other outages add next to nothing to the longest. */
function totalOf(longestFirst: readonly Outage[], isComplete: boolean): string {
  const time = covered(longestFirst);
  if (isComplete && time < (1 + SHARES.detail) * lengthOf(longestFirst[0] as Outage)) return "";
  const count = `${isComplete ? "" : "At least "}${grouped(longestFirst.length)} outages`;
  return `${count} cover ${briefly(time)}${isComplete ? "" : " or more"} in all.`;
}

/**
 * Finds the causes of outages that `shown` lacks. Those of notable outages are listed as far as there is room,
 * and the others are named by their state.
 */
function otherWaits(
  longestFirst: readonly Outage[],
  shown: readonly Wait[],
  named: readonly BlockingState[],
  names: ReadonlySet<string>,
): { readonly listed: readonly Wait[]; readonly states: readonly BlockingState[] } {
  const keyOf = ({ description }: Wait): string => shapeOf(description, names);
  const known = new Set(shown.map(keyOf));
  const firsts = distinctBy(longestFirst, kindOf);
  const limit = NOTABLE_SHARE * lengthOf(longestFirst[0] as Outage);
  const isOfOtherEvent = (outage: Outage): boolean =>
    firsts.every((first) => coveredShare([first], outage) < 1 / 2);
  const notable = [
    ...longestFirst.filter((outage) => lengthOf(outage) >= limit && isOfOtherEvent(outage)),
    ...distinctBy(longestFirst, (outage) => `${outage.of} ${topicOfKey(outage.partition)}`),
  ];
  const told = new Set([...shown.map(({ state }) => state), ...named]);
  // Another form of a state that is shown already counts only as the cause of most of its outage.
  const causesOf = (outage: Outage): Wait[] =>
    waitsOf(outage, SHARES.cause).filter(
      (wait) =>
        !known.has(keyOf(wait)) && (2 * wait.time > lengthOf(outage) || !told.has(wait.state)),
    );
  const candidates = notable
    .filter((outage) => !firsts.includes(outage))
    .flatMap(causesOf)
    .sort((a, b) => b.time - a.time);
  const listed = distinctBy(candidates, ({ state }) => state).slice(0, WAITS_SHOWN.others);
  for (const { state } of listed) told.add(state);
  const causes = longestFirst.flatMap((outage) => waitsOf(outage, SHARES.cause));
  const states = new Set(causes.map(({ state }) => state));
  return {
    listed,
    states: [...states].filter((state) => !told.has(state)),
  };
}

function seconds(time: Micros): string {
  return `${(time / SECOND).toFixed(1)}s`;
}
