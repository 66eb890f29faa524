/**
 * Waivers for producers: records acknowledged with acks=0 or acks=1, and retries without
 * idempotence. Records are identified by their value.
 */
import type { RecordAcknowledged, RecordSent } from "../../model/clients/observations.ts";
import type { BecameLeader } from "../../model/kafka/observations.ts";
import { identityOf } from "../../protocol/records.ts";
import { type Micros, type Observers, formatTime as time } from "../../sim/index.ts";
import type { CheckName } from "../catalogue.ts";
import type { Subject } from "../finding.ts";
import type { ClusterFacts, ProducerFacts } from "../invariants/facts.ts";
import { QuietPeriod } from "../invariants/quiet-period.ts";
import { lostValue } from "../invariants/replication/committed-log.ts";
import type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import type { PartitionShadow, StateWrite } from "../invariants/shadow/partition-shadow.ts";
import type { FaultFact } from "./disks.ts";
import { topicCreatedAt, type WaiverRegistry } from "./registry.ts";
import { METADATA_AGE, type Renumbering, Renumberings } from "./renumberings.ts";
import type { ReplicaFacts } from "./replicas.ts";
import type { WaiverId } from "./table.ts";

interface Acknowledged {
  readonly offset: number;
  readonly at: Micros;
  /** The leader at that time, or -1 if it did not have the record. */
  readonly leader: number;
}

/** The records sent to one partition in one incarnation of its topic, by value. */
interface SentByProducer {
  readonly at: Micros;
  /** Acknowledged with acks=1, and not known to be committed. */
  readonly weak: Map<string, Acknowledged>;
  /** Those of them that a later leader lacked, each with the records of its waiver. */
  readonly dropped: Map<string, Acknowledged & { readonly waived: Map<string, string> }>;
  /** Sent with acks=0, with the time of sending. */
  readonly unconfirmed: Map<string, Micros>;
  /** Records sent with acks=0, with the fault or leader change that they ran into. */
  readonly troubled: Map<string, string>;
  /** Sent by producers without idempotence that allow several requests in flight. */
  readonly loose: Map<string, ProducerFacts>;
  /** When each of those was acknowledged. */
  readonly looseUntil: Map<string, Micros>;
  /**
   * Retried without idempotence, with an explanation. `overtaken` has those that may also be
   * reordered.
   */
  readonly again: Map<string, string>;
  readonly overtaken: Map<string, string>;
  /** Records on which a producer without idempotence gave up, with an explanation. */
  readonly abandoned: Map<string, string>;
  /** Records that a broker removed, with an explanation. `thinned` has those that were also retried. */
  readonly removed: Map<string, string>;
  readonly thinned: Map<string, string>;
  /** Records of idempotent producers that a leader could not recognize as retries. */
  readonly renumbered: { readonly [Id in Renumbering]: Map<string, string> };
}

/** The equivalent of `RecordSent` for an application, decoded from the bytes that it sends. */
interface ApplicationSent extends Pick<RecordSent, "topic" | "partition" | "value" | "attempt"> {
  readonly kind: "ApplicationSent";
  readonly idempotent: boolean;
}

/** The records that clients have sent, by partition. */
class SentRecords {
  readonly #registry: WaiverRegistry;
  readonly #sent = new Map<PartitionShadow, SentByProducer>();

  constructor(registry: WaiverRegistry) {
    this.#registry = registry;
  }

  /** Undefined if no record of interest has been sent to the partition. */
  known(partition: PartitionShadow): SentByProducer | undefined {
    return this.#sent.get(partition);
  }

  all(): Iterable<SentByProducer> {
    return this.#sent.values();
  }

