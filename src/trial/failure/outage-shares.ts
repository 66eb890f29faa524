/** Divides the time of some outages among their causes. Each cause appears once, however often it struck. */
import { covered, OUTAGE_FROM, type Span } from "../../observe/spans.ts";
import type { Micros } from "../../sim/index.ts";
import { groupBy } from "../../util/group-by.ts";
import type { Cause, Outage } from "../outcome/outcome.ts";

export interface OutageShare {
  /** The time in which it held up any client. Other causes may have held up other clients meanwhile. */
  readonly time: Micros;
  readonly from: Micros;
  /** The wait that lasted longest, which stands for the others. */
  readonly main: Cause;
  /** The part of it that outlasted its fault or its leader for a reason of its own, such as a timeout. */
  readonly aftermath?: Pick<OutageShare, "time" | "main">;
  readonly phases: readonly Phase[];
  /** The longest outage that has this cause. */
  readonly outage: Outage;
}

type Phase = Cause & { readonly outage: Outage };

/** Returns the shares in the order in which their causes first appear. */
export function outageShares(outages: readonly Outage[]): OutageShare[] {
  const phases = outages.flatMap((outage) => outage.causes.map((cause) => ({ ...cause, outage })));
  const shares = [...groupBy(phases, originOf).values()].map(shareOf);
  return [...groupBy(shares, ({ main }) => main.reason).values()]
    .map((same) => ({ ...same[0], ...extentOf(same.flatMap((share) => share.phases)) }))
    .sort((a, b) => a.from - b.from);
}

/** One entry of `faults:` may stop several nodes, which the client notices one by one. */
function originOf({ root, reason }: Cause): string {
  const faults = new Set(root?.faults?.map(({ kind, at }) => `${kind} ${at}`));
  return [...faults].join() || reason;
}

function shareOf(phases: readonly Phase[]): OutageShare {
  const after = phases.filter(
    ({ root, waits }) => root?.isOver || waits?.[0]?.on === "former-leader",
  );
  const during = phases.filter((phase) => !after.includes(phase));
  if (Math.min(covered(during), covered(after)) < OUTAGE_FROM)
    return { ...extentOf(phases), main: mainOf(phases) };
  const aftermath = { time: covered(after), main: mainOf(after) };
  return { ...extentOf(phases), main: mainOf(during), aftermath };
}

function extentOf(phases: readonly Phase[]): Omit<OutageShare, "main"> {
  const { outage } = longestOf(phases, (phase) => [phase.outage]);
  const from = Math.min(...phases.map((phase) => phase.from));
  return { time: covered(phases), from, phases, outage };
}

function mainOf(phases: readonly Phase[]): Phase {
  const alike = longestOf([...groupBy(phases, ({ reason }) => reason).values()], (same) => same);
  return longestOf(alike, (phase) => [phase]);
}

function longestOf<Item>(items: readonly Item[], spansOf: (item: Item) => readonly Span[]): Item {
  return items.reduce((a, b) => (covered(spansOf(b)) > covered(spansOf(a)) ? b : a));
}
