/** The facts of the waivers for records that replicas lost. */
import type { RecordBatch } from "../../src/protocol/records.ts";
import { brokerOf, DISCARDED, failed, hadBadDisk, lostBy } from "./disks.ts";
import type { Event, Evidence } from "./evidence.ts";
import { brokerValues, topicValues } from "./settings.ts";
import {
  anywhere,
  either,
  explains,
  type Slots,
  saw,
  single,
  type Test,
  type WaiverFacts,
} from "./statement.ts";

type Loss = Event<"Lost">;
type LossTest = (loss: Loss, slots: Slots, evidence: Evidence) => unknown;

const namedIn = ({ text }: Slots): string[] => text.split(/, | and /);

/** Each node that the sentence names had a permanent fault, and has not started since. */
function areGone(s: Slots, t: Evidence): boolean {
  return namedIn(s).every((machine) =>
    t.has(
      "FaultStarted",
      { machine },
      ({ fault, order }) =>
        fault.isPermanent && !t.has("NodeStarted", { machine }, (e) => e.order > order),
    ),
  );
}

/** The ISRs that a broker was in from its loss until it left. An empty ISR stands for the one before it. */
function isrsOf(loss: Loss, t: Evidence): (readonly number[])[] {
  const isrs: (readonly number[])[] = [];
  const earlier = t
    .all("State", { log: loss.log })
    .findLast((e) => e.order < loss.order && e.isr.length > 0);
  const isBack = (state: Event<"State">): boolean =>
    t.has(
      "Registered",
      { broker: loss.broker },
      (e) => e.order > loss.order && e.order < state.order,
    );
  for (const state of [...(earlier ? [earlier] : []), ...t.statesSince(loss)]) {
    if (state.isr.includes(loss.broker)) isrs.push(state.isr);
    else if (isBack(state) && !state.eligible?.includes(loss.broker)) break;
  }
  return isrs;
}

/** True if the broker lost or truncated an offset of another's loss. */
function lacked(broker: number, { log }: Loss, offset: number, t: Evidence): boolean {
  return (
    t.has("Lost", { broker, log }, (e) => e.from <= offset) ||
    t.has("LogTruncated", { broker, log }, (e) => e.to <= offset)
  );
}

const wasLast: LossTest = (loss, s, t) =>
  explains(s, loss.from, loss.to) && isrsOf(loss, t).some((isr) => isr.length === 1);
const wasInIsr: LossTest = (loss, s, t) =>
  explains(s, loss.from, Infinity) && isrsOf(loss, t).some((isr) => `${isr}` === `${s.isr ?? isr}`);
const wasOnlyReplica: LossTest = ({ log, broker }, _s, t) =>
  t.has("Assigned", { log, replicas: [broker] });
const allLacked: LossTest = (loss, s, t) =>
  explains(s, loss.from, loss.to) &&
  isrsOf(loss, t).some(
    (isr) =>
      `${isr}` === `${s.isr ?? isr}` &&
      isr.every((id) => lacked(id, loss, s.lost ?? loss.to - 1, t)),
  );

/** True if the broker committed the offset before any follower had appended that batch. */
const committedAlone: LossTest = ({ broker, log }, { offset }, t) =>
  t.has("HighWatermarkMoved", { log, isLeader: true }, (commit) => {
    if (offset < commit.from || offset >= commit.to) return false;
    const appends = t
      .all("LogAppended", { log })
      .filter(
        ({ order, batch }) =>
          order < commit.order &&
          batch.baseOffset <= offset &&
          offset <= batch.baseOffset + batch.lastOffsetDelta,
      );
    const own = appends.findLast((e) => e.broker === broker);
    const isKept = (copy: Event<"LogAppended">): boolean => {
      const where = { log, broker: copy.broker };
      const isBetween = ({ order }: { order: number }): boolean =>
        copy.order < order && order < commit.order;
      return (
        !t.has("Lost", where, isBetween) &&
        !t.has("LogTruncated", where, isBetween) &&
        !t.has("ReplicaStopped", where, isBetween)
      );
    };
    return (
      own !== undefined &&
      !appends.some((e) => e.broker !== broker && e.prefixHash === own.prefixHash && isKept(e))
    );
  });