  /** The records for the incarnation of the topic that exists at `at`. */
  of(partition: PartitionShadow, at: Micros): SentByProducer {
    const known = this.#sent.get(partition);
    if (known !== undefined && known.at >= topicCreatedAt(partition, at)) return known;
    const map = () => new Map<string, string>();
    const own: SentByProducer = {
      at,
      weak: new Map(),
      dropped: new Map(),
      unconfirmed: new Map(),
      troubled: map(),
      loose: new Map(),
      looseUntil: new Map(),
      again: map(),
      overtaken: map(),
      abandoned: map(),
      removed: map(),
      thinned: map(),
      renumbered: { "producer-renumbered": map(), "producer-expired": map() },
    };
    this.#sent.set(partition, own);
    const open = (id: WaiverId, records: Map<string, string>, checks?: readonly CheckName[]) => {
      const because = (finding: Subject) => explanationFor(records, finding);
      this.#registry.open(id, { at, partition, records, because, ...(checks && { checks }) });
    };
    open("acks-0", own.troubled);
    open("sent-again", own.again);
    open("overtaken-retry", own.overtaken);
    // For OrderPerKey, the trial finds the cause in the final logs.
    open("abandoned-send", own.abandoned, ["nonmonotonic-send"]);
    open("first-copy-removed", own.thinned);
    open("producer-expired", own.renumbered["producer-expired"]);
    open("producer-renumbered", own.renumbered["producer-renumbered"]);
    return own;
  }
}

interface Parts {
  readonly shadow: KafkaShadow;
  readonly registry: WaiverRegistry;
  readonly replicas: ReplicaFacts;
}

export function watchProducers(observers: Observers, facts: ClusterFacts, parts: Parts): void {
  const sent = new SentRecords(parts.registry);
  new Renumberings(observers, { ...parts, facts }, (partition, value, { id, at, description }) => {
    sent.of(partition, at).renumbered[id].set(value, description);
  });
  watchRetries(observers, facts, { ...parts, sent });
  watchAbandoned(observers, facts, parts.shadow, sent);
  if (facts.producers.some(({ idempotent }) => !idempotent))
    watchRemovals(observers, parts.shadow, sent);
  new WeakAcknowledgments(observers, parts, sent);
}

function watchRetries(
  observers: Observers,
  facts: ClusterFacts,
  parts: Parts & { readonly sent: SentRecords },
): void {
  const { shadow, sent } = parts;
  observers.on<RecordSent>("RecordSent", (o, _node, at) => {
    const producer = facts.producers.find(({ name }) => name === o.producer);
    if (producer === undefined || o.value === null || o.partition < 0) return;
    if (producer.idempotent || (o.attempt === 1 && producer.maxInFlight <= 1)) return;
    const own = sent.of(shadow.partition(o.topic, o.partition), at);
    if (o.attempt === 1) {
      own.loose.set(o.value, producer);
      return;
    }
    const again = `sent "${o.value}" again at ${time(at)}`;
    own.again.set(o.value, `producer ${producer.name} is not idempotent, and ${again}`);
    noteThinned(own, o.value);
    if (producer.maxInFlight <= 1) return;
    const cause = `producer ${producer.name} is not idempotent, has up to ${producer.maxInFlight} requests in`;
    own.overtaken.set(o.value, `${cause} flight, and ${again}`);
  });
  if (facts.producers.some(({ idempotent }) => !idempotent)) {
    observers.on<RecordAcknowledged>("RecordAcknowledged", (o, _node, at) => {
      // With acks=0 a record is still in flight after it has been acknowledged.
      if (o.value === null || o.partition < 0 || o.acks === 0) return;
      const own = sent.known(shadow.partition(o.topic, o.partition));
      if (own?.loose.has(o.value)) own.looseUntil.set(o.value, at);
    });
  }
  // An application's settings are unknown, so only its requests can show that it is not idempotent.
  observers.on<ApplicationSent>("ApplicationSent", (o, _node, at) => {
    const value = identityOf(o);
    if (o.attempt === 1 || o.idempotent || value === null) return;
    const cause = `its producer is not idempotent, and sent "${o.value}" again at ${time(at)}`;
    const own = sent.of(shadow.partition(o.topic, o.partition), at);
    own.again.set(value, cause);
    own.overtaken.set(value, cause);
  });
}

