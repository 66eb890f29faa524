/** The reach of a change to a topic's config znode that no notification follows [ZK-42]. */
import { eachConfigWrite } from "../../../observe/state/zookeeper-metadata.ts";
import { isCheck } from "../../catalogue.ts";
import type { Micros, Waiver, Watch } from "../cause.ts";

export const UNANNOUNCED_SETTINGS = {
  clause: "C-3",
  reach:
    "that topic's settings on the brokers that have not restarted, until its next notification",
  remedies: ["newer-release"],
  waives: ["NodesMatchMetadata"],
} as const;

interface Unannounced {
  readonly at: Micros;
  /** The brokers that have started since, and so have read the znode. */
  readonly restarted: Set<number>;
  waiver?: Waiver;
}

/** Returns a function that waives a topic's latest change, unless it has had its notification. */
export function unannouncedSettings({
  observers,
  shadow,
  waive,
}: Watch): (topic: string, at: Micros, explain: (storedAt: Micros) => string) => void {
  /** By topic. */
  const changes = new Map<string, Unannounced>();
  shadow.view.ensemble.onCommitted((txn, _zxid, at) => {
    eachConfigWrite(txn, (topic, isUpdate) => {
      changes.get(topic)?.waiver?.close(at);
      changes.delete(topic);
      if (isUpdate) changes.set(topic, { at, restarted: new Set() });
    });
  });
  observers.on("BrokerStarting", ({ broker }) => {
    for (const { restarted } of changes.values()) restarted.add(broker);
  });
  return (topic, at, explain) => {
    const change = changes.get(topic);
    if (change === undefined) return;
    change.waiver ??= waive({
      at,
      because: explain(change.at),
      checks: ["wrong-settings"],
      isReached: (_, finding) =>
        finding !== undefined &&
        isCheck(finding.check, "NodesMatchMetadata") &&
        finding.topic === topic &&
        shadow.view.settings.usesCommitted(finding.brokers?.[0] ?? -1, topic) &&
        !change.restarted.has(finding.brokers?.[0] ?? -1),
    });
  };
}
