/** Step rules for a broker's responses to Fetch, ListOffsets and OffsetForLeaderEpoch. */
import type { EpochEnd, FetchRead, OffsetListed } from "../../../model/kafka/steps.ts";
import { failure, type Problem } from "../../problem.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import type { ReplicaShadow } from "../shadow/partition-shadow.ts";
import { epochEnd, replicaOf, replicaRule, stepRule } from "./step-rule.ts";
import { lookupProblem } from "./timestamp-lookups.ts";

export const SERVED_OFFSETS = {
  guarantees: {
    RequestsFencedByEpoch: {
      ...stepRule(
        "A broker serves a request only in the leader epoch that it names, and serves followers and offset queries only as leader.",
        "[REP-10], [REP-63], KIP-320",
      ),
      modelOnly: "for OffsetForLeaderEpoch, and that only a leader serves followers",
    },
    ServedOffsetsMatchLog: {
      ...stepRule(
        "Epoch end offsets, divergence, out-of-range errors and listed offsets follow from the log of the broker that serves them.",
        "[REP-60], [REP-64], [REP-70], [EPO-3], KIP-207, KIP-279",
      ),
      modelOnly: "for Fetch and OffsetForLeaderEpoch",
    },
  },
  maySample: true,
  watch: watchServedOffsets,
} satisfies Invariants;

function watchServedOffsets({ observers, kafka, check }: CheckContext): void {
  const fenced = replicaRule(kafka, check("RequestsFencedByEpoch"));
  const served = replicaRule(kafka, check("ServedOffsetsMatchLog"));
  observers.onStep("FetchRead", (step, _node, at) => {
    const replica = replicaOf(kafka, step);
    fenced(
      step,
      at,
      fencingProblem("Fetch", step.currentLeaderEpoch, step.replicaId >= 0, replica),
    );
    served(step, at, fetchProblem(step, replica));
  });
  observers.onStep("FetchEpochChecked", (step, _node, at) => {
    const { isServed, currentLeaderEpoch, leaderEpoch } = step;
    fenced(step, at, isServed ? epochProblem("Fetch", currentLeaderEpoch, leaderEpoch) : null);
  });
  observers.onStep("EpochEndServed", (step, _node, at) => {
    const replica = replicaOf(kafka, step);
    fenced(
      step,
      at,
      fencingProblem("OffsetForLeaderEpoch", step.currentLeaderEpoch, true, replica),
    );
    const expected = epochEnd(step.epochs, step.requestedEpoch, replica.log.end);
    served(step, at, epochEndProblem(step.requestedEpoch, step.response, expected));
  });
  observers.onStep("OffsetListed", (step, _node, at) => {
    const replica = replicaOf(kafka, step);
    fenced(step, at, fencingProblem("ListOffsets", step.currentLeaderEpoch, true, replica));
    served(step, at, listingProblem(step, replica));
  });
}

function epochProblem(api: string, requested: number, leaderEpoch: number): Problem | null {
  if (requested < 0 || requested === leaderEpoch) return null;
  const text = `served ${api} for leader epoch ${requested} while in epoch ${leaderEpoch}`;
  return failure(`other-epoch:${api}`, text);
}

function fencingProblem(
  api: string,
  requested: number,
  needsLeader: boolean,
  { broker, leader, leaderEpoch }: ReplicaShadow,
): Problem | null {
  const problem = epochProblem(api, requested, leaderEpoch);
  if (problem !== null) return problem;
  return needsLeader && leader !== broker
    ? failure(`not-leader:${api}`, `served ${api} although it is not the leader`)
    : null;
}

function fetchProblem(step: FetchRead, { log, logStartOffset }: ReplicaShadow): Problem | null {
  const { fetchOffset, lastFetchedEpoch, epochs, diverging } = step;
  let isOutOfRange = fetchOffset < logStartOffset || fetchOffset > log.end;
  const isLatest = lastFetchedEpoch === epochs[epochs.length - 1]?.epoch;
  if (lastFetchedEpoch >= 0 && (!isLatest || isOutOfRange || diverging !== null)) {
    const end = epochEnd(epochs, lastFetchedEpoch, log.end);
    isOutOfRange = end.endOffset < 0 || fetchOffset < logStartOffset;
    if (!isOutOfRange && (end.epoch < lastFetchedEpoch || end.endOffset < fetchOffset)) {
      if (diverging !== null) return epochEndProblem(lastFetchedEpoch, diverging, end);
      const text = `missed the divergence of a fetch at offset ${fetchOffset} after epoch ${lastFetchedEpoch}: its epoch ${end.epoch} ends at ${end.endOffset}`;
      return failure("missed-divergence", text);
    }
  }
  if (diverging !== null) {
    const text = `reported divergence for a consistent fetch at offset ${fetchOffset}`;
    return failure("false-divergence", text);
  }
  if (isOutOfRange === step.isOutOfRange) return null;
  const verb = isOutOfRange ? "accepted" : "returned OFFSET_OUT_OF_RANGE for";
  const text = `${verb} a fetch at offset ${fetchOffset} with its log at [${logStartOffset}, ${log.end}]`;
  return failure(isOutOfRange ? "accepted" : "rejected", text);
}

function epochEndProblem(requested: number, served: EpochEnd, expected: EpochEnd): Problem | null {
  if (served.epoch === expected.epoch && served.endOffset === expected.endOffset) return null;
  const named = ({ epoch, endOffset }: EpochEnd) => `epoch ${epoch} ending at ${endOffset}`;
  const text = `responded to a query for epoch ${requested} with ${named(served)} instead of ${named(expected)}`;
  return failure("epoch-end", text);
}

function listingProblem(step: OffsetListed, replica: ReplicaShadow): Problem | null {
  const { reader, wanted, offset } = step;
  const visible = reader === "committed" ? step.lastStableOffset : replica.highWatermark;
  const end = reader === "follower" ? replica.log.end : visible;
  if (wanted === "timestamp") return lookupProblem(step, replica, end);
  const expected = wanted === "earliest" ? replica.logStartOffset : end;
  return offset === expected
    ? null
    : failure(wanted, `listed ${offset} as its ${wanted} offset instead of ${expected}`);
}
