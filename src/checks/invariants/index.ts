/**
 * Lists all white-box invariants and attaches them to a trial's observers.
 *
 * The shadow state listens first and the checks after it. Every check runs in every trial, and
 * `Waivers` decides which findings count.
 */

import type { Micros, Observers } from "../../sim/index.ts";
import type { Guarantee } from "../catalogue-entry.ts";
import type { Finding } from "../finding.ts";
import { ASSIGNED_REPLICAS } from "./assigned-replicas.ts";
import { COMMITTED_RECORDS } from "./committed-records.ts";
import { COMPACTION } from "./compaction.ts";
import { MEMBER_EPOCHS } from "./consumer-groups.ts";
import { CONSUMER_POSITIONS } from "./consumer-positions.ts";
import { CONTROLLER_TERMS } from "./controller-terms.ts";
import { BROKER_EPOCHS, CONTROLLERS } from "./controllers.ts";
import { COPIES } from "./copies.ts";
import { DECISIONS } from "./decisions.ts";
import type { ClusterFacts } from "./facts.ts";
import { FIRST_SEQUENCES } from "./first-sequences.ts";
import { FOLLOWER_HIGH_WATERMARK, HIGH_WATERMARK_CHECKPOINTS } from "./follower-high-watermark.ts";
import { COORDINATORS, FENCED_INSTANCES, GROUP_OWNERS } from "./group-members.ts";
import { COMMITS_FOLLOW_READING, COMMITTED_OFFSETS } from "./group-offsets.ts";
import { GROUP_STEPS } from "./group-steps.ts";
import { HANGING_TRANSACTIONS } from "./hanging-transactions.ts";
import { HIGH_WATERMARK } from "./high-watermark.ts";
import { Check, type CheckContext, type Effects, type Invariants } from "./invariant.ts";
import { ISR_JOINS } from "./isr-joins.ts";
import { ISR_PREFIX } from "./isr-prefix.ts";
import { KafkaShadow } from "./kafka-shadow.ts";
import { LEADERSHIP } from "./leadership.ts";
import { LOG_MATCHING } from "./log-matching.ts";
import { OPERATIONS } from "./operations.ts";
import { PRODUCER_ORDER } from "./producer-order.ts";
import { PRODUCER_SEQUENCES } from "./producer-sequence.ts";
import { REJECTIONS } from "./producers-move-on.ts";
import { PROGRESS } from "./progress.ts";
import { QUORUM } from "./quorum.ts";
import { COMING_AND_GOING } from "./quorum-brokers.ts";
import { ELIGIBLE } from "./quorum-eligible.ts";
import { JOINS } from "./quorum-joins.ts";
import { QUORUM_LOG } from "./quorum-log.ts";
import { ROLES } from "./quorum-roles.ts";
import { REASSIGNMENTS } from "./reassignments.ts";
import { RECOVERY } from "./recovery.ts";
import { REMOVED_REPLICAS } from "./removed-replicas.ts";
import { STEP_RULES } from "./steps/index.ts";
import { STREAMS } from "./streamed-once.ts";
import { TRANSFERS } from "./sum-of-transfers.ts";
import { TRANSACTION_STEPS } from "./transaction-steps.ts";
import { COMMITTED_READS } from "./transactions.ts";
import { TRUNCATIONS } from "./truncations.ts";
import { VALIDATION } from "./validation.ts";
import { ZAB_DURABILITY, ZAB_LEADERS, ZAB_ORDER, ZOOKEEPER_READS } from "./zab.ts";
import { ZOOKEEPER_AGREEMENT } from "./zab-agreement.ts";
import { ZOOKEEPER_SESSIONS } from "./zookeeper-sessions.ts";

export type { ClusterFacts, ProducerFacts, TopicFacts } from "./facts.ts";

