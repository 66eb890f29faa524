/** The harms that clients can suffer, and their words. Conditions, findings and screens all use this list. */

import { formatZnodeWrites } from "../../checks/znodes/counts.ts";
import { covered } from "../../observe/spans.ts";
import { formatTime } from "../../sim/index.ts";
import { formatSize } from "../../util/format-size.ts";
import { grouped, plural } from "../../util/numbers.ts";
import type { HarmName, RecordFigure } from "../outcome/harm-names.ts";
import { unsentByUser } from "../outcome/health/load.ts";
import { OUTAGES_LISTED, ZOOKEEPER } from "../outcome/outages/outages.ts";
import type { Outage, Outcome } from "../outcome/outcome.ts";
import { briefly, formatStuckState } from "../phrases.ts";
import type { TrialResult } from "../result.ts";
import {
  type Amount,
  amountIn,
  formatAmount,
  formatQualified,
  formatSends,
  sumAmounts,
  withoutExisting,
} from "../volume.ts";

export type HarmInput = Pick<TrialResult, "outcome" | "followed" | "znodes">;

/** The counts of one trial, or the sums of a campaign. */
export type RecordCounts = Pick<
  Outcome,
  RecordFigure | "acknowledged" | "unconfirmed" | "isReadBackSkipped" | "volumes"
>;

interface Harm {
  /** What holds in a trial without this harm, in one sentence. */
  readonly description: string;
  /** Says that a trial has it, however much. */
  readonly occurs: string;
  /** The fields of the outcome that measure it. */
  readonly fields: readonly (keyof Outcome)[];
  /** Describes the harm, or returns null if there is no more of it than `limit`. */
  observe(trial: HarmInput, limit: number): string | null;
}

export const HARMS: { readonly [Name in HarmName]: Harm } = {
  loss: {
    description: "Every acknowledged record can be read at the end.",
    occurs: "at least one acknowledged record is lost",
    fields: ["lost", "unreadable", "existing"],
    observe: ({ outcome, znodes }) =>
      exceeding(0, "lost", outcome) ??
      (znodes?.lost || znodes?.unreadable ? formatZnodeWrites(znodes) : null) ??
      exceeding(0, "unreadable", outcome),
  },
  duplicate: {
    description: "No record is stored twice.",
    occurs: "at least one record is duplicated",
    fields: ["duplicated"],
    observe: (trial, limit) =>
      exceeding(limit, "duplicated", trial.outcome) ?? repeatedInputs(trial, limit),
  },
  reorder: {
    description: "Records keep the order in which they were sent.",
    occurs: "at least one record is out of order",
    fields: ["outOfOrder"],
    observe: ({ outcome }, limit) => exceeding(limit, "outOfOrder", outcome),
  },
  skip: {
    description: "No consumer moves past a record without processing it.",
    occurs: "a consumer skips at least one record",
    fields: ["skipped"],
    observe: ({ outcome }, limit) => exceeding(limit, "skipped", outcome),
  },
  reprocessed: {
    description: "No record is processed twice.",
    occurs: "at least one record is reprocessed",
    fields: ["reprocessed"],
    observe: (trial, limit) =>
      exceeding(limit, "reprocessed", trial.outcome) ?? repeatedInputs(trial, limit),
  },
  "failed-send": {
    description: "Every send is acknowledged.",
    occurs: "at least one send fails",
    fields: ["refused", "indeterminate"],
    observe({ outcome }, limit) {
      if (failedSends(outcome) <= limit) return null;
      const unsent = unsentByUser(outcome) > 0 ? `, and ${formatRecords("unsent", outcome)}` : "";
      return `${formatFailures(outcome)}${unsent}`;
    },
  },
  outage: {
    description: "Clients can write and read.",
    occurs: "a client cannot write or read",
    fields: ["outages", "longestOutage", "downtime", "available", "stuck"],
    observe({ outcome }, limit) {
      const { outages, longestOutage, downtime } = outcome;
      // The end of the trial is not the end of a stuck client's outage.
      const stuck = outcome.stuck?.[0];
      if (longestOutage <= limit) return stuck ? formatStuckState(stuck) : null;
      const longest = outages.find(({ from, to }) => to - from >= longestOutage);
      if (longest === undefined)
        return `clients could not write or read for up to ${briefly(longestOutage)}`;
      const { client, of, partition, from } = longest;
      // A campaign keeps only the longest outage of a trial.
      const isAll = briefly(downtime[of]) === briefly(longestOutage);
      const others =
        amongOthers(outages, longest) || (isAll || of === "reads" ? "" : " (its longest outage)");
      return `${client} ${formatInability(of, partition)} for ${briefly(longestOutage)} from ${formatTime(from)}${others}`;
    },
  },
  lag: {
    description: "Consumers keep up with the producers.",
    occurs: "a consumer falls behind in one partition",
    fields: ["lag", "backlogs"],
    observe({ outcome: { lag } }, limit) {
      if (!lag || lag.records <= limit) return null;
      return `${lag.client} was ${formatAmount(lag)} behind in ${lag.partition} at ${formatTime(lag.at)}`;
    },
  },
};

