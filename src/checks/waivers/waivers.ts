/**
 * Decides whether a finding is a violation or is waived.
 *
 * An event that breaks a premise of Kafka's guarantees opens a waiver when it happens, covering only what it
 * can affect. Nothing searches backward for an explanation: a new feature must add its causes to the table.
 */
import type { Micros, Observers } from "../../sim/index.ts";
import type { CheckName } from "../catalogue.ts";
import type { Finding, Subject } from "../finding.ts";
import type { ClusterFacts } from "../invariants/facts.ts";
import type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import { watchClassicOnlyGroups } from "./classic-only-groups.ts";
import { watchClocks } from "./clocks.ts";
import { watchConversions } from "./conversions.ts";
import { watchConvertedGroups } from "./converted-groups.ts";
import { watchCorruptLengths } from "./corrupt-lengths.ts";
import { Disks } from "./disks.ts";
import { watchDowngradedGroups } from "./downgraded-groups.ts";
import { watchDuplicateLogs } from "./duplicate-logs.ts";
import { watchElections } from "./elections.ts";
import { type Exposure, ExposureMeter } from "./exposure.ts";
import { watchForgottenAssignors } from "./forgotten-assignors.ts";
import { watchForgottenBegins } from "./forgotten-begins.ts";
import { watchGroups } from "./groups.ts";
import { watchLateJoins } from "./late-joins.ts";
import { watchLateOffsets } from "./late-offsets.ts";
import { watchLeaderHints } from "./leader-hints.ts";
import { watchLogStartCheckpoints } from "./log-start-checkpoints.ts";
import { Losses } from "./losses.ts";
import { watchLostCopies } from "./lost-copies.ts";
import { LostMetadata } from "./lost-metadata.ts";
import { watchLostRebalances } from "./lost-rebalances.ts";
import { LostZnodes } from "./lost-znodes.ts";
import { watchMemberIds } from "./member-ids.ts";
import { watchMembers } from "./members.ts";
import { type ConfiguredLimits, Misconfigurations } from "./misconfigurations.ts";
import { classify, type Outside } from "./outside.ts";
import { watchProducers } from "./producers.ts";
import { watchQuorum } from "./quorum.ts";
import { watchReaders } from "./readers.ts";
import { type Waiver, WaiverRegistry } from "./registry.ts";
import { ReplicaFacts } from "./replicas.ts";
import { Resets } from "./resets.ts";
import { watchReusedSequences } from "./reused-sequences.ts";
import { watchRot } from "./rot.ts";
import { watchSessionlessMembers } from "./sessionless-members.ts";
import { watchStaleFetches } from "./stale-fetches.ts";
import { watchStaleLeadership } from "./stale-leadership.ts";
import { watchStalledPartitions } from "./stalled-partitions.ts";
import { watchStickyGroups } from "./sticky-groups.ts";
import { WAIVERS, type WaiverId } from "./table.ts";
import { watchTopicConfigs } from "./topic-configs.ts";
import { watchTransactions } from "./transactions.ts";
import { watchZooKeeper } from "./zookeeper.ts";

export type { Outside } from "./outside.ts";

export class Waivers {
  readonly #registry: WaiverRegistry;
  readonly #resets: Resets;
  readonly #meter: ExposureMeter;
  readonly #misconfigurations: Misconfigurations;