function isOutsideIsr({ before, leader, isr }: Event<"State">): boolean {
  const chosen = leader < 0 ? isr[0] : leader;
  return before !== null && chosen !== undefined && !before.isr.includes(chosen);
}

function allowsUnclean({ log = "" }: Event<"State">, t: Evidence): boolean {
  return topicValues(t.scenario, log, "unclean.leader.election.enable").includes("true");
}

function requestedUnclean({ at }: Event<"State">, t: Evidence): boolean {
  return (
    t.has("ApplicationAllowedUnclean", {}, (e) => e.at <= at) ||
    t.has("AdminRequested", {}, (e) => e.at <= at && e.operation.startsWith("elect unclean"))
  );
}

const lastKnownLeader: Test = saw(
  "State",
  (e, _s, t) =>
    e.before?.isr.length === 0 &&
    t.all("State", { log: e.log }).findLast((state) => state.order < e.order && state.leader >= 0)
      ?.leader === e.leader,
);

const hole =
  (isTorn: boolean): Test =>
  (s, t) =>
    failed(s.failure, t) &&
    t.has("LogLoaded", { log: s.log, broker: brokerOf(s.failure) }, (e) =>
      e.holes?.some(
        ({ from, to, torn }) => from === s.first && to === s.last + 1 && torn === isTorn,
      ),
    );
const hasHole: Test = saw("LogLoaded", (e, s) =>
  e.holes?.some(({ from, to }) => explains(s, from, to)),
);
const HOLE = "{failure}; offsets {first} to {last} in the middle of its log of {log} are";
const GAP = { [`${HOLE} missing on the disk, which Kafka does not detect`]: hole(false) };

const UNNOTICED = {
  "{failure}; it registered again at {at} before any controller noticed, so it stayed in the ISR [{isr}]":
    lostBy(
      (loss, s, t) =>
        wasInIsr(loss, s, t) && t.has("Registered", { broker: loss.broker, at: s.at }),
    ),
};

const EPOCH_START = {
  "{failure}; it led {log} again with that log, so at {at} its leader epoch cache moved the start of epoch {epoch} from offset {from} to {to}":
    lostBy(({ broker, from }, s, t) => from <= s.to && t.has("EpochStartMoved", { ...s, broker })),
};

const lacksEpochs: Test = (_s, t) => brokerValues(t.scenario, "feature.truncation").includes("hw");

/** Requires that a broker took itself for the whole ISR, while the committed one had other members. */
const leadsAlone: Test = either(
  ...(["LeadsUnregistered", "BecameLeader", "IsrCommitted"] as const).map((kind) =>
    saw(kind, (e, s, t) => {
      const isr = t.last("State", { log: e.log }, e)?.isr ?? [];
      return (
        e.isr.length === 1 &&
        isr.some((id) => id !== e.broker) &&
        `${isr}` === `${s.members ?? isr}`
      );
    }),
  ),
);

const KEPT_BELOW_START =
  "broker {broker} kept its uncommitted records of {log} from offset {from} at {at}, because its leader's log started at {to}";
const keptBelowStart: Test = ({ broker, log, from, to, at }, t) =>
  t.has("LogAppended", { broker, log }, (e) => e.batch.baseOffset === from && e.at < at) &&
  t.has(
    "LogStartMoved",
    { log },
    (e) => e.broker !== broker && e.logStartOffset === to && e.at <= at,
  );

export const UNDER_THROTTLE =
  "broker {broker} copies {log} under a <leader|follower> throttle of {size} bytes per second on broker {other}";
export const isThrottled: Test = (s, t) =>
  new RegExp(`throttle(d.rate)?":${s.size ?? ""}`).test(JSON.stringify(t.scenario)) &&
  t.has("State", { log: s.log }, ({ isr }) => !isr.includes(s.broker));

