/** The check that only runs on a real client library, whose driver reports what the application saw. */
import type { Finding } from "./finding.ts";

export const POLL_UNASSIGNED = {
  check: "poll-unassigned",
  description: "A poll returns only records of partitions that are assigned to the consumer.",
} as const satisfies Partial<Finding>;
