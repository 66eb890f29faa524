/** Explains what an application had left to do when the trial stopped it. */
import type { Liveness } from "../../../src/cluster/liveness.ts";
import { formatTime, type Micros, SECOND } from "../../../src/sim/index.ts";
import { partitionName } from "../../../src/workloads/history-recorder.ts";
import type { ApplicationActivity } from "./application-activity.ts";

/** The circumstances in which an application's running group members were stopped. */
export interface Stop {
  readonly at: Micros;
  /** How long all applications had been idle, or null if they were still busy. */
  readonly idleFor: Micros | null;
  /** True if the scenario says how long to wait. */
  readonly hasSetting: boolean;
  /** The end offsets before the wait, by partition name. Later records are not the load's. */
  readonly ends: ReadonlyMap<string, number>;
  /** The application's committed offsets before the wait, by partition name. */
  readonly committed: ReadonlyMap<string, number>;
}

export interface UnfinishedInput {
  /** Says what happened, and what to set. */
  readonly sentence: string;
  /** True if nothing suggests that it was stuck, so that it must not be blamed for the missing work. */
  readonly wasCutShort: boolean;
}

export function logEnds(liveness: Liveness): Stop["ends"] {
  return new Map(
    liveness
      .partitions()
      .map(({ topic, partition }) => [
        partitionName(topic, partition),
        liveness.readableEnd(topic, partition),
      ]),
  );
}

/** Returns null unless the application has fetched records of the load that it has not committed. */
export function unfinishedInput(
  { name, kafka, isSink }: ApplicationActivity,
  { at, idleFor, hasSetting, ends, committed: before }: Stop,
): UnfinishedInput | null {
  const { committed, fetched, positions } = kafka;
  const left = [...positions].filter(
    ([key, { first }]) =>
      (committed.get(key) ?? first) < Math.min(fetched.get(key) ?? 0, ends.get(key) ?? 0),
  );
  if (left.length === 0) return null;
  const topics = [...new Set(left.map(([, { topic }]) => topic))];
  const hasStartedOn = (topic: string): boolean =>
    [...positions].some(([key, one]) => one.topic === topic && committed.has(key));
  // An application that has effects and never commits keeps its offsets elsewhere, or needs none.
  const mayBeWaiting = !topics.every(hasStartedOn) && (committed.size > 0 || isSink);
  const wasAdvancing = left.some(([key]) => (committed.get(key) ?? 0) > (before.get(key) ?? 0));
  const state =
    idleFor === null ? "while still busy" : `after ${Math.floor(idleFor / SECOND)}s of idleness`;
  const advice = hasSetting ? "raise its idle in apps" : 'give it "idle: 10m" in apps';
  return {
    sentence:
      `${name} was stopped ${state}, at ${formatTime(at)}, with uncommitted records of ` +
      `${topics.join(", ")}; if it needs more time, ${advice}`,
    wasCutShort: idleFor === null ? wasAdvancing : mayBeWaiting && !hasSetting,
  };
}
