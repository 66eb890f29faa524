/** Finds out why a broker has closed the connection of a producer with acks=0. */
import type { TopicConfig } from "../../../model/kafka/config.ts";
import type { Context, Micros, PartitionShadow, RecordBatch } from "../cause.ts";
import { identityOf } from "../cause.ts";

export interface Rejection {
  readonly at: Micros;
  readonly broker: number;
  readonly producer: string;
  readonly values: readonly string[];
  /** The committed setting that forbids the request, if any. */
  readonly limit: string | undefined;
  /** True if the broker was the healthy leader of all its partitions, and no setting forbids it. */
  readonly isGroundless: boolean;
}

interface Write {
  readonly partition: PartitionShadow;
  readonly batch: RecordBatch;
}

/** Reports the first request on each closed connection that has a batch which no leader has appended. */
export function onRejection(
  { observers, effectsOf, shadow }: Context,
  isAppended: (value: string) => boolean,
  listener: (rejection: Rejection) => void,
): void {
  const impaired = new Set<number>();
  observers.on("NodeStarted", (_, node) => void impaired.delete(node));
  for (const kind of ["NodeStopping", "LogDirectoryFailed"] as const) {
    observers.on(kind, (_, node) => void impaired.add(node));
  }
  // A wrong clock can invalidate timestamps, and a real broker reports a failed disk only later.
  let mayBeInvalid = false;
  observers.on("FaultStarted", ({ fault }) => {
    const { disk, clock } = effectsOf(fault);
    mayBeInvalid ||= clock?.shift !== undefined || disk?.rejectsWrites !== undefined;
  });
  observers.onStep("ProducerDisconnected", ({ producer, requests }, node, at) => {
    const broker = shadow.view.brokers.findIndex((one) => one?.node === node);
    const writes = requests
      .map(({ topicData }) =>
        topicData
          .flatMap(({ name, partitionData }) =>
            partitionData.map(({ index, records }) => ({
              partition: shadow.partition(name, index),
              batch: records,
            })),
          )
          .filter((write) => !valuesOf(write).some(isAppended)),
      )
      .find(({ length }) => length > 0);
    if (writes === undefined) return;
    const [limit] = writes.flatMap((write) =>
      shadow.view.settings
        .everCommitted(broker, write.partition.topic)
        .flatMap((config) => limitOn(write, config) ?? []),
    );
    const leads = ({ partition }: Write): boolean =>
      partition.state?.leader === broker &&
      partition.replica(broker).role === "leader" &&
      shadow.view.nodeMetadata.knows(broker, partition.view);
    const isGroundless =
      limit === undefined && !mayBeInvalid && !impaired.has(node) && writes.every(leads);
    listener({ at, broker, producer, values: writes.flatMap(valuesOf), limit, isGroundless });
  });
}

function valuesOf({ batch }: Write): string[] {
  return batch.records.flatMap((record) => identityOf(record) ?? []);
}

/** Describes the setting that forbids a batch, if any. */
export function limitOn({ partition, batch }: Write, config: TopicConfig): string | null {
  const { "max.message.bytes": maxBytes, "cleanup.policy": policy } = config;
  if (batch.sizeInBytes > maxBytes) return `${partition.topic} had max.message.bytes=${maxBytes}`;
  const needsKey = policy.includes("compact") && batch.records.some(({ key }) => key === null);
  return needsKey ? `${partition.topic} had cleanup.policy=${policy}` : null;
}
