/**
 * Facts about producers: weak acknowledgements whose leader is gone, retries without idempotence, and
 * idempotent producers that a leader no longer knew. Records are told apart by their value.
 */
import type { RecordAcknowledged, RecordSent } from "../../model/clients/observations.ts";
import type { BecameLeader } from "../../model/kafka/observations.ts";
import { type Micros, type Observers, formatTime as time } from "../../sim/index.ts";
import type { Finding } from "../finding.ts";
import { lostValue } from "../invariants/committed-log.ts";
import type { ClusterFacts, ProducerFacts } from "../invariants/facts.ts";
import type { KafkaGhost } from "../invariants/kafka-ghost.ts";
import type { PartitionGhost, StateWrite } from "../invariants/partition-ghost.ts";
import type { FaultFact } from "./disks.ts";
import { bornAt, type Ledger } from "./ledger.ts";
import { METADATA_AGE, Renumberings } from "./renumberings.ts";
import type { ReplicaFacts } from "./replicas.ts";
import type { WaiverId } from "./table.ts";

interface Acknowledged {
  readonly offset: number;
  readonly at: Micros;
  /** Who led then, if it had the record. */
  readonly leader: number;
}

/** Records of one partition of one topic, by value. */
interface SentByProducer {
  readonly at: Micros;
  /** Acknowledged with acks=1, and not known to be committed. */
  readonly weak: Map<string, Acknowledged>;
  /** Sent with acks=0, and when. */
  readonly unheard: Map<string, Micros>;
  /** Of unheard ones: the trouble that they met. */
  readonly troubled: Map<string, string>;
  /** Of producers without idempotence that have several requests in flight. */
  readonly loose: Map<string, ProducerFacts>;
  /** When each of those was acknowledged. */
  readonly looseUntil: Map<string, Micros>;
  /** Sent again, and how: without idempotence, and with it. */
  readonly again: Map<string, string>;
  readonly overtaken: Map<string, string>;
  /** Records of idempotent producers that a leader could not recognize as retries. */
  readonly renumbered: Map<string, string>;
}

/** As of a producer of the model, read off the bytes that an application sends. */
interface ApplicationSent extends Pick<RecordSent, "topic" | "partition" | "value" | "attempt"> {
  readonly kind: "ApplicationSent";
  readonly idempotent: boolean;
}

/** What clients have sent, by partition, and what became of it. */
class SentRecords {
  readonly #ledger: Ledger;
  readonly #sent = new Map<PartitionGhost, SentByProducer>();

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
  }

  /** undefined: nothing that matters. */
  known(partition: PartitionGhost): SentByProducer | undefined {
    return this.#sent.get(partition);
  }

  all(): Iterable<SentByProducer> {
    return this.#sent.values();
  }

  /** Of the topic that there is at a time. */
  of(partition: PartitionGhost, at: Micros): SentByProducer {
    const known = this.#sent.get(partition);
    if (known !== undefined && known.at >= bornAt(partition, at)) return known;
    const map = () => new Map<string, string>();
    const own: SentByProducer = {
      at,
      weak: new Map(),
      unheard: new Map(),
      troubled: map(),
      loose: new Map(),
      looseUntil: new Map(),
      again: map(),
      overtaken: map(),
      renumbered: map(),
    };
    this.#sent.set(partition, own);
    const open = (id: WaiverId, records: Map<string, string>) => {
      const because = (finding: Finding) => reported(records, finding);
      this.#ledger.open(id, { at, partition, records, because });
    };
    open("acks-0", own.troubled);
    open("sent-again", own.again);
    open("overtaken-retry", own.overtaken);
    open("producer-renumbered", own.renumbered);
    return own;
  }
}

interface Parts {
  readonly ghost: KafkaGhost;
  readonly ledger: Ledger;
  readonly replicas: ReplicaFacts;
}

export function watchProducers(observers: Observers, facts: ClusterFacts, parts: Parts): void {
  const sent = new SentRecords(parts.ledger);
  new Renumberings(observers, parts.ghost, (partition, value, because, at) => {
    sent.of(partition, at).renumbered.set(value, because);
  });
  watchRetries(observers, facts, { ...parts, sent });
  new WeakAnswers(observers, parts, sent);
}

