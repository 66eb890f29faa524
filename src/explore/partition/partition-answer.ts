/** The answer of the search of a partition. It is plain data, which `--json` prints. */
import type { AnswerRow, BrokenClaim, CommonAnswer, Counterexample } from "../engine/answer.ts";
import type { AnsweredInput } from "../engine/sought.ts";
import type { Premise } from "./rules/premise.ts";

export type { AnsweredInput };

/** How far one claim has been searched. */
export interface ClaimResult {
  /** `writes`, `reads`, or the name or path of a property. */
  readonly name: string;
  /** The `harm` of its counterexamples. */
  readonly harm: BrokenClaim;
  /** It holds with up to this many faults. It is -1 if no bound was finished. */
  readonly exhausted: number;
}

/** The answer for the topics and producers that have the same settings. */
export interface Answer extends CommonAnswer<Counterexample> {
  readonly subject: "partition";
  /** The first topic of `inputs`. */
  readonly topic: string;
  readonly inputs: readonly AnsweredInput[];
  /** True if the answer also covers records so large that a fetch copies only one. */
  readonly hasBothRecordSizes: boolean;
  /** The kinds of harm that the search has looked for. */
  readonly harms: readonly string[];
  /** The search in which writes time out and expire, from a producer's first batch on. */
  readonly timeouts: AnswerRow;
  /**
   * The bound for the sequences in which the controller moves the leadership back by itself. It is null if
   * those have the bound of their row.
   */
  readonly faultsWithRebalances: number | null;
  /** What the search assumes although your scenario allows otherwise. Its ordinary trials do not. */
  readonly provisos: readonly string[];
  /**
   * If a broker, rack or zone that the question can fail takes the quorum with it, a clause that says so. The
   * ordinary trials then lose the quorum. It is null if the answer assumes that the quorum survives.
   */
  readonly quorumAtRisk: string | null;
  /** The keys of the `settings` that you have not given, and that do not have Kafka's default. */
  readonly assumed: readonly string[];
  /** It is empty if the answer is about harm to records. */
  readonly claims: readonly ClaimResult[];
  /** The most brokers or racks that stay down, in a search for outages. */
  readonly down: number;
  /** The kinds of fault that were chosen, limited or added. */
  readonly premise: Premise;
  /** The rack of each replica, or null. */
  readonly racks: readonly (string | null)[];
  readonly replicas: number;
  /** The number of replicas of your topic, if that is more than the search takes. */
  readonly reducedFrom?: number;
  readonly records: number;
  /** The settings that decide the answer, with the values that took effect. */
  readonly settings: { readonly [key: string]: unknown };
}
