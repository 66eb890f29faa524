/** The harms that clients can suffer. Conditions, findings, shrinking and experiments all use this list. */
import { formatZnodeWrites } from "../../checks/znodes/counts.ts";
import { formatTime } from "../../sim/index.ts";
import { plural } from "../../util/numbers.ts";
import type { Outage, Outcome } from "../outcome/outcome.ts";
import { briefly, formatStuckState, NOT_READ_BACK } from "../phrases.ts";
import type { TrialResult } from "../result.ts";
import type { HarmName } from "./harm-names.ts";

export type HarmInput = Pick<TrialResult, "outcome" | "followed" | "znodes">;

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
    fields: ["lost", "unreadable"],
    observe({ outcome: { lost, unreadable, isReadBackSkipped }, znodes }) {
      if (lost > 0) return `${plural(lost, "acknowledged record")} lost`;
      if (znodes?.lost || znodes?.unreadable) return formatZnodeWrites(znodes);
      if (isReadBackSkipped) return records(unreadable, 0, NOT_READ_BACK);
      return records(unreadable, 0, "acknowledged but unreadable at the end");
    },
  },
  duplicate: {
    description: "No record is stored twice.",
    occurs: "at least one record is duplicated",
    fields: ["duplicated"],
    observe: (trial, limit) =>
      records(trial.outcome.duplicated, limit, "duplicated") ?? repeatedInputs(trial, limit),
  },
  reorder: {
    description: "Records keep the order in which they were sent.",
    occurs: "at least one record is out of order",
    fields: ["outOfOrder"],
    observe: ({ outcome }, limit) => records(outcome.outOfOrder, limit, "out of order"),
  },
  skip: {
    description: "No consumer moves past a record without processing it.",
    occurs: "a consumer skips at least one record",
    fields: ["skipped"],
    observe: ({ outcome }, limit) => records(outcome.skipped, limit, "skipped by a consumer"),
  },
  reprocessed: {
    description: "No record is processed twice.",
    occurs: "at least one record is reprocessed",
    fields: ["reprocessed"],
    // Journals from earlier releases lack this count.
    observe: (trial, limit) =>
      records(trial.outcome.reprocessed ?? 0, limit, "reprocessed") ?? repeatedInputs(trial, limit),
  },
  "failed-send": {
    description: "Every send is acknowledged.",
    occurs: "at least one send fails",
    fields: ["refused", "indeterminate"],
    observe({ outcome }, limit) {
      const count = failedSends(outcome);
      return count > limit ? `${plural(count, "send")} failed` : null;
    },
  },
  outage: {
    description: "Clients can write and read.",
    occurs: "a client cannot write or read",
    fields: ["outages", "longestOutage", "downtime", "available", "stuck"],
    observe({ outcome }, limit) {
      // The end of the trial is not the end of a stuck client's outage.
      const stuck = outcome.stuck?.find(({ of }) => of !== "commits");
      if (outcome.longestOutage <= limit) return stuck ? formatStuckState(stuck) : null;
      const longest = longestOutageOf(outcome);
      const length = briefly(outcome.longestOutage);
      if (longest === undefined) return `clients could not write or read for ${length}`;
      const { client, of, partition, from } = longest;
      return `${client} could not ${of === "reads" ? "read" : "write"} ${partition} for ${length} from ${formatTime(from)}`;
    },
  },
  lag: {
    description: "Consumers keep up with the producers.",
    occurs: "a consumer falls behind",
    fields: ["lag", "backlogs"],
    observe({ outcome: { lag } }, limit) {
      if (!lag || lag.records <= limit) return null;
      return `${lag.client} was ${plural(lag.records, "record")} behind in ${lag.partition} at ${formatTime(lag.at)}`;
    },
  },
};

export function failedSends(outcome: Pick<Outcome, "refused" | "indeterminate">): number {
  return outcome.refused + outcome.indeterminate;
}

export function longestOutageOf({ outages, longestOutage }: Outcome): Outage | undefined {
  return outages.find(({ from, to }) => to - from >= longestOutage);
}

function records(count: number, limit: number, state: string): string | null {
  return count > limit ? `${plural(count, "record")} ${state}` : null;
}

/** An application that handles an input again writes a new record, which the outcome does not count. */
function repeatedInputs({ followed }: HarmInput, limit: number): string | null {
  const count = followed?.repeated ?? 0;
  return count > limit ? `${plural(count, "input")} reached a topic more than once` : null;
}
