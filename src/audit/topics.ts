/** Chooses the topics of an audit: the weakest ones that the files name, small enough to run quickly. */
import type { Override } from "../scenario/overrides.ts";
import type { Scenario } from "../scenario/scenario.ts";
import { plural } from "../util/numbers.ts";

const TOPICS_MAX = 4;
const PARTITIONS_MAX = 6;
const USUAL_PARTITIONS = 3;
const OFFSETS_FACTOR = "topics[__consumer_offsets].replicationFactor";

export interface ChosenTopics {
  /** The `topics` of a scenario, to which the overrides apply. */
  readonly topics: readonly object[];
  readonly overrides: readonly Override[];
  /** The largest replication factor in the files. */
  readonly widest: number;
  /** Keeps the weakest topics of the resolved scenario, weakest first, and limits their size. */
  fitted(scenario: Scenario): Scenario;
}

export function chooseTopics(given: readonly Override[], assumptions: string[]): ChosenTopics {
  const nameOf = ({ key }: Override) => /^topics\[(?!\*\]|\d+\])([^\]]+)\]/.exec(key)?.[1];
  const overrides = given.flatMap((one) => {
    if (one.key === OFFSETS_FACTOR) {
      return { ...one, key: "cluster.config.offsets.topic.replication.factor" };
    }
    return nameOf(one)?.startsWith("__") ? [] : one;
  });
  const named = [...new Set(overrides.flatMap((one) => nameOf(one) ?? []))];
  const names = named.length > 0 ? named : ["events"];
  // If the files describe both the brokers and the topics, a missing replication factor is Kafka's default.
  const hasBrokers = given.some(({ key, from }) => key === "cluster.brokers" && from);
  const isOpen = (name: string) =>
    !overrides.some(({ key }) => key === `topics[${name}].replicationFactor`);
  const factor = "cluster.config.default.replication.factor";
  if (
    hasBrokers &&
    named.some(isOpen) &&
    !overrides.some(({ key }) => /^replicationFactor$|default\.replication\.factor$/.test(key))
  ) {
    overrides.push({ key: factor, value: "1", isDefault: true });
    assumptions.push("Kafka's default default.replication.factor=1");
  }
  const sets = (name: string, field: string, setting: string) =>
    overrides.some(({ key }) =>
      [
        field,
        setting,
        `topics[*].${field}`,
        `topics[${name}].${field}`,
        `cluster.config.${setting}`,
      ].includes(key),
    );
  const factors = overrides.filter(({ key }) => /replication\.?factor$/i.test(key));
  return {
    topics: names.map((name) => {
      return sets(name, "partitions", "num.partitions")
        ? { name }
        : { name, partitions: USUAL_PARTITIONS };
    }),
    overrides,
    widest: Math.max(0, ...factors.map(({ value }) => Number(value) || 0)),
    fitted(scenario) {
      const topics = weakestOf(scenario);
      const left = scenario.topics.length - topics.length;
      if (left > 0) assumptions.push(`${plural(left, "other topic")} no weaker than these`);
      const open = topics.find(
        ({ name }) => !sets(name, "replicationFactor", "default.replication.factor"),
      );
      if (open !== undefined) {
        const risk = open.replicationFactor > 1 ? " (Kafka's default is 1)" : "";
        assumptions.push(`replication factor ${open.replicationFactor}${risk}`);
      }
      if (named.length === 0) assumptions.push(`a topic named ${names[0]}`);
      if (topics.some(({ name }) => !sets(name, "partitions", "num.partitions"))) {
        assumptions.push(plural(USUAL_PARTITIONS, "partition"));
      }
      if (topics.some(({ partitions }) => partitions > PARTITIONS_MAX)) {
        assumptions.push(`${PARTITIONS_MAX} partitions stand for a larger topic`);
      }
      return { ...scenario, topics: topics.map(limited) };
    },
  };
}

type Topic = Scenario["topics"][number];

/** Returns the `min.insync.replicas` that is in force for a topic. */
export function minIsrOf(topic: Topic, { cluster }: Scenario): number {
  const key = "min.insync.replicas";
  return Number(topic.config[key] ?? cluster.config[key] ?? 1);
}

/** Prefers topics that differ in what decides their durability, and among those the fewest replicas. */
function weakestOf(scenario: Scenario): Topic[] {
  const spare = (topic: Topic) => topic.replicationFactor - minIsrOf(topic, scenario);
  const sorted = scenario.topics.toSorted(
    (a, b) => a.replicationFactor - b.replicationFactor || spare(a) - spare(b),
  );
  const kindOf = (topic: Topic) =>
    `${topic.replicationFactor} ${spare(topic)} ${topic.config["unclean.leader.election.enable"]}`;
  const distinct = sorted.filter(
    (one, i) => sorted.findIndex((other) => kindOf(other) === kindOf(one)) === i,
  );
  return [...new Set([...distinct, ...sorted])].slice(0, TOPICS_MAX);
}

function limited(topic: Topic): Topic {
  const partitions = Math.min(topic.partitions, PARTITIONS_MAX);
  return {
    ...topic,
    partitions,
    ...(topic.replicas && { replicas: topic.replicas.slice(0, partitions) }),
  };
}
