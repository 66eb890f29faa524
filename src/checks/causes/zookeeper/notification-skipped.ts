/** A broker counts a change notification as processed even if it failed to read the settings [ZK-42]. */
import { brokerIdOf } from "../../../observe/state/znodes.ts";
import {
  configuredTopic,
  eachConfigWrite,
  notifiedTopic,
} from "../../../observe/state/zookeeper-metadata.ts";
import { defineCause, getOrCreate, MILLISECOND, type Micros, time, type Waiver } from "../cause.ts";

/** A broker whose session lasted for more timeouts than this had the time to read the settings. */
const MOST_SESSIONS = 3;

/** One incarnation of a broker. */
interface Process {
  /** The paths of the notifications that it has read. It reads them again to purge them. */
  readonly seen: Set<string>;
  /** By topic: when it got a notification, if it has not got the settings since. */
  readonly unread: Map<string, Micros>;
  /** By topic. */
  readonly waivers: Map<string, Waiver>;
}

export const NOTIFICATION_SKIPPED = defineCause({
  name: "notification-skipped",
  clause: "C-3",
  reason: "a broker lost its session while it read a topic's new settings",
  fact: "ZooKeeper returned a change notification to a broker, whose session ended within three timeouts and before it got the topic's settings",
  reach: "that broker's settings of the topic, until it restarts or they change again",
  remedies: ["newer-release"],
  waives: ["NodesMatchMetadata"],
  bug: {
    summary:
      "A broker whose session expires while it reads a topic's new settings skips the notification, and keeps the old settings.",
    versions: { on: ["3.9"], with: "ZooKeeper" },
    harm: "ignores a topic's settings",
    scenario: "docs/finds/notification-skipped.yaml",
    evidence: "real",
    command: "trial run notification-skipped --seed 1 --real --mode zookeeper",
    needs: { features: { kraft: false }, actions: ["configure"] },
  },
  watch({ observers, shadow, waive }) {
    const { ensemble, settings } = shadow.view;
    const timeouts = new Map<number, Micros>();
    const processes = new Map<number, Process>();
    /** By broker: when its last session ended, and the earliest read that this can have interrupted. */
    const expiries = new Map<number, { readonly at: Micros; readonly since: Micros }>();
    const processOn = (node: number): Process =>
      getOrCreate(processes, node, () => ({
        seen: new Set(),
        unread: new Map(),
        waivers: new Map(),
      }));
    observers.onStep("ZkDataReturned", (read, node, at) => {
      const { seen, unread } = processOn(node);
      const [notified, configured] = [notifiedTopic(read), configuredTopic(read.path)];
      if (configured !== null) unread.delete(configured);
      if (notified === null || seen.has(read.path)) return;
      seen.add(read.path);
      unread.set(notified, at);
    });
    observers.on("BrokerRegistered", ({ broker }, node, at) => {
      const { unread, waivers } = processOn(node);
      const expiry = expiries.get(broker);
      for (const [topic, since] of unread) {
        if (expiry === undefined || since < expiry.since) continue;
        waivers.get(topic)?.close(at);
        const waiver = waive({
          at,
          because: `broker ${broker} read a change notification for ${topic} at ${time(since)}, and its session ended at ${time(expiry.at)}, before ZooKeeper had returned the settings`,
          isReached: (_, finding) =>
            finding?.excusedAs === "wrong-settings" &&
            finding.topic === topic &&
            finding.brokers?.[0] === broker &&
            settings.usesCommitted(broker, topic),
        });
        waivers.set(topic, waiver);
      }
      unread.clear();
      expiries.delete(broker);
    });
    ensemble.onCommitted((txn, _zxid, at) => {
      if (txn.type === "createSession") timeouts.set(txn.session, txn.timeoutMs * MILLISECOND);
      if (txn.type === "closeSession") {
        const since = at - MOST_SESSIONS * (timeouts.get(txn.session) ?? 0);
        for (const broker of txn.paths.flatMap((path) => brokerIdOf(path) ?? []))
          expiries.set(broker, { at, since });
      }
      eachConfigWrite(txn, (topic, _isUpdate, isNotification) => {
        for (const { unread, waivers } of isNotification ? processes.values() : []) {
          unread.delete(topic);
          waivers.get(topic)?.close(at);
        }
      });
    });
    observers.on("BrokerStarting", ({ broker }, node, at) => {
      for (const waiver of processOn(node).waivers.values()) waiver.close(at);
      processes.delete(node);
      expiries.delete(broker);
    });
  },
});
