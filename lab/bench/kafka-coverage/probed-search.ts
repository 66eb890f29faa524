/**
 * Runs `kafka-search` on unmodified Kafka with a probe on every line and branch of the code that makes
 * safety decisions. The probes are those of `--base`, with a base that lacks that code. Unlike an agent
 * that writes its counts at exit, they lose nothing when a node is killed.
 */
import { createHash } from "node:crypto";
import { existsSync, readdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import {
  classPathOf,
  fetchKafka,
  make,
} from "../../../extensions/real-kafka/install/kafka-jars.ts";
import { cacheFolder } from "../../../extensions/runtime/cache-folder.ts";
import { javaTool } from "../mutations/java-tool.ts";
import { RELEASE } from "../mutations/mutations.ts";
import { type Search, search } from "../mutations/search.ts";

/** Patterns for the paths of class files. They leave out features that no scenario has, such as tiered storage. */
export const AREAS: { readonly [name: string]: string } = {
  replication:
    "kafka/cluster/Partition|kafka/server/(ReplicaManager|AbstractFetcherThread|ReplicaFetcherThread|DelayedProduce|DelayedFetch)\\b",
  storage:
    "org/apache/kafka/storage/internals/(log|epoch|checkpoint)/(?!Remote|\\w*(Config|Metrics))",
  raft: "org/apache/kafka/raft/(?!generated/|\\w*Config|\\w+/\\w*Metrics)",
  controller:
    "org/apache/kafka/controller/(ReplicationControl|ClusterControl|PartitionChange|PartitionReassignment|BrokerHeartbeat|BrokersTo|ProducerIdControl|OffsetControl|QuorumController\\b)",
  groups:
    "org/apache/kafka/coordinator/group/(GroupMetadataManager|OffsetMetadataManager|classic/|modern/consumer/)|org/apache/kafka/coordinator/common/runtime/Coordinator(Runtime|LoaderImpl)\\b",
  transactions:
    "kafka/coordinator/transaction/|org/apache/kafka/coordinator/transaction/TransactionMetadata\\b",
};
export const DECISIONS = Object.values(AREAS).join("|");

/** `folder` is for temporary files. The first call builds a warm image. */
export async function probedSearch(flags: readonly string[], folder: string): Promise<Search> {
  const release = await fetchKafka(RELEASE, console.error);
  const writeStubs = await javaTool(
    "lab/bench/kafka-coverage/Stubs.java",
    "org.ow2.asm:asm-tree:9.8",
    folder,
  );
  // The same path and contents let later runs use the same image.
  const base = join(cacheFolder(), `stubs-${RELEASE}-${digestOf(DECISIONS)}`);
  if (!existsSync(base)) {
    await make(base, async (into) => {
      for (const name of readdirSync(release).filter((one) => one.endsWith(".jar")))
        symlinkSync(join(release, name), join(into, name));
      // Jars are sorted by name, and the first that has a class wins.
      await writeStubs([classPathOf(release), join(into, "0-stubs.jar"), DECISIONS]);
    });
  }
  return search(["--base", base, ...flags], join(folder, "probed"));
}

function digestOf(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, 12);
}
