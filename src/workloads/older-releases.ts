/** The requests, fields and error codes that older releases of real Kafka lack. The model has them all. */
import { isOlder } from "../util/versions.ts";

const ADDED_IN = {
  /** KIP-734 */
  "max-timestamp": "3.0",
  /** KIP-664, which also added ListTransactions. */
  DescribeTransactions: "3.0",
  /** Earlier coordinators ignore a `group.instance.id` that they do not know, except in JoinGroup. */
  "unknown-instances": "3.0",
  /** KIP-814 */
  skipAssignment: "3.2",
  /** KAFKA-13899. Earlier releases reject most invalid values with INVALID_REQUEST. */
  INVALID_CONFIG: "3.3",
  /** KIP-937 */
  "timestamp-bounds": "3.6",
  /** KIP-994 */
  "duration-filter": "3.8",
  /** KIP-890 */
  TRANSACTION_ABORTABLE: "3.8",
} as const;

/** The release on which real Kafka starts, or undefined for the model. */
export type RealRelease = string | undefined;

export function supports(release: RealRelease, feature: keyof typeof ADDED_IN): boolean {
  return release === undefined || !isOlder(release, ADDED_IN[feature]);
}

/** The values of `probe` and `describe` that cannot do without describing a transaction. */
const DESCRIBING_TRANSACTIONS: readonly unknown[] = ["transactions", "compaction", "descriptions"];

/** Returns why a release cannot run the `probe` or `describe` of this subject, or null if it can. */
export function whyTooOld(release: RealRelease, subject: unknown): string | null {
  if (supports(release, "DescribeTransactions") || !DESCRIBING_TRANSACTIONS.includes(subject))
    return null;
  return `it needs Kafka ${ADDED_IN.DescribeTransactions} or later`;
}

/** The topic settings that limit how far a record's timestamp may be from the broker's clock. */
export function timestampBounds(release: RealRelease, ms: number): { [key: string]: string } {
  const bounds = supports(release, "timestamp-bounds") ? ["before", "after"] : ["difference"];
  return Object.fromEntries(bounds.map((bound) => [`message.timestamp.${bound}.max.ms`, `${ms}`]));
}