/** What became of the records that each figure counts. */
export const FATES: { readonly [Figure in RecordFigure]: string } = {
  lost: "lost",
  unreadable: "unreadable at the end",
  duplicated: "duplicated",
  outOfOrder: "out of order",
  skipped: "skipped by a consumer",
  reprocessed: "reprocessed",
  refused: "not written",
  indeterminate: "with an unknown result",
  unsent: "due but never sent",
};

/** For example `17 of 50 acknowledged records were lost`, or `3 records duplicated`. */
export function formatRecords(
  figure: RecordFigure,
  counts: RecordCounts,
  amount: Amount = amountIn(counts, figure),
): string {
  const count = amount.records;
  if (figure === "unreadable" && counts.isReadBackSkipped)
    return `${formatAmount(amount)} not checked because no final read was completed`;
  if (figure !== "lost") return `${formatAmount(amount)} ${FATES[figure]}`;
  const { existing } = amount.volume ?? {};
  if (existing !== undefined) {
    const ofLoad = withoutExisting(amount);
    const others = ofLoad.records > 0 ? `${formatRecords(figure, counts, ofLoad)}, and ` : "";
    return `${others}${formatSize(existing.bytes)} of existing data was lost`;
  }
  if (counts.volumes?.acknowledged !== undefined)
    return `${formatAmount(amount)} lost, of ${formatWritten(counts)}`;
  return `${grouped(count)} of ${formatWritten(counts)} ${count === 1 ? "was" : "were"} lost`;
}

/** With acks=0, a send succeeds although no broker has acknowledged it. */
export function successOf({ acknowledged, unconfirmed = 0 }: RecordCounts): string {
  if (unconfirmed === 0) return "acknowledged";
  return unconfirmed < acknowledged ? "sent or acknowledged" : "sent";
}

export function formatWritten(counts: RecordCounts): string {
  return formatQualified(amountIn(counts, "acknowledged"), successOf(counts));
}

/** For example `17 acknowledged records lost`, or `1.5 GB lost`. */
export function formatLost(counts: RecordCounts): string {
  const lost = amountIn(counts, "lost");
  return lost.volume === undefined
    ? `${formatQualified(lost, successOf(counts))} lost`
    : `${formatAmount(lost)} lost`;
}

/** For example `3 sends failed`. */
export function formatFailures(
  counts: Pick<Outcome, "refused" | "indeterminate" | "volumes">,
): string {
  const failed = sumAmounts([amountIn(counts, "refused"), amountIn(counts, "indeterminate")]);
  return formatSends(failed, "failed");
}

export function formatInability(of: Outage["of"], partitions: string): string {
  return `could not ${of === "reads" ? "read" : "write"} ${partitions.replace(/^ZooKeeper$/, "to $&")}`;
}

/** Outages of one kind are added up. */
export function kindOf({ of, partition }: Outage): string {
  return partition === ZOOKEEPER ? `ZooKeeper ${of}` : of;
}

/** Qualifies the length of an outage, unless that is also the total of its kind. */
export function amongOthers(outages: readonly Outage[], outage: Outage): string {
  const { from, to } = outage;
  const alike = outages.filter((other) => kindOf(other) === kindOf(outage));
  if (briefly(covered(alike)) === briefly(to - from)) return "";
  const more = outages.length < OUTAGES_LISTED ? "" : " or more";
  return ` (the longest of ${alike.length}${more} outages)`;
}

export function failedSends(outcome: Pick<Outcome, "refused" | "indeterminate">): number {
  return outcome.refused + outcome.indeterminate;
}

function exceeding(limit: number, figure: RecordFigure, outcome: Outcome): string | null {
  return outcome[figure] > limit ? formatRecords(figure, outcome) : null;
}

/** An application that handles an input again writes a new record, which the outcome does not count. */
function repeatedInputs({ followed }: HarmInput, limit: number): string | null {
  const count = followed?.repeated ?? 0;
  return count > limit ? `${plural(count, "input")} reached a topic more than once` : null;
}
