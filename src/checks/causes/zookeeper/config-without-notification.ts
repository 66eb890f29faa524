/** A broker writes a config znode and its change notification in two ZooKeeper requests [ZK-42]. */
import { defineCause, time } from "../cause.ts";
import { UNANNOUNCED_SETTINGS, unannouncedSettings } from "../shared/unannounced-settings.ts";

export const CONFIG_WITHOUT_NOTIFICATION = defineCause({
  name: "config-without-notification",
  reason: "a topic's new settings were stored, but the brokers were never notified",
  fact: "ZooKeeper committed a change of a topic's settings, no notification followed, and the operator's request failed",
  ...UNANNOUNCED_SETTINGS,
  bug: {
    summary:
      "A broker that fails after storing a topic's settings never notifies the others. Each keeps the old settings until it restarts.",
    versions: { on: ["3.9"], with: "ZooKeeper" },
    harm: "ignores a topic's settings",
    scenario: "docs/finds/config-without-notification.yaml",
    evidence: "real",
    command: "trial run config-without-notification --seed 1 --real --mode zookeeper",
    needs: { features: { kraft: false }, actions: ["configure"] },
  },
  watch(context) {
    const waiveChange = unannouncedSettings(context);
    context.observers.onStep("OperationAttempted", ({ operation, outcome }, _node, at) => {
      // A change that a broker has confirmed must have its notification.
      if (operation.kind !== "configure" || outcome === null || outcome === "NONE") return;
      const { topic = "" } = operation;
      waiveChange(
        topic,
        at,
        (storedAt) =>
          `ZooKeeper stored new settings of ${topic} at ${time(storedAt)}, but the request failed without a notification`,
      );
    });
  },
});
