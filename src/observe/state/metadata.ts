/**
 * What a control plane commits, in words that know neither znodes nor records. Each control plane has a
 * reader that calls this, in the order of the commits; zookeeper-metadata.ts is ZooKeeper's.
 */
import type { Leadership, TopicNode } from "../../model/kafka/zookeeper/znodes.ts";
import type { Micros } from "../../sim/index.ts";

/** How something came to be committed. */
export interface Commit {
  readonly at: Micros;
  /** Under the condition that the controller who writes is still the newest [ZK-4]. */
  readonly fenced: boolean;
  /** Nobody wrote it: the control plane lost what was newer, and is back at this [C-1g]. */
  readonly restored: boolean;
}

export interface Metadata {
  /** Created or changed; null: deleted. */
  topic(name: string, topic: TopicNode | null, commit: Commit): void;
  /** Leader, ISR and epochs of a partition; null: deleted. */
  state(topic: string, partition: number, state: Leadership | null, commit: Commit): void;
  /** Somebody asked for the topic's deletion, or it is done. */
  deletion(topic: string, asked: boolean): void;
  /** Broker id; null between two controllers. */
  controller(broker: number | null, commit: Commit): void;
  controllerEpoch(epoch: number | null, commit: Commit): void;
  broker(id: number, live: boolean, commit: Commit): void;
}
