/**
 * How a violation is attributed to a bug. These rules are model-labelled, and were written after the search,
 * from its violations and Kafka's code. A rule recognizes a symptom, so it does not prove the cause.
 */
import { isOlder } from "../../../src/util/versions.ts";
import { BUGS } from "./bugs.ts";
import { type Failure, serverLogOf, traceOf } from "./trials.ts";

type Violation = Failure["violations"][number];

export interface Signature {
  /** An issue's key, or a description if the key is unknown. */
  readonly bug: string;
  /** A release that no longer has the bug, if one is known. Those of the eight bugs are in `BUGS`. */
  readonly fixedIn?: string;
  /** Matches the check's name, a colon and what was observed. */
  readonly finding: RegExp;
  /** Tells apart the bugs that have the same finding. It gets the groups of the match. */
  readonly evidence?: (failure: Failure, groups: readonly string[]) => boolean;
}

/** A follower has the whole log, but stays out of the ISR. The groups are the partition and its leader. */
const STUCK_ISR =
  /^Convergence: (\S+) is under-replicated.* leader (b\d+);.* follows and is at offset (\d+) of \3,/;

function hasFailedToRetry(failure: Failure, [, leader = ""]: readonly string[]): boolean {
  return serverLogOf(failure, leader).includes("Failed to enqueue ISR change");
}

/** The leader still waits for a proposal that it has not sent since its last LeaderAndIsr request. */
function hasLostProposal(failure: Failure, [partition, leader = ""]: readonly string[]): boolean {
  const events = new RegExp(
    ` ${leader} +(BecameLeader|IsrProposed|IsrCommitted) +${partition} `,
    "g",
  );
  const isPending = new RegExp(`STATE limits ${partition} \\S* (true|false)`, "g");
  const lastIn = (text: string, pattern: RegExp): string | undefined =>
    [...text.matchAll(pattern)].at(-1)?.[1];
  return (
    lastIn(traceOf(failure), events) === "BecameLeader" &&
    lastIn(serverLogOf(failure, leader), isPending) === "true"
  );
}

/** The power loss has cut a snapshot, and the server's log continues after it. */
function hasLostSnapshot(failure: Failure): boolean {
  const hasGap = failure.violations.some(({ check }) => check === "ZabTotalOrder");
  return hasGap && /NodePoweredOff .*snapshot\./.test(traceOf(failure));
}

/** The first one that fits applies. */
const SIGNATURES: readonly Signature[] = [
  {
    bug: "KAFKA-13141",
    finding: /^HighWatermarkBelowIsr: .*(different records there|\(divergence\))/,
  },
  {
    bug: "KAFKA-13141",
    finding: /^EnoughCopies: /,
    evidence: ({ violations }) => violations.some(({ check }) => check === "HighWatermarkBelowIsr"),
  },
  { bug: "KAFKA-14010", fixedIn: "3.2.1", finding: STUCK_ISR, evidence: hasFailedToRetry },
  { bug: "KAFKA-12686", finding: STUCK_ISR, evidence: hasLostProposal },
  { bug: "KAFKA-13091", finding: /^HighWatermarkFollowsIsr: / },
  {
    bug: "KAFKA-13194",
    finding: /^CompactionKeepsLatest: .*no record of that key follows below its high watermark/,
  },
  { bug: "KAFKA-14140", finding: /^ControllerTracksLiveBrokers: .*admitted to the ISR/ },
  {
    bug: "KAFKA-13972",
    finding:
      /^ControlRequestsFenced: .*rejected StopReplica for leader epoch (\d+) while in epoch \1$/,
  },
  {
    bug: "KAFKA-14704",
    finding: /^FollowerHighWatermark: .*a different record is committed there/,
  },
  { bug: "KAFKA-14704", finding: /^HighWatermarkInLog: .*outside its log from/ },
  {
    bug: "KAFKA-12948",
    fixedIn: "2.8.1",
    finding: /^Convergence: .* is under-replicated.*; (b\d+) follows/,
    evidence: (failure, [follower = ""]) =>
      serverLogOf(failure, follower).includes("No entry found for connection"),
  },
  {
    bug: "KAFKA-12890",
    fixedIn: "2.8.1",
    finding: /^RequestsValidated: Heartbeat from a member that did not sync/,
  },
  {
    bug: "KAFKA-16310",
    fixedIn: "3.8.0",
    finding:
      /^RequestsValidated: listing .* for -3 |^ServedOffsetsMatchLog: trial-probe.* for timestamp/,
  },
  {
    bug: "Appending to an empty list setting stores a leading comma",
    fixedIn: "3.3.0",
    finding: /^RequestsValidated: reading \S+ returned ,|^KafkaStaysUp: .*parseThrottledPartitions/,
  },
  {
    bug: "A static member that restarts twice during one write gets its predecessor's ID",
    fixedIn: "4.0.0",
    finding: /^FencedByReplacement: (\S+) got/,
    evidence: (failure, [consumer]) =>
      new RegExp(` ${consumer} +NodeStarted +incarnation=3`).test(traceOf(failure)),
  },
  {
    bug: "ZooKeeper 3.5.9 acknowledges a new leader before it has logged the leader's history",
    fixedIn: "3.6.2",
    finding: /^ZabCommittedLogDurability: when it was committed/,
  },
  {
    bug: "ZooKeeper 3.5.9 does not sync a snapshot from its leader",
    fixedIn: "3.6.2",
    finding: /^(Zab\w+|Convergence): |^KafkaStaysUp: .*Failed to get cluster id/,
    evidence: hasLostSnapshot,
  },
  {
    bug: "Truncating a segment that was loaded at startup forgets its largest timestamp",
    finding:
      /^ReplicaFilesIntact: broker (\d+) has a time index without the largest timestamp in (\S+)\//,
    evidence: (failure, [broker, partition]) =>
      new RegExp(
        ` b${broker} +NodeStarted +incarnation=2.* b${broker} +LogTruncated +${partition} `,
        "s",
      ).test(traceOf(failure)),
  },
  {
    bug: "KAFKA-13435",
    fixedIn: "3.2.0",
    // The search's topics start with at most two partitions.
    finding: /^Convergence: no member of group \S+ reads \S+-[2-9],/,
  },
];

export function textOf({ check, observed }: Violation): string {
  return `${check}: ${observed}`;
}

/** Returns undefined if no bug of the trial's release explains the violation. */
export function signatureOf(failure: Failure, violation: Violation): Signature | undefined {
  return SIGNATURES.find(
    ({ bug, finding, evidence, fixedIn = BUGS.find(({ id }) => id === bug)?.fixedIn }) => {
      const match = finding.exec(textOf(violation));
      if (match === null || (fixedIn !== undefined && !isOlder(failure.release, fixedIn)))
        return false;
      return evidence?.(failure, match.slice(1)) ?? true;
    },
  );
}
