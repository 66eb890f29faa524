/** Tracks how long each real broker has known that it no longer coordinates a partition of `__consumer_offsets`. */
import { OFFSETS_TOPIC } from "../../../src/model/protocol/internal-topics.ts";
import type { Micros, World } from "../../../src/sim/index.ts";
import type { GroupCoordinators } from "./group-watcher.ts";

/**
 * A broker tells its coordinator only after it has applied all role changes, which a slow disk delays. The
 * end of that is visible only in KRaft mode.
 */
export function watchResignations(world: World): GroupCoordinators["resignedFor"] {
  const { observers } = world;
  /** By broker and partition. `since` is null until the coordinator has been told. */
  const following = new Map<string, { readonly node: number; since: Micros | null }>();
  let isVisible = false;
  observers.on("BecameFollower", ({ topic, broker, partition }, node) => {
    const key = `${broker}/${partition}`;
    if (topic === OFFSETS_TOPIC && !following.has(key)) following.set(key, { node, since: null });
  });
  observers.on("BecameLeader", ({ topic, broker, partition }) => {
    if (topic === OFFSETS_TOPIC) following.delete(`${broker}/${partition}`);
  });
  observers.on("MetadataApplied", (_, node, at) => {
    isVisible = true;
    for (const one of following.values()) if (one.node === node) one.since ??= at;
  });
  for (const kind of ["NodeResumed", "NodeStarted"] as const) {
    observers.on(kind, (_, node) => {
      for (const one of following.values()) if (one.node === node) one.since = null;
    });
  }
  return (broker, home) => {
    const since = following.get(`${broker}/${home}`)?.since ?? world.now;
    return isVisible ? world.now - since : null;
  };
}
