/**
 * Tracks which group member is currently reading each partition. A dead or paused consumer reads
 * nothing, regardless of its assignment. A resumed consumer keeps its old partitions until it
 * learns otherwise.
 */
import type { Micros, Observation, Observers } from "../../sim/index.ts";

export interface ReadingChange {
  readonly group: string;
  /** Client id. */
  readonly consumer: string;
  readonly topic: string;
  readonly partition: number;
  /** True if the consumer starts reading the partition, false if it stops. */
  readonly reads: boolean;
}

interface Reader {
  readonly group: string;
  readonly consumer: string;
  readonly partitions: Map<string, { readonly topic: string; readonly partition: number }>;
  paused: boolean;
}

export function watchGroupReading(
  observers: Observers,
  notify: (change: ReadingChange, at: Micros) => void,
): void {
  const readers = new Map<number, Reader>();
  const notifyAll = ({ group, consumer, partitions }: Reader, reads: boolean, at: Micros) => {
    for (const { topic, partition } of partitions.values()) {
      notify({ group, consumer, topic, partition, reads }, at);
    }
  };
  observers.on("AssignmentChanged", (o, node, at) => {
    const { group, consumer } = o;
    let reader = readers.get(node);
    if (reader === undefined || reader.group !== group) {
      reader = { group, consumer, partitions: new Map(), paused: false };
      readers.set(node, reader);
    }
    const reads = o.change === "assigned";
    for (const place of o.partitions) {
      const { topic, partition } = place;
      if (reads) reader.partitions.set(`${topic}-${partition}`, place);
      else reader.partitions.delete(`${topic}-${partition}`);
      notify({ group, consumer, topic, partition, reads }, at);
    }
  });
  const gone = (_: Observation, node: number, at: Micros) => {
    const reader = readers.get(node);
    if (reader === undefined) return;
    readers.delete(node);
    if (!reader.paused) notifyAll(reader, false, at);
  };
  for (const kind of ["NodeKilled", "NodeExited", "NodePoweredOff"] as const)
    observers.on(kind, gone);
  const setPaused = (paused: boolean) => (_: Observation, node: number, at: Micros) => {
    const reader = readers.get(node);
    if (reader === undefined || reader.paused === paused) return;
    reader.paused = paused;
    notifyAll(reader, !paused, at);
  };
  observers.on("NodePaused", setPaused(true));
  observers.on("NodeResumed", setPaused(false));
}
