/** Finds out what works on a running cluster, by writing to each partition and committing for each group. */
import { setTimeout as pause } from "node:timers/promises";
import { KafkaClient } from "../../../extensions/serve/client/client.ts";
import { check } from "../../../extensions/serve/client/errors.ts";
import { commitOffsets } from "../../../extensions/serve/client/groups.ts";
import { writeBatches } from "../../../src/protocol/record-batch.ts";
import { newBatch } from "../../../src/protocol/records.ts";

export interface Probe {
  readonly kind: "topic" | "group";
  readonly name: string;
  readonly partition: number;
}

const TIMEOUT_MS = 3_000;

/** Each use has its own connections, because a request that waits holds up those behind it. */
export async function withClient<Result>(
  bootstrapServers: string,
  use: (client: KafkaClient) => Promise<Result>,
): Promise<Result> {
  const client = new KafkaClient({ bootstrapServers, timeoutMs: TIMEOUT_MS });
  return use(client).finally(() => client.close());
}

async function attempt({ kind, name, partition }: Probe, client: KafkaClient): Promise<void> {
  if (kind === "group")
    return commitOffsets(client, name, [{ topic: "topic-0", partition, offset: 0 }]);
  const { topics } = await client.metadata([name]);
  const leader =
    topics[0]?.partitions.find(({ partitionIndex }) => partitionIndex === partition)?.leaderId ??
    -1;
  const records = writeBatches([
    newBatch({ records: [{ timestamp: Date.now(), key: null, value: null, headers: [] }] }),
  ]);
  const topicData = [{ name, partitionData: [{ index: partition, records }] }];
  const { responses } = await client.broker(leader, "Produce", {
    transactionalId: null,
    acks: -1,
    timeoutMs: TIMEOUT_MS,
    topicData,
  });
  check(responses[0]?.partitionResponses[0]?.errorCode ?? -1);
}

/** Returns the probes that still fail when no other has begun to work for `patienceMs`. */
export async function failing(
  probes: readonly Probe[],
  servers: string,
  patienceMs: number,
): Promise<Probe[]> {
  const left = new Set(probes);
  let deadline = Date.now() + patienceMs;
  const repeat = async (probe: Probe): Promise<void> => {
    while (left.has(probe) && Date.now() < deadline) {
      try {
        await withClient(servers, (client) => attempt(probe, client));
        left.delete(probe);
        deadline = Date.now() + patienceMs;
      } catch {
        await pause(2_000);
      }
    }
  };
  await Promise.all(probes.map(repeat));
  return [...left];
}