function watchRetries(
  observers: Observers,
  facts: ClusterFacts,
  parts: Parts & { readonly sent: SentRecords },
): void {
  const { ghost, sent } = parts;
  observers.on<RecordSent>("RecordSent", (o, _node, at) => {
    const producer = facts.producers.find(({ name }) => name === o.producer);
    if (producer === undefined || o.value === null || o.partition < 0) return;
    if (producer.idempotent || (o.attempt === 1 && producer.maxInFlight <= 1)) return;
    const own = sent.of(ghost.partition(o.topic, o.partition), at);
    if (o.attempt === 1) {
      own.loose.set(o.value, producer);
      return;
    }
    const again = `sent "${o.value}" again at ${time(at)}`;
    own.again.set(o.value, `producer ${producer.name} is not idempotent, and ${again}`);
    if (producer.maxInFlight <= 1) return;
    const words = `producer ${producer.name} is not idempotent, has up to ${producer.maxInFlight} requests in`;
    own.overtaken.set(o.value, `${words} flight, and ${again}`);
  });
  if (facts.producers.some(({ idempotent }) => !idempotent)) {
    observers.on<RecordAcknowledged>("RecordAcknowledged", (o, _node, at) => {
      // With acks=0 a record is still in flight after it has been acknowledged.
      if (o.value === null || o.partition < 0 || o.acks === 0) return;
      const own = sent.known(ghost.partition(o.topic, o.partition));
      if (own?.loose.has(o.value)) own.looseUntil.set(o.value, at);
    });
  }
  // Applications are known by what they send alone.
  observers.on<ApplicationSent>("ApplicationSent", (o, _node, at) => {
    if (o.attempt === 1 || o.idempotent || o.value === null) return;
    const words = `its producer is not idempotent, and sent "${o.value}" again at ${time(at)}`;
    const own = sent.of(ghost.partition(o.topic, o.partition), at);
    own.again.set(o.value, words);
    own.overtaken.set(o.value, words);
  });
}

/** Anything on the way of acks=0, and until when it may have an effect. */
interface ProducerTrouble {
  readonly words: string;
  readonly until: Micros;
}

/** Answers that promise little: of the leader alone with acks=1, and none at all with acks=0. */
class WeakAnswers {
  readonly #parts: Parts;
  readonly #sent: SentRecords;
  /** By fault and its targets: when it began. */
  readonly #faults = new Map<string, Micros>();
  #trouble: ProducerTrouble | null = null;

  constructor(observers: Observers, parts: Parts, sent: SentRecords) {
    const { ghost } = parts;
    this.#parts = parts;
    this.#sent = sent;
    for (const kind of ["RecordAcknowledged", "ApplicationAcknowledged"] as const) {
      observers.on(kind as "RecordAcknowledged", (o: RecordAcknowledged, _node, at) =>
        this.#answered(o, at),
      );
    }
    // What was committed is lost for other reasons.
    ghost.onLoss((partition, loss) => {
      const weak = sent.known(partition)?.weak;
      if (weak === undefined || weak.size === 0) return;
      for (let offset = loss.from; offset < loss.to; offset++) {
        weak.delete(lostValue(loss, offset) ?? "");
      }
    });
    observers.on<BecameLeader>("BecameLeader", (o, _node, at) => {
      const partition = ghost.partition(o.topic, o.partition);
      if (partition.newestLeader?.broker === o.broker) this.#gone(partition, at);
    });
    for (const kind of ["FaultStarted", "FaultEnded"] as const) {
      observers.on<FaultFact>(kind, (o, _node, at) => this.#disturbed(o, at));
    }
    ghost.onStateWritten((partition, write) => this.#written(partition, write));
  }

  #answered(o: RecordAcknowledged, at: Micros): void {
    if (o.acks === -1 || o.value === null || o.partition < 0) return;
    const partition = this.#parts.ghost.partition(o.topic, o.partition);
    const own = this.#sent.of(partition, at);
    if (o.acks === 0) {
      own.unheard.set(o.value, at);
      const trouble = this.#trouble;
      if (trouble !== null && at <= trouble.until) meet(own, at, trouble.words);
      return;
    }
    const { newestLeader: leader } = partition;
    const had = leader?.log.valueAt(o.offset) === o.value;
    own.weak.set(o.value, { offset: o.offset, at, leader: had ? (leader?.broker ?? -1) : -1 });
    const elected = leader?.terms.at(-1)?.at ?? 0;
    if (!had && elected >= at - METADATA_AGE) this.#gone(partition, at);
  }

  /** acks=1: another leader is elected without what the last one had acknowledged alone. */
  #gone(partition: PartitionGhost, at: Micros): void {
    const { newestLeader: leader, committed, name } = partition;
    const weak = this.#sent.known(partition)?.weak;
    if (leader === null || weak === undefined || weak.size === 0) return;
    const records = new Map<string, string>();
    let from = Number.POSITIVE_INFINITY;
    let to = 0;
    for (const [value, { offset, at: answered, leader: answering }] of weak) {
      if (leader.log.valueAt(offset) === value) {
        // A deposed leader may have committed something else there.
        if (committed.log.valueAt(offset) === value) weak.delete(value);
        continue;
      }
      const failure = this.#parts.replicas.lostBy(partition, leader.broker, offset);
      // It had the record itself, and neither a failure took it, nor a leader in between.
      const wasCut = leader.shortenings.some((cut) => {
        return cut.reason === "divergence" && cut.at >= answered && cut.from <= offset;
      });
      if (failure === null && !wasCut && answering === leader.broker) continue;
      weak.delete(value);
      from = Math.min(from, offset);
      to = Math.max(to, offset + 1);
      const elected = time(leader.terms.at(-1)?.at ?? at);
      const how = failure ?? `at ${elected} broker ${leader.broker} was elected without it`;
      const words = `"${value}" was acknowledged with acks=1 at ${time(answered)} by the leader of ${name} alone`;
      records.set(value, `${words}, and never committed; ${how}`);
    }
    if (records.size === 0) return;
    const because = (finding: Finding) => reported(records, finding);
    this.#parts.ledger.open("acks-1", { at, because, partition, records, from, to });
  }