/** A request on which its producer has given up may still be on its way. */
function watchAbandoned(
  observers: Observers,
  facts: ClusterFacts,
  shadow: KafkaShadow,
  sent: SentRecords,
): void {
  observers.on("RecordFailed", (o, _node, at) => {
    if (o.definite || o.value === null || o.partition < 0) return;
    // A reordering dates from the sends, so the waivers open now, even if their cause comes later.
    const own = sent.of(shadow.partition(o.topic, o.partition), at);
    if (facts.producers.find(({ name }) => name === o.producer)?.idempotent !== false) return;
    const cause = `${o.producer} gave up on "${o.value}" at ${time(at)}`;
    own.abandoned.set(o.value, `${cause}, and the broker stored it all the same`);
  });
}

/**
 * One request in flight keeps order only as long as every copy stays. If the batch [a, b] is stored and
 * then retried, the log holds a, b, a, b. Compaction or DeleteRecords can remove the first a and keep the
 * first b, so a reader sees b, a, b.
 */
function watchRemovals(observers: Observers, shadow: KafkaShadow, sent: SentRecords): void {
  const removed = (partition: PartitionShadow, value: string | null, how: string, at: Micros) => {
    if (value === null) return;
    const own = sent.of(partition, at);
    if (!own.removed.has(value)) own.removed.set(value, `${how} removed a copy at ${time(at)}`);
    noteThinned(own, value);
  };
  observers.on("LogCleaned", (o, _node, at) => {
    const partition = shadow.partition(o.topic, o.partition);
    for (const { batch, positions } of o.removed) {
      for (const position of positions)
        removed(partition, batch.records[position]?.value ?? null, "compaction", at);
    }
  });
  observers.on("LogStartMoved", (o, _node, at) => {
    const partition = shadow.partition(o.topic, o.partition);
    const { log } = partition.replica(o.broker);
    const from = log.batchAt(o.logStartOffset)?.baseOffset ?? o.logStartOffset;
    for (let offset = from; offset < o.logStartOffset; offset++)
      removed(partition, log.valueAt(offset) ?? null, "DeleteRecords", at);
  });
}

function noteThinned({ again, removed, thinned }: SentByProducer, value: string): void {
  const [retry, removal] = [again.get(value), removed.get(value)];
  if (retry !== undefined && removal !== undefined) thinned.set(value, `${retry}; ${removal}`);
}

/** A fault that can affect records sent with acks=0, and until when. */
interface ProducerTrouble {
  readonly cause: string;
  readonly until: Micros;
}

/**
 * Acknowledgments that guarantee little: from the leader alone with acks=1, and from no broker with
 * acks=0.
 */
class WeakAcknowledgments {
  readonly #parts: Parts;
  readonly #sent: SentRecords;
  /** When each fault started, by its kind and targets. */
  readonly #faults = new Map<string, Micros>();
  readonly #quiet: QuietPeriod;
  #trouble: ProducerTrouble | null = null;
  /** The last change of each partition's leader. Nothing tells a producer with acks=0 of it. */
  readonly #moves = new Map<PartitionShadow, ProducerTrouble>();

