/** A broker writes a new topic's config znode before it learns that another has created the topic [CTL-77]. */
import { eachConfigWrite } from "../../../observe/state/zookeeper-metadata.ts";
import { defineCause, time } from "../cause.ts";
import { UNANNOUNCED_SETTINGS, unannouncedSettings } from "../shared/unannounced-settings.ts";

type Settings = { readonly [key: string]: unknown };

export const CREATION_OVERWRITES_SETTINGS = defineCause({
  name: "creation-overwrites-settings",
  reason: "a concurrent creation of a topic replaced its settings",
  fact: "ZooKeeper replaced a topic's settings with those of an automatic or requested creation, while the operator was not changing them, and no notification followed",
  ...UNANNOUNCED_SETTINGS,
  bug: {
    summary:
      "A broker that loses the race to create a topic still overwrites the topic's settings, and notifies no broker.",
    versions: { on: ["3.9"], with: "ZooKeeper" },
    harm: "ignores a topic's settings",
    scenario: "docs/finds/creation-overwrites-settings.yaml",
    evidence: "real",
    command: "trial run creation-overwrites-settings --seed 5 --real --mode zookeeper",
    needs: { features: { kraft: false }, actions: ["create-topic"] },
  },
  watch(context) {
    const { observers, shadow } = context;
    const { ensemble, settings, liveBrokers } = shadow.view;
    const waiveChange = unannouncedSettings(context);
    const creations: { readonly topic?: string; readonly settings?: Settings }[] = [];
    /** The changes of settings that have not succeeded, and so may still be written. */
    const changes = new Set<{ readonly topic?: string }>();
    observers.onStep("OperationAttempted", ({ operation, outcome }) => {
      if (operation.kind === "create-topic" && outcome === null) creations.push(operation);
      if (operation.kind === "configure") changes[outcome === "NONE" ? "delete" : "add"](operation);
    });
    const isOfCreation = (topic: string): boolean => {
      const stored = settings.overridesOf(topic) ?? {};
      const createsTopics = [...liveBrokers].some(
        (broker) => settings.propertiesOf(broker)?.["auto.create.topics.enable"],
      );
      return (
        (createsTopics && areEqual(stored, {})) ||
        creations.some((one) => one.topic === topic && areEqual(stored, one.settings ?? {}))
      );
    };
    ensemble.onCommitted((txn, _zxid, at) => {
      eachConfigWrite(txn, (topic, isUpdate) => {
        if (!isUpdate || [...changes].some((one) => one.topic === topic)) return;
        if (!isOfCreation(topic)) return;
        const because = `ZooKeeper replaced the settings of ${topic} at ${time(at)} with those of another creation, without a notification`;
        waiveChange(topic, at, () => because);
      });
    });
  },
});

function areEqual(a: Settings, b: Settings): boolean {
  return Object.keys({ ...a, ...b }).every((key) => a[key] === b[key]);
}
