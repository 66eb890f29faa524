/**
 * What the causes know about the records sent to each partition, in the current incarnation of its topic.
 * Records are identified by their value.
 */
import type {
  CheckName,
  Context,
  Micros,
  Occurrence,
  PartitionShadow,
  ProducerFacts,
  Subject,
  Waive,
} from "../cause.ts";
import {
  beginsTopic,
  byRecord,
  identityOf,
  perIncarnation,
  quoted,
  SECOND,
  Signal,
  time,
} from "../cause.ts";

/** How long a client may keep writing to a stale leader [CLI-4]. */
export const METADATA_AGE = 60 * SECOND;

/** One cause's state for each partition. */
export interface Tracked<State> {
  /** Lacks the partitions to which no record of interest has been sent. */
  readonly known: ReadonlyMap<PartitionShadow, State>;
  of(partition: PartitionShadow, at: Micros): State;
}

export class SentRecords {
  readonly #begun = new Signal<[PartitionShadow, Micros]>();
  /** A reordering dates from the sends, so all states begin at the first record that interests any cause. */
  readonly #begin = perIncarnation((partition, at) => this.#begun.emit(partition, at));

  constructor({ shadow }: Context) {
    const used = new Set<PartitionShadow>();
    this.#begun.listen((partition) => used.add(partition));
    // A request that is in flight when the topic is recreated may be stored in the new one.
    shadow.onStateWritten((partition, write) => {
      if (used.has(partition) && beginsTopic(write)) this.#begin(partition, write.at);
    });
  }

  /** `former` is the state of the previous incarnation of the topic. */
  track<State>(
    create: (partition: PartitionShadow, at: Micros, former?: State) => State,
  ): Tracked<State> {
    const known = new Map<PartitionShadow, State>();
    this.#begun.listen((partition, at) =>
      known.set(partition, create(partition, at, known.get(partition))),
    );
    const of = (partition: PartitionShadow, at: Micros): State => {
      this.#begin(partition, at);
      return known.get(partition) as State;
    };
    return { known, of };
  }

  /** Opens a waiver per partition, for the records that the caller then lists with their explanations. */
  list(waive: Waive, checks?: readonly CheckName[]): Tracked<Explanations> {
    return this.track((partition, at) => listed(waive, { at, partition }, new Map(), checks));
  }

  /** Like `list`, for a cause in the producer, which applies in whichever incarnation stores the record. */
  listSends(waive: Waive, checks?: readonly CheckName[]): Tracked<Explanations> {
    return this.track<Explanations>((partition, at, former) =>
      listed(waive, { at, partition }, former ?? new Map(), checks),
    );
  }
}

/** By record. */
type Explanations = Map<string, string>;

function listed(
  waive: Waive,
  start: { readonly at: Micros; readonly partition: PartitionShadow },
  records: Explanations,
  checks?: readonly CheckName[],
): Explanations {
  const because = (finding: Subject) => explanationFor(records, finding);
  waive({ ...start, records, because, ...(checks && { checks }) });
  return records;
}

/** The explanation for one of the finding's records. */
export function explanationFor(
  records: ReadonlyMap<string, string>,
  { record, others = [] }: Subject,
): string {
  for (const value of [record ?? "", ...others]) {
    const cause = byRecord(records, value);
    if (cause !== undefined) return cause;
  }
  return records.values().next().value ?? "";
}

interface Retry extends Occurrence {
  readonly partition: PartitionShadow;
  readonly value: string;
  /** Absent for an application. */
  readonly producer?: ProducerFacts;
}

/** A producer with acks=0 gets no response that could make it retry. */
export function retriesWithoutIdempotence({ idempotent, retries, acks }: ProducerFacts): boolean {
  return !idempotent && retries !== 0 && acks !== 0;
}

/** Reports the retries of producers without idempotence. */
export function onRetry(context: Context, listener: (retry: Retry) => void): void {
  const { observers, facts, shadow } = context;
  observers.on("RecordSent", (o, _node, at) => {
    if (o.attempt === 1 || o.value === null || o.partition < 0) return;
    const producer = facts.producers.find(({ name }) => name === o.producer);
    if (producer === undefined || producer.idempotent) return;
    const because = `producer ${producer.name} is not idempotent, and sent ${quoted(o.value)} again at ${time(at)}`;
    const partition = shadow.partition(o.topic, o.partition);
    listener({ at, because, partition, value: o.value, producer });
  });
  // An application's settings are unknown, so only its requests can show that it is not idempotent.
  observers.on("ApplicationSent", (o, _node, at) => {
    const value = identityOf(o);
    if (o.attempt === 1 || o.idempotent || value === null) return;
    const cause = `its producer is not idempotent, and sent ${quoted(o.value)} again at ${time(at)}`;
    listener({ at, because: cause, partition: shadow.partition(o.topic, o.partition), value });
  });
}

type Acknowledged = (partition: PartitionShadow, value: string, at: Micros, offset: number) => void;

export function onAcknowledged(context: Context, acks: 0 | 1, listener: Acknowledged): void {
  const { observers, shadow } = context;
  for (const kind of ["RecordAcknowledged", "ApplicationAcknowledged"] as const) {
    observers.on(kind, (o, _node, at) => {
      const value = o.acks === acks && o.partition >= 0 ? identityOf(o) : null;
      if (value !== null) listener(shadow.partition(o.topic, o.partition), value, at, o.offset);
    });
  }
}
