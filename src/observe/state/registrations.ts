/** Extracts broker registrations from the commits of either control plane. */
import { BROKER_IDS } from "../../model/kafka/zookeeper/paths.ts";
import type { MetadataBatch } from "../../model/protocol/metadata-records.ts";
import type { Txn } from "../../model/zookeeper/txn.ts";
import { eachZnodeWrite } from "./znodes.ts";

export interface Registration {
  readonly broker: number;
  readonly brokerEpoch: number;
}

export function registeredByQuorum(batches: readonly MetadataBatch[]): Registration[] {
  return batches
    .flatMap(({ records }) => records)
    .filter((record) => record.type === "RegisterBroker")
    .map(({ brokerId: broker, brokerEpoch }) => ({ broker, brokerEpoch }));
}

export function registeredByEnsemble(txn: Txn, zxid: number): Registration[] {
  const found: Registration[] = [];
  eachZnodeWrite(txn, (write) => {
    const [, parent, name = ""] = /^(.*)\/(.*)$/.exec(write.path) ?? [];
    if (parent === BROKER_IDS && write.op === "create") {
      found.push({ broker: Number(name), brokerEpoch: zxid });
    }
  });
  return found;
}
