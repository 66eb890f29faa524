/** A disk that has filled by itself stays full, because Kafka deletes nothing from an offline directory. */
import { isInternal } from "../../../model/protocol/internal-topics.ts";
import { isCheck } from "../../catalogue.ts";
import { defineCause, type PartitionShadow, STALLED, type Subject, time } from "../cause.ts";
import { awaitsOutsiders } from "../shared/slow-followers.ts";

export const FULL_DISK = defineCause({
  name: "full-disk",
  clause: "C-1",
  reason: "a broker's disk is full, and a restart does not free it",
  fact: "a disk with a size has rejected a write of a broker's current or last process, because the files had reached that size",
  reach:
    "that broker's absence and the convergence of its partitions, and the writes and reads that need it as a leader, for min.insync.replicas or for a high watermark that waited for it, until it starts with enough space",
  waives: STALLED,
  watch({ observers, shadow, waive }) {
    const { view } = shadow;
    /** By node: describes the disk that is full. */
    const full = new Map<number, string>();
    /** By node: the same, for as long as each restart finds the disk full. */
    const first = new Map<number, string>();
    const stopped = new Set<number>();
    const whyFull = (broker: number): string | undefined =>
      full.get(shadow.nodes.get(broker) ?? -1);
    const among = (brokers: readonly number[]): string | undefined =>
      brokers.map(whyFull).find((why) => why !== undefined);

    /** The partition lacks a leader or a large enough ISR without the full brokers, or still waits for one. */
    const whyBlocked = (partition: PartitionShadow): string | undefined => {
      const { state, assigned, topic } = partition;
      const outsiders = (assigned ?? []).filter((broker) => !state?.isr.includes(broker));
      if (awaitsOutsiders(partition) && among(outsiders) !== undefined) return among(outsiders);
      const others = (state?.isr ?? []).filter((broker) => whyFull(broker) === undefined);
      const minIsr = view.settings.minIsrOn(others[0] ?? -1, topic) ?? 1;
      const isLed = others.includes(state?.leader ?? -1);
      return isLed && others.length >= minIsr ? undefined : among(assigned ?? []);
    };
    /** Coordinators need their partitions, and a combined controller shares its broker's disk. */
    const whyUncoordinated = (): string | undefined => {
      const voters = [...view.quorum.voters.values()];
      const lost = voters.flatMap(({ node }) => full.get(node) ?? []);
      if (lost.length > 0 && 2 * lost.length >= voters.length) return lost[0];
      return [...view.topics.values()]
        .flat()
        .filter(({ topic }) => isInternal(topic))
        .map(({ topic, partition }) => whyBlocked(shadow.partition(topic, partition)))
        .find((why) => why !== undefined);
    };
    const whyAbsent = (): string | undefined => {
      const others = [...shadow.zooKeeper.servers.values(), ...view.quorum.voters.values()];
      const absent = [
        ...others.map(({ node }) => node).filter((node) => stopped.has(node)),
        ...[...shadow.nodes]
          .filter(([broker, node]) => stopped.has(node) || !view.liveBrokers.has(broker))
          .map(([, node]) => node),
      ];
      return absent.every((node) => full.has(node)) ? [...full.values()][0] : undefined;
    };
    const reasonFor = ({ check, topic, partition }: Subject): string | undefined => {
      if (full.size === 0) return undefined;
      const isOfConvergence = isCheck(check, "Convergence");
      if (topic === undefined || partition === undefined) return whyAbsent() ?? whyUncoordinated();
      const stalled = shadow.partition(topic, partition);
      const own = isOfConvergence ? among(stalled.assigned ?? []) : whyBlocked(stalled);
      return own ?? whyUncoordinated();
    };

    observers.on("NodeStarted", (_, node) => {
      if (!full.delete(node)) first.delete(node);
      stopped.delete(node);
    });
    for (const kind of ["NodeExited", "NodeKilled", "NodePoweredOff"] as const)
      observers.on(kind, (_, node) => void stopped.add(node));
    for (const kind of ["BecameLeader", "BecameFollower"] as const)
      observers.on(kind, (_, node) => void (full.has(node) || first.delete(node)));
    let isOpen = false;
    observers.onStep("DiskFilled", ({ directory }, node, at) => {
      const [broker] = [...shadow.nodes].find(([, own]) => own === node) ?? [];
      const why =
        first.get(node) ??
        `the log directory ${directory} of broker ${broker} filled its disk at ${time(at)}`;
      first.set(node, why);
      full.set(node, why);
      if (isOpen) return;
      isOpen = true;
      waive({
        at,
        because: (finding) => reasonFor(finding) ?? "",
        isReached: (_, finding) => finding !== undefined && reasonFor(finding) !== undefined,
      });
    });
  },
});