  /** acks=0: nobody answers, so any trouble on the way is enough. */
  #disturbed(o: FaultFact, at: Micros): void {
    if (o.targets.every((target) => target.startsWith("zk"))) return;
    const name = `${o.fault.kind} on ${o.targets.join(", ")}`;
    const began = o.kind === "FaultStarted" ? at : (this.#faults.get(name) ?? at);
    this.#faults.set(name, began);
    const words = `${name} from ${time(began)} on`;
    this.#trouble = { words, until: at + METADATA_AGE };
    for (const own of this.#sent.all()) meet(own, began - METADATA_AGE, words);
  }

  #written(partition: PartitionGhost, { before, state, at }: StateWrite): void {
    const own = this.#sent.known(partition);
    if (own === undefined || before === null || before.leader === state.leader) return;
    const change = `the leader of ${partition.name} changed at ${time(at)}`;
    const who = `${change} from ${whoLed(before.leader)} to ${whoLed(state.leader)}`;
    meet(own, at - METADATA_AGE, who);
    // What waits on the way to one leader is overtaken by what goes to the next [C-23].
    if (own.loose.size === 0) return;
    const because = ({ record = "" }: Finding) => {
      const producer = own.loose.get(record) ?? own.loose.values().next().value;
      const words = `producer ${producer?.name} is not idempotent and has up to ${producer?.maxInFlight}`;
      return `${words} requests in flight; ${change} while they were`;
    };
    const until = at + METADATA_AGE;
    const has = (value: string): boolean =>
      own.loose.has(value) && (own.looseUntil.get(value) ?? at) >= at;
    const extent = { at, because, partition, records: { has }, until };
    this.#parts.ledger.open("two-leaders", extent);
  }
}

/** ProducerTrouble since a time, for those that nobody answers. */
function meet(own: SentByProducer, since: Micros, words: string): void {
  for (const [value, at] of own.unheard) {
    if (at < since) continue;
    const how = `sent with acks=0 at ${time(at)}, and nobody was to answer; ${words}`;
    own.troubled.set(value, how);
    own.unheard.delete(value);
  }
}

/** What befell the record of a finding. */
function reported(records: ReadonlyMap<string, string>, { record, others = [] }: Finding): string {
  for (const value of [record ?? "", ...others]) {
    const words = records.get(value);
    if (words !== undefined) return words;
  }
  return records.values().next().value ?? "";
}

function whoLed(leader: number): string {
  return leader < 0 ? "nobody" : `broker ${leader}`;
}
