/** Follows the consumers until they have read what was written before the last fault ended. */
import type { ClusterView, PartitionView } from "../../observe/state/cluster-view.ts";
import type { Micros } from "../../sim/index.ts";
import { getOrCreate } from "../../util/maps.ts";
import { type ReaderProgress, reachedOffset } from "../../workloads/reader-progress.ts";

interface Position {
  reached: number;
  /** The offset that it has to reach. */
  goal: number;
}

export class ReaderBacklogs {
  /** When a reader that was behind last got further. */
  advancedAt: Micros = -Infinity;
  readonly #view: ClusterView;
  readonly #progress: ReaderProgress;
  /** By the name of the group, or of a consumer without one. */
  readonly #readers = new Map<string, Map<PartitionView, Position>>();

  constructor(view: ClusterView, progress: ReaderProgress) {
    this.#view = view;
    this.#progress = progress;
  }

  /** A reader that has yet to catch up, or undefined. */
  get behind(): string | undefined {
    const isBehind = ([{ newestLeader }, { reached, goal }]: [PartitionView, Position]): boolean =>
      reached < Math.min(goal, newestLeader?.logEndOffset ?? 0);
    return [...this.#readers].find(([, positions]) => [...positions].some(isBehind))?.[0];
  }

  /** With `isDisturbed`, the readers have to reach the present high watermarks. */
  look(now: Micros, isDisturbed: boolean): void {
    for (const { reader, consumer, isInGroup } of this.#progress.consumers.values()) {
      const positions = getOrCreate(
        this.#readers,
        reader,
        () => new Map<PartitionView, Position>(),
      );
      const assigned = new Set<PartitionView>();
      for (const place of consumer.assignment()) {
        const partition = this.#view.partition(place.topic, place.partition);
        const position = getOrCreate(positions, partition, () => ({ reached: 0, goal: 0 }));
        const offset = reachedOffset(consumer, place) ?? 0;
        if (position.reached < Math.min(offset, position.goal)) this.advancedAt = now;
        position.reached = Math.max(position.reached, offset);
        assigned.add(partition);
      }
      // Only in a group does another consumer take over.
      if (!isInGroup && assigned.size > 0)
        for (const partition of positions.keys())
          if (!assigned.has(partition)) positions.delete(partition);
    }
    if (!isDisturbed) return;
    for (const positions of this.#readers.values())
      for (const [{ newestLeader }, position] of positions)
        position.goal = newestLeader?.highWatermark ?? 0;
  }
}
