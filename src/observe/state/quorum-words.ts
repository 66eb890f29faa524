/** Transitions of KRaft in a few words: who leads the quorum, and whom the controller fences. */
import type { KafkaObservation } from "../../model/kafka/observations.ts";
import type { Observation } from "../../sim/index.ts";
import { controllerName } from "./roles.ts";

const FENCED = {
  session: "it was not heard of for its session time-out",
  asked: "it asked for it",
  shutdown: "it stops",
} as const;

/** Mark and words, or null where nothing is to be told. */
export function quorumWords(
  observation: Observation,
): readonly [mark: string, description: string] | null {
  const fact = observation as KafkaObservation;
  switch (fact.kind) {
    case "QuorumRoleChanged":
      switch (fact.role) {
        case "leader":
          return ["/", `leads the quorum in epoch ${fact.epoch} from ${fact.logEndOffset}`];
        case "follower":
          return [
            "\\",
            `follows ${controllerName(fact.leader)} in epoch ${fact.epoch}` +
              (fact.isObserver ? ", without a vote" : ""),
          ];
        case "candidate":
          return ["?", `stands for election in epoch ${fact.epoch}`];
        case "prospective":
          return ["?", "asks whether it would be elected"];
        case "resigned":
          return ["o", `leads the quorum no more (epoch ${fact.epoch})`];
        case "unattached":
          return null;
      }
      return null;
    case "QuorumVotersChanged":
      return ["o", `voters are ${fact.voters.map(controllerName).join(", ")}`];
    case "MetadataTruncated":
      return fact.to < fact.from
        ? ["<", `metadata log truncated ${fact.from} -> ${fact.to}`]
        : null;
    case "MetadataSnapshotWritten":
      return ["o", `writes a snapshot of the metadata up to ${fact.endOffset}`];
    case "MetadataSnapshotFetched": {
      const leader = controllerName(fact.leader);
      return ["o", `begins anew with a snapshot of ${leader}, up to ${fact.endOffset}`];
    }
    case "QuorumNodeHalted":
      return ["#", `ends itself: ${fact.reason}`];
    case "BrokerFenced":
      return ["E", `fences b${fact.broker}: ${FENCED[fact.reason]}`];
    case "BrokerUnfenced":
      return ["R", `unfences b${fact.broker}`];
    case "MetadataApplied":
      if (fact.skipped === 0) return null;
      return [
        "o",
        `applies metadata up to ${fact.offset}, and never sees ` +
          (fact.skipped === 1
            ? "the change before the last"
            : `${fact.skipped} changes before the last`),
      ];
    default:
      return null;
  }
}