  constructor(observers: Observers, parts: Parts, sent: SentRecords) {
    const { shadow } = parts;
    this.#parts = parts;
    this.#sent = sent;
    this.#quiet = new QuietPeriod(observers);
    for (const kind of ["RecordAcknowledged", "ApplicationAcknowledged"] as const) {
      observers.on(kind as "RecordAcknowledged", (o: RecordAcknowledged, _node, at) =>
        this.#acknowledged(identityOf(o) === o.value ? o : { ...o, value: identityOf(o) }, at),
      );
    }
    observers.on<RecordSent>("ApplicationDisconnected" as "RecordSent", (o, _node, at) => {
      const cause = `the record was sent with acks=0, and no leader had appended it when its connection closed at ${time(at)}`;
      sent.of(shadow.partition(o.topic, o.partition), at).troubled.set(identityOf(o) ?? "", cause);
    });
    // The loss of a committed record needs another waiver.
    shadow.onLoss((partition, loss) => {
      const weak = sent.known(partition)?.weak;
      if (weak === undefined || weak.size === 0) return;
      for (let offset = loss.from; offset < loss.to; offset++) {
        weak.delete(lostValue(loss, offset) ?? "");
      }
    });
    observers.on<BecameLeader>("BecameLeader", (o, _node, at) => {
      const partition = shadow.partition(o.topic, o.partition);
      if (partition.newestLeader?.broker !== o.broker) return;
      this.#restored(partition);
      this.#gone(partition, at);
    });
    for (const kind of ["FaultStarted", "FaultEnded"] as const) {
      observers.on<FaultFact>(kind, (o, _node, at) => this.#disturbed(o, at));
    }
    shadow.onStateWritten((partition, write) => this.#written(partition, write));
  }

  #acknowledged(o: RecordAcknowledged, at: Micros): void {
    if (o.acks === -1 || o.value === null || o.partition < 0) return;
    const partition = this.#parts.shadow.partition(o.topic, o.partition);
    const own = this.#sent.of(partition, at);
    if (o.acks === 0) {
      own.unconfirmed.set(o.value, at);
      const trouble = [this.#trouble, this.#moves.get(partition)].find(
        (one) => one && at <= one.until,
      );
      if (trouble) waiveSince(own, at, trouble.cause);
      return;
    }
    const { newestLeader: leader } = partition;
    const had = leader?.log.valueAt(o.offset) === o.value;
    own.weak.set(o.value, { offset: o.offset, at, leader: had ? (leader?.broker ?? -1) : -1 });
    const elected = leader?.terms.at(-1)?.at ?? 0;
    // A former leader keeps acknowledging for as long as a fault keeps the news from it.
    const couldKnowSince = Math.max(elected, this.#quiet.since);
    if (!had && couldKnowSince >= at - METADATA_AGE) this.#gone(partition, at);
  }

  /** A former leader that is elected again brings back the records that only it had. */
  #restored(partition: PartitionShadow): void {
    const own = this.#sent.known(partition);
    if (own === undefined) return;
    for (const [value, record] of own.dropped) {
      if (partition.newestLeader?.log.valueAt(record.offset) !== value) continue;
      record.waived.delete(value);
      own.dropped.delete(value);
      own.weak.set(value, record);
    }
  }

  /** With acks=1, a new leader may lack records that only the previous leader had. */
  #gone(partition: PartitionShadow, at: Micros): void {
    const { newestLeader: leader, committed, name } = partition;
    const own = this.#sent.known(partition);
    if (leader === null || own === undefined || own.weak.size === 0) return;
    const { weak, dropped } = own;
    const records = new Map<string, string>();
    let from = Number.POSITIVE_INFINITY;
    let to = 0;
    for (const [value, { offset, at: acknowledgedAt, leader: acknowledgedBy }] of weak) {
      // A leader may lack a committed record because retention has removed it.
      if (committed.log.valueAt(offset) === value) {
        weak.delete(value);
        continue;
      }
      if (leader.log.valueAt(offset) === value) continue;
      const failure = this.#parts.replicas.lostBy(partition, leader.broker, offset);
      // This broker acknowledged the record, so it needs a failure or an intervening leader to have
      // lost it.
      const wasCut = leader.shortenings.some((cut) => {
        return cut.reason === "divergence" && cut.at >= acknowledgedAt && cut.from <= offset;
      });
      if (failure === null && !wasCut && acknowledgedBy === leader.broker) continue;
      weak.delete(value);
      dropped.set(value, { offset, at: acknowledgedAt, leader: acknowledgedBy, waived: records });
      from = Math.min(from, offset);
      to = Math.max(to, offset + 1);
      const elected = time(leader.terms.at(-1)?.at ?? at);
      // The leader's last failure may have been before the record was written, or on another branch of the log.
      const wasLost = leader.shortenings
        .findLast(({ kind }) => kind !== "truncated")
        ?.batches?.some((batch) => identityOf(batch.records[offset - batch.baseOffset]) === value);
      const how =
        (wasLost ? failure : null) ??
        `broker ${leader.broker} was elected without it at ${elected}`;
      const cause = `"${value}" was acknowledged with acks=1 at ${time(acknowledgedAt)} by the leader of ${name} alone`;
      records.set(value, `${cause} and was never committed; ${how}`);
    }
    if (records.size === 0) return;
    const because = (finding: Subject) => explanationFor(records, finding);
    const isReached = (): boolean => records.size > 0;
    this.#parts.registry.open("acks-1", { at, because, partition, records, from, to, isReached });
  }

