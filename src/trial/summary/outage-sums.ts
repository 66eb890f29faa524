/**
 * Sums up all outages of a trial in one row. It has the waits of the longest outage of each kind, and then
 * the other waits that took a good part of some outage.
 */
import { covered, coveredShare } from "../../observe/spans.ts";
import { type Micros, SECOND } from "../../sim/index.ts";
import { distinctBy, groupBy } from "../../util/group-by.ts";
import { grouped } from "../../util/numbers.ts";
import { kindOf } from "../failure/harms.ts";
import { OUTAGES_LISTED, spansOf } from "../outcome/outages.ts";
import type { BlockingState, Outage } from "../outcome/outcome.ts";
import { topicOfKey } from "../outcome/topic-incarnations.ts";
import { briefly } from "../phrases.ts";
import { shapeOf } from "./alike.ts";
import { coincides, errorLines, lengthOf, titleOf } from "./format-outages.ts";

/** Completes "Other waits were for". */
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

/** The share of its outage from which a wait counts as a cause, and from which a full row shows it. */
const SHARES = { cause: 0.2, detail: 0.1 };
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
  const alike = groupBy(spansOf(outage), ({ state, description }) => `${state} ${description}`);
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
  const lineOf = ({ time, description }: Wait): string =>
    `${seconds(time).padStart(width, "\u00a0")}\u00a0 ${description}`;
  const shown: Wait[] = [];
  let previous: readonly Wait[] = [];
  const lines = distinctBy(longestFirst, kindOf).flatMap((outage) => {
    const coinciding = outages.filter((other) => coincides(outage, other));
    const title = titleOf(outage, coinciding, isComplete);
    const share = isBrief || outage !== longest ? SHARES.cause : SHARES.detail;
    const waits = waitsOf(outage, share)
      .slice(0, WAITS_SHOWN.own)
      .sort((a, b) => a.from - b.from);
    const reference = referenceTo(previous, waits, outage);
    if (reference !== null) return `${title}, ${reference}`;
    previous = waits;
    shown.push(...waits);
    const isUnknown = waits.some(({ state }) => state === "unknown");
    return [title, ...waits.map(lineOf), ...(isUnknown ? errorLines(outage) : [])];
  });
  const others = otherWaits(longestFirst, shown, names);
  const total = totalOf(longestFirst, isComplete);
  const introduction = others.listed.length === 0 ? "" : "Clients also waited for up to:";
  return [
    ...lines,
    `${total} ${introduction}`.trim(),
    ...others.listed.map(lineOf),
    others.states.length === 0 ? "" : `Other waits were for ${others.states.join(", ")}.`,
  ].filter((line) => line !== "");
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
  const time = waits.reduce((sum, wait) => sum + wait.time, 0);
  const mostly = time >= (1 - SHARES.detail) * lengthOf(outage) ? "" : "mostly ";
  if (time < lengthOf(outage) / 2) return null;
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
  names: ReadonlySet<string>,
): { readonly listed: readonly Wait[]; readonly states: readonly string[] } {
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
  // Another form of a state that is shown already counts only as the main cause of its outage.
  const isNew = (wait: Wait, i: number): boolean =>
    !known.has(keyOf(wait)) && (i === 0 || shown.every(({ state }) => state !== wait.state));
  const candidates = notable
    .flatMap((outage) => waitsOf(outage, SHARES.cause).filter(isNew))
    .sort((a, b) => b.time - a.time);
  const listed = distinctBy(candidates, ({ state }) => state).slice(0, WAITS_SHOWN.others);
  const told = new Set([...shown, ...listed].map(({ state }) => state));
  const causes = longestFirst.flatMap((outage) => waitsOf(outage, SHARES.cause));
  const states = new Set(causes.map(({ state }) => state));
  return {
    listed,
    states: [...states].filter((state) => !told.has(state)).map((state) => STATE_NAMES[state]),
  };
}

function seconds(time: Micros): string {
  return `${(time / SECOND).toFixed(1)}s`;
}
