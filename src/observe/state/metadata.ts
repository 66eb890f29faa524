/**
 * Committed metadata changes, independent of znodes and KRaft records. Each control plane has a
 * reader that calls this interface in commit order: zookeeper-metadata.ts and kraft-metadata.ts.
 */
import type { TopicOverrides } from "../../model/kafka/config.ts";
import type {
  Leadership,
  ReplicaAssignment,
  TopicNode,
} from "../../model/kafka/zookeeper/znodes.ts";
import type { Micros } from "../../sim/index.ts";

/** The circumstances of a commit. */
export interface Commit {
  readonly at: Micros;
  /** True if the write was conditional on the writer still being the latest controller [ZK-4]. */
  readonly fenced: boolean;
  /** True if this is not a write: the control plane lost newer state and reverted to this [C-1g]. */
  readonly restored: boolean;
}

export interface SettingsResource {
  readonly type: "topic" | "broker";
  /** A topic's name, a broker ID, or empty for all brokers. */
  readonly name: string;
}

export interface Metadata {
  /** Reports all of a resource's overrides, or null if it was deleted. */
  settings(resource: SettingsResource, overrides: TopicOverrides | null): void;
  /** A topic was created or changed, or deleted if `topic` is null. */
  topic(name: string, topic: TopicNode | null, commit: Commit): void;
  /** One partition of an existing topic was reassigned. */
  assignment(topic: string, partition: number, assignment: ReplicaAssignment, commit: Commit): void;
  /** A partition's leader, ISR or epochs changed, or it was deleted if `state` is null. */
  state(topic: string, partition: number, state: Leadership | null, commit: Commit): void;
  /** A topic's deletion was requested, or has completed. */
  deletion(topic: string, requested: boolean): void;
  /** The controller changed. `broker` is null while there is none. */
  controller(broker: number | null, commit: Commit): void;
  controllerEpoch(epoch: number | null, commit: Commit): void;
  broker(id: number, live: boolean, commit: Commit): void;
}