  /**
   * With acks=0 there is no response, so any fault between the producer and the log can lose a
   * record.
   */
  #disturbed(o: FaultFact, at: Micros): void {
    if (o.targets.every((target) => target.startsWith("zk"))) return;
    const name = `${o.fault.kind} on ${o.targets.join(", ")}`;
    const began = o.kind === "FaultStarted" ? at : (this.#faults.get(name) ?? at);
    this.#faults.set(name, began);
    const cause = `${name} started at ${time(began)}`;
    this.#trouble = { cause, until: at + METADATA_AGE };
    for (const own of this.#sent.all()) waiveSince(own, began - METADATA_AGE, cause);
  }

  #written(partition: PartitionShadow, { before, state, at }: StateWrite): void {
    const until = at + METADATA_AGE;
    if (before === null && partition.writes.length > 1) {
      this.#moves.set(partition, {
        cause: `${partition.topic} was recreated at ${time(at)}`,
        until,
      });
    }
    if (before === null || before.leader === state.leader) return;
    const change = `the leader of ${partition.name} changed at ${time(at)}`;
    const who = `${change} from ${leaderName(before.leader)} to ${leaderName(state.leader)}`;
    this.#moves.set(partition, { cause: who, until });
    const own = this.#sent.known(partition);
    if (own === undefined) return;
    waiveSince(own, at - METADATA_AGE, who);
    // Requests to the new leader can overtake those still in flight to the old one [C-23].
    if (own.loose.size === 0) return;
    const because = ({ record = "" }: Subject) => {
      const producer = own.loose.get(record) ?? own.loose.values().next().value;
      const cause = `producer ${producer?.name} is not idempotent and has up to ${producer?.maxInFlight}`;
      return `${cause} requests in flight, and ${change}`;
    };
    const has = (value: string): boolean =>
      own.loose.has(value) && (own.looseUntil.get(value) ?? at) >= at;
    const extent = { at, because, partition, records: { has }, until };
    this.#parts.registry.open("two-leaders", extent);
  }
}

/** Waives the records sent with acks=0 since the given time. */
function waiveSince(own: SentByProducer, since: Micros, cause: string): void {
  for (const [value, at] of own.unconfirmed) {
    if (at < since) continue;
    const how = `the record was sent with acks=0 at ${time(at)}; ${cause}`;
    own.troubled.set(value, how);
    own.unconfirmed.delete(value);
  }
}

/** The explanation for one of the finding's records. */
function explanationFor(
  records: ReadonlyMap<string, string>,
  { record, others = [] }: Subject,
): string {
  for (const value of [record ?? "", ...others]) {
    const cause = records.get(value);
    if (cause !== undefined) return cause;
  }
  return records.values().next().value ?? "";
}

function leaderName(leader: number): string {
  return leader < 0 ? "no leader" : `broker ${leader}`;
}
