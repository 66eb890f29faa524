/**
 * Wall clocks that are set back, which freezes a node's KRaft timers [K-10, KRA-8]. The waivers end when the
 * clock has caught up, or when the process restarts with fresh timers.
 *
 * A frozen controller holds up the cluster only while it leads, or while the quorum needs an election. A
 * frozen broker falls behind on metadata, which affects its own replicas and the clients that ask it. A
 * following controller falls behind only if it was backing off from the leader.
 */
import { isCheck } from "../../catalogue.ts";
import type { CheckName, Extent, Micros, PartitionShadow, Subject, Waiver } from "../cause.ts";
import { defineCause, MILLISECOND, recoveryTime, STALLED, time } from "../cause.ts";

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

export const QUORUM_CLOCK_SET_BACK = defineCause({
  name: "quorum-clock-set-back",
  clause: "K-10",
  reason: "a clock was set back, which freezes KRaft's timers",
  fact: "setting a node's clock back freezes its KRaft timers until the clock has caught up",
  reach:
    "until the clock has caught up or the process restarts: a broker's partitions and clients, or the cluster while that controller leads or the quorum is recovering from an election, or the metadata of a controller that was backing off from the leader",
  waives: [
    ...STALLED,
    "QuorumLeadersAreHeard",
    "BrokersComeAndGo",
    "RemovedReplicasGo",
    "ReplicasAsAssigned",
  ],
  bug: {
    summary:
      "KRaft's timers follow the wall clock, so setting it back stops elections and metadata writes until it has caught up.",
    versions: { on: ["3.9", "4.4"], with: "KRaft" },
    harm: "stops the quorum",
    evidence: "real",
    command: "trial compare quorum-clock-set-back --kafka 4.4",
    needs: { features: { kraft: true } },
  },
  watch({ observers, facts, shadow, waive }) {
    const { quorum } = shadow.view;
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
      waivers.push(waive({ at, because, until, ...reach }));
    };

    observers.on("QuorumClockSetBack", ({ name, by }, node, at) => {
      // A frozen timer resumes where it stopped, and `contact` is the longest of them.
      const until = at + by * MILLISECOND + facts.patience.contact;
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
      const isReached = (partition: PartitionShadow | null, finding?: Subject): boolean =>
        finding?.controller === undefined
          ? partition === null || isHostedBy(partition, broker) || isOfMetadata(finding, broker)
          : finding.controller === voterOn(node)?.id;
      open(freeze, at, { checks: OF_REPLICAS, isReached });
      open(freeze, at, { checks: OF_STALE_METADATA });
    });
    observers.onStep("LeaderBackoffFrozen", (_, node, at) => {
      const freeze = freezes.findLast((one) => one.node === node);
      const voter = voterOn(node);
      if (freeze === undefined || voter === undefined) return;
      // A new epoch ends the backoff.
      const { epoch } = voter;
      const isReached = (_: unknown, finding?: Subject): boolean =>
        voter.epoch === epoch && finding?.controller === voter.id;
      open(freeze, at, { checks: ["Convergence"], isReached });
    });
    observers.on("QuorumRoleChanged", ({ role }, node, at) => {
      for (const freeze of freezes) {
        const mayEndStall = role === "leader" || node === freeze.node;
        if (!mayEndStall || at > freeze.until || voterOn(freeze.node) === undefined) continue;
        open(freeze, at, { until: Math.min(freeze.until, at + recoveryTime(facts)) });
      }
    });
    observers.on("NodeStarted", (_o, node, at) => {
      for (const freeze of freezes) {
        if (freeze.node !== node) continue;
        freeze.until = Math.min(freeze.until, at + recoveryTime(facts));
        for (const waiver of freeze.waivers) waiver.close(freeze.until);
      }
    });
  },
});

/** A broker with stale metadata may keep a replica that is no longer assigned to it. */
function isHostedBy({ assigned, replicas }: PartitionShadow, broker: number): boolean {
  return assigned?.includes(broker) === true || (replicas[broker]?.role ?? "none") !== "none";
}

/** A broker's own metadata also describes the partitions that it does not host. */
function isOfMetadata(finding: Subject | undefined, broker: number): boolean {
  if (finding === undefined) return false;
  return finding.brokers?.[0] === broker && isCheck(finding.check, "NodesMatchMetadata");
}