export const REPLICATION_FACTS = {
  throttled: single(UNDER_THROTTLE, isThrottled),
  "unclean-election": {
    reason: saw(
      "State",
      (e, _s, t) => isOutsideIsr(e) && (allowsUnclean(e, t) || requestedUnclean(e, t)),
    ),
    because: {
      "broker {broker} was not in the ISR [{members}] and was {text} of {log} at {at}, because unclean election was enabled or requested":
        saw(
          "State",
          (e, s, t) =>
            isOutsideIsr(e) &&
            `${e.before?.isr}` === `${s.members}` &&
            `${s.text === "elected leader" ? e.leader : e.isr}` === `${s.broker}` &&
            (allowsUnclean(e, t) || requestedUnclean(e, t)),
        ),
    },
  },
  "last-known-leader": {
    reason: lastKnownLeader,
    because: {
      "{log} had an empty ISR and no eligible replica, so its last known leader, broker {leader}, was elected at {at}":
        lastKnownLeader,
    },
  },
  "only-copy-lost": {
    reason: saw("Lost", wasLast),
    because: {
      "{failure}; {log} has one replica, so it had the only copy of offset {offset}": lostBy(
        (loss, s, t) => wasOnlyReplica(loss, s, t) && loss.from <= s.offset && s.offset < loss.to,
      ),
      "{failure}; it had the only copy of offset {offset} of {log} when that was committed, <which|because in this release> min.insync.replicas={count} <allows|protects only writes with acks=all>":
        lostBy(
          (loss, s, t) =>
            loss.from <= s.offset &&
            committedAlone(loss, s, t) &&
            topicValues(t.scenario, s.log, "min.insync.replicas").includes(`${s.count}`),
        ),
      "{failure}; it was the last member of the ISR of {log}": lostBy(wasOnlyReplica),
    },
  },
  "all-replicas-lost-records": {
    reason: saw("Lost", allLacked),
    because: { "{failure}; no member of the ISR [{isr}] still had the records": lostBy(allLacked) },
  },
  "last-replica-lost-records": {
    reason: either(
      saw("Lost", wasLast),
      saw("State", ({ isr }, _s, t) => isr.length === 1 && t.hadFault("wipe-disk", `b${isr[0]}`)),
    ),
    because: {
      "{failure}; it was the last member of the ISR of {log}": lostBy(wasLast),
      "{failure}; it was the last leader of {log}, and no other candidate had its records": saw(
        "State",
        (e, s, t) =>
          failed(s.failure, t) &&
          e.before?.leader === brokerOf(s.failure) &&
          e.before.isr.length === 1,
      ),
    },
  },
  "joined-on-former-log": {
    reason: saw("Lost", ({ log, broker }, _s, t) =>
      t.has("IsrProposed", { log }, (e) => e.proposed.includes(broker) && !e.isr.includes(broker)),
    ),
    because: {
      "{failure}; it was proposed for the ISR of {log} at {since}, before it had registered again, and was added at {at}":
        lostBy(
          ({ log, broker, at }, s, t) =>
            t.has("IsrProposed", { log, at: s.since }, (e) => e.proposed.includes(broker)) &&
            !t.has("Registered", { broker }, (e) => at < e.at && e.at < s.since) &&
            t.has("State", s, (e) => e.isr.includes(broker) && !e.before?.isr.includes(broker)),
        ),
      "broker {leader} added broker {broker} to the ISR of {log} at {at}, after its session had ended, and broker {broker} restarted without the records":
        saw(
          "State",
          (e, { broker, log }, t) =>
            e.isr.includes(broker) &&
            !e.before?.isr.includes(broker) &&
            t.has("Lost", { broker, log }),
        ),
    },
  },
  "only-replica-restarted": { reason: saw("Lost", wasOnlyReplica), because: UNNOTICED },
  "restart-unnoticed": { reason: saw("Lost", wasInIsr), because: { ...UNNOTICED, ...EPOCH_START } },
  "disk-lost-records": {
    reason: saw("Lost", wasInIsr),
    because: { "{failure}, and is still in the ISR of {log}": lostBy(wasInIsr) },
  },
  "hole-in-log": {
    reason: saw(
      "LogLoaded",
      (e, _s, t) =>
        e.holes?.length &&
        (["lying-fsync", "bit-rot"] as const).some((kind) => t.hadFault(kind, e.machine)),
    ),
    because: {
      ...GAP,
      [`${HOLE} torn, which Kafka does not detect`]: hole(true),
      "the disk of {text}": (s, t) => failed(`the disk of ${s.text}`, t),
    },
  },
  "gap-between-segments": { reason: hasHole, because: GAP },
  "unreadable-batch": {
    reason: saw("BecameLeader", (e, _s, t) => t.hadFault("bit-rot", e.machine)),
    because: {
      "{failure}, and that broker leads {log}; records after a corrupt batch cannot be read or replicated":
        saw("BecameLeader", (e, s, t) => e.broker === brokerOf(s.failure) && failed(s.failure, t)),
      "{failure}, and broker {broker} copied its log of {log} without offsets {first} to {last} at {at}":
        saw(
          "LogAppended",
          (e, s, t) => !e.asLeader && e.batch.baseOffset === s.last + 1 && failed(s.failure, t),
        ),
    },
  },
  "corrupt-read-replica": {
    reason: saw("CorruptBatchFetched"),
    because: {
      "{failure}, and at {at} a consumer could not read offset {offset} of {log} from that follower":
        saw(
          "CorruptBatchFetched",
          (e, s, t) =>
            e.broker === brokerOf(s.failure) &&
            e.fetchOffset === s.offset &&
            t.last("State", { log: e.log }, e)?.leader !== e.broker &&
            failed(s.failure, t),
        ),
    },
  },
  "corrupt-length-commits": {
    reason: saw("BatchLengthCorrupted"),
    because: {
      "a batch length in the log of {log} on broker {broker} was corrupted at {at}, and that broker committed offsets {first} to {last} before its followers had them":
        saw(
          "BatchLengthCorrupted",
          (e, { broker, log, last }, t) =>
            e.machine === `b${broker}` &&
            t.has("HighWatermarkMoved", { broker, log }, ({ to }) => to > last),
        ),
    },
  },
  "duplicate-log": {
    reason: saw("QuorumNodeHalted", (e) => e.reason.includes("Duplicate log directories")),
    because: {
      "{failure}, and the broker opened an empty log for {log} in another directory at {at}<|; at {since} it found both copies and refused to start>":
        saw(
          "LogLoaded",
          (e, s, t) =>
            e.logEndOffset === 0 &&
            failed(s.failure, t) &&
            t.has("QuorumNodeHalted", { machine: e.machine, at: s.since }),
        ),
    },
  },
  "copies-on-lost-brokers": {
    reason: anywhere(saw("FaultStarted", ({ fault }) => fault.isPermanent)),
    because: {
      "{text} <is|are> gone for good, and no other broker has offset {offset} of {log}": (s, t) =>
        areGone(s, t) &&
        t.has("Assigned", { log: s.log }, (e) =>
          e.replicas.some((id) => namedIn(s).includes(`b${id}`)),
        ),
    },
  },
  "needs-lost-nodes": {
    reason: anywhere(saw("FaultStarted", ({ fault }) => fault.isPermanent)),
    because: {
      "{text} <is|are> gone for good, so the quorum has no majority": (s, t) => {
        const { controllers, zookeeper, voters } = t.scenario.cluster;
        return (
          areGone(s, t) &&
          2 * namedIn(s).length >= Math.min(voters ?? Infinity, controllers || zookeeper)
        );
      },
      "{text} <is|are> gone for good, so no broker is left": (s, t) =>
        areGone(s, t) && namedIn(s).length === t.scenario.cluster.brokers,
      "{text} <is|are> gone for good, so too few brokers are left to create {topic}": (s, t) =>
        areGone(s, t) && !t.has("Assigned", { topic: s.topic }),
      "{text} <is|are> gone for good, so {log} has no replica that may lead": (s, t) => {
        const { isr = [], eligible = [] } = t.all("State", { log: s.log }).at(-1) ?? {};
        return areGone(s, t) && [...isr, ...eligible].every((id) => namedIn(s).includes(`b${id}`));
      },
      "{text} <is|are> gone for good, so {log} has fewer replicas than min.insync.replicas": (
        s,
        t,
      ) => {
        const { replicas = [] } = t.all("Assigned", { log: s.log }).at(-1) ?? {};
        const left = replicas.length - namedIn(s).length;
        return (
          areGone(s, t) &&
          (s.log.startsWith("__") ||
            topicValues(t.scenario, s.log, "min.insync.replicas").some(
              (least) => left < Number(least),
            ))
        );
      },
    },
  },
  "full-disk": {
    reason: anywhere(saw("DiskFilled")),
    because: {
      "the log directory {text} of broker {broker} filled its disk at {at}": (s, t) =>
        t.has("DiskFilled", { machine: `b${s.broker}`, at: s.at }, (e) => e.directory === s.text),
    },
  },
  "files-unreadable": {
    reason: hadBadDisk,
    because: {
      "{failure}, and it cannot start: {reason}": (s, t) =>
        failed(s.failure, t) && (t.has("QuorumNodeHalted", s) || t.has("ZkLoadFailed", s)),
    },
  },
  "unreadable-metadata": {
    reason: anywhere(saw("MetadataLogCorrupted")),
    because: {
      "the disk of broker {broker} corrupted its metadata log at {since}, and it skipped a batch at {at}":
        saw("MetadataLoadFailed", ({ machine }, _s, t) =>
          t.has("MetadataLogCorrupted", {}, (rot) => rot.machine === machine),
        ),
      "the disk of {name} corrupted its metadata log at {at}, and that controller leads the quorum":
        saw("MetadataLogCorrupted", (e, s) => e.machine === s.name),
    },
  },
  "stale-fetch-response": {
    reason: saw("LogAppended", (e) => !e.asLeader && e.batch.partitionLeaderEpoch < e.leaderEpoch),
    because: {
      "broker {broker} had led {log} in epoch {epoch}; at {at} it appended offset {offset} of epoch {other} from the response to an earlier Fetch":
        saw(
          "LogAppended",
          (e, { broker, log, ...s }, t) =>
            e.batch.baseOffset === s.offset &&
            e.batch.partitionLeaderEpoch === s.other &&
            s.other < s.epoch &&
            t.last("BecameLeader", { broker, log, leaderEpoch: s.epoch }, e),
        ),
    },
  },
  "high-watermark-of-longer-log": {
    reason: either(saw("Lost"), saw("LogTruncated")),
    because: {
      "broker {broker} restarted at {at} with a high watermark that it had checkpointed for a longer log, and treated offsets {first} to {last} of {log} as committed":
        saw("LogLoaded", (e, s) => e.highWatermark === s.last + 1 && s.first <= s.last),
    },
  },
  "missed-deposition": {
    reason: saw(
      "BecameLeader",
      (e, _s, t) =>
        e.leaderEpoch >
        (t.last("BecameLeader", { log: e.log, broker: e.broker }, e)?.leaderEpoch ?? Infinity) + 1,
    ),
    because: {
      "broker {leader} led {log} in epoch {epoch}, was replaced by broker {other} and reelected at {at} without noticing, so it still relies on its followers' old log end offsets":
        saw("State", (e, { log, leader, epoch, other }, t) => {
          const isBetween = ({ leaderEpoch }: { leaderEpoch: number }): boolean =>
            epoch < leaderEpoch && leaderEpoch < e.leaderEpoch;
          return (
            t.has("BecameLeader", { log, broker: leader, leaderEpoch: epoch }) &&
            t.has("State", { log, leader: other }, isBetween) &&
            !t.has("BecameFollower", { log, broker: leader }, isBetween)
          );
        }),
    },
  },
  "cut-to-high-watermark": {
    reason: lacksEpochs,
    because: {
      "followers truncate to their high watermark before Kafka 0.11, and broker {broker} truncated {log} from {from} to {to} at {at}":
        saw("LogTruncated", (e) => e.reason === "highWatermark"),
    },
  },
  "divergence-below-log-start": {
    reason: saw("LogStartMoved"),
    because: {
      [KEPT_BELOW_START]: keptBelowStart,
      [`${KEPT_BELOW_START}, and became leader with offset {offset} still readable`]: (s, t) =>
        keptBelowStart(s, t) &&
        t.has("BecameLeader", { broker: s.broker, log: s.log }, (e) => e.at >= s.at),
      [`${KEPT_BELOW_START}, and acknowledged a retry of offset {offset} as leader`]: (s, t) =>
        keptBelowStart(s, t) &&
        t.has("ProduceAnswered", { broker: s.broker, log: s.log }, (e) => {
          return e.at >= s.at && e.errorCode === 0 && e.baseOffset === s.offset;
        }),
    },
  },
  "acknowledged-after-truncation": {
    reason: saw("HeldWriteAcknowledged"),
    because: {
      "broker {broker} truncated offset {offset} of {log} at {since}, led again in epoch {epoch}, and acknowledged the truncated write at {at}":
        ({ broker, log, offset, since, epoch, at }, t) =>
          t.has("LogTruncated", { broker, log, at: since }, (e) => {
            return e.to <= offset && offset < e.from;
          }) &&
          t.has("BecameLeader", { broker, log, leaderEpoch: epoch }, (e) => {
            return since <= e.at && e.at <= at;
          }) &&
          t.has("ProduceAnswered", { broker, log, at, errorCode: 0, baseOffset: offset }),
    },
    premises: {
      "the acknowledged write is the truncated one": {
        kind: "HeldWriteAcknowledged",
        baseOffset: 0,
      },
    },
  },
  "two-histories": {
    reason: lacksEpochs,
    because: {
      "replicas have no leader epochs before Kafka 0.11, and {failure}": lostBy(),
    },
  },
  "unfenced-fetch": {
    reason: lacksEpochs,
    because: {
      "fetches have no leader epochs before Kafka 2.1, and at {at} broker {leader}, which led {log} in epoch {epoch}, accepted one that broker {broker} sent in epoch {first}":
        ({ leader, broker, log, epoch, first }, t) =>
          t.has("BecameLeader", { broker: leader, log, leaderEpoch: epoch }) &&
          t.has("BecameFollower", { broker, log, leader, leaderEpoch: first }),
    },
  },
  "stale-log-start-checkpoint": {
    reason: saw("LogStartMoved", (e) => e.reason === "truncation"),
    because: {
      "broker {broker} moved the start of {log} back from {from} when it truncated at {since}; it restarted at {at} with a checkpoint of {first}, and dropped its log from offset {offset}<|; it was elected at {span}>":
        saw(
          "LogLoaded",
          (e, { broker, log, ...s }, t) =>
            e.logStartOffset === s.first &&
            s.offset < s.first &&
            t.has("LogStartMoved", { broker, log, logStartOffset: s.from }) &&
            t.has("LogStartMoved", { broker, log, at: s.since, reason: "truncation" }) &&
            (s.span === undefined || t.has("BecameLeader", { broker, log, at: s.span })),
        ),
    },
  },
  "restarted-log": {
    reason: saw("LogStartMoved"),
    because: {
      "broker {broker} had deleted its whole log of {log}, up to offset {end}, and continued at {offset} at {at} without fetching the earlier records":
        (s, t) =>
          t.has("LogStartMoved", { ...s, at: undefined, logStartOffset: s.end }) &&
          (t.has("BecameFollower", { ...s, logEndOffset: s.offset }) ||
            t.has("LogTruncated", { ...s, to: s.offset }) ||
            t.has("LogStartMoved", { ...s, logStartOffset: s.offset })),
    },
  },
  "log-start-forgotten": {
    reason: saw("LogStartMoved"),
    because: {
      "a restart at {at} moved the log start offset of {log} on broker {broker} back from {from} to {to}, without the leader epochs in between":
        saw(
          "LogLoaded",
          (e, { broker, log, from, to }, t) =>
            e.logStartOffset === to &&
            t.last("LogStartMoved", { broker, log, logStartOffset: from }, e),
        ),
      "broker {broker} had deleted all its records of {log} and lost their leader epochs, so it could not detect that its log, which ends at {end}, had diverged; it stopped fetching at {at}":
        saw("FollowerFailed", ({ broker, log }, s, t) =>
          t.has("LogStartMoved", { broker, log }, (e) => e.logStartOffset >= s.end),
        ),
      "a restart moved the log start offset of {log} on broker {leader} back from {from} to {to}, without the leader epochs in between, so broker {broker} could not detect that its log, which ends at {end}, had diverged; it stopped fetching at {at}":
        saw(
          "FollowerFailed",
          (e, { leader: broker, log, from, to }, t) =>
            t.last("LogStartMoved", { broker, log, logStartOffset: from }, e) &&
            t.last("LogLoaded", { broker, log, logStartOffset: to }, e),
        ),
    },
  },
  "stale-leadership": {
    reason: anywhere(either(saw("Lost"), saw("EpochsForgotten"), leadsAlone)),
    because: {
      ...EPOCH_START,
      "broker {broker} restarted, and at {at} replayed old metadata in which it was the whole ISR of {log}, although the ISR was [{members}]":
        leadsAlone,
      "broker {broker} lost power and unflushed metadata at {since}; at {at} it replayed old metadata and led {log} in epoch {epoch} again, so its leader epoch cache forgot the epochs of offsets {first} to {last}":
        saw(
          "EpochsForgotten",
          (e, s, t) =>
            s.first <= e.from &&
            e.to === s.last + 1 &&
            t.has("NodePoweredOff", { machine: e.machine, at: s.since }),
        ),
      "{failure}; at {at} it replayed old metadata and led {log} in epoch {epoch} again, although <it had not registered yet|the current epoch was {other}><|; at {since} its group coordinator failed to load that log>":
        lostBy(({ broker, log }, s, t) => {
          const where = { broker, log, at: s.at, leaderEpoch: s.epoch, asLeader: true };
          return (
            (s.other === undefined
              ? t.has("LogAppended", where)
              : t.has(
                  "BecameLeader",
                  where,
                  (e) => t.last("State", { log }, e)?.leaderEpoch === s.other,
                )) &&
            (s.since === undefined || t.has("CoordinatorLoadFailed", { broker, log, at: s.since }))
          );
        }),
    },
  },
  "log-taken-for-stray": {
    reason: either(saw("ReplicaStopped"), saw("LogTruncated")),
    because: DISCARDED,
  },
  "offsets-reopened": {
    reason: saw("LogStartMoved"),
    because: {
      "{failure}; its log of {log} ends at {end}, below the previous log start offset {offset}, so those offsets are reused":
        lostBy(
          ({ log, from }, s, t) =>
            from <= s.end &&
            s.end < s.offset &&
            t.has("LogStartMoved", { log, logStartOffset: s.offset }),
        ),
    },
  },
  "epoch-start-compacted": {
    reason: ({ log }, t) => t.has("LogCleaned", { log }),
    because: {
      "broker {broker} still had a record of an earlier epoch at offset {offset} of {log} at {at}, where compaction had removed one of epoch {epoch}":
        ({ broker, log, offset, epoch }, t) => {
          const epochIn = (batch: RecordBatch): number =>
            batch.baseOffset <= offset && offset <= batch.baseOffset + batch.lastOffsetDelta
              ? batch.partitionLeaderEpoch
              : Infinity;
          return (
            t.has("LogAppended", { broker, log }, ({ batch }) => epochIn(batch) < epoch) &&
            t.has("LogCleaned", { log }, ({ removed }) =>
              removed.some(({ batch }) => epochIn(batch) === epoch),
            )
          );
        },
    },
  },
  "truncated-inside-batch": {
    reason: saw("Lost", (e, _s, t) =>
      t.last("LogTruncated", { broker: e.broker, log: e.log, to: e.to }, e),
    ),
    because: {
      "broker {broker} truncated {log} to offset {to} at {since}, inside a batch that started at {from}; it restarted at {at} with a log that ended at {from}, and reuses the offsets as leader":
        saw(
          "Lost",
          ({ broker, log, to, at }, s, t) =>
            t.has("LogTruncated", { broker, log, to, at: s.since }) &&
            t.has("BecameLeader", { broker, log }, (e) => e.at >= at),
        ),
    },
  },
} satisfies Record<string, WaiverFacts>;
