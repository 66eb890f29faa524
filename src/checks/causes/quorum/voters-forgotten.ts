/**
 * With dynamic voters, a broker syncs the ID of the quorum's leader, but not the metadata log that has the
 * voters' addresses. If it restarts with only the ID, a response from that leader makes it exit.
 */
import {
  defineCause,
  type Micros,
  type PartitionShadow,
  STALLED,
  time,
  type Waiver,
} from "../cause.ts";

const OF_PARTITIONS = [...STALLED, "RemovedReplicasGo", "ReplicasAsAssigned"] as const;

export const VOTERS_FORGOTTEN = defineCause({
  name: "voters-forgotten",
  clause: "K-1",
  reason: "a broker exits if it has stored the quorum's leader but not its voters",
  fact: "a broker restarted with the ID of the quorum's leader and without that voter in its metadata log, and exited on that leader's response",
  reach: "that exit, and stalls of the broker's partitions, until it has fetched metadata again",
  waives: [...OF_PARTITIONS, "KafkaStaysUp"],
  bug: {
    summary:
      "With dynamic voters, a broker that loses power before its first metadata has reached the disk exits at startup, until it first reaches another controller than the leader or the quorum elects one again.",
    versions: { on: ["3.9", "4.4"], with: "kraft.version=1" },
    harm: "keeps a broker from starting",
    scenario: "docs/finds/voters-forgotten.yaml",
    evidence: "real",
    command: "trial run voters-forgotten --seed 1 --real",
    needs: { features: { kraft: true }, has: ["dynamic-voters"] },
  },
  watch({ observers, shadow, waive }) {
    /** By node. */
    const [restarts, open] = [new Map<number, Micros>(), new Map<number, Waiver[]>()];
    observers.on("NodeStarted", ({ incarnation }, node, at) => {
      if (incarnation > 1) restarts.set(node, at);
    });
    observers.onStep("VotersMissing", (_, node, at) => {
      const since = restarts.get(node);
      const [broker] = [...shadow.nodes].find(([, own]) => own === node) ?? [];
      if (since === undefined || broker === undefined || open.has(node)) return;
      const because = `broker ${broker} restarted at ${time(since)} before its metadata log had the voters, and exited at ${time(at)}`;
      const isReached = (partition: PartitionShadow | null): boolean =>
        partition?.assigned?.includes(broker) ?? true;
      open.set(node, [
        waive({ at, because, checks: [{ kind: "voters-missing", node }] }),
        waive({ at, because, checks: OF_PARTITIONS, isReached }),
      ]);
    });
    observers.on("MetadataApplied", (_, node, at) => {
      for (const waiver of open.get(node) ?? []) waiver.close(at);
      open.delete(node);
    });
  },
});
