/** The transactional ids that a broker coordinates, by partition of `__transaction_state` [TXN-5]. */

import { ErrorCode } from "../../../../protocol/errors.ts";
import type { ProcessContext } from "../../../../sim/index.ts";
import { javaHash } from "../../../protocol/internal-topics.ts";
import type { BrokerConfig } from "../../config.ts";
import type { BrokerChannel, MetadataView } from "../../contracts.ts";
import type { ReplicaManager } from "../../replica/replica-manager.ts";
import type { TransactionDecisions } from "./decisions.ts";
import type { Transaction } from "./transaction-state.ts";

/** Dependencies shared by the coordinator's components. */
export interface TransactionParts {
  readonly context: ProcessContext;
  readonly brokerId: number;
  readonly config: BrokerConfig;
  readonly decisions: TransactionDecisions;
  readonly metadata: MetadataView;
  readonly replicas: ReplicaManager;
  readonly channelTo: (brokerId: number) => BrokerChannel;
  /** Returns a new producer id, or null if none is available yet. */
  readonly nextProducerId: () => number | null;
}

/** One loaded partition. */
export interface OwnedPartition {
  readonly partition: number;
  /** The leader epoch at load time. Markers carry it as the coordinator epoch [REP-22]. */
  readonly epoch: number;
  readonly transactions: Map<string, Transaction>;
}

export class TransactionTable {
  readonly #partitions: number;
  readonly owned = new Map<number, OwnedPartition>();
  readonly loading = new Set<number>();

  constructor(config: BrokerConfig) {
    this.#partitions = config["transaction.state.log.num.partitions"];
  }

  partitionOf(transactionalId: string): number {
    return javaHash(transactionalId) % this.#partitions;
  }

  /** Returns the id's loaded partition or an error code. */
  home(transactionalId: string): OwnedPartition | number {
    const partition = this.partitionOf(transactionalId);
    if (this.loading.has(partition)) return ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
    return this.owned.get(partition) ?? ErrorCode.NOT_COORDINATOR;
  }

  /** True if this broker still coordinates the transaction in this epoch. */
  still(transaction: Transaction, epoch: number): boolean {
    const home = this.home(transaction.id);
    if (typeof home === "number" || home.epoch !== epoch) return false;
    return home.transactions.get(transaction.id) === transaction;
  }

  /** In partition order. */
  get all(): readonly { readonly home: OwnedPartition; readonly transaction: Transaction }[] {
    const found = [];
    for (const partition of [...this.owned.keys()].sort((a, b) => a - b)) {
      const home = this.owned.get(partition) as OwnedPartition;
      for (const transaction of home.transactions.values()) found.push({ home, transaction });
    }
    return found;
  }
}
