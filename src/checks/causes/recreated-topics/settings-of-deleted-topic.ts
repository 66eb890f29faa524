/** A KRaft broker clears a deleted topic's settings only if its previous metadata image had them. */
import type { ThrottleSide } from "../../../model/kafka/config.ts";
import { throttledIn } from "../../../observe/state/settings-view.ts";
import type { Context, Micros, Watch } from "../cause.ts";
import { defineCause, getOrCreate, time } from "../cause.ts";
import { SLOW_FOLLOWERS, waiveSlowFollowers } from "../shared/slow-followers.ts";
import { ThrottleBudgets } from "../shared/throttle-budgets.ts";
import { WRONG_SETTINGS, wrongSettings } from "../shared/wrong-settings.ts";

/** One incarnation of a topic. */
interface ConfiguredTopic {
  readonly settings: Map<string, string>;
  /** The metadata offset of its first setting. */
  from: number;
  deletion?: { readonly offset: number; readonly at: Micros };
  /** The brokers whose current process has had an image with these settings. */
  readonly seenBy: Set<number>;
}

export const SETTINGS_OF_DELETED_TOPIC = defineCause({
  name: "settings-of-deleted-topic",
  clause: "C-28",
  reason: "a broker applied a deleted topic's settings to the recreated one",
  fact: "a KRaft broker read a topic's settings and its deletion in one metadata update, and applies those settings to a new topic of the same name",
  reach:
    "that broker's settings of the topic, the records that its retention deletes because of them, and the replicas that they throttle",
  waives: [...new Set([...WRONG_SETTINGS, ...SLOW_FOLLOWERS])],
  bug: {
    summary:
      "A restarted broker applies a deleted topic's settings to a new topic of the same name. A shorter retention then deletes the new topic's records.",
    versions: { on: ["3.9", "4.4"], with: "KRaft" },
    harm: "loses acknowledged records",
    scenario: "docs/finds/settings-of-deleted-topic.yaml",
    evidence: "real",
    command: "trial run settings-of-deleted-topic --seed 1 --real",
    needs: { features: { kraft: true }, actions: ["delete-topic", "create-topic"] },
  },
  watch(context) {
    const { settings } = context.shadow.view;
    const incarnations = trackIncarnations(context);
    const open = wrongSettings(context);
    const openForThrottles = inheritedThrottles(context, incarnations);
    context.observers.onStep("TopicSettingsUsed", ({ broker, topic }, _node, at) => {
      const missed = missedBy(broker, incarnations.get(topic));
      const deletion = missed.at(-1)?.deletion;
      if (deletion === undefined) return;
      // The broker may have started from a snapshot that lacks the earlier ones.
      const candidates = missed.map((_, first) =>
        Object.fromEntries(missed.slice(first).flatMap((one) => [...one.settings])),
      );
      const applies = (): boolean =>
        candidates.some((inherited) => settings.matches(broker, topic, inherited));
      const because = `broker ${broker} read the settings of ${topic} together with its deletion of ${time(deletion.at)}, and applies them to the recreated topic`;
      open({ at, because, broker, topic, applies });
      openForThrottles(missed);
    });
  },
});

/** The deleted topics whose settings a broker has never cleared, oldest first. */
function missedBy(
  broker: number,
  incarnations: readonly ConfiguredTopic[] = [],
): ConfiguredTopic[] {
  const deleted = incarnations.filter(({ deletion }) => deletion);
  return deleted.slice(deleted.findLastIndex(({ seenBy }) => seenBy.has(broker)) + 1);
}

/** Returns a function that waives slow followers, once a broker has missed a list of throttled replicas. */
function inheritedThrottles(
  context: Watch,
  incarnations: ReadonlyMap<string, ConfiguredTopic[]>,
): (missed: readonly ConfiguredTopic[]) => void {
  const budgets = context.use(ThrottleBudgets);
  const listOf = ({ settings }: ConfiguredTopic, side: ThrottleSide) =>
    throttledIn(Object.fromEntries(settings), side);
  let isOpen = false;
  return (missed) => {
    if (isOpen || !missed.some((one) => listOf(one, "leader") ?? listOf(one, "follower"))) return;
    isOpen = true;
    budgets.inherits = (broker, side, { topic, partition }) => {
      const all = incarnations.get(topic) ?? [];
      if (all.some((one) => !one.deletion && listOf(one, side))) return false;
      const lists = missedBy(broker, all).flatMap((one) => listOf(one, side) ?? []);
      return lists.at(-1)?.has(partition, broker) ?? false;
    };
    waiveSlowFollowers(context, (...follower) => {
      const why = budgets.whyHeld("inherited", ...follower);
      return why && `${why}, which was set for a deleted topic of the same name`;
    });
  };
}

/** By topic name, oldest first. */
function trackIncarnations({ observers, shadow }: Context): ReadonlyMap<string, ConfiguredTopic[]> {
  const all = new Map<string, ConfiguredTopic[]>();
  const names = new Map<string, string>();
  const current = (name = ""): ConfiguredTopic | undefined =>
    all.get(name)?.find(({ deletion }) => !deletion);
  shadow.view.quorum.onCommitted(({ baseOffset: offset, records }, at) => {
    for (const record of records) {
      if (record.type === "Topic") {
        names.set(record.topicId, record.name);
        getOrCreate(all, record.name, () => []).push({
          settings: new Map(),
          from: Infinity,
          seenBy: new Set(),
        });
      } else if (record.type === "RemoveTopic") {
        const topic = current(names.get(record.topicId));
        if (topic !== undefined) topic.deletion = { offset, at };
      } else if (record.type === "Config" && record.resourceType === undefined) {
        const topic = current(record.resourceName);
        if (topic === undefined) continue;
        if (topic.settings.size === 0) {
          topic.from = offset;
          topic.seenBy.clear();
        }
        if (record.value !== null) topic.settings.set(record.name, record.value);
        else for (const one of all.get(record.resourceName) ?? []) one.settings.delete(record.name);
      }
    }
  });
  observers.on("MetadataApplied", ({ broker, offset }) => {
    for (const { from, deletion, seenBy } of [...all.values()].flat()) {
      if (from < offset && offset <= (deletion?.offset ?? offset)) seenBy.add(broker);
    }
  });
  observers.on("BrokerStarting", ({ broker }) => {
    for (const { seenBy } of [...all.values()].flat()) seenBy.delete(broker);
  });
  return all;
}
