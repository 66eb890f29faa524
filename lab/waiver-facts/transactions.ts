/** The facts of the waivers for transactions. */

import { effectsOf } from "../../src/faults/plan.ts";
import type { Event } from "./evidence.ts";
import { anywhere, saw, single, type Test, type WaiverFacts } from "./statement.ts";

const skipped = (isLeaderless: boolean): Test =>
  saw("PartitionTakenForDeleted", (e) => (e.isLeaderless ?? false) === isLeaderless);
const COORDINATOR = "broker {broker}, the coordinator of {transactionalId},";

/** Requires that the record was stored after the transaction in which it was first sent had been decided. */
const lateRecord: Test = saw("LogAppended", ({ asLeader, batch, order }, s, t) => {
  const { value } = batch.records[0] ?? {};
  if (!asLeader || !batch.isTransactional || batch.isControl || value !== (s.value ?? value))
    return false;
  const sent = t.all("RecordSent", { value })[0]?.order ?? 0;
  const ends = (state: string, since: number): boolean =>
    state !== "Ongoing" && (sent < since || state.endsWith("Abort")) && since < order;
  return (
    t.has("TransactionChanged", { producerId: batch.producerId }, (e) => ends(e.to, e.order)) ||
    t.has("TransactionsLoaded", {}, (e) =>
      e.transactions.some((one) => one.producerId === batch.producerId && ends(one.state, e.order)),
    )
  );
});

/** The sentences for a delayed record and for a delayed offset commit. */
function late(ending: string): Record<string, Test> {
  const rest = `was delayed and reached {log} at {at}, when its ${ending}`;
  return { [`"{value}" ${rest}`]: lateRecord, [`an offset commit ${rest}`]: lateRecord };
}

