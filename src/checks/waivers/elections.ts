/** Elections of a replica that was neither in the ISR nor eligible, and so may lack committed records. */
import { isElectable } from "../../observe/state/partition-view.ts";
import { type Micros, type Observers, formatTime as time } from "../../sim/index.ts";
import type { ClusterFacts } from "../invariants/facts.ts";
import type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import type { PartitionShadow, StateWrite } from "../invariants/shadow/partition-shadow.ts";
import { LACKS } from "./groups-of-checks.ts";
import type { WaiverRegistry } from "./registry.ts";

interface Election {
  readonly partition: PartitionShadow;
  readonly write: StateWrite;
  readonly because: string;
  /** The first offset that may be lost. */
  readonly from: number;
}

/**
 * Opens the waivers for an election outside the ISR, if the settings or the rules for the last
 * known leader allow it. Take an unclean election:
 *
 * 1. Offsets 0 to 149 are committed in epoch 4, and every ISR member has them. Broker 3 has only 0
 *    to 99, and is elected in epoch 5.
 * 2. The first waiver covers the election itself, and closes in the same instant. The next election
 *    outside the ISR needs its own.
 * 3. The second covers missing records from offset 100 on, but only those of epochs up to 4. Broker
 *    3 reuses offset 100 in epoch 5, and that record is guaranteed like any other.
 * 4. The former leader returns with its old log and truncates it. The second waiver closes when all
 *    replicas are in sync again, because until then a replica may still disagree about those
 *    offsets.
 *
 * The limits by offset, epoch and time prevent one permitted election from hiding any other loss in
 * the partition. See story `10-unclean-election`. The variant `unclean-election-always` elects
 * without permission, and opens nothing.
 */
export function watchElections(
  observers: Observers,
  facts: ClusterFacts,
  { shadow, registry }: { readonly shadow: KafkaShadow; readonly registry: WaiverRegistry },
): void {
  /** Null stands for all topics. */
  const allowedByClients = new Set<string | null>();
  observers.on<{ readonly kind: "ApplicationAllowedUnclean"; readonly topic: string | null }>(
    "ApplicationAllowedUnclean",
    ({ topic }) => void allowedByClients.add(topic),
  );
  const isRegistering = watchRegistrations(observers, shadow);
  const open = (id: "unclean-election" | "last-known-leader", election: Election): void => {
    const { partition, write, because, from } = election;
    const extent = { at: write.at, because, partition };
    // Each election needs its own reason, and what the new leader commits is guaranteed again.
    registry.open(id, { ...extent, checks: ["LeaderFromIsr"], until: write.at });
    const epochs = write.state.leaderEpoch - 1;
    registry.open(id, { ...extent, checks: LACKS, from, epochs, untilInSync: true });
  };
  shadow.onStateWritten((partition, write) => {
    const { state, previous, at, agreed } = write;
    // A canceled reassignment may leave the ISR to a broker that is down. It leads once it is back.
    const chosen = state.leader >= 0 ? state.leader : (state.isr[0] ?? -1);
    if (previous === null || chosen < 0 || isElectable(previous, chosen)) return;
    // A broker that registers after a crash loses its eligibility in the same record [ELR-5, ELR-6].
    const noneEligible = previous.eligible?.every((id) => isRegistering(id, at)) === true;
    const lastLed = partition.writes.findLast((one) => one !== write && one.state.leader >= 0);
    // This election needs no permission, so an unclean one is not its cause.
    if (previous.isr.length === 0 && noneEligible && lastLed?.state.leader === state.leader) {
      const because =
        `${partition.name} had an empty ISR and no eligible replica, so its last known leader, broker ` +
        `${state.leader}, was elected at ${time(at)}`;
      open("last-known-leader", { partition, write, because, from: agreed[state.leader] ?? 0 });
      return;
    }
    const topic = facts.topics.find(({ name }) => name === partition.topic);
    const isAllowed = allowedByClients.has(partition.topic) || allowedByClients.has(null);
    if (isAllowed || (topic?.uncleanLeaderElection ?? facts.uncleanLeaderElection)) {
      const role = state.leader >= 0 ? "elected leader" : "made the only in-sync replica";
      const because =
        `broker ${chosen} was not in the ISR [${previous.isr.join(", ")}] and was ${role} of ` +
        `${partition.name} at ${time(at)}, because unclean election was enabled or requested`;
      // Stale leaders may have a different log too, and keep committing to it until they are told.
      const from = Math.min(...[chosen, ...previous.isr].map((id) => agreed[id] ?? 0));
      open("unclean-election", { partition, write, because, from });
    }
  });
}

/** Returns a test for whether a restarted broker's new registration is pending, or committed at `at`. */
function watchRegistrations(
  observers: Observers,
  { view }: KafkaShadow,
): (broker: number, at: Micros) => boolean {
  const registeredAt = new Map<number, Micros>();
  observers.on<{ readonly kind: "BrokerStarting"; readonly broker: number }>(
    "BrokerStarting",
    (o) => {
      registeredAt.set(o.broker, Number.POSITIVE_INFINITY);
    },
  );
  view.quorum.onCommitted(({ records }, at) => {
    for (const record of records) {
      if (record.type === "RegisterBroker") registeredAt.set(record.brokerId, at);
    }
  });
  return (broker, at) => (registeredAt.get(broker) ?? -1) >= at;
}
