/**
 * A finding is a check's report that a property was violated.
 *
 * It states the property and what was observed. The waivers (waivers/) decide whether it is exempt.
 */
import type { Micros } from "../sim/index.ts";
import { type Excuse, formatExcuse } from "./excuse.ts";

/** One failure of a check. */
export interface PublicFinding {
  /** The check's name in the catalog. */
  readonly check: string;
  /** When it was detected, which may be later than its cause. */
  readonly at: Micros;
  /** The property that must hold, in one sentence. */
  readonly description: string;
  /** One sentence that describes the violation. */
  readonly observed: string;
  /**
   * In which way the check failed, such as `stale-epoch`. Absent for its main way. It has no offset, node or
   * time, so the same failure has the same detail in another trial.
   */
  readonly detail?: string;
  /** Set for a check that a user wrote, which may have the name of a built-in one. */
  readonly isCustom?: true;
  /** The affected topic. */
  readonly topic?: string;
  /** The affected partition. */
  readonly partition?: number;
  /** The consumer group that did not become stable. */
  readonly group?: string;
  /** The first affected offset. */
  readonly offset?: number;
  /** Leader epoch in which the record at `offset` was written. */
  readonly writtenIn?: number;
  /** The replicas involved, with the offender first. For ZooKeeper checks, these are server IDs. */
  readonly brokers?: readonly number[];
  /** The value of an affected record. */
  readonly record?: string;
  /** The values of other affected records. */
  readonly others?: readonly string[];
  /** The offset at which a consumer resumed after skipping or rewinding. */
  readonly wentOnAt?: number;
  /** Another check, or a situation, whose waivers also apply to this finding. */
  readonly excusedAs?: string;
  /**
   * Identifies the topic by its lifetime if the name was reused [C-28]. Defaults to the topic that
   * existed at `at`.
   */
  readonly life?: TopicLife;
}

/** The names are derived from the checks, which cannot import them. `check-names.d.ts` fills them in. */
export interface Names {
  readonly [kind: string]: string;
}

/**
 * Stands for the name of any check that a user wrote. It is a literal, because `string` would make every
 * misspelled name a valid one.
 */
export type CustomCheck = "<custom>";

/** The checks of users' applications, which are not in the catalog of Kafka's guarantees. */
export type ApplicationCheck =
  | "application-assertion"
  | "application-hangs"
  | "consumer-stopped"
  | "effect-missing"
  | "effect-repeated"
  | "effects-partial"
  | "state-differs";

/** A finding on its way from a check to the waivers. */
export interface Finding extends Omit<PublicFinding, "excusedAs"> {
  readonly check: Names["check"] | ApplicationCheck | CustomCheck;
  /** The KRaft controller whose own state is wrong. Only the waivers need it. */
  readonly controller?: number;
  readonly excusedAs?: Excuse;
}

/** Returns the finding as results, files and users' callbacks have it. */
export function toPublic({ controller: _, excusedAs, ...finding }: Finding): PublicFinding {
  return excusedAs === undefined ? finding : { ...finding, excusedAs: formatExcuse(excusedAs) };
}

/** What a waiver is asked about: a check, a place and a time. No sentence has a say in that. */
export type Subject = Omit<Finding, "description" | "observed">;

/** The time from a topic's first leader to the first leader of its recreated successor. */
export interface TopicLife {
  readonly from: Micros;
  /** Null if the topic was not recreated. */
  readonly until: Micros | null;
}