export const TRANSACTION_FACTS = {
  "end-forgotten": {
    reason: saw("LogAppended", (e) => e.batch.isControl),
    because: {
      "broker {broker} reloaded {log} at {at} and treated the transaction that starts at offset {first} as complete, although its marker at {offset} was above the high watermark":
        (s, t) => {
          const batches = t
            .all("LogAppended", { broker: s.broker, log: s.log })
            .map((e) => e.batch);
          return (
            [...t.all("LogLoaded", s), ...t.all("LogTruncated", s)].some(
              (e) => e.highWatermark <= s.offset,
            ) &&
            batches.some((batch) => batch.isControl && batch.baseOffset === s.offset) &&
            batches.some((batch) => batch.isTransactional && batch.baseOffset === s.first)
          );
        },
    },
  },
  "transaction-reopened": {
    reason: saw("LogTruncated"),
    because: {
      "broker {broker} truncated {log} at {at} after its producers had expired, and reopened the transaction at offset {first}, which had ended at {offset}":
        (s, t) => {
          const appended = t.all("LogAppended", { broker: s.broker, log: s.log });
          const marker = appended.findLast((e) => e.at <= s.at && e.batch.baseOffset === s.offset);
          return t.has("LogTruncated", s) && marker?.batch.isControl === true;
        },
      "broker {broker} truncated {log} at {at} after its producers had expired, and did not notice that the transaction at offset {first} was open again":
        saw("LogTruncated", (e, { broker, log, first }, t) =>
          t.has(
            "LogAppended",
            { broker, log },
            ({ batch }) => batch.isTransactional && batch.baseOffset === first && first < e.to,
          ),
        ),
    },
  },
  "unreplicated-decision": {
    reason: anywhere(
      saw("TransactionsLoaded", (e) =>
        e.transactions.some(({ state }) => state.startsWith("Prepare")),
      ),
    ),
    because: {
      "broker {broker} loaded a decision of {transactionalId} that was not replicated at {at}, and wrote its marker at offset {offset} of {log}; broker {other} took over without that decision":
        (s, t) => {
          const isDecidedIn = ({ transactions }: Event<"TransactionsLoaded">): boolean =>
            transactions.some(
              (one) => one.transactionalId === s.transactionalId && one.state.startsWith("Prepare"),
            );
          const load = t
            .all("TransactionsLoaded", { broker: s.broker, at: s.at })
            .find(isDecidedIn);
          return (
            load !== undefined &&
            t.has(
              "LogAppended",
              { log: s.log },
              (e) => e.order > load.order && e.batch.isControl && e.batch.baseOffset === s.offset,
            ) &&
            t.has(
              "TransactionsLoaded",
              { broker: s.other },
              (e) => e.partition === load.partition && e.leaderEpoch > load.leaderEpoch,
            )
          );
        },
    },
    premises: {
      "a coordinator loaded the decision": { kind: "TransactionsLoaded", transactions: [] },
      "the markers came from that coordinator": { kind: "TransactionsLoaded", leaderEpoch: 99 },
    },
  },
  "taken-for-deleted": {
    reason: skipped(false),
    because: {
      [`${COORDINATOR} had no metadata for {log} at {at} and wrote no marker to it`]:
        skipped(false),
    },
  },
  "skipped-marker": single(
    `${COORDINATOR} found no leader for {log} at {at} and wrote no <marker to it|commit marker to it; a later abort dropped that transaction's offsets>`,
    skipped(true),
  ),
  "open-until-time-out": {
    reason: saw("FaultStarted", (e) => effectsOf(e.fault).clock),
    because: {
      "the clock of broker {broker} was {count} s ahead when the transaction of {transactionalId} started, so it times out that much later":
        saw(
          "TransactionChanged",
          (e, s, t) =>
            e.to === "Ongoing" &&
            e.startTimestamp - e.at >= s.count * 1000 &&
            (["clock-jump", "clock-offset", "clock-drift"] as const).some((kind) =>
              t.hadFault(kind, e.machine),
            ),
        ),
    },
  },
  "late-end-of-transaction": {
    reason: saw("TransactionChanged", (e) => e.to.startsWith("Prepare")),
    because: {
      "the transaction of {transactionalId} was ended at {at} by a delayed request to {word} an earlier one":
        saw("TransactionChanged", (e, { transactionalId, word }, t) => {
          const begin = t.last("TransactionCalled", { transactionalId, call: "begin" }, e);
          return (
            e.to.toLowerCase() === `prepare${word}` &&
            begin &&
            t.last("TransactionCalled", { transactionalId, call: word }, begin)
          );
        }),
      "a delayed marker for an earlier transaction of producer {producerId} reached {log} at {at} and ended the current transaction there":
        saw("LogAppended", ({ batch }, s) => batch.isControl && batch.producerId === s.producerId),
    },
  },
  "sequence-reused-after-abort": {
    reason: anywhere(saw("RecordFailed")),
    because: {
      '{producer} sent "{value}" at {at} with the epoch and sequence number of a record that had failed during a commit':
        saw("RecordSent", ({ log, producerId, producerEpoch, sequence }, s, t) =>
          t.has(
            "RecordSent",
            { log, producerId, producerEpoch, sequence },
            ({ value }) => value !== s.value && t.has("RecordFailed", { value }),
          ),
        ),
    },
  },
  "hanging-transaction": {
    reason: lateRecord,
    because: late("transaction had ended, and opened another that no coordinator knows of"),
  },
  "late-record-of-transaction": {
    reason: anywhere(lateRecord),
    because: late("producer was in the next transaction under the same epoch"),
  },
  "begin-forgotten": {
    reason: saw("TransactionsLoaded", (e) => e.leaderEpoch > 0),
    because: {
      "coordinator {other} accepted the transaction of {transactionalId} on {log} based on an unreplicated record, and broker {broker} took over without that record at {at}":
        saw("TransactionsLoaded", (e, s, t) => {
          const knows = (load: typeof e | undefined): boolean | undefined =>
            load?.transactions.some(
              ({ transactionalId, topics }) =>
                transactionalId === s.transactionalId &&
                topics.some(({ name, partitions }) =>
                  partitions.some((i) => `${name}-${i}` === s.log),
                ),
            );
          return knows(
            t.last("TransactionsLoaded", { broker: s.other, partition: e.partition }, e),
          );
        }),
    },
  },
  "late-offsets-of-transaction": {
    reason: anywhere(saw("OffsetsCommittedByTransaction")),
    because: {
      "a delayed TxnOffsetCommit request of {name} joined a later transaction at {since}, which committed the old offset {offset} for {log}":
        saw(
          "OffsetsCommittedByTransaction",
          (e, s, t) =>
            e.at >= s.since &&
            t.has(
              "LogAppended",
              { topic: "__consumer_offsets", at: s.since },
              ({ batch }) => batch.producerId === e.producerId,
            ),
        ),
    },
  },
  "marker-applies-next-offsets": {
    reason: anywhere(saw("OffsetsCommittedByTransaction")),
    because: {
      "broker {broker} appended a repeated commit marker of producer {producerId} to {log} at {since}, and the offsets of its next transaction at {at}":
        saw("LogAppended", (e, { broker, log, producerId, since }, t) => {
          const [first, second] = t
            .all("LogAppended", { broker, log })
            .filter(({ batch, at }) => batch.producerId === producerId && at <= since)
            .slice(-2);
          return !e.batch.isControl && first?.batch.isControl && second?.batch.isControl;
        }),
    },
  },
  "marker-too-large": {
    reason: anywhere(saw("ProduceAnswered", (e) => e.errorCode === 10)),
    because: {
      "the transaction of {transactionalId} needed a marker on {log} at {at}, which max.message.bytes={count} does not allow":
        ({ transactionalId, log, at }, t) =>
          t.has("TransactionChanged", { transactionalId }, (e) => e.to.startsWith("Prepare")) &&
          t.has("ProduceAnswered", { log }, (e) => e.errorCode === 10 && e.at >= at),
    },
  },
  "load-never-ends": {
    reason: anywhere(saw("CoordinatorLoadFailed")),
    because: {
      "the session of broker {broker} ended at {since}, and its load of {log} failed at {at}":
        saw("CoordinatorLoadFailed"),
    },
  },
  "epoch-bumped-twice": {
    reason: saw("TransactionChanged", (e) => e.to === "PrepareAbort"),
    because: {
      "broker {broker} fenced {transactionalId} and aborted its transaction at {at}, which moved its epoch from {first} to {last}":
        saw(
          "TransactionChanged",
          (e, s) => e.to === "PrepareAbort" && e.producerEpoch === s.last && s.last === s.first + 2,
        ),
    },
  },
} satisfies Record<string, WaiverFacts>;
