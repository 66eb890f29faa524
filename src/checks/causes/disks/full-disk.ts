/** A disk that has filled by itself stays full, because Kafka deletes nothing from an offline directory. */
import { isCheck } from "../../catalogue.ts";
import {
  type Context,
  defineCause,
  type KafkaShadow,
  type PartitionShadow,
  STALLED,
  type Subject,
  time,
} from "../cause.ts";
import { awaitsOutsiders } from "../shared/slow-followers.ts";

export const FULL_DISK = defineCause({
  name: "full-disk",
  clause: "C-1",
  reason: "a broker's disk is full, and a restart does not free it",
  fact: "a disk with a size has rejected a write of a broker's current or last process, because the files had reached that size",
  reach:
    "that broker's absence and the convergence of its partitions, and the writes and reads that need it as a leader, for min.insync.replicas or for a high watermark that waited for it, until it starts with enough space",
  waives: STALLED,
  watch({ observers, use, waive }) {
    const brokers = use(FullBrokers);
    let isOpen = false;
    observers.onStep("DiskFilled", (_, _node, at) => {
      if (isOpen) return;
      isOpen = true;
      waive({
        at,
        because: (finding) => brokers.reasonFor(finding) ?? "",
        isReached: (_, finding) =>
          finding !== undefined && brokers.reasonFor(finding) !== undefined,
      });
    });
  },
});

/** Each method describes the full disk that explains something, or returns undefined. */
class FullBrokers {
  readonly #shadow: KafkaShadow;
  /** By node: describes the disk that is full. */
  readonly #full = new Map<number, string>();
  readonly #stopped = new Set<number>();

  constructor({ observers, shadow }: Context) {
    this.#shadow = shadow;
    /** By node: the first description, for as long as each restart finds the disk full. */
    const first = new Map<number, string>();
    observers.on("NodeStarted", (_, node) => {
      if (!this.#full.delete(node)) first.delete(node);
      this.#stopped.delete(node);
    });
    for (const kind of ["NodeExited", "NodeKilled", "NodePoweredOff"] as const)
      observers.on(kind, (_, node) => void this.#stopped.add(node));
    for (const kind of ["BecameLeader", "BecameFollower"] as const) {
      observers.on(kind, (_, node) => {
        if (!this.#full.has(node)) first.delete(node);
      });
    }
    observers.onStep("DiskFilled", ({ directory }, node, at) => {
      const [broker] = [...shadow.nodes].find(([, own]) => own === node) ?? [];
      const why =
        first.get(node) ??
        `the log directory ${directory} of broker ${broker} filled its disk at ${time(at)}`;
      first.set(node, why);
      this.#full.set(node, why);
    });
  }

  reasonFor({ check, topic, partition }: Subject): string | undefined {
    if (this.#full.size === 0) return undefined;
    if (topic === undefined || partition === undefined)
      return this.#whyAbsent() ?? this.#whyUncoordinated();
    const stalled = this.#shadow.partition(topic, partition);
    const own = isCheck(check, "Convergence")
      ? this.#among(stalled.assigned ?? [])
      : this.#whyBlocked(stalled);
    return own ?? this.#whyUncoordinated();
  }

  #among(brokers: readonly number[]): string | undefined {
    return brokers
      .map((broker) => this.#full.get(this.#shadow.nodes.get(broker) ?? -1))
      .find((why) => why !== undefined);
  }

  /** The partition still waits for a full broker, or lacks a leader or a large enough ISR without them. */
  #whyBlocked(partition: PartitionShadow): string | undefined {
    const { state, assigned, topic } = partition;
    const outsider = this.#among((assigned ?? []).filter((broker) => !state?.isr.includes(broker)));
    if (outsider !== undefined && awaitsOutsiders(partition)) return outsider;
    const others = (state?.isr ?? []).filter((broker) => this.#among([broker]) === undefined);
    const minIsr = this.#shadow.view.settings.minIsrOn(others[0] ?? -1, topic) ?? 1;
    const isLed = others.includes(state?.leader ?? -1);
    return isLed && others.length >= minIsr ? undefined : this.#among(assigned ?? []);
  }

  /** Coordinators need their partitions, and a combined controller shares its broker's disk. */
  #whyUncoordinated(): string | undefined {
    const shadow = this.#shadow;
    const voters = [...shadow.view.quorum.voters.values()];
    const lost = voters.flatMap(({ node }) => this.#full.get(node) ?? []);
    if (lost.length > 0 && 2 * lost.length >= voters.length) return lost[0];
    return [...shadow.view.topics.values()]
      .flat()
      .filter(({ topic }) => topic.startsWith("__"))
      .map(({ topic, partition }) => this.#whyBlocked(shadow.partition(topic, partition)))
      .find((why) => why !== undefined);
  }

  /** Every server that is absent has a full disk. */
  #whyAbsent(): string | undefined {
    const { view, zooKeeper, nodes } = this.#shadow;
    const others = [...zooKeeper.servers.values(), ...view.quorum.voters.values()];
    const absent = [
      ...others.map(({ node }) => node).filter((node) => this.#stopped.has(node)),
      ...[...nodes]
        .filter(([broker, node]) => this.#stopped.has(node) || !view.liveBrokers.has(broker))
        .map(([, node]) => node),
    ];
    if (!absent.every((node) => this.#full.has(node))) return undefined;
    return this.#full.get(absent[0] ?? -1) ?? [...this.#full.values()][0];
  }
}
