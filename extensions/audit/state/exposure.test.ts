/** Tests the arithmetic on a cluster's state, and the commands that repair it. */
import { expect, test } from "vitest";
import { MIN_ISR, UNCLEAN } from "../../../src/advice/settings.ts";
import { applyChanges, CHANGES } from "../changes.ts";
import { systemIn } from "../testing/memory-disk.ts";
import { snapshotOf, topicOf } from "../testing/snapshots.ts";
import { exposuresOf } from "./exposure.ts";
import { toolCommands } from "./tool-commands.ts";

const exposed = (text) => exposuresOf(systemIn({ text }));

test("each partition counts with its own ISR, and the broken topics come first", () => {
  const topics = [
    topicOf("safe", "123"),
    topicOf("thin", "123 234/23"),
    topicOf("__own", "123/1"),
    topicOf("7", "123 4/"),
  ];
  expect(exposed(snapshotOf("abcA", topics))).toMatchObject([
    { name: "7", offline: [1] },
    { name: "__own", belowMinIsr: [0], lostWith: { brokers: [1] } },
    { name: "thin", underReplicated: [1], stoppedBy: { brokers: [2, 3], racks: ["b", "c"] } },
  ]);
});

test("the only voter stops its partitions, also without racks", () => {
  const text = snapshotOf("----", [topicOf("a", "123"), topicOf("b", "234")], {
    quorum: { mode: "kraft", voters: [4] },
  });
  expect(exposed(text)).toMatchObject([{ name: "b", stoppedBy: { brokers: [4], racks: [] } }]);
});

test("the next leader's own min.insync.replicas decides", () => {
  const brokers = [1, 2, 3].map((id) => ({
    id,
    rack: null,
    config: { [MIN_ISR]: id === 2 ? "2" : "1", [UNCLEAN]: "false" },
  }));
  expect(exposed(snapshotOf("", [topicOf("a", "12")], { brokers }))).toMatchObject([
    { stoppedBy: { brokers: [1] } },
  ]);
});

test("a group shares the state of its partition of the offsets", () => {
  // Java's hash codes of these names are 97 and 98.
  const text = snapshotOf("abc", [topicOf("t", "123"), topicOf("__consumer_offsets", "123 3")], {
    groups: ["a", "b"],
  });
  expect(exposed(text).map(({ name, stoppedBy }) => `${name} ${stoppedBy.brokers}`)).toEqual([
    "__consumer_offsets 3",
    "a 3",
  ]);
});

test("kafka-topics --describe and an older snapshot give the state too", () => {
  const described = `Topic: a\tPartitionCount: 2\tReplicationFactor: 2\tConfigs: ${MIN_ISR}=1
\tTopic: a\tPartition: 0\tLeader: none\tReplicas: 11,12\tIsr: 12
\tTopic: a\tPartition: 1\tLeader: 13\tReplicas: 12,13\tIsr: 13\tElr: `;
  expect(exposed(described)).toMatchObject([{ offline: [0], stoppedBy: { brokers: [13] } }]);
  expect(exposed(snapshotOf("abcA", [{ name: "a", replicas: [[4]], config: {} }]))).toMatchObject([
    { offline: [0] },
  ]);
});

test("what a hosted service or a later release reports is unknown, and not an error", () => {
  const text = snapshotOf("abc", [topicOf("a", "")], { features: { "transaction.version": 3 } });
  expect(systemIn({ text }).guesses.map(({ key }) => key)).toEqual([
    "cluster.config.transaction.version",
    "topics[a].replicationFactor",
  ]);
});

test("a cluster may be larger than a scenario", () => {
  const text = snapshotOf("abc".repeat(101), [topicOf("a", `${"1 ".repeat(10_000)}2`)]);
  expect(exposed(text)).toMatchObject([{ stoppedBy: { brokers: [1, 2] } }]);
});

test("the advised reassignment leaves nothing exposed, and comes before the settings", () => {
  const topics = [
    topicOf("a", "4 2", { [MIN_ISR]: "1" }),
    topicOf("b", "142 123"),
    topicOf("__consumer_offsets", "14"),
  ];
  const system = systemIn({ text: snapshotOf("abca", topics) });
  const commands = toolCommands(
    system,
    applyChanges(system, CHANGES),
    { bootstrapServer: "k:1" },
    (plan) => {
      expect(JSON.parse(plan).partitions).toHaveLength(4);
      for (const { topic, partition, replicas } of JSON.parse(plan).partitions) {
        const moved = topics.find(({ name }) => name === topic);
        moved.replicas[partition] = replicas;
        moved.isr[partition] = replicas;
      }
      return "plan.json";
    },
  );
  expect(exposed(snapshotOf("abca", topics))).toEqual([]);
  expect(commands[0]).toBe(
    "kafka-reassign-partitions.sh --bootstrap-server k:1 --reassignment-json-file plan.json --execute",
  );
  expect(commands.at(-1)).toContain(`--entity-name a --add-config ${MIN_ISR}=2`);
});
