/** Finds the changes of leaders and ISRs in a real metadata log that nothing explains. */
import type { MetadataRecord } from "../../../src/model/protocol/metadata-records.ts";
import { markerOf } from "../../../src/observe/state/metadata-transactions.ts";

interface Partition {
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly leader: number;
  readonly partitionEpoch: number;
}

export class PartitionCauses {
  /** The brokers that have lost a disk or a log directory. The records do not say which replicas it had. */
  readonly impaired = new Set<number>();
  readonly #names = new Map<string, string>();
  readonly #partitions = new Map<string, Partition>();
  #active = new Set<number>();
  #activeBeforeTransaction = new Set<number>();
  /** The proposed ISRs, by partition name and partition epoch. */
  readonly #proposals = new Map<string, (readonly number[])[]>();

  proposed(name: string, partitionEpoch: number, isr: readonly number[]): void {
    const key = `${name} ${partitionEpoch}`;
    this.#proposals.set(key, [...(this.#proposals.get(key) ?? []), isr]);
  }

  /** Takes one commit, which never splits a decision. Returns a problem or null for each change. */
  committed(records: readonly MetadataRecord[]): (string | null)[] {
    const steady = new Set([...this.#active].filter((id) => !this.impaired.has(id)));
    for (const record of records) {
      const marker = markerOf(record);
      if (marker === "begin") this.#activeBeforeTransaction = new Set(this.#active);
      if (marker === "abort") this.#active = this.#activeBeforeTransaction;
      if (record.type === "UnregisterBroker") {
        steady.delete(record.brokerId);
        this.#active.delete(record.brokerId);
      }
      if (record.type !== "RegisterBroker" && record.type !== "BrokerRegistrationChange") continue;
      steady.delete(record.brokerId);
      if (record.fenced || record.inControlledShutdown) this.#active.delete(record.brokerId);
      else if (record.fenced === false) this.#active.add(record.brokerId);
    }
    return records.flatMap((record) => this.#apply(record, steady));
  }

  #apply(record: MetadataRecord, steady: ReadonlySet<number>): (string | null)[] {
    if (record.type === "Topic") this.#names.set(record.topicId, record.name);
    if (record.type !== "Partition" && record.type !== "PartitionChange") return [];
    const name = `${this.#names.get(record.topicId)}-${record.partitionId}`;
    if (record.type === "Partition") this.#partitions.set(name, record);
    const before = this.#partitions.get(name);
    if (record.type === "Partition" || before === undefined) return [];
    const { replicas = before.replicas, isr = before.isr, leader = before.leader } = record;
    this.#partitions.set(name, {
      replicas,
      isr,
      leader,
      partitionEpoch: before.partitionEpoch + 1,
    });
    const proposals = this.#proposals.get(`${name} ${before.partitionEpoch}`) ?? [];
    const staying = replicas.filter(
      (id) =>
        steady.has(id) && before.isr.includes(id) && proposals.every((one) => one.includes(id)),
    );
    const removed = staying.find((id) => !isr.includes(id));
    if (removed !== undefined)
      return [`removed the active broker ${removed} from the ISR of ${name} without a proposal`];
    if (leader === before.leader || leader === replicas[0]) return [null];
    const better = staying.find(
      (id) => id === before.leader || replicas.indexOf(id) < replicas.indexOf(leader),
    );
    return [
      better === undefined
        ? null
        : `chose leader ${leader} for ${name} over broker ${better}, which is active and in sync`,
    ];
  }
}
