/** What a waiver can cover: the findings of a check, or only those that are tagged with one situation. */

/**
 * The checks whose waivers another check's finding can use. The checks cannot import `CheckName`, which is
 * derived from them, so the registry of waivers holds these names to it.
 */
type RelatedCheck =
  | "BrokersComeAndGo"
  | "Convergence"
  | "DecisionsCarriedOut"
  | "DualWriteKeepsUp"
  | "EligibleReplicasComplete"
  | "HighWatermarkBelowIsr"
  | "LogMatching"
  | "NoHangingTransactions"
  | "WritesProceed"
  | "duplicate"
  | "inconsistent-offsets"
  | "lost-write"
  | "unseen";

/** What a finding can be waived as, besides its own check. */
export type Excuse = RelatedCheck | Situation;

/** A situation, with the facts that identify it. */
export type Situation =
  | "unformed-group"
  | "failed-conversion"
  | "wrong-settings"
  | "offsets-before-marker"
  | "metadata-not-copied"
  | "features-not-set"
  /** A controller exited because it could not record the end of its first copy in /migration. */
  | "copy-aborted"
  | "unreadable-migration-state"
  | { readonly kind: "not-admitted"; readonly assignors: readonly string[] }
  | { readonly kind: "still-held"; readonly client: string; readonly generation: number }
  | { readonly kind: "released-early"; readonly memberId: string }
  | { readonly kind: "blocked-writes"; readonly producer: string; readonly topic?: string }
  | { readonly kind: "voters-missing"; readonly node: number }
  | { readonly kind: "duplicate-log"; readonly node: number; readonly partition: string };

/** Equal excuses have equal keys, and the key of a check is its name. */
export function keyOf(excuse: Situation | string): string {
  return typeof excuse === "string" ? excuse : JSON.stringify(excuse, Object.keys(excuse).sort());
}

/** The text that results and failure files have in `excusedAs`. Nothing reads it back. */
export function formatExcuse(excuse: Excuse): string {
  if (typeof excuse === "string") return excuse;
  switch (excuse.kind) {
    case "not-admitted":
      return `joins with ${excuse.assignors.join()}`;
    case "still-held":
      return `held by ${excuse.client} in generation ${excuse.generation}`;
    case "released-early":
      return `release by ${excuse.memberId}`;
    case "blocked-writes":
      return `writes of ${excuse.producer}${excuse.topic === undefined ? "" : ` to ${excuse.topic}`}`;
    case "voters-missing":
      return `voters-missing ${excuse.node}`;
    case "duplicate-log":
      return `duplicate-log ${excuse.node} ${excuse.partition}`;
  }
}
