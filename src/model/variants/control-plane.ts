/** Variants for the ZooKeeper-based control plane: elections, fencing and control requests. */

import { ErrorCode } from "../../protocol/errors.ts";
import { refuseControl } from "../kafka/controller/decisions.ts";
import { electPreferred } from "../kafka/controller/elections.ts";
import type { VariantEntry } from "./entry.ts";

export const CONTROL_PLANE_VARIANTS = {
  "unclean-election-always": {
    description: "The controller elects any live replica although unclean election is disabled",
    source: "KAFKA-1028, TLA+ UNCLEAN_ELECTION",
    caughtBy: ["LeaderFromIsr", "NoCommittedRecordLost", "HighWatermarkBelowIsr"],
    tier: 1,
    needs: ["kill"],
    replaces: { controller: { ignoresTopicConfig: () => true } },
  },
  "unclean-election-keeps-isr": {
    description:
      "An election keeps the old ISR, with dead brokers and without an uncleanly elected leader",
    source: "KAFKA-1028, [CTL-41]",
    caughtBy: ["LeaderInIsr", "Convergence"],
    tier: 1,
    needs: ["kill"],
    replaces: { controller: { isrOfElected: (_elected, before) => before } },
  },
  "preferred-election-ignores-isr": {
    description: "The preferred replica is elected whether it is in sync or not",
    source: "[CTL-41], [CTL-42]",
    caughtBy: ["LeaderFromIsr"],
    tier: 2,
    needs: ["kill"],
    replaces: {
      controller: {
        electPreferred: ({ assignment, isr, ...others }) =>
          electPreferred({
            assignment,
            isr: [...new Set([...assignment.slice(0, 1), ...isr])],
            ...others,
          }),
        mayBePreferred: () => true,
      },
    },
  },
  "isr-without-compare-and-set": {
    description: "Partition states are written without a condition on the znode version",
    source: "KAFKA-428, TLA+ ISR_NO_CAS",
    caughtBy: ["PartitionStateMonotonic"],
    tier: 2,
    needs: ["partition"],
    replaces: { controller: { versionForWrite: () => -1, isOutdatedProposal: () => false } },
  },
  "isr-version-not-updated": {
    description: "A leader that wrote its ISR to ZooKeeper keeps the old znode version",
    source: "KAFKA-2729, [ISR-13]",
    caughtBy: ["BrokersUseCommittedState", "Convergence"],
    tier: 2,
    needs: ["kill"],
    replaces: { controller: { epochAfterWrite: (_version, before) => before } },
  },
  "election-keeps-leader-epoch": {
    description: "An election does not raise the leader epoch",
    source: "KAFKA-1096",
    caughtBy: ["IsrChangesAuthorized", "SingleLeaderPerEpoch"],
    tier: 1,
    needs: ["kill"],
    replaces: { controller: { nextLeaderEpoch: (epoch) => epoch } },
  },
  "unfenced-controller": {
    description:
      "A controller retries an expired session's writes in its next session, without checking its epoch",
    source: "KAFKA-6082",
    caughtBy: ["StateWritesConditional", "ControllerFencing"],
    tier: 2,
    needs: ["partition"],
    replaces: { controller: { fencesWrites: () => false, endsWithSession: () => false } },
  },
  "controller-epoch-not-raised": {
    description: "A new controller takes over without raising the controller epoch",
    source: "KAFKA-1096",
    caughtBy: ["ControllerEpochMonotonic"],
    tier: 1,
    needs: ["kill"],
    replaces: { controller: { nextControllerEpoch: (epoch) => Math.max(1, epoch) } },
  },
  "unfenced-leader-and-isr": {
    description: "A broker applies LeaderAndIsr requests with older leader epochs",
    source: "KIP-380, [CTL-36]",
    caughtBy: ["FollowerReconcilesFirst", "BrokerEpochsMonotonic", "Convergence"],
    tier: 1,
    needs: ["partition"],
    replaces: {
      replica: { acceptsPartitionEpoch: () => true, isNewerLeaderEpoch: () => true },
      controller: { refuseControl: () => ErrorCode.NONE },
    },
  },
  "bounce-not-detected": {
    description:
      "The controller misses a broker that restarts between two reads of the registrations",
    source: "KAFKA-7235, KIP-380",
    caughtBy: ["ControllerTracksLiveBrokers", "Convergence"],
    tier: 2,
    needs: ["fast-restart"],
    replaces: { controller: { hasBounced: () => false } },
  },
  "registration-of-old-session-trusted": {
    description: "A restarted broker treats its previous session's registration as its own",
    source: "KAFKA-7165, KAFKA-992, ZOOKEEPER-2985",
    caughtBy: ["RegistrationOwnedBySession", "Convergence"],
    tier: 1,
    needs: ["fast-restart"],
    replaces: { controller: { isOwnRegistration: () => true } },
  },
  "unanswered-control-request-dropped": {
    description: "The controller does not retry a request that got no response",
    source: "mailing list msg53514",
    caughtBy: ["Convergence"],
    tier: 2,
    needs: ["partition"],
    replaces: { controller: { repeatsRequests: () => false } },
  },
  "newer-broker-epoch-refused": {
    description: "A broker rejects requests with a newer broker epoch than it knows",
    source: "KAFKA-9839",
    caughtBy: ["ControlRequestsFenced", "Convergence"],
    tier: 3,
    needs: ["latency"],
    replaces: {
      controller: {
        refuseControl: (request, known) =>
          request.brokerEpoch === known.brokerEpoch
            ? refuseControl(request, known)
            : ErrorCode.STALE_BROKER_EPOCH,
      },
    },
  },
  "isr-may-become-empty": {
    description: "A failed broker is removed from the ISR even if it is the last member",
    source: "[CTL-51]",
    caughtBy: ["IsrWithinReplicas"],
    tier: 1,
    needs: ["kill"],
    replaces: { controller: { isrWithout: (broker, isr) => isr.filter((id) => id !== broker) } },
  },
  "removed-replica-stays-in-isr": {
    description: "A reassignment stops the replicas that it removes but leaves them in the ISR",
    source: "KAFKA-9672, KAFKA-1097",
    caughtBy: ["ReassignmentInSync", "Convergence", "HighWatermarkBelowIsr"],
    tier: 2,
    needs: [],
    replaces: {
      controller: {
        hasToLeave: (broker, isr, assignment) =>
          isr.includes(broker) && assignment.includes(broker),
      },
    },
  },
  "reassignment-ends-at-once": {
    description: "A reassignment drops the old replicas before the new ones are in sync",
    source: "[CTL-83], [CTL-84]",
    caughtBy: ["ReassignmentInSync", "Convergence"],
    tier: 2,
    needs: [],
    replaces: { controller: { awaitsTarget: () => false } },
  },
  "election-waits-for-lost-leader": {
    description:
      "A dead leader is not replaced until some broker starts, although other replicas are in sync",
    source: "[CTL-63]",
    caughtBy: ["DeadLeadersReplaced", "WritesProceed"],
    tier: 1,
    needs: ["kill"],
    replaces: { controller: { electsAtOnce: () => false } },
  },
  "takeover-tells-no-roles": {
    description:
      "A new controller sends only its own changes, not those that its predecessor failed to send",
    source: "[CTL-10]",
    caughtBy: ["ControllerSendsCurrentState", "Convergence"],
    tier: 2,
    needs: ["kill"],
    replaces: { controller: { sendsAllRoles: () => false } },
  },
  "stop-of-same-epoch-refused": {
    description: "A broker rejects StopReplica if the request has its current leader epoch",
    source: "KAFKA-13972, KIP-570",
    caughtBy: ["RemovedReplicasGo"],
    tier: 1,
    needs: [],
    replaces: { replica: { isOutdatedStop: (leaderEpoch, known) => leaderEpoch <= known } },
  },
  "outdated-controller-fences-leader": {
    description:
      "A stale controller fences a leader with a newer epoch instead of returning NOT_CONTROLLER",
    source: "KAFKA-14154",
    caughtBy: ["Convergence"],
    tier: 3,
    needs: ["partition"],
    replaces: {
      controller: { errorOfNewerLeader: () => ErrorCode.FENCED_LEADER_EPOCH },
      quorumController: { errorOfNewerLeader: () => ErrorCode.FENCED_LEADER_EPOCH },
    },
  },
  "own-election-unnoticed": {
    description: "A broker that won the controller election but lost the response never takes over",
    source: "KAFKA-13407 [CTL-4]",
    caughtBy: ["Convergence"],
    tier: 2,
    needs: ["partition"],
    replaces: { controller: { noticesElection: () => false } },
  },
  "deletion-stuck-with-dead-broker": {
    description: "A topic is never deleted if a broker dies while deleting its replica",
    source: "KAFKA-10548 [CTL-62]",
    caughtBy: ["Convergence"],
    tier: 3,
    needs: ["kill"],
    replaces: { controller: { resumesDeletions: () => false } },
  },
  "reassignment-loses-order": {
    description:
      "A reassignment sorts its target replicas, and so prefers another leader than requested",
    source: "KIP-455 [CTL-80]",
    caughtBy: ["OperationsTakeEffect"],
    tier: 1,
    needs: [],
    replaces: { controller: { targetOf: (requested) => [...requested].sort((a, b) => a - b) } },
  },
} as const satisfies { readonly [id: string]: VariantEntry };
