/** The checks that only run on a real client library, whose driver reports what the application saw. */
import type { Guarantee } from "./catalogue-entry.ts";

export const LIBRARY_CHECKS = {
  "poll-unassigned": {
    description: "A poll returns only records of partitions that are assigned to the consumer.",
    source: "the documentation of ConsumerRebalanceListener",
    promisedWhen: "the trial runs on a real client library",
    clauses: [],
  },
  "poll-start": {
    description:
      "With auto.offset.reset=earliest, a consumer starts at the committed offset or at the log start, and not after it.",
    source: "the documentation of auto.offset.reset",
    promisedWhen: "the trial runs on a real client library",
    clauses: [],
  },
} as const satisfies { readonly [name: string]: Guarantee };

export type LibraryCheck = keyof typeof LIBRARY_CHECKS;
