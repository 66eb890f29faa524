/** Counts the events that show how far a trial's faults reached, and thus what its pass is worth. */
import type { Trial } from "../../trial.ts";

export const REACHED_EVENTS = [
  "quorum election",
  "expired session",
  "controller election",
  "leader election",
  "log truncation",
  "producer retry",
  "retransmission",
] as const;
export type ReachedEvent = (typeof REACHED_EVENTS)[number];

/** It has only the events that occurred. */
export type Reach = ReadonlyMap<ReachedEvent, number>;

/** Call it before the trial starts, and call the returned function after it has ended. */
export function watchReach({ world, view, phases, options }: Trial): () => Reach {
  const counts = new Map<ReachedEvent, number>();
  const note = (event: ReachedEvent, count = 1): void => {
    // The first phase is the boot, whose elections test nothing.
    if (phases.length > 0 && count > 0) counts.set(event, (counts.get(event) ?? 0) + count);
  };
  const leaders = new Map<string, number>();
  view.onState(({ name, state }) => {
    if (state === null || state.leader < 0) return;
    if ((leaders.get(name) ?? state.leader) !== state.leader) note("leader election");
    leaders.set(name, state.leader);
  });
  const { observers } = world;
  observers.on("ControllerElected", () => note("controller election"));
  observers.on("ZkLeaderServing", () => note("quorum election"));
  observers.on("QuorumRoleChanged", ({ role }) => {
    if (role === "leader") note("quorum election");
  });
  // A killed broker never learns of an expiry, and real ZooKeeper servers do not report one.
  const expiry = options.cluster === undefined ? "ZkSessionExpiring" : "BrokerSessionExpired";
  observers.on(expiry, () => note("expired session"));
  observers.on("BrokerFenced", ({ reason }) => {
    if (reason === "session") note("expired session");
  });
  observers.on("LogTruncated", ({ from, to }) => {
    if (to < from) note("log truncation");
  });
  observers.on("RecordSent", ({ attempt }) => {
    if (attempt > 1) note("producer retry");
  });
  return () => {
    note("retransmission", world.network.retransmissions);
    return counts;
  };
}
