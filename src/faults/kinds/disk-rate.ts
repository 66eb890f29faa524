/** What the fault `capacity` does with `of: disk`. */
import type { DeclaredEffects } from "../../observe/declared-effects.ts";
import { type Effect, effect, fallingShort } from "../effect.ts";
import type { StruckNode } from "../node-effects.ts";

export const LOWER_DISK_RATE: DeclaredEffects<{ readonly bytesPerSecond: number }> = {
  disk: { rate: ({ bytesPerSecond }) => bytesPerSecond },
};

/** Lowers the rate of each of the node's disks. */
export function lowerDiskRate(bytesPerSecond: number, { node }: StruckNode): Effect {
  const queues = (node.disk.volumes?.all ?? []).flatMap(({ queue }) => queue ?? []);
  const isLower = queues.some((queue) => bytesPerSecond < queue.bytesPerSecond);
  const undos = queues.map((queue) => queue.limit(bytesPerSecond));
  const lowered = effect(() => {
    for (const undo of undos) undo();
  });
  if (queues.length === 0)
    return fallingShort(lowered, "futile", () => `capacity gives ${node.name} no disk with a rate`);
  const why = (): string | null => (isLower ? null : `${node.name}'s disk had no higher rate`);
  return fallingShort(lowered, "missed", why, { hasBegun: true });
}
