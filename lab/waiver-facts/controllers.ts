/** The facts of the waivers for controllers, ZooKeeper and the KRaft quorum. Most explain stalls. */

import { actsLike } from "../../src/faults/alike.ts";
import { effectsOf } from "../../src/faults/plan.ts";
import { controllerName } from "../../src/observe/state/roles.ts";
import { failed, hadBadDisk, lostBy } from "./disks.ts";
import type { Event, Evidence } from "./evidence.ts";
import { isThrottled, UNDER_THROTTLE } from "./replication.ts";
import { topicValues } from "./settings.ts";
import { either, saw, single, type Test, type WaiverFacts } from "./statement.ts";

/** The eligible brokers that are not replicas. */
function strangers(state: Event<"State">, t: Evidence): number[] {
  const replicas = t
    .all("Assigned", { log: state.log })
    .findLast((e) => e.at <= state.at)?.replicas;
  return (state.eligible ?? []).filter((id) => !replicas?.includes(id));
}

const recreated = ({ topic }: { readonly topic: string }, _s: unknown, t: Evidence): boolean =>
  t.wasRecreated({ topic });
const readRecreated: Test = ({ at, topic }, t) =>
  t.wasRecreated({ topic }) &&
  t.has("ZkDataReturned", { at }, ({ path }) => path === `/config/topics/${topic}`);
const disconnected: Test = saw("ZkClientState", (e) => e.state === "disconnected");
const LOCKOUT: WaiverFacts = single(
  "the controller failed<| on a request from broker {other}> at {at} and resigned: {reason}",
  saw("ControllerFault", (e, s) => e.caller === (s.other ?? e.caller)),
);
const DELETED_REPLICA =
  "broker {broker} was removed from {log} by a change of its reassignment, and deleted its replica at {at}";

const LOST_METADATA: WaiverFacts["because"] = {
  "{failure}; it restarted at {at} without committed metadata, which the quorum lost": saw(
    "MetadataLoaded",
    (load, s, t) =>
      failed(s.failure, t) &&
      t.has(
        "MetadataCommitted",
        {},
        (e) => e.order < load.order && e.highWatermark > load.logEndOffset,
      ),
  ),
};

function sawMissing(interrupted: string): ReturnType<typeof saw> {
  return saw("ZkTransactionsMissing", (event) => event.interrupted === interrupted);
}

const canceledWithoutIsr: Test = saw("ReassignmentStarted", (e, s, t) => {
  const isr = t.statesSince(e)[0]?.isr ?? [];
  return e.replaces && `${isr}` === `${s.isr ?? isr}` && !isr.some((id) => e.replicas.includes(id));
});

const removedAloneInIsr: Test = (s, t) =>
  t.has("Assigned", { log: s.log, at: s.since }, (e) =>
    t
      .statesSince(e)
      .some(
        ({ isr }) => `${isr}` === `${s.isr ?? isr}` && !isr.some((id) => e.replicas.includes(id)),
      ),
  );

const addedAfterRemoval: Test = (s, t) =>
  t.has("Assigned", { log: s.log, at: s.since }, (e) => {
    const [first, ...later] = t.statesSince(e);
    const hasBroker = (ids: readonly number[] = []): boolean => ids.some((id) => id === s.broker);
    return (
      hasBroker(t.last("Assigned", { log: e.log }, e)?.replicas) &&
      !hasBroker(e.replicas) &&
      later.some(({ isr, leaderEpoch }) => hasBroker(isr) && leaderEpoch === first?.leaderEpoch) &&
      removedAloneInIsr(s, t)
    );
  });

