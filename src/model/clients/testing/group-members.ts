/** Test fixture: continuously polling consumers of one group, each on its own node. */

import { newBatch } from "../../../protocol/records.ts";
import type { Flow, ProcessContext, SimNode } from "../../../sim/index.ts";
import { GroupCluster } from "../../kafka/coordinator/testing/group-cluster.ts";
import type { TestClusterOptions } from "../../kafka/testing/test-cluster.ts";
import type { ClusterAddresses, Consumer, KafkaClientError } from "../api.ts";
import type { ConsumerConfig } from "../config.ts";
import { createConsumer } from "../consumer/consumer.ts";
import { bytesDeserializer } from "../serializers.ts";

export interface MemberOptions {
  readonly config?: Partial<ConsumerConfig>;
  readonly topics?: readonly string[] | RegExp;
  /** Microseconds between a poll and the next, once it has partitions. */
  readonly pause?: number;
  /** Runs after each poll, once the member has partitions. */
  readonly after?: (consumer: Consumer<string | null, string | null>) => Flow<void>;
}

export class ClientMember {
  readonly name: string;
  readonly node: SimNode;
  consumer: Consumer<string | null, string | null> | null = null;
  /** `assigned 0,1`, `revoked 1`, in order. */
  readonly changes: string[] = [];
  readonly read: string[] = [];
  readonly errors: string[] = [];
  leaving = false;

  constructor(cluster: MemberCluster, name: string, options: MemberOptions) {
    this.name = name;
    const factory = (context: ProcessContext) => {
      context.spawn(name, this.#run(context, cluster.addresses, options));
      return {};
    };
    this.node = cluster.world.addNode({ name, group: "client", factory });
    cluster.world.start(this.node);
  }

  *#run(context: ProcessContext, addresses: ClusterAddresses, options: MemberOptions): Flow<void> {
    const consumer = createConsumer({
      context,
      addresses,
      clientId: this.name,
      keyDeserializer: bytesDeserializer,
      valueDeserializer: bytesDeserializer,
      config: { "group.id": "g", "auto.offset.reset": "earliest", ...options.config },
    });
    this.consumer = consumer;
    const note = (change: string) =>
      function* (this: ClientMember, partitions: readonly { readonly partition: number }[]) {
        this.changes.push(`${change} ${partitions.map(({ partition }) => partition)}`);
      }.bind(this) as (partitions: readonly { readonly partition: number }[]) => Flow<void>;
    consumer.subscribe(options.topics ?? ["t"], {
      onPartitionsAssigned: note("assigned"),
      onPartitionsRevoked: note("revoked"),
      onPartitionsLost: note("lost"),
    });
    while (!this.leaving) {
      try {
        for (const { partition, offset, value } of yield* consumer.poll(100)) {
          this.read.push(`${partition}/${offset}=${value}`);
        }
        if (options.after !== undefined && this.partitions.length > 0) {
          yield* options.after(consumer);
        }
      } catch (error) {
        this.errors.push((error as KafkaClientError).code);
        yield* context.sleep(100_000);
      }
      if (options.pause !== undefined && this.changes.length > 0)
        yield* context.sleep(options.pause);
    }
    yield* consumer.leave();
  }

  get partitions(): readonly number[] {
    return (this.consumer?.assignment() ?? []).map(({ partition }) => partition);
  }
}

export class MemberCluster extends GroupCluster {
  constructor(options: TestClusterOptions = {}) {
    super({ ...options, config: { "group.initial.rebalance.delay.ms": 500, ...options.config } });
  }

  get addresses(): ClusterAddresses {
    const ids = this.brokers.map(({ id }) => id);
    return { bootstrap: ids, nodeOf: (broker) => ids[broker - 1] };
  }

  client(name: string, options: MemberOptions = {}): ClientMember {
    return new ClientMember(this, name, options);
  }

  /** Appends one record to each partition of `t`. */
  write(value: string, partitions = 4): void {
    for (let index = 0; index < partitions; index++) {
      const leader = Number(this.state(`t-${index}`).split("/")[0]);
      const records = newBatch({
        records: [{ timestamp: 0, key: null, value, headers: [] }],
      });
      const topicData = [{ name: "t", partitionData: [{ index, records }] }];
      this.ask(leader, "Produce", {
        transactionalId: null,
        acks: -1,
        timeoutMs: 30_000,
        transactionVersion: 0,
        topicData,
      });
    }
  }
}
