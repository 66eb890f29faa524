/**
 * Wall clocks that are set back, which freezes a node's KRaft timers [K-10, KRA-8]. The waivers end when the
 * clock has caught up, or when the process restarts with fresh timers.
 *
 * A frozen controller holds up the cluster only while it leads, or while the quorum needs an election. A
 * frozen broker falls behind on metadata, which affects its own replicas and the clients that ask it.
 */
import type {
  QuorumClockSetBack,
  QuorumRoleChanged,
} from "../../model/kafka/quorum/observations.ts";
import { MILLISECOND, type Micros, type Observers, formatTime as time } from "../../sim/index.ts";
import type { CheckName } from "../catalogue.ts";
import type { ClusterFacts } from "../invariants/facts.ts";
import type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import type { PartitionShadow } from "../invariants/shadow/partition-shadow.ts";
import type { Extent, Waiver, WaiverRegistry } from "./registry.ts";

const OF_REPLICAS: readonly CheckName[] = [
  "Convergence",
  "WritesProceed",
  "RemovedReplicasGo",
  "ReplicasAsAssigned",
];
/** A controlled shutdown also waits until every other broker has applied the metadata. */
const OF_STALE_METADATA: readonly CheckName[] = [
  "EverybodyGoesOn",
  "unseen",
  "ProducersMoveOn",
  "BrokersComeAndGo",
];

interface Freeze {
  readonly node: number;
  readonly because: string;
  readonly waivers: Waiver[];
  until: Micros;
}

export function watchClocks(
  observers: Observers,
  { patience }: ClusterFacts,
  { shadow, registry }: { readonly shadow: KafkaShadow; readonly registry: WaiverRegistry },
): void {
  const { quorum } = shadow.view;
  /** What a frozen process held up still needs an election and a broker session to recover. */
  const recovery = patience.election + patience.session;
  const freezes: Freeze[] = [];
  const voterOn = (node: number) =>
    [...quorum.voters.values()].find((voter) => voter.node === node);
  const lacksLeader = (): boolean =>
    quorum.leader === null || (shadow.view.lives[quorum.leader.node] ?? "running") !== "running";
  const open = (
    { because, until, waivers }: Freeze,
    at: Micros,
    reach: Pick<Extent, "checks" | "isReached" | "until">,
  ) => {
    waivers.push(registry.open("quorum-clock-set-back", { at, because, until, ...reach }));
  };

  observers.on<QuorumClockSetBack>("QuorumClockSetBack", ({ name, by }, node, at) => {
    // A frozen timer resumes where it stopped, and `contact` is the longest of them.
    const until = at + by * MILLISECOND + patience.contact;
    const because =
      `the clock of ${name} was set back by ${time(by * MILLISECOND)} at ${time(at)}, which freezes ` +
      "its KRaft timers for that long";
    const freeze: Freeze = { node, because, until, waivers: [] };
    freezes.push(freeze);
    const [broker] = [...shadow.nodes].find(([, of]) => of === node) ?? [];
    if (broker === undefined || voterOn(node) !== undefined) {
      open(freeze, at, { isReached: () => lacksLeader() || voterOn(node)?.role === "leader" });
    }
    if (broker === undefined) return;
    const isReached = (partition: PartitionShadow | null): boolean =>
      partition === null || isHostedBy(partition, broker);
    open(freeze, at, { checks: OF_REPLICAS, isReached });
    open(freeze, at, { checks: OF_STALE_METADATA });
  });
  observers.on<QuorumRoleChanged>("QuorumRoleChanged", ({ role }, node, at) => {
    for (const freeze of freezes) {
      const mayEndStall = role === "leader" || node === freeze.node;
      if (!mayEndStall || at > freeze.until || voterOn(freeze.node) === undefined) continue;
      open(freeze, at, { until: Math.min(freeze.until, at + recovery) });
    }
  });
  observers.on("NodeStarted", (_o, node, at) => {
    for (const freeze of freezes) {
      if (freeze.node !== node) continue;
      freeze.until = Math.min(freeze.until, at + recovery);
      for (const waiver of freeze.waivers) waiver.close(freeze.until);
    }
  });
}

/** A broker with stale metadata may keep a replica that is no longer assigned to it. */
function isHostedBy({ assigned, replicas }: PartitionShadow, broker: number): boolean {
  return assigned?.includes(broker) === true || (replicas[broker]?.role ?? "none") !== "none";
}
