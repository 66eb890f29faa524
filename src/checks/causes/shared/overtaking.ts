/** Requests to the new leader can overtake those still in flight to the old one. */
import type { Micros, ProducerFacts, Subject, Watch } from "../cause.ts";
import { byRecord, time } from "../cause.ts";
import { METADATA_AGE, SentRecords } from "./sent-records.ts";

export function watchOvertaking(
  { observers, facts, shadow, use, waive }: Watch,
  applies: (producer: ProducerFacts) => boolean,
): void {
  const sent = use(SentRecords).track(() => ({
    /** Sent by producers without idempotence that allow several requests in flight. */
    loose: new Map<string, ProducerFacts>(),
    /** When each of those was acknowledged. */
    looseUntil: new Map<string, Micros>(),
  }));
  observers.on("RecordSent", (o, _node, at) => {
    const producer = facts.producers.find(({ name }) => name === o.producer);
    if (producer === undefined || o.value === null || o.partition < 0) return;
    if (producer.idempotent || o.attempt > 1 || producer.maxInFlight <= 1 || !applies(producer))
      return;
    sent.of(shadow.partition(o.topic, o.partition), at).loose.set(o.value, producer);
  });
  observers.on("RecordAcknowledged", (o, _node, at) => {
    // With acks=0 a record is still in flight after it has been acknowledged.
    if (sent.known.size === 0 || o.value === null || o.partition < 0 || o.acks === 0) return;
    const own = sent.known.get(shadow.partition(o.topic, o.partition));
    if (own?.loose.has(o.value)) own.looseUntil.set(o.value, at);
  });
  shadow.onStateWritten((partition, { before, state, at }) => {
    if (before === null || before.leader === state.leader) return;
    const own = sent.known.get(partition);
    if (own === undefined || own.loose.size === 0) return;
    const change = `the leader of ${partition.name} changed at ${time(at)}`;
    const because = ({ record = "" }: Subject) => {
      const producer = byRecord(own.loose, record) ?? own.loose.values().next().value;
      const cause = `producer ${producer?.name} is not idempotent and has up to ${producer?.maxInFlight}`;
      return `${cause} requests in flight, and ${change}`;
    };
    const has = (value: string): boolean =>
      own.loose.has(value) && (own.looseUntil.get(value) ?? at) >= at;
    waive({ at, because, partition, records: { has }, until: at + METADATA_AGE });
  });
}
