/**
 * A broker reads a topic's configuration once, when it gets its first replica, from a ZooKeeper
 * server that may be lagging. Creating a topic sends no change notification, so nothing corrects a
 * stale read.
 */
import type { BecameLeader, KafkaObservation } from "../../model/kafka/observations.ts";
import { type Observers, formatTime as time } from "../../sim/index.ts";
import type { ClusterFacts } from "../invariants/facts.ts";
import type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import type { Waiver, WaiverRegistry } from "./registry.ts";

type Of<K extends KafkaObservation["kind"]> = Extract<KafkaObservation, { kind: K }>;

interface Unseen {
  readonly because: string;
  readonly waivers: Waiver[];
}

export function watchTopicConfigs(
  observers: Observers,
  facts: ClusterFacts,
  { shadow, registry }: { shadow: KafkaShadow; registry: WaiverRegistry },
): void {
  /** By broker, then by topic. */
  const unseen = new Map<number, Map<string, Unseen>>();
  const seen = (broker: number, topic: string, at: number) => {
    for (const waiver of unseen.get(broker)?.get(topic)?.waivers ?? []) waiver.until = at;
    unseen.get(broker)?.delete(topic);
  };
  observers.on<Of<"TopicConfigUnseen">>("TopicConfigUnseen", (read, _node, at) => {
    const { broker, topic, minInsyncReplicas } = read;
    seen(broker, topic, at);
    const configured = facts.topics.find(({ name }) => name === topic)?.minInsyncReplicas ?? 1;
    if (minInsyncReplicas >= configured) return;
    const because =
      `at ${time(at)} broker ${broker} read the configuration of ${topic} from a lagging ZooKeeper server, so ` +
      `it uses min.insync.replicas=${minInsyncReplicas} instead of ${configured}`;
    const topics = unseen.get(broker) ?? new Map<string, Unseen>();
    unseen.set(broker, topics.set(topic, { because, waivers: [] }));
  });
  observers.on<BecameLeader>("BecameLeader", ({ broker, topic, partition }, _node, at) => {
    const known = unseen.get(broker)?.get(topic);
    if (known === undefined) return;
    const extent = { at, because: known.because, partition: shadow.partition(topic, partition) };
    known.waivers.push(registry.open("topic-config-unseen", { ...extent, brokers: [broker] }));
  });
  observers.on<Of<"TopicConfigApplied">>("TopicConfigApplied", ({ broker, topic }, _node, at) => {
    seen(broker, topic, at);
  });
  observers.on<Of<"BrokerStarting">>("BrokerStarting", ({ broker }, _node, at) => {
    for (const topic of [...(unseen.get(broker)?.keys() ?? [])]) seen(broker, topic, at);
  });
}