  /**
   * Construct this after `shadow` and before the checks, which ask about findings as soon as they
   * happen.
   */
  constructor(observers: Observers, facts: ClusterFacts & ConfiguredLimits, shadow: KafkaShadow) {
    const registry = new WaiverRegistry(shadow, facts);
    this.#registry = registry;
    this.#meter = new ExposureMeter(observers, shadow, registry);
    const disks = new Disks(observers);
    const replicas = new ReplicaFacts(observers, facts, { shadow, registry, disks });
    watchElections(observers, facts, { shadow, registry });
    watchMembers(observers, shadow, registry);
    watchLogStartCheckpoints(observers, shadow, registry);
    new LostZnodes(observers, { shadow, registry, disks });
    watchZooKeeper(observers, shadow, registry);
    watchTopicConfigs(observers, facts, { shadow, registry });
    watchQuorum(observers, facts, { shadow, registry, disks });
    new LostMetadata(observers, { shadow, registry, disks });
    watchClocks(observers, facts, { shadow, registry });
    watchStaleLeadership(observers, { shadow, registry, replicas });
    if (facts.features.acceptsStaleFetches === true) watchStaleFetches(observers, shadow, registry);
    watchLostCopies(observers, { shadow, registry, replicas });
    new Losses(observers, facts, { shadow, registry, replicas });
    watchProducers(observers, facts, { shadow, registry, replicas });
    watchReaders(observers, shadow, registry);
    this.#resets = new Resets(observers, shadow);
    watchGroups(observers, shadow, registry);
    watchStickyGroups(observers, shadow, registry);
    watchLeaderHints(observers, shadow, registry);
    watchStalledPartitions(observers, shadow, registry);
    watchMemberIds(observers, shadow, registry);
    watchSessionlessMembers(observers, registry);
    watchConversions(observers, registry);
    watchConvertedGroups(observers, shadow, registry);
    watchDowngradedGroups(observers, shadow, registry);
    watchLostRebalances(observers, shadow, registry);
    watchClassicOnlyGroups(shadow, registry);
    watchForgottenAssignors(observers, shadow, registry);
    watchLateOffsets(observers, registry);
    watchReusedSequences(observers, registry);
    watchLateJoins(observers, registry);
    watchCorruptLengths(observers, shadow, registry);
    watchRot(observers, shadow, registry);
    watchDuplicateLogs(observers, registry);
    watchTransactions(observers, shadow, registry, facts);
    watchForgottenBegins(observers, shadow, registry);
    this.#misconfigurations = new Misconfigurations(observers, facts, registry);
  }

  /** The producers that a setting kept from writing to a topic. Call it at the end of the trial. */
  blockedWrites(): Finding[] {
    return this.#misconfigurations.blockedWrites();
  }

  /** Marks the start of the fault phase, over which `exposure` samples loss and stall. */
  faultsStarted(at: Micros): void {
    this.#meter.start(at);
  }

  faultsEnded(at: Micros): void {
    this.#meter.stop(at);
  }

  /** How much of the trial was exempt from the checks. Call it at the end of the trial. */
  exposure(): Exposure {
    return this.#meter.result();
  }

  /** The waiver for a finding whose cause the history itself proves. */
  documented(id: WaiverId, because: string): Outside {
    return { waiver: id, clause: WAIVERS[id].clause, because, ...classify(WAIVERS[id]) };
  }

  /** Why a finding is waived, or null if it is a violation. */
  outside(finding: Finding): Outside | null {
    return outsideOf(this.#resets.rootOf(this.#registry.find(finding), finding), finding);
  }

  /**
   * The waiver that reached a damaged record, or null. With `byValue`, it must list the record itself, and not
   * merely cover its offset.
   */
  causeOf({ harm, place }: DamagedRecord, { byValue = false } = {}): Outside | null {
    const subject = { ...CHECK_OF_HARM[harm], ...place };
    const registry = this.#registry;
    // A later cause had nothing left to skip.
    const waiver = harm === "skipped" ? registry.earliest(subject) : registry.find(subject);
    if (byValue && waiver?.names(subject) !== true) return null;
    return outsideOf(this.#resets.rootOf(waiver, subject), subject);
  }
}

/** What happened to one record. */
export interface DamagedRecord {
  readonly harm: keyof typeof CHECK_OF_HARM;
  readonly place: Pick<Subject, "at" | "topic" | "partition" | "offset" | "record" | "life">;
}

/** The waivers of these checks are the causes of each harm. */
const CHECK_OF_HARM = {
  lost: { check: "NoAcknowledgedWriteLost" satisfies CheckName, excusedAs: "unseen" },
  skipped: { check: "poll-skip" satisfies CheckName, excusedAs: "lost-write" },
  duplicated: { check: "duplicate" satisfies CheckName },
} as const;

function outsideOf(waiver: Waiver | null, finding: Subject): Outside | null {
  if (waiver === null) return null;
  const { id, bug } = waiver;
  const row = WAIVERS[id];
  const because = waiver.because(finding);
  const outside = { waiver: id, clause: row.clause, because, ...classify(row, bug) };
  return outside.bug !== undefined && waiver.extent.isUnconfirmedForm === true
    ? { ...outside, bug: { ...outside.bug, isUnconfirmedForm: true } }
    : outside;
}
