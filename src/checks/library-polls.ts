/** The checks that only run on a real client library, whose driver reports what the application saw. */
import type { Finding } from "./finding.ts";

export const POLL_UNASSIGNED = {
  check: "poll-unassigned",
  description: "A poll returns only records of partitions that are assigned to the consumer.",
} as const satisfies Partial<Finding>;

export const POLL_START = {
  check: "poll-start",
  description:
    "With auto.offset.reset=earliest, a consumer starts at the committed offset or at the log start, and not after it.",
} as const satisfies Partial<Finding>;

export const LIBRARY_CHECKS: readonly string[] = [POLL_UNASSIGNED.check, POLL_START.check];
