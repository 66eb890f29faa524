/**
 * Computes dashboard gauges named after Kafka's metrics. Each broker reports its own view and a
 * dead broker reports nothing, so most gauges do not move in the first seconds of a failure.
 */
import type { Frame, Partition, Replica } from "../engine/tape.ts";

export interface Gauge {
  readonly name: string;
  readonly value: number;
  /** True if the value would trigger an alert. */
  readonly alarm: boolean;
}

/** `lagName` names the only figure that is not a metric: `records-lag` would be from the position. */
export function gaugesOf(frame: Frame, lagName: string): Gauge[] {
  const { partitions, lives, groups, controller } = frame;
  const led = partitions.flatMap((partition) =>
    partition.replicas
      .filter(({ broker, role }) => role === "leader" && lives[`b${broker}`] === "up")
      .map((replica) => ({ partition, replica })),
  );
  const count = (is: (replica: Replica, partition: Partition) => boolean) =>
    led.filter(({ partition, replica }) => is(replica, partition)).length;
  const offline = partitions.filter(({ leader }) => leader < 0).length;
  const running = controller !== null && lives[controller] === "up";
  const under = count(({ isr }, { replicas }) => isr.length < replicas.length);
  const below = count(({ isr }, { minIsr }) => isr.length < minIsr);
  const fenced = frame.fenced.length;
  const lag = groups.reduce((sum, group) => sum + group.lag, 0);
  return [
    { name: "UnderReplicatedPartitions", value: under, alarm: under > 0 },
    { name: "UnderMinIsrPartitionCount", value: below, alarm: below > 0 },
    { name: "OfflinePartitionsCount", value: running ? offline : 0, alarm: running && offline > 0 },
    { name: "ActiveControllerCount", value: Number(running), alarm: !running },
    ...(frame.settings.mode === "zookeeper"
      ? []
      : [{ name: "FencedBrokerCount", value: fenced, alarm: fenced > 0 }]),
    ...(groups.length > 0 ? [{ name: lagName, value: lag, alarm: lag > 2 }] : []),
  ];
}