/** In the order in which they run and are listed. */
const ALL = [
  COMMITTED_RECORDS,
  COPIES,
  LOG_MATCHING,
  COMPACTION,
  HIGH_WATERMARK,
  FOLLOWER_HIGH_WATERMARK,
  HIGH_WATERMARK_CHECKPOINTS,
  RECOVERY,
  REJECTIONS,
  REMOVED_REPLICAS,
  ASSIGNED_REPLICAS,
  ISR_PREFIX,
  ISR_JOINS,
  LEADERSHIP,
  PROGRESS,
  REASSIGNMENTS,
  TRUNCATIONS,
  VALIDATION,
  OPERATIONS,
  CONTROLLERS,
  BROKER_EPOCHS,
  PRODUCER_SEQUENCES,
  FIRST_SEQUENCES,
  COMMITTED_READS,
  DECISIONS,
  HANGING_TRANSACTIONS,
  TRANSACTION_STEPS,
  TRANSFERS,
  STREAMS,
  PRODUCER_ORDER,
  GROUP_OWNERS,
  FENCED_INSTANCES,
  COORDINATORS,
  COMMITTED_OFFSETS,
  COMMITS_FOLLOW_READING,
  GROUP_STEPS,
  MEMBER_EPOCHS,
  CONSUMER_POSITIONS,
  QUORUM,
  QUORUM_LOG,
  CONTROLLER_TERMS,
  COMING_AND_GOING,
  ELIGIBLE,
  ROLES,
  JOINS,
  ZAB_ORDER,
  ZAB_LEADERS,
  ZAB_DURABILITY,
  ZOOKEEPER_AGREEMENT,
  ZOOKEEPER_READS,
  ZOOKEEPER_SESSIONS,
  ...STEP_RULES,
] satisfies readonly Invariants[];

type NamesOf<One> = One extends Invariants ? keyof One["guarantees"] : never;

export type InvariantName = NamesOf<(typeof ALL)[number]>;

/** The guarantee of each invariant, by name. */
export const INVARIANTS: { readonly [name: string]: Guarantee } = Object.assign(
  {},
  ...ALL.map(({ guarantees }) => guarantees),
);

/** How often a check was evaluated, and how often it failed. */
export interface CheckStatistics {
  readonly name: string;
  readonly evaluated: number;
  readonly found: number;
}

export interface InvariantSet {
  /** Runs the end-of-trial checks. Call once. */
  finish(at: Micros): void;
  /** One entry per check, in the order in which they were attached. */
  readonly stats: readonly CheckStatistics[];
  /** The shadow state, which other modules may read. */
  readonly shadow: KafkaShadow;
  readonly effects: Readonly<Effects>;
}

/**
 * `report` is called synchronously with each finding. A listener that must see an observation
 * before the checks do should subscribe after creating `kafka` and before this call.
 */
export function attachInvariants(
  observers: Observers,
  facts: ClusterFacts,
  report: (finding: Finding) => void,
  kafka = new KafkaShadow(observers),
): InvariantSet {
  const checks = new Map<string, Check>();
  const endings: ((at: Micros) => void)[] = [];
  const effects: Effects = { streams: null, transfers: null };
  const context: CheckContext = {
    effects,
    observers,
    facts,
    kafka,
    zooKeeper: kafka.zooKeeper,
    check(name) {
      const known = checks.get(name);
      if (known !== undefined) return known;
      const guarantee = INVARIANTS[name];
      if (guarantee === undefined) throw new RangeError(`no invariant "${name}"`);
      const check = new Check(name, guarantee.description, report);
      checks.set(name, check);
      return check;
    },
    onFinish(finish) {
      endings.push(finish);
    },
  };
  for (const invariants of ALL) invariants.watch(context);
  return {
    finish(at) {
      for (const finish of endings) finish(at);
    },
    get stats() {
      return [...checks.values()].map(({ name, evaluated, found }) => ({ name, evaluated, found }));
    },
    shadow: kafka,
    effects,
  };
}