export const CONTROLLER_FACTS = {
  "topic-config-unseen": {
    reason: either(saw("TopicConfigUnseen"), saw("LogLoaded", recreated)),
    because: {
      "at {at} broker {broker} read the configuration of {topic} from a lagging ZooKeeper server, so it uses the defaults":
        saw("TopicConfigUnseen"),
      "at {at} broker {broker} read the configuration of {topic} from a lagging ZooKeeper server, so it uses that of a deleted topic":
        readRecreated,
      "at {at} broker {broker} read the configuration of {topic} from a lagging ZooKeeper server, so it uses min.insync.replicas={count} instead of {size}":
        saw(
          "TopicConfigUnseen",
          (e, s, t) =>
            e.minInsyncReplicas === s.count &&
            topicValues(t.scenario, `${s.topic}-0`, "min.insync.replicas").includes(`${s.size}`),
        ),
    },
  },
  "notification-skipped": {
    ...single(
      "broker {broker} read a change notification for {topic} at {since}, and its session ended at {at}, before ZooKeeper had returned the settings",
      ({ broker, since, topic = "" }, t) =>
        t.has("BrokerSessionExpired", { broker }, ({ machine }) =>
          t.has("ZkDataReturned", { machine, at: since }, ({ data }) =>
            data.includes(`topics/${topic}`),
          ),
        ),
    ),
    premises: {
      "the broker has read the notification": { kind: "ZkDataReturned", data: "" },
      "the broker uses settings that were once committed": {
        kind: "TopicSettingsUsed",
        config: { "min.insync.replicas": 1, "retention.ms": 7 },
      },
    },
  },
  "config-without-notification": {
    ...single(
      "ZooKeeper stored new settings of {topic} at {since}, but the request failed without a notification",
      saw("OperationAttempted", ({ operation, outcome, at }, { topic, since = 0 }) => {
        const isOwn =
          operation.kind === "configure" && operation.topic === (topic ?? operation.topic);
        return isOwn && at >= since && outcome !== null && outcome !== "NONE";
      }),
    ),
    premises: {
      "the request fails": { kind: "OperationAttempted", outcome: null },
      "the brokers use settings that were once committed": {
        kind: "TopicSettingsUsed",
        config: { "min.insync.replicas": 1, "retention.ms": 7 },
      },
    },
  },
  "creation-overwrites-settings": {
    ...single(
      "ZooKeeper replaced the settings of {topic} at {at} with those of another creation, without a notification",
      saw("ZkApplied", ({ txn }, { topic = "" }) =>
        (txn.type === "multi" ? txn.txns : [txn]).some(
          (write) => write.type === "setData" && write.path.startsWith(`/config/topics/${topic}`),
        ),
      ),
    ),
    premises: {
      "the operator is not changing the settings": {
        kind: "OperationAttempted",
        operation: { kind: "configure", topic: "orders", settings: {} },
        outcome: null,
      },
      "the brokers use settings that were once committed": {
        kind: "TopicSettingsUsed",
        config: { "min.insync.replicas": 2, "retention.ms": 7 },
      },
    },
  },
  "settings-of-deleted-topic": {
    reason: saw("TopicSettingsUsed", recreated),
    because: {
      "broker {broker} read the settings of {topic} together with its deletion of {since}, and applies them to the recreated topic":
        saw("TopicSettingsUsed", recreated),
      [`${UNDER_THROTTLE}, which was set for a deleted topic of the same name`]: (s, t) =>
        isThrottled(s, t) && t.wasRecreated({ log: s.log }),
    },
  },
  "reassignment-cut-short": {
    reason: saw("ReassignmentStarted", ({ at }, _s, t) =>
      t.has("ControllerElected", {}, (e) => e.at >= at),
    ),
    because: {
      "broker {other}, the leader of {log}, learned at {since} that a reassignment removes broker {broker}, and stopped waiting for it; the controller failed before it removed broker {broker} from the ISR, and the next one kept it there at {at}":
        saw(
          "State",
          (e, s, t) =>
            e.isr.includes(s.broker) &&
            t.has(
              "State",
              { log: s.log, at: s.since, leader: s.other },
              (old) => old.controllerEpoch < e.controllerEpoch,
            ),
        ),
    },
  },
  "deleted-replica-in-isr": {
    reason: saw("ReassignmentStarted", (e) => e.replaces),
    because: {
      [`${DELETED_REPLICA}; it was the last member of the ISR and stayed in it`]: saw(
        "ReplicaStopped",
        (e, _s, t) => e.deleted && `${t.statesSince(e)[0]?.isr}` === `${e.broker}`,
      ),
      [`${DELETED_REPLICA}; broker {leader} did not know that yet and added it to the ISR`]: saw(
        "ReplicaStopped",
        (e, s, t) =>
          e.deleted &&
          t.statesSince(e).some(({ leader, isr }) => leader === s.leader && isr.includes(e.broker)),
      ),
    },
  },
  "reassignment-overwritten": {
    reason: saw("AdminRequested", (e) => e.operation.startsWith("add partitions")),
    because: {
      "the write that added partitions to {topic} at {at} restored the replicas [{replicas}] of {log}, but the controller had reassigned it to [{members}] and keeps using those":
        saw(
          "Assigned",
          (e, { log, members }, t) =>
            `${t.last("Assigned", { log }, e)?.replicas}` === `${members}`,
        ),
    },
  },
  "late-isr-write": {
    reason: saw("IsrProposed", recreated),
    because: {
      "broker {leader} proposed the ISR [{isr}] for {log} at {since}, before the topic was deleted; the update was written at {at} to the recreated topic, whose state had the same version":
        saw(
          "State",
          (e, { log, ...s }, t) =>
            t.has("IsrProposed", { log, broker: s.leader, at: s.since, proposed: s.isr }) &&
            (t.last("State", { log, before: null }, e)?.at ?? 0) >= s.since,
        ),
    },
  },
  "replica-left-behind": single(
    "broker {broker} still has {log} from a deleted topic of the same name, and rejected the new replica at {at} because the topic IDs differ",
    saw("StrayReplica", recreated),
  ),
  "removed-leader-serves": {
    ...single(
      "broker {broker} registered again at {at} and still led {log}, which had been reassigned to others",
      saw("BrokerRegistered", (e, { log }, t) => {
        const own = { broker: e.broker, log };
        const led = t.last("BecameLeader", own, e);
        const endings = ["BecameFollower", "ReplicaStopped", "BrokerStarting"] as const;
        return (
          led &&
          endings.every((kind) => (t.last(kind, own, e)?.order ?? -1) < led.order) &&
          t.last("Assigned", { log: led.log }, e)?.replicas.includes(e.broker) === false
        );
      }),
    ),
    premises: { "the former leader registers again": { kind: "BrokerRegistered", broker: 3 } },
  },
  "late-stop": single(
    "{topic} was deleted and recreated; a delayed StopReplica request reached broker {broker} at {at} and {word} its new replica of {log}",
    saw(
      "LateStopReplica",
      (e, s, t) => recreated(e, s, t) && s.word !== (e.deletes ? "stopped" : "deleted"),
    ),
  ),
  "misrouted-stop": {
    ...single(
      "the old address of broker {other} led the controller to broker {broker}, which obeyed a StopReplica request for broker {other} at {at} and {word} its own replica of {log}",
      saw("ReplicaStopped", (e, { other, word }, t) => {
        const request = t.last("StopReplicaArrived", { broker: e.broker, log: e.log }, e);
        const owner =
          request && t.last("BrokerRegistered", { brokerEpoch: request.brokerEpoch }, e);
        return (
          owner &&
          owner.broker !== e.broker &&
          owner.broker === (other ?? owner.broker) &&
          word !== (e.deleted ? "stopped" : "deleted") &&
          t.hadFault("new-address", `b${owner.broker}`)
        );
      }),
    ),
    premises: {
      "an old address leads to the broker": { kind: "ConnectionMisrouted", reached: -1 },
      "the request has another broker's epoch": { kind: "StopReplicaArrived", brokerEpoch: -1 },
    },
  },
  "live-leader-taken-for-dead": {
    reason: either(saw("LeaderTakenForDead"), saw("LateUpdateMetadata")),
    because: {
      "broker {broker} applied a delayed UpdateMetadata request over a newer one at {at}<|, and then had an outdated leader or live brokers for {otherLog}>":
        saw("LateUpdateMetadata"),
      "broker {broker} applied a delayed UpdateMetadata request over a newer one at {at}, and then rejected the creation of {name} with {word}":
        saw("LateUpdateMetadata", (late, s, t) =>
          t.has(
            "OperationAttempted",
            {},
            (e) => e.order > late.order && e.operation.topic === s.name && e.outcome === s.word,
          ),
        ),
      "broker {leader} was missing from the live brokers known to broker {broker}, so at {at} broker {broker} ignored the request to follow it for {log}":
        saw("LeaderTakenForDead"),
    },
  },
  "topic-set-back": single(
    "broker {broker} applied a delayed UpdateMetadata request for the deleted topic {topic} at {at}, and no longer serves the recreated topic",
    saw("TopicSetBack", recreated),
  ),
  "deleted-during-reassignment": single(
    "the deletion of {topic} has been waiting for a reassignment since {at}",
    saw(
      "TopicDeletionIneligible",
      ({ reason, topic, at }, _s, t) =>
        reason === "reassignment" && !t.has("TopicDeleted", { topic }, (e) => e.at > at),
    ),
  ),
  "nobody-left-to-elect": {
    reason: either(canceledWithoutIsr, removedAloneInIsr),
    because: {
      "a reassignment of {log} was canceled or replaced at {at}, when the ISR held only the replicas [{isr}] that this removed; none of the remaining replicas [{replicas}] can be elected":
        canceledWithoutIsr,
      "a reassignment of {log} was canceled or replaced at {since}, but the replicas [{isr}] that this removed stayed in the ISR, which had no others at {at}":
        removedAloneInIsr,
      "a reassignment removed broker {broker} from {log} at {since}, but the leader was not told and added it to the ISR, which held only the removed replicas [{isr}] at {at}":
        addedAfterRemoval,
    },
  },
  "leader-reassigned-away": single(
    "a reassignment of {log} was replaced at {at} by one to [{members}], which removed the leader {leader}; the controller elects no other before that one completes",
    saw("ReassignmentStarted", (e, s, t) => {
      const leader = t.statesSince(e)[0]?.leader ?? -1;
      return e.replaces && leader === (s.leader ?? leader) && !e.replicas.includes(leader);
    }),
  ),
  "first-state-unanswered": single(
    "the controller wrote the first state of {log} and lost its connection to ZooKeeper; at {at} <its retry found the znode already there, so it never announced the leader|it still took the partition for a new one, so it could not elect another leader>",
    saw("FirstElectionFailed", (e, _s, t) =>
      t.last("ZkClientState", { machine: e.machine, state: "disconnected" }, e),
    ),
  ),
  "isr-write-unanswered": {
    reason: disconnected,
    because: {
      "the ISR [{isr}] that broker {leader} proposed was written, but the controller's connection to ZooKeeper broke at {at} before the leader was told, so the leader of {log} waits for its next epoch<|; it counts {count} in sync and requires {size}, so the transaction of {transactionalId} on {otherLog} cannot end>":
        (s, t) =>
          disconnected(s, t) &&
          t.has(
            "IsrProposed",
            { log: s.log, broker: s.leader, proposed: s.isr },
            (e) =>
              e.at <= s.at &&
              e.isr.length === (s.count ?? e.isr.length) &&
              t.has("State", { log: s.log, isr: s.isr, partitionEpoch: e.partitionEpoch + 1 }),
          ),
    },
  },
  "zookeeper-kept-uncommitted": {
    reason: saw("ZkUncommittedKept"),
    because: {
      "ZooKeeper server {server} has had a snapshot with transactions that were truncated at {since}, and became leader at {at}":
        saw("ZkLeaderServing", (e, s, t) => t.last("ZkUncommittedKept", { at: s.since }, e)),
      "ZooKeeper server {server} has had a snapshot with transactions that were truncated at {since}, and <accepted a client|served> at {at}":
        ({ since }, t) => t.has("ZkUncommittedKept", { at: since }),
      "ZooKeeper server {server} truncated uncommitted transactions at {at}, and kept a snapshot that has them":
        saw("ZkUncommittedKept"),
    },
  },
  "sync-on-deposed-leader": single(
    "ZooKeeper server {server} still led epoch {epoch} at {at}, when a later epoch had a leader",
    ({ server, epoch }, t) =>
      t.has("ZkLeaderServing", { server, epoch }) &&
      t.has("ZkLeaderServing", {}, (e) => e.epoch > epoch),
  ),
  "zookeeper-log-gap": single(
    "ZooKeeper server {server} left its quorum with unlogged transactions at {since}, and its log went on after a gap at {at}",
    saw("ZkLogged", (e, { server, since }, t) =>
      t.last("ZkStateChanged", { server, at: since }, e),
    ),
  ),
  "zookeeper-snapshot-overwritten": single(
    "ZooKeeper server {server} restarted at {at} without the snapshot from its leader, which it had overwritten",
    sawMissing("snapshot"),
  ),
  "zookeeper-truncation-interrupted": single(
    "ZooKeeper server {server} had a gap in its log at {at}, which an unfinished truncation had left",
    sawMissing("truncation"),
  ),
  "empty-zookeeper-log": single(
    "ZooKeeper server {server} found an empty transaction log at {at}, and cannot start",
    saw("ZkLoadFailed", (e) => e.emptyLog),
  ),
  "zookeeper-unsynced-tail": single(
    "ZooKeeper server {server} restarted at {at} without transactions that it had loaded before, but never synced",
    sawMissing("sync"),
  ),
  "zookeeper-unsynced-roll": single(
    "at {at}, the logs of ZooKeeper server {server} skipped transactions, because a new log had survived without the end of the previous one",
    sawMissing("roll"),
  ),
  "zookeeper-log-header-lost": single(
    "ZooKeeper server {server} found an unsynced transaction log without a complete header at {at}, and cannot start",
    saw("ZkLoadFailed", (e) => e.lostHeader),
  ),
  "zookeeper-open-log-deleted": single(
    "ZooKeeper server {server} deleted its open transaction log at {at}, because it was empty",
    sawMissing("creation"),
  ),
  "zookeeper-stale-log-sent": single(
    "ZooKeeper server {server} logged a DIFF at {at} that lacks what its leader has only in a snapshot",
    sawMissing("diff"),
  ),
  "zookeeper-lost-state": {
    reason: hadBadDisk,
    because: {
      "{failure}<|; server {server} has led without it since {at}>": (s, t) =>
        failed(s.failure, t) && (t.has("ZkLeaderServing", s) || t.has("ZkEpochEstablished", s)),
    },
  },
  "quorum-lost-metadata": { reason: hadBadDisk, because: LOST_METADATA },
  "sole-voter-unsynced": { reason: saw("NodePoweredOff"), because: LOST_METADATA },
  "proposal-forgotten": single(
    "broker {broker}, the leader of {log}, had proposed the ISR [{members}]; at {at} it replayed a state that it already knew and forgot the proposal",
    saw("IsrCommitted", (e, s, t) =>
      t.last(
        "IsrProposed",
        { broker: e.broker, log: e.log, partitionEpoch: e.partitionEpoch, proposed: s.members },
        e,
      ),
    ),
  ),
  "former-replica-eligible": {
    reason: saw("State", (e, _s, t) => strangers(e, t).length),
    because: {
      "broker {broker} was removed from {log} at {at} but is still eligible for leadership": saw(
        "State",
        (e, s, t) => strangers(e, t).includes(s.broker),
      ),
      "broker {broker} was removed from {log} at {at} but stayed eligible for leadership; it was added back and elected at {since}, before it had caught up":
        saw(
          "State",
          (e, s, t) =>
            strangers(e, t).includes(s.broker) &&
            t.has("State", { log: s.log, leader: s.broker, at: s.since }),
        ),
    },
  },
  "removed-disk-eligible": {
    reason: saw("Lost", (e, _s, t) => t.statesSince(e)[0]?.eligible?.includes(e.broker)),
    because: {
      "{failure}, so its log of {log} is empty, but it is still eligible for leadership": lostBy(
        (e, _s, t) => e.from === 0 && t.statesSince(e)[0]?.eligible?.includes(e.broker),
      ),
    },
  },
  "nobody-eligible": {
    reason: saw(
      "State",
      (e, _s, t) => e.isr.length === 0 && strangers(e, t).length === (e.eligible?.length ?? 0),
    ),
    because: {
      "at {at} the ISR of {log} was empty and a change of min.insync.replicas cleared its eligible leader replicas, so no leader can be elected":
        saw(
          "State",
          (e, _s, t) =>
            e.isr.length === 0 &&
            !e.eligible?.length &&
            t.has(
              "AdminRequested",
              {},
              ({ at, operation }) => at <= e.at && operation.includes("min.insync.replicas"),
            ),
        ),
      "at {at} the ISR of {log} was empty and the eligible brokers [{members}] are no longer replicas, so no leader can be elected":
        saw("State", (e, s, t) => e.isr.length === 0 && `${strangers(e, t)}` === `${s.members}`),
    },
  },
  "endless-rollback": single(
    "the reassignment of {log} was rolled back to [{replicas}] at {at}; broker {members} is now both added and removed, so it cannot complete and has to be canceled",
    saw("Assigned", (e, s) => {
      const both = e.addingReplicas.filter((id) => e.removingReplicas.includes(id));
      return both.length > 0 && `${both}` === `${s.members ?? both}`;
    }),
  ),
  "broker-locked-out": LOCKOUT,
  "former-leader-not-a-replica": LOCKOUT,
  "registration-taken-over": single(
    "a delayed registration from a previous incarnation of broker {broker} was committed at {at}, so the controller rejects the running one",
    saw(
      "Registered",
      ({ broker, order }, _s, t) =>
        t.all("BrokerStarting", { broker }).filter((e) => e.order < order).length > 1,
    ),
  ),
  "voters-without-disks": {
    reason: hadBadDisk,
    because: {
      "the disks of {text} were replaced, and at {at} no majority of the voters {value} was left":
        saw("QuorumRoleChanged", (_e, s, t) => {
          const wiped = t
            .all("QuorumRoleChanged")
            .filter((e) => t.hadFault("wipe-disk", e.machine))
            .map((e) => controllerName(e.controller));
          const gone = s.text.split(", ");
          return (
            gone.every((name) => wiped.includes(name)) &&
            2 * gone.length >= s.value.split(", ").length
          );
        }),
    },
  },
  "leader-removed-itself": single(
    "{name}, the leader of two voters, removed itself at {at}, and the change was not committed by {word}",
    saw(
      "MetadataAppended",
      ({ controller, batches }, { name = controllerName(controller) }) =>
        name === controllerName(controller) &&
        batches.some(({ records }) =>
          records.some(
            (record) =>
              record.type === "Voters" &&
              record.voters.length === 1 &&
              record.voters[0]?.voterId !== controller,
          ),
        ),
    ),
  ),
  "quorum-clock-set-back": single(
    "the clock of {name} was set back by {span} at {at}, which freezes its KRaft timers for that long",
    saw(
      "QuorumClockSetBack",
      (e, s, t) =>
        e.by === (s.span ?? e.by) &&
        t.has("FaultStarted", {}, ({ fault, at }) => at <= e.at && effectsOf(fault).clock),
    ),
  ),
  "new-disk-not-elected": single(
    "broker {broker} got a new disk at {since}, and was unfenced at {at} without being elected for {log}",
    (s, t) =>
      t.has("FaultStarted", { at: s.since }, ({ fault }) => actsLike(fault.kind, "wipe-disk")) &&
      t.all("State", { log: s.log }).findLast(({ at }) => at <= (s.at ?? at))?.leader === -1,
  ),
  "voters-forgotten": single(
    "broker {broker} restarted at {since} before its metadata log had the voters, and exited at {at}",
    (s, t) =>
      t.has("VotersMissing", { at: s.at }, ({ machine }) =>
        t.has("NodeStarted", { machine, at: s.since }, ({ incarnation }) => incarnation > 1),
      ),
  ),
  "election-connections-dead": single(
    "half-open connections left <no ZooKeeper server connected to a majority|a ZooKeeper server unable to find the leader> at {at}",
    saw(
      "FaultStarted",
      ({ fault }) =>
        actsLike(fault.kind, "half-open") &&
        "peers" in fault &&
        /zk\d/.test(`${fault.target} ${fault.peers}`),
    ),
  ),
} satisfies Record<string, WaiverFacts>;
