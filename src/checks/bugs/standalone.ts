/** Bugs that have no waiver, so that no trial recognizes them. A program or a scenario shows each. */
import type { BugEntries } from "./entry.ts";

export function program(name: string): string {
  return `java -cp "$KAFKA_HOME/libs/*" docs/finds/${name}.java`;
}

export const STANDALONE_BUGS = {
  "unregistered-broker": {
    summary:
      "An unregistered broker stays in the eligible leader replicas, so a partition stays offline after its last replica crashes.",
    versions: { from: "4.1", to: "4.4" },
    harm: "leaves a partition offline",
    evidence: "real",
    command: program("UnregisteredBroker"),
    needs: {
      features: { kraft: true, eligibleLeaderReplicas: true },
      replicas: 2,
      has: ["min-isr-above-one"],
      actions: ["unregister"],
    },
  },
  "failed-disk": {
    summary:
      "Deleting a topic without a leader leaves stale directory entries, which make the controller resign when a log directory fails.",
    versions: { on: ["4.4"] },
    harm: "makes the controller resign repeatedly",
    evidence: "real",
    command: program("FailedDisk"),
    needs: { features: { kraft: true }, has: ["log-directories"], actions: ["delete-topic"] },
  },
  "former-topic": {
    summary:
      "A producer goes back to a deleted topic's ID when a lagging broker reports it, and its acknowledged records are lost.",
    versions: { on: ["3.9", "4.4"] },
    harm: "loses acknowledged records",
    evidence: "real",
    command: program("FormerTopic"),
    needs: { actions: ["delete-topic", "create-topic"] },
  },
  "busy-broker": {
    summary: "A broker busy-loops on one core for as long as it cannot reach a controller.",
    versions: { on: ["4.4"] },
    harm: "wastes a core",
    evidence: "real",
    command: program("BusyBroker"),
    needs: { features: { kraft: true } },
  },
  "vote-loop": {
    summary:
      "A candidate repeats its Vote request without a backoff to a voter that has a new disk.",
    versions: { on: ["4.4"] },
    harm: "wastes a core",
    evidence: "real",
    scenario: "docs/finds/vote-loop.yaml",
    command: "trial run vote-loop --seed 1 --real",
    needs: { features: { kraft: true }, has: ["dynamic-voters"] },
  },
  "zookeeper-diff-gap": {
    summary:
      "A ZooKeeper leader that once caught up by DIFF leaves those transactions out when it synchronizes a follower.",
    versions: "ZooKeeper 3.9.3",
    harm: "loses ZooKeeper transactions",
    evidence: "upstream",
    ticket: "ZOOKEEPER-4925",
    violates: { checks: ["ZabTotalOrder"], from: "3.9.3", to: "3.9.3" },
    scenario: "docs/finds/zookeeper-diff-gap.yaml",
    command: "trial run zookeeper-diff-gap --seed 1 --real --zookeeper 3.9.3",
    needs: { features: { kraft: false }, has: ["several-voters"] },
    isOnlyReal: true,
  },
  "zookeeper-epoch-before-log": {
    summary:
      "A ZooKeeper follower stores a new epoch and acknowledges its leader before it has logged the DIFF, so a crash loses committed transactions (ZOOKEEPER-4785).",
    versions: { zooKeeper: ["3.8.4", "3.9.1"] },
    harm: "loses ZooKeeper transactions",
    evidence: "real",
    violates: {
      checks: ["ZabLeaderLogCompleteness", "ZabCommittedLogDurability"],
      to: "3.9.1",
      backportedTo: "3.8.5",
    },
    scenario: "docs/finds/zookeeper-epoch-before-log.yaml",
    command: "trial run zookeeper-epoch-before-log --seed 1 --real",
    needs: { features: { kraft: false }, has: ["several-voters"] },
    isOnlyReal: true,
  },
  "zookeeper-diff-not-applied": {
    summary:
      "A ZooKeeper follower that loses its leader right after a DIFF can lead without those transactions, and makes the others truncate them.",
    versions: { zooKeeper: ["3.8.4", "3.9.2"] },
    harm: "loses ZooKeeper transactions",
    evidence: "real",
    violates: { checks: ["ZabCommittedLogDurability"], to: "3.9.2" },
    scenario: "docs/finds/zookeeper-diff-not-applied.yaml",
    command: "trial run zookeeper-diff-not-applied --seed 1 --real",
    needs: { features: { kraft: false }, has: ["several-voters"] },
    isOnlyReal: true,
  },
} as const satisfies BugEntries;
