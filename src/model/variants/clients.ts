/** Variants of clients: sequences of producers, outcomes, positions of consumers. */

import { ErrorCode } from "../../protocol/errors.ts";
import { duplicateOf } from "../kafka/log/append-outcome.ts";
import {
  checkSequence,
  checkTransactional,
  type SequenceDecision,
} from "../kafka/log/sequence-check.ts";
import type { VariantEntry } from "./entry.ts";

function withoutGap(found: SequenceDecision): SequenceDecision {
  const isGap =
    found.kind === "reject" && found.errorCode === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER;
  return isGap ? { kind: "append" } : found;
}

export const CLIENTS_VARIANTS = {
  "no-duplicate-detection": {
    description: "The leader forgets the sequences of a producer",
    source: "KIP-98 [PID-2]",
    caughtBy: ["duplicate", "SequenceContinuity"],
    tier: 1,
    needs: ["kill"],
    replaces: { log: { checksSequence: () => false } },
  },
  "producer-state-not-rebuilt": {
    description: "A follower does not rebuild the producers' sequences from its log",
    source: "KIP-98, KAFKA-6003",
    caughtBy: ["ProducerStateMatchesLog", "duplicate", "SequenceContinuity"],
    tier: 1,
    needs: ["kill"],
    replaces: { log: { notesProducer: (asLeader) => asLeader } },
  },
  "producer-state-before-append": {
    description: "A batch that is refused for want of replicas is remembered as appended",
    source: "KAFKA-6683",
    caughtBy: ["NoAcknowledgedWriteLost", "SequenceContinuity"],
    tier: 1,
    needs: ["kill"],
    replaces: { replica: { remembersRefused: () => true } },
  },
  "sequence-gap-accepted": {
    description: "The leader appends a batch whose predecessor is missing",
    source: "KIP-98, retry reorder [PID-2]",
    caughtBy: ["OrderPerKey", "SequenceContinuity"],
    tier: 2,
    needs: ["partition"],
    replaces: {
      log: {
        checkSequence: (...batch) => withoutGap(checkSequence(...batch)),
        checkTransactional: (...batch) => withoutGap(checkTransactional(...batch)),
      },
    },
  },
  "duplicate-answered-with-log-end": {
    description:
      "A batch that is known already is acknowledged with the offset that it would have got",
    source: "KAFKA-13794",
    caughtBy: ["inconsistent-offsets"],
    tier: 1,
    needs: ["partition"],
    replaces: {
      log: {
        answerDuplicate: (of, logEndOffset) =>
          duplicateOf({
            ...of,
            firstOffset: logEndOffset,
            lastOffset: logEndOffset + of.lastOffset - of.firstOffset,
          }),
      },
    },
  },
  "retry-reorders": {
    description: "The idempotent producer re-sends at the front with fresh sequences",
    source: "KAFKA-8483",
    caughtBy: ["OrderPerKey"],
    tier: 1,
    needs: ["kill"],
    replaces: { producer: { keepsSequence: () => false } },
  },
  "unknown-outcome-reported-as-failure": {
    description: "The producer reports a send whose outcome is open as certainly failed",
    source: "KAFKA-13574 [C-14]",
    caughtBy: ["G1a"],
    tier: 1,
    needs: ["partition"],
    replaces: { producer: { takesForAbsent: () => true } },
  },
  "consumer-skips": {
    description: "The consumer moves its position one past the end of what it returned",
    source: "KAFKA-2978",
    caughtBy: ["poll-skip"],
    tier: 1,
    needs: [],
    replaces: {
      consumer: {
        positionBehind: (position, highWatermark) =>
          highWatermark > position + 1 ? position + 1 : position,
      },
    },
  },
  "consumer-rewinds": {
    description: "The consumer forgets its last record's offset when it learns of a new leader",
    source: "KAFKA-7703",
    caughtBy: ["nonmonotonic-poll"],
    tier: 1,
    needs: ["kill"],
    replaces: { consumer: { positionForLeader: (position) => Math.max(0, position - 1) } },
  },
  "consumer-resets-on-leader-change": {
    description: "A consumer whose fetch was refused starts again at the end of the log",
    source: "[CON-4]",
    caughtBy: ["poll-skip"],
    tier: 1,
    needs: ["kill"],
    replaces: { consumer: { resetWhenRefused: () => "latest" } },
  },
  "consumer-starts-over": {
    description: "A consumer whose fetch was refused starts again at the beginning of the log",
    source: "[CON-4]",
    caughtBy: ["nonmonotonic-poll"],
    tier: 1,
    needs: ["kill"],
    replaces: { consumer: { resetWhenRefused: () => "earliest" } },
  },
  "producer-state-survives-truncation": {
    description:
      "A truncation leaves the sequences of what was cut off in the memory of the replica",
    source: "KAFKA-6683, [PID-11]",
    caughtBy: ["SequenceContinuity"],
    tier: 3,
    needs: ["kill"],
    replaces: { log: { truncatesProducers: () => false } },
  },
  "consumer-takes-outdated-answer": {
    description: "A consumer takes the answer to a fetch whose position it has left meanwhile",
    source: "[CON-2]",
    caughtBy: [],
    tier: 3,
    needs: ["kill"],
    replaces: { consumer: { answersPosition: () => true } },
  },
  "producer-keeps-known-leader": {
    description:
      "A producer that is refused asks for the new leader only when its metadata are too old",
    source: "[CLI-4]",
    caughtBy: ["ProducersMoveOn"],
    tier: 1,
    needs: ["kill"],
    replaces: { producer: { looksForLeader: () => false } },
  },
  "end-of-epoch-taken-for-truncation": {
    description: "A consumer that has read a leader epoch to its end takes the log for truncated",
    source: "KIP-320 [CON-5]",
    caughtBy: ["TruncationIsReal"],
    tier: 1,
    needs: ["kill"],
    replaces: { consumer: { isWithinEpoch: (position, endOffset) => position < endOffset } },
  },
  "reset-skips-a-record": {
    description:
      "A consumer whose position was deleted takes the offset of its reset for the last one read",
    source: "[CON-1]",
    caughtBy: ["ReadsFromReset"],
    tier: 2,
    needs: [],
    replaces: {
      consumer: { positionAfterReset: (found, former) => (former < 0 ? found : found + 1) },
    },
  },
} as const satisfies { readonly [id: string]: VariantEntry };
