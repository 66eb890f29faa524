/**
 * A broker reads a topic's configuration once, when it gets its first replica, from a ZooKeeper
 * server that may be lagging. Creating a topic sends no change notification, so nothing corrects a
 * stale read.
 */

import type { TopicOverrides } from "../../../model/kafka/config.ts";
import type { WrongSetting } from "../../../observe/state/settings-view.ts";
import { eachZnodeWrite } from "../../../observe/state/znodes.ts";
import {
  configuredTopic,
  eachConfigWrite,
  overridesIn,
} from "../../../observe/state/zookeeper-metadata.ts";
import {
  type Context,
  defineCause,
  getOrCreate,
  type Micros,
  mapIn,
  time,
  type Waiver,
} from "../cause.ts";
import { WRONG_SETTINGS, wrongSettings } from "../shared/wrong-settings.ts";

interface Unseen {
  /** Absent if the broker's min.insync.replicas cannot be too low. */
  readonly because?: string;
  /** True while it is too low. Absent if it always is. */
  readonly isTooLow?: () => boolean;
  readonly waivers: Waiver[];
  /** ZooKeeper has committed a change notification since. */
  isNotified?: boolean;
}

export const TOPIC_CONFIG_UNSEEN = defineCause({
  name: "topic-config-unseen",
  clause: "C-3",
  reason: "a broker missed the configuration of a new topic",
  fact: "a broker read a new topic's configuration from a lagging ZooKeeper server and uses the default settings for it, or those of a deleted topic with its name",
  reach: "that broker's partitions of the topic, until it restarts or the configuration changes",
  remedies: ["newer-release"],
  waives: ["EnoughCopies", ...WRONG_SETTINGS],
  bug: {
    summary:
      "A broker that reads a new topic's configuration from a lagging ZooKeeper server uses the defaults, or a deleted topic's settings, and never reads it again.",
    versions: { on: ["3.9"], with: "ZooKeeper" },
    harm: "ignores a topic's settings, which can lose records",
    evidence: "real",
    command: "trial compare topic-config-unseen",
    needs: { features: { kraft: false }, has: ["several-voters"], actions: ["create-topic"] },
  },
  watch(context) {
    const { observers, facts, shadow, waive } = context;
    const { settings } = shadow.view;
    const open = wrongSettings(context);
    /** By broker, then by topic. */
    const unseen = new Map<number, Map<string, Unseen>>();
    const seen = (broker: number, topic: string, at: number) => {
      for (const waiver of unseen.get(broker)?.get(topic)?.waivers ?? []) waiver.until = at;
      unseen.get(broker)?.delete(topic);
    };
    observers.on("TopicConfigUnseen", (read, _node, at) => {
      const { broker, topic, minInsyncReplicas } = read;
      seen(broker, topic, at);
      const configured = facts.topics.find(({ name }) => name === topic)?.minInsyncReplicas ?? 1;
      const cause = `at ${time(at)} broker ${broker} read the configuration of ${topic} from a lagging ZooKeeper server, so it uses`;
      const because = `${cause} min.insync.replicas=${minInsyncReplicas} instead of ${configured}`;
      const applies = (): boolean => settings.usesOnly(broker, topic, {});
      const waiver = open({ at, because: `${cause} the defaults`, broker, topic, applies });
      mapIn(unseen, broker).set(topic, {
        ...(minInsyncReplicas < configured && { because }),
        waivers: [waiver],
      });
    });
    onFormerConfigRead(context, (broker, topic, overrides, at) => {
      seen(broker, topic, at);
      const because = `at ${time(at)} broker ${broker} read the configuration of ${topic} from a lagging ZooKeeper server, so it uses that of a deleted topic`;
      const applies = (): boolean => settings.usesOnly(broker, topic, overrides);
      const isTooLow = (): boolean => applies() && hasLowerMinIsr(settings.wrongOn(broker, topic));
      const waivers = [open({ at, because, broker, topic, applies })];
      mapIn(unseen, broker).set(topic, { because, isTooLow, waivers });
    });
    observers.on("BecameLeader", ({ broker, topic, partition }, _node, at) => {
      const known = unseen.get(broker)?.get(topic);
      if (known?.because === undefined) return;
      const { because, isTooLow } = known;
      const extent = { at, because, partition: shadow.partition(topic, partition) };
      const own = { ...extent, brokers: [broker], ...(isTooLow && { isReached: isTooLow }) };
      known.waivers.push(waive({ ...own, checks: ["EnoughCopies"] }));
    });
    observers.on("TopicConfigApplied", ({ broker, topic }, _node, at) => {
      seen(broker, topic, at);
    });
    // A broker that ignores a notification must not keep its own waiver open.
    shadow.view.ensemble.onCommitted((txn) => {
      eachConfigWrite(txn, (topic, _isUpdate, isNotification) => {
        for (const topics of isNotification ? unseen.values() : []) {
          const known = topics.get(topic);
          if (known !== undefined) known.isNotified = true;
        }
      });
    });
    observers.onStep("ClusterSettled", (_, _node, at) => {
      for (const [broker, topics] of unseen) {
        for (const [topic, { isNotified }] of topics) if (isNotified) seen(broker, topic, at - 1);
      }
    });
    observers.on("BrokerStarting", ({ broker }, _node, at) => {
      for (const topic of [...(unseen.get(broker)?.keys() ?? [])]) seen(broker, topic, at);
    });
  },
});

function hasLowerMinIsr(wrong: readonly WrongSetting[]): boolean {
  return wrong.some(
    ({ key, used, committed }) => key === "min.insync.replicas" && used < committed,
  );
}

/** Reports each time that ZooKeeper gives a broker a configuration that only a deleted topic has had. */
function onFormerConfigRead(
  { observers, shadow }: Context,
  listener: (broker: number, topic: string, overrides: TopicOverrides, at: Micros) => void,
): void {
  /** By topic: the data that its znode has had since it was last created, and before. */
  const versions = new Map<string, { readonly own: Set<string>; readonly former: Set<string> }>();
  shadow.view.ensemble.onCommitted((txn) => {
    eachZnodeWrite(txn, (write) => {
      const topic = configuredTopic(write.path);
      if (topic === null) return;
      const { own, former } = getOrCreate(versions, topic, () => ({
        own: new Set<string>(),
        former: new Set<string>(),
      }));
      if (write.op !== "delete") own.add(write.data);
      else {
        for (const data of own) former.add(data);
        own.clear();
      }
    });
  });
  observers.onStep("ZkDataReturned", ({ path, data }, node, at) => {
    const topic = data === "" ? null : configuredTopic(path);
    const known = topic === null ? undefined : versions.get(topic);
    if (topic === null || !known?.former.has(data) || known.own.size === 0 || known.own.has(data))
      return;
    for (const [broker, its] of shadow.nodes)
      if (its === node) listener(broker, topic, overridesIn(data), at);
  });
}
