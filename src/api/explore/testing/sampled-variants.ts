/** Variants for the tests of the sample. Most of the unsafe ones are harmless with only three records. */

import { prepareText } from "../../../campaign/trial-request.ts";
import { type Question, questionsOf } from "../../../explore/partition/question.ts";
import type { VariantSample } from "../../../explore/partition/sample-job.ts";
import type {
  LeaderInput,
  ReplicaState,
  VariantDecisions,
} from "../../../model/variants/custom/decisions.ts";
import { sampleVariant } from "../variant-sample.ts";

type Variants = { readonly [name: string]: VariantDecisions };

/** Commits without the members of the ISR that `isIgnored` selects, as long as enough others are left. */
function committingWithout(
  isIgnored: (follower: ReplicaState, leader: LeaderInput) => boolean,
): VariantDecisions {
  return {
    highWatermark(input, kafka) {
      const awaited = input.replicas.filter(
        (replica) =>
          [...input.isr, ...(input.proposedIsr ?? [])].includes(replica.broker) &&
          (replica.logEndOffset < 0 || !isIgnored(replica, input)),
      );
      if (awaited.length < input.minIsr) return kafka();
      return Math.max(kafka(), Math.min(...awaited.map(({ logEndOffset }) => logEndOffset)));
    },
  };
}

export const UNSAFE: Variants = {
  "ignore-100-behind": committingWithout(
    (follower, { logEndOffset }) => logEndOffset - follower.logEndOffset > 100,
  ),
  "ignore-4000-behind": committingWithout(
    (follower, { logEndOffset }) => logEndOffset - follower.logEndOffset > 4_000,
  ),
  "ignore-long-silent": committingWithout(({ lagMs }, { maxLagMs }) => lagMs > 0.8 * maxLagMs),
  "ignore-producer-epoch": {
    checkSequence: ({ batch, recent }, kafka) =>
      recent.some((known) => known.lastSequence >= batch.lastSequence) ? "duplicate" : kafka(),
    acceptWrite: () => true,
  },
  "remember-three-batches": {
    checkSequence: ({ batch, recent }, kafka) =>
      kafka() === "duplicate" &&
      recent.slice(-3).every((known) => known.firstSequence !== batch.firstSequence)
        ? "append"
        : kafka(),
  },
  "deduplicate-single-records": {
    checkSequence: ({ batch }, kafka) =>
      kafka() === "duplicate" && batch.lastSequence > batch.firstSequence ? "append" : kafka(),
  },
  "accept-gaps": { checkSequence: (_, kafka) => (kafka() === "reject" ? "append" : kafka()) },
  "bound-uncommitted-records": {
    highWatermark: ({ logEndOffset }, kafka) => Math.max(kafka(), logEndOffset - 5),
  },
  "acknowledge-under-backlog": {
    acknowledge: ({ logEndOffset, highWatermark }, kafka) =>
      logEndOffset - highWatermark > 10 ? "acknowledge" : kafka(),
  },
  "acknowledge-under-large-backlog": {
    acknowledge: ({ logEndOffset, highWatermark }, kafka) =>
      logEndOffset - highWatermark > 100 ? "acknowledge" : kafka(),
  },
  "read-ahead-in-long-logs": {
    readLimit: ({ logEndOffset }, kafka) => (logEndOffset > 1_000 ? logEndOffset : kafka()),
  },
  "join-when-close": {
    joinIsr: ({ follower, highWatermark }) => follower.logEndOffset >= highWatermark - 100,
  },
  "elect-any-long-log": {
    electLeader: ({ candidates, isPreferred, logEndOf }, kafka) =>
      isPreferred ? kafka() : (candidates.find((id) => logEndOf(id).endOffset > 5) ?? kafka()),
  },
  "truncate-to-block-on-restart": {
    truncate: ({ event, logEndOffset: end }) =>
      event === "restart" && end > 16 ? end - (end % 16) : end,
  },
  "truncate-with-margin": {
    truncateDiverged: (_, kafka) => (kafka() > 10 ? kafka() - 10 : kafka()),
  },
  "trust-long-logs": { detectDivergence: ({ fetchOffset }, kafka) => fetchOffset < 10 && kafka() },
  "lead-from-high-watermark": {
    truncate: ({ event, highWatermark }, kafka) => (event === "lead" ? highWatermark : kafka()),
  },
};

export const SAFE: Variants = {
  // This is bolder than Kafka, which also waits for followers that are caught up but outside the ISR.
  "await-only-members": committingWithout(() => false),
  "followers-flush": { flush: ({ isLeader }, kafka) => !isLeader || kafka() },
  "accept-every-write": { acceptWrite: () => true },
  "elect-last-in-isr": {
    electLeader: ({ candidates, isr, isPreferred }, kafka) =>
      isPreferred ? kafka() : (candidates.findLast((id) => isr.includes(id)) ?? kafka()),
  },
  "wait-for-all": {
    electLeader({ candidates, replicas, isr, elr, isPreferred, logEndOf }, kafka) {
      if (isPreferred || isr.length + elr.length > 0) return kafka();
      if (candidates.length < replicas.length) return null;
      const logs = candidates.map((broker) => ({ broker, ...logEndOf(broker) }));
      return logs.sort((a, b) => b.epoch - a.epoch || b.endOffset - a.endOffset)[0]?.broker ?? null;
    },
  },
  "leave-early": { leaveIsr: ({ follower, maxLagMs }) => follower.lagMs > maxLagMs / 4 },
  "join-at-log-end": {
    joinIsr: ({ follower, logEndOffset }, kafka) =>
      kafka() && follower.logEndOffset >= logEndOffset,
  },
  "acknowledge-on-all-replicas": {
    acknowledge: ({ replicas, requiredOffset }, kafka) =>
      replicas.every(({ logEndOffset }) => logEndOffset >= requiredOffset) ? kafka() : "wait",
  },
  "hold-during-proposals": {
    highWatermark: ({ proposedIsr, highWatermark }, kafka) =>
      proposedIsr === null ? kafka() : highWatermark,
  },
  "truncate-at-most-three": {
    truncateDiverged: ({ logEndOffset }, kafka) => Math.max(kafka(), logEndOffset - 3),
  },
  "followers-trail": { followerHighWatermark: (_, kafka) => Math.max(0, kafka() - 1) },
};

const SCENARIO =
  "topics: [{ name: payments, config: { min.insync.replicas: 2 } }]\nproducers: [{}]";

/** Runs a whole sample. `shares` has what it yielded. */
export function sampleOf(
  decisions: VariantDecisions,
  settings: object = {},
  faults = 3,
): VariantSample & { shares: number[] } {
  const overrides = Object.entries(settings).map(([key, value]) => ({ key, value: String(value) }));
  const resolved = prepareText(SCENARIO, "question", { overrides, extensions: [] }).scenarioFor(
    "1",
  );
  const sample = sampleVariant({
    ...(questionsOf(resolved, null)[0] as Question),
    harms: ["loss", "reorder", "duplicate"],
    variant: { name: "changed", ...decisions },
    extensions: [],
    faults,
  });
  const shares: number[] = [];
  return { ...finish(sample, shares), shares };
}

export function finish<Result>(sample: Generator<number, Result>, shares: number[] = []): Result {
  for (;;) {
    const next = sample.next();
    if (next.done) return next.value;
    shares.push(next.value);
  }
}
