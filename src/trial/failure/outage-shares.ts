/**
 * Divides the time of some outages among their causes, so that shrinking and `--why` can follow one of
 * them.
 */

import { covered, OUTAGE_FROM, type Span } from "../../observe/spans.ts";
import type { Micros } from "../../sim/index.ts";
import { groupBy } from "../../util/group-by.ts";
import { causesOf } from "../outcome/outages/outages.ts";
import { formatRoot } from "../outcome/outages/root-causes.ts";
import type { Cause, Outage } from "../outcome/outcome.ts";

interface OutageShare {
  /** The time in which it held up any client. Other causes may have held up other clients meanwhile. */
  readonly time: Micros;
  readonly from: Micros;
  /** The first wait that lasted long, or else the longest. It stands for the short ones. */
  readonly main: Phase;
  readonly phases: readonly Phase[];
  /** The longest outage that has this cause. */
  readonly outage: Outage;
}

type Phase = Cause & { readonly outage: Outage };

/** Returns the shares in the order in which their causes first appear. */
export function outageShares(outages: readonly Outage[]): OutageShare[] {
  const phases = outages.flatMap((outage) =>
    causesOf(outage).map((cause) => ({ ...cause, outage })),
  );
  const shares = [...groupBy(phases, originOf).values()].map(shareOf);
  const repetitionOf = ({ main: { reason, root } }: OutageShare): string =>
    `${reason} ${root?.faults?.map(({ kind, target }) => `${kind} ${target}`)}`;
  return [...groupBy(shares, repetitionOf).values()]
    .map((same) => ({ ...same[0], ...extentOf(same.flatMap((share) => share.phases)) }))
    .sort((a, b) => a.from - b.from);
}

/** One entry of `faults:` may stop several nodes, which the client notices one by one. */
function originOf({ root, operation, reason }: Cause): string {
  const faults = new Set(root?.faults?.map(({ kind, at }) => `${kind} ${at}`));
  return [...faults].join() || (operation?.description ?? reason);
}

function shareOf(phases: readonly Phase[]): OutageShare {
  const waits = [...groupBy(phases, waitOf).values()];
  const long = waits.filter((same) => covered(same) >= OUTAGE_FROM);
  const [first = longestOf(waits, (same) => same)] = long.sort((a, b) => a[0].from - b[0].from);
  return { ...extentOf(phases), main: mainOf(first) };
}

/** The words for one obstacle in the control plane change as faults come and go. */
function waitOf(cause: Cause): string {
  const steps = cause.waits.map(({ on, description }) =>
    on === "control-plane" ? on : description,
  );
  return steps.join() || effectOf(cause);
}

/** A reason without the faults that it starts with. */
function effectOf({ reason, root }: Cause): string {
  return reason.slice(root === null ? 0 : formatRoot(root).length).replace(/^, (so|and) /, "");
}

function extentOf(phases: readonly Phase[]): Omit<OutageShare, "main"> {
  const { outage } = longestOf(phases, (phase) => [phase.outage]);
  const from = Math.min(...phases.map((phase) => phase.from));
  return { time: covered(phases), from, phases, outage };
}

function mainOf(phases: readonly Phase[]): Phase {
  const during = phases.filter(({ root }) => !root?.isOver);
  return longestOf(covered(during) >= OUTAGE_FROM ? during : phases, (phase) => [phase]);
}

function longestOf<Item>(items: readonly Item[], spansOf: (item: Item) => readonly Span[]): Item {
  return items.reduce((a, b) => (covered(spansOf(b)) > covered(spansOf(a)) ? b : a));
}
