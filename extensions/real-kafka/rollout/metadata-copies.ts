/** Compares the metadata in ZooKeeper with that in the KRaft quorum. */
import { MIGRATION_ZNODE } from "../../../src/observe/rollout.ts";
import type { ClusterView } from "../../../src/observe/state/cluster-view.ts";
import type { Plane, PlaneMetadata } from "../../../src/observe/state/control-planes.ts";
import { eachZnodeWrite } from "../../../src/observe/state/znodes.ts";
import { orElse } from "../../../src/util/or-else.ts";
import { RulesInKRaft, rulesInZooKeeper } from "./client-rules.ts";

export class MetadataCopies {
  /** The committed data of each znode. */
  readonly znodes = new Map<string, string>();
  readonly #view: ClusterView;
  readonly #rules = new RulesInKRaft();
  #nextProducerId = 0;

  constructor(view: ClusterView) {
    this.#view = view;
    view.ensemble.onCommitted((txn) =>
      eachZnodeWrite(txn, (write) => {
        if (write.op === "delete") this.znodes.delete(write.path);
        else this.znodes.set(write.path, write.data);
      }),
    );
    view.quorum.onCommitted(({ records }) => {
      for (const record of records) {
        if (record.type === "ProducerIds") this.#nextProducerId = record.nextProducerId;
        else if (record.type === "NoOp") this.#rules.apply(record);
      }
    });
  }

  /** The ID that the brokers have stored in ZooKeeper, which new controllers must share. */
  get clusterId(): string | undefined {
    return this.#field("/cluster/id", "id");
  }

  /** True once the controller has recorded in ZooKeeper that its copy is complete. */
  get isCopied(): boolean {
    const offset = Number(this.#field(MIGRATION_ZNODE, "kraft_metadata_offset"));
    return this.#view.planes.inCharge === "kraft" && offset > 0;
  }

  /** Describes the first way in which `copy` differs from the other plane, or returns null. */
  difference(copy: Plane): string | null {
    const { zookeeper, kraft } = this.#view.planes;
    const inZooKeeper = new Map([
      ...entriesOf(zookeeper, zookeeper.deletions),
      ...rulesInZooKeeper(this.znodes),
    ]);
    const inKRaft = new Map([
      ...entriesOf(kraft, zookeeper.deletions),
      ...this.#rules.entries.values(),
    ]);
    for (const name of [...inZooKeeper.keys(), ...inKRaft.keys()]) {
      const [one = "nothing", other = "nothing"] = [inZooKeeper.get(name), inKRaft.get(name)];
      if (one !== other) return `for ${name}, ZooKeeper has ${one} but KRaft has ${other}`;
    }
    const next = {
      zookeeper: Number(this.#field("/latest_producer_id_block", "block_end") ?? -1) + 1,
      kraft: this.#nextProducerId,
    };
    // A copy may skip producer IDs, but must not hand any out again.
    if (next[copy] === Math.max(next.zookeeper, next.kraft)) return null;
    return `the next producer ID is ${next.zookeeper} in ZooKeeper but ${next.kraft} in KRaft`;
  }

  #field(path: string, name: string): string | undefined {
    return orElse(() => JSON.parse(this.znodes.get(path) ?? "{}")[name], undefined);
  }
}

/** Leaves out the topics that are being deleted, which Kafka does not copy. */
function entriesOf(metadata: PlaneMetadata, deleted: ReadonlySet<string>): Map<string, string> {
  const entries = new Map<string, string>();
  const resources = [...metadata.settings.keys()].filter((name) => name.startsWith("broker "));
  for (const [name, topic] of metadata.topics) {
    if (topic === null || deleted.has(name)) continue;
    resources.push(`topic ${name}`);
    entries.set(`the ID of ${name}`, `${topic.topicId}`);
    topic.partitions.forEach(({ replicas, addingReplicas, removingReplicas }, i) => {
      const moves = `adding [${addingReplicas}], removing [${removingReplicas}]`;
      entries.set(`the replicas of ${name}-${i}`, `[${replicas}] (${moves})`);
      // Kafka copies a partition that has no state yet as if it had had its first election.
      const first = { leader: replicas[0], leaderEpoch: 0, isr: replicas };
      const { leader, leaderEpoch, isr } = metadata.states.get(`${name}-${i}`) ?? first;
      entries.set(
        `${name}-${i}`,
        `leader ${leader} in epoch ${leaderEpoch} with ISR [${isr.toSorted()}]`,
      );
    });
  }
  for (const resource of resources) {
    for (const [key, value] of Object.entries(metadata.settings.get(resource) ?? {}))
      entries.set(`${key} of ${resource}`, String(value));
  }
  return entries;
}
