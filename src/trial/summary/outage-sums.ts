/**
 * Sums up all outages of a trial in one row. It has the main waits of the longest outage, then those of
 * others that add something, and finally the names of all other states that blocked a client.
 */
import { covered } from "../../observe/spans.ts";
import { type Micros, SECOND } from "../../sim/index.ts";
import { groupBy } from "../../util/group-by.ts";
import { grouped } from "../../util/numbers.ts";
import { kindOf } from "../failure/harms.ts";
import { OUTAGES_LISTED, spansOf } from "../outcome/outages.ts";
import type { BlockingState, Outage } from "../outcome/outcome.ts";
import { briefly } from "../phrases.ts";
import { coincides, errorLines, lengthOf, titleOf } from "./format-outages.ts";

/** Completes "Clients also waited for". */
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
  "no-response": "a response",
  "client-backoff": "their own backoff",
  errors: "errors to end",
  unassigned: "a rebalance",
  "open-transaction": "an open transaction",
  setting: "a limit in their settings",
  indirect: "a fault elsewhere",
  unknown: "an unknown reason",
};

/** The shares of its outage from which a wait gets a line, gets one in a brief row, and is named at all. */
const SHARES = { main: 0.1, brief: 0.2, named: 0.05 };
const WAITS_SHOWN = 3;
/** An outage repeats those above it if their waits have this share of it. */
const REPEATED_SHARE = 0.8;
/** A further outage of the same kind gets its own lines from this share of the longest. */
const NOTABLE_SHARE = 0.25;
const OUTAGES_SHOWN = 3;

/** All spans of one outage that have the same state on the same node. */
interface Wait {
  readonly state: BlockingState;
  readonly description: string;
  readonly from: Micros;
  readonly time: Micros;
}

/** Returns the longest first. An outage that has only short waits keeps its longest. */
function waitsOf(outage: Outage): Wait[] {
  const alike = groupBy(spansOf(outage), ({ state, description }) => `${state} ${description}`);
  return [...alike.values()]
    .map((same) => {
      const [{ state, description, from }] = same;
      return { state, description, from, time: covered(same) };
    })
    .sort((a, b) => b.time - a.time)
    .filter(({ time }, i) => i === 0 || time >= SHARES.named * lengthOf(outage));
}

function timeOf(waits: readonly Wait[]): Micros {
  return waits.reduce((sum, { time }) => sum + time, 0);
}

/** A brief row has lines only for the longest outage of each kind. Empty if there was no outage. */
export function outageLines(outages: readonly Outage[], isBrief: boolean): string[] {
  const longestFirst = outages.toSorted((a, b) => lengthOf(b) - lengthOf(a));
  const [longest] = longestFirst;
  if (longest === undefined) return [];
  const isComplete = outages.length < OUTAGES_LISTED;
  const width = seconds(lengthOf(longest)).length + 2;
  const lines: string[] = [];
  const shown: Wait[] = [];
  const told = new Set<Outage>();
  const kinds = new Set(outages.map(kindOf));
  let room = isBrief ? 0 : Math.max(OUTAGES_SHOWN - kinds.size, 0);
  for (const outage of longestFirst) {
    const isFirstOfKind = kinds.delete(kindOf(outage));
    const isLong = lengthOf(outage) >= NOTABLE_SHARE * lengthOf(longest);
    if (!isFirstOfKind && (room === 0 || !isLong || told.has(outage))) continue;
    const waits = waitsOf(outage);
    if (!isFirstOfKind) {
      if (waits.length === 0 || shown.some(({ state }) => state === waits[0]?.state)) continue;
      room--;
    }
    const coinciding = outages.filter((other) => coincides(outage, other));
    for (const other of coinciding) told.add(other);
    const title = titleOf(outage, coinciding, isComplete);
    const repeated = waits.filter(({ description }) =>
      shown.some((wait) => wait.description === description),
    );
    if (timeOf(repeated) >= REPEATED_SHARE * lengthOf(outage)) {
      lines.push(`${title}, ${repeated.length < waits.length ? "mostly " : ""}for the same reason`);
      continue;
    }
    const least = SHARES[isBrief || outage !== longest ? "brief" : "main"] * lengthOf(outage);
    const most = isBrief && outage !== longest ? 1 : WAITS_SHOWN;
    const main = waits
      .filter(({ time }, i) => i === 0 || (i < most && time >= least))
      .sort((a, b) => a.from - b.from);
    shown.push(...main);
    lines.push(
      title,
      ...main.map(
        ({ time, description }) =>
          `${seconds(time).padStart(width, "\u00a0")}\u00a0 ${description}`,
      ),
      ...(main.some(({ state }) => state === "unknown") ? errorLines(outage) : []),
    );
  }
  const atLeast = isComplete ? "" : "at least ";
  const total = `In all, ${atLeast}${grouped(outages.length)} outages cover ${atLeast}${briefly(covered(outages))}.`;
  const hasMore =
    told.size < outages.length && briefly(covered(outages)) !== briefly(lengthOf(longest));
  const closing = [...(hasMore ? [total] : []), ...otherStates(outages, shown)];
  return closing.length === 0 ? lines : [...lines, closing.join(" ")];
}

function otherStates(outages: readonly Outage[], shown: readonly Wait[]): string[] {
  const others = outages
    .flatMap(waitsOf)
    .filter(({ state }) => !shown.some((wait) => wait.state === state));
  const names = [...groupBy(others, ({ state }) => state)]
    .sort(([, a], [, b]) => timeOf(b) - timeOf(a))
    .map(([state]) => STATE_NAMES[state]);
  if (names.length === 0) return [];
  const list =
    names.length === 1 ? names[0] : `${names.slice(0, -1).join(", ")} and ${names.at(-1)}`;
  return [`Clients also waited for ${list}.`];
}

function seconds(time: Micros): string {
  return `${(time / SECOND).toFixed(1)}s`;
}
