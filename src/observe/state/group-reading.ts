/**
 * Which consumer of a group reads which partition now. Who is dead or stands still reads nothing, whatever
 * its group believes; who goes on after a pause has what it had, until it hears otherwise.
 */
import type { AssignmentChanged } from "../../model/clients/observations.ts";
import type { Micros, Observation, Observers } from "../../sim/index.ts";

export interface ReadingChange {
  readonly group: string;
  /** Client id. */
  readonly consumer: string;
  readonly topic: string;
  readonly partition: number;
  /** From now on, or not any more. */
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
  tell: (change: ReadingChange, at: Micros) => void,
): void {
  const readers = new Map<number, Reader>();
  const tellAll = ({ group, consumer, partitions }: Reader, reads: boolean, at: Micros) => {
    for (const { topic, partition } of partitions.values()) {
      tell({ group, consumer, topic, partition, reads }, at);
    }
  };
  observers.on<AssignmentChanged>("AssignmentChanged", (o, node, at) => {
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
      tell({ group, consumer, topic, partition, reads }, at);
    }
  });
  const gone = (_: Observation, node: number, at: Micros) => {
    const reader = readers.get(node);
    if (reader === undefined) return;
    readers.delete(node);
    if (!reader.paused) tellAll(reader, false, at);
  };
  for (const kind of ["NodeKilled", "NodeExited", "NodePoweredOff"]) observers.on(kind, gone);
  const stand = (paused: boolean) => (_: Observation, node: number, at: Micros) => {
    const reader = readers.get(node);
    if (reader === undefined || reader.paused === paused) return;
    reader.paused = paused;
    tellAll(reader, !paused, at);
  };
  observers.on("NodePaused", stand(true));
  observers.on("NodeResumed", stand(false));
}
