/**
 * Bugs that Kafka has fixed, and that violate a check on an older release. They have no waiver. `to` is the last
 * release whose history in Kafka's repository lacks the fix. The checks are model-labelled, from the violations
 * in lab/bench/historical-bugs.
 */
import type { BugEntries } from "./entry.ts";

export const FIXED_BUGS = {
  "connecting-node-forgotten": {
    summary:
      "A follower that closes a connection while it is still connecting fails in every later poll, and stops fetching.",
    versions: "2.8.0",
    harm: "keeps a follower out of the ISR",
    evidence: "upstream",
    ticket: "KAFKA-12948",
    violates: { checks: ["Convergence"], to: "2.8.0" },
    needs: { replicas: 2 },
  },
  "rebalance-never-completes": {
    summary:
      "A member that sends heartbeats but no SyncGroup request keeps its group in CompletingRebalance.",
    versions: "2.8.0",
    harm: "stalls a group",
    evidence: "upstream",
    ticket: "KAFKA-12890",
    violates: { checks: ["RequestsValidated"], to: "2.8.0" },
    needs: { has: ["groups"] },
  },
  "diverging-fetch-counted": {
    summary:
      "A leader counts the fetch offset of a follower whose log diverges toward the high watermark.",
    versions: "2.8.0",
    harm: "commits records with too few copies",
    evidence: "upstream",
    ticket: "KAFKA-13141",
    violates: { checks: ["HighWatermarkBelowIsr", "EnoughCopies"], to: "2.8.0" },
    needs: { replicas: 2 },
  },
  "isr-proposal-never-sent": {
    summary:
      "A LeaderAndIsr request can discard an ISR proposal, for whose response the leader then waits.",
    versions: "2.8",
    harm: "keeps a follower out of the ISR",
    evidence: "upstream",
    ticket: "KAFKA-12686",
    violates: { checks: ["Convergence"], to: "2.8.2" },
    needs: { features: { kraft: false }, replicas: 2 },
  },
  "high-watermark-stuck-after-shrink": {
    summary:
      "A leader does not advance the high watermark when the controller accepts a smaller ISR.",
    versions: "2.8 to 3.0",
    harm: "delays commits",
    evidence: "upstream",
    ticket: "KAFKA-13091",
    violates: { checks: ["HighWatermarkFollowsIsr"], to: "3.0.2" },
    needs: { replicas: 2 },
  },
  "uncommitted-records-compacted": {
    summary:
      "The cleaner compacts beyond the high watermark, so an uncommitted record can replace a committed one.",
    versions: "2.8 to 3.0",
    harm: "loses a key's latest committed record",
    evidence: "upstream",
    ticket: "KAFKA-13194",
    violates: { checks: ["CompactionKeepsLatest"], to: "3.0.2" },
    needs: { replicas: 2, has: ["compaction"] },
  },
  "static-leader-misses-partitions": {
    summary: "A static group leader that has restarted does not notice new partitions.",
    versions: "2.8 to 3.1",
    harm: "leaves partitions unread",
    evidence: "upstream",
    ticket: "KAFKA-13435",
    violates: { checks: ["Convergence"], to: "3.1.2" },
    needs: { has: ["static-members"], actions: ["add-partitions"] },
  },
  "isr-change-not-retried": {
    summary: "A leader cannot retry an ISR change that has failed with a retriable error.",
    versions: "2.8 to 3.2.0",
    harm: "keeps a follower out of the ISR",
    evidence: "upstream",
    ticket: "KAFKA-14010",
    violates: { checks: ["Convergence"], to: "3.2.0" },
    needs: { replicas: 2 },
  },
  "offline-replica-joins-isr": {
    summary:
      "The ZooKeeper controller admits a broker to the ISR that is offline or shutting down.",
    versions: "2.8 to 3.2 with ZooKeeper",
    harm: "puts an offline replica in the ISR",
    evidence: "upstream",
    ticket: "KAFKA-14140",
    violates: { checks: ["ControllerTracksLiveBrokers"], to: "3.2.3" },
    needs: { features: { kraft: false }, replicas: 2 },
  },
  "stop-replica-rejected": {
    summary:
      "A broker rejects a StopReplica request in its current leader epoch, so a canceled reassignment leaves a replica behind.",
    versions: "2.8 to 3.4.0 with ZooKeeper",
    harm: "leaves a stray replica",
    evidence: "upstream",
    ticket: "KAFKA-13972",
    violates: { checks: ["ControlRequestsFenced"], to: "3.4.0" },
    needs: { features: { kraft: false }, actions: ["reassign", "cancel-reassignment"] },
  },
  "high-watermark-before-truncation": {
    summary: "A follower raises its high watermark before it truncates its diverging records.",
    versions: "2.8 to 3.4.0",
    harm: "exposes uncommitted records",
    evidence: "upstream",
    ticket: "KAFKA-14704",
    violates: { checks: ["FollowerHighWatermark", "HighWatermarkInLog"], to: "3.4.0" },
    needs: { replicas: 2 },
  },
  "max-timestamp-wrong-offset": {
    summary: "A lookup of the highest timestamp returns the last offset of the batch that has it.",
    versions: "3.0 to 3.7",
    harm: "returns a wrong offset",
    evidence: "upstream",
    ticket: "KAFKA-16310",
    violates: {
      checks: ["ServedOffsetsMatchLog", "RequestsValidated"],
      from: "3.0.0",
      to: "3.7.2",
    },
    needs: {},
  },
} as const satisfies BugEntries;
