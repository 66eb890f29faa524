/** Varies how a system is written, and compares what is read with what the variation implies. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { exposuresOf } from "../state/exposure.ts";
import { systemIn } from "../testing/memory-disk.ts";
import { snapshotOf, topicOf } from "../testing/snapshots.ts";

function compose(command, changes = {}, release = "4.1.0") {
  const brokers = [1, 2, 3].map((id) => [
    `k${id}`,
    {
      image: `apache/kafka:${release}`,
      environment: {
        KAFKA_NODE_ID: id,
        KAFKA_PROCESS_ROLES: "broker,controller",
        KAFKA_CONTROLLER_QUORUM_VOTERS: "1@k1:1,2@k2:1,3@k3:1",
        KAFKA_BROKER_RACK: `r${id}`,
        KAFKA_MIN_INSYNC_REPLICAS: 2,
      },
      ...changes[id],
    },
  ]);
  const services = { ...Object.fromEntries(brokers), job: { image: "apache/kafka", command } };
  return systemIn({ "compose.yaml": JSON.stringify({ services }, null, 1) });
}
const create = (name, factor) =>
  `kafka-topics.sh --bootstrap-server k1:9092 --create --topic ${name} --replication-factor ${factor}`;
const topicsOf = ({ topics }) =>
  topics.map(({ name, replicationFactor, config }) => [name, replicationFactor, config]);

test.each([
  "@ # --config min.insync.replicas=3\n",
  `@; echo 'hint: ${create("b", 1)}'`,
  `echo ${create("b", 1)} && @`,
  "echo 'step # 1'; @",
  "for x in 1 2; do @; done && echo ready",
  "sleep 1 || true && @",
  "sleep 1; bash -c '@'",
])("%j creates only its topic, however the shell is started", (pattern) => {
  const script = pattern.replace("@", create("a", 3));
  for (const command of [["sh", "-c", script], `/bin/bash -ec "${script}"`]) {
    const system = compose(command);
    expect([topicsOf(system), system.guesses]).toEqual([[["a", 3, {}]], []]);
  }
});

test.each(["echo '@' | sh", "eval '@'", "sh <<E\n@\nE"])("%j may create topics", (pattern) => {
  const { guesses } = compose(["sh", "-c", pattern.replace("@", create("a", 1))]);
  expect(guesses.map(({ key }) => key)).toContain("topics");
});

test("the unsafe reading has no more replicas than any that the file states", () => {
  const factors = fc.shuffledSubarray([1, 2, 3], { minLength: 2 });
  const writers = fc.constantFrom(
    (factor) => create("a", factor),
    (factor) => `RF=${factor}; ${create("a", "$$RF")}`,
  );
  const property = fc.property(
    factors,
    writers,
    fc.constantFrom("3.6.0", "4.1.0"),
    (stated, write, release) => {
      const { topics } = compose(stated.map(write).join("\n"), {}, release);
      expect(topics[0].replicationFactor).toBeLessThanOrEqual(Math.min(...stated));
    },
  );
  fc.assert(property, { numRuns: 12 });
});

test.each([{ deploy: { replicas: 0 } }, { scale: 0 }, { profiles: ["spare"] }])(
  "a voter with %j is down, in its own rack",
  (stopped) => {
    for (const id of [1, 2, 3]) {
      const system = compose(create("a", 3), { [id]: stopped });
      expect(system.brokers.filter(({ isDown }) => isDown)).toMatchObject([{ id, zone: `r${id}` }]);
      expect(exposuresOf(system)[0].stoppedBy.racks).toEqual(
        ["r1", "r2", "r3"].toSpliced(id - 1, 1),
      );
    }
  },
);

test("a rack with two of three replicas is exposed, whichever brokers have no rack", () => {
  for (const racks of [..."ab-"].flatMap((x) =>
    [..."ab-"].flatMap((y) => [`${x}${y}-`, `-${x}${y}`]),
  )) {
    const system = systemIn({ "c.json": snapshotOf(racks, [topicOf("t", "123")]) });
    expect(exposuresOf(system).flatMap(({ stoppedBy }) => stoppedBy.racks)).toEqual(
      [..."ab"].filter((rack) => racks.includes(rack + rack)),
    );
  }
});

test("an override file gives the same topics as an edit", () => {
  const resource = (fields) =>
    `resource "kafka_topic" "t" {\n${Object.entries(fields)
      .map((pair) => pair.join(" = "))
      .join("\n")}\n}`;
  const base = { name: '"orders"', partitions: 1, replication_factor: 3 };
  for (const edit of [
    { name: '"other"' },
    { replication_factor: 1 },
    { config: '{ "min.insync.replicas" = 3 }' },
  ])
    for (const file of ["override.tf", "a_override.tf"])
      for (const named of [".", "main.tf", file]) {
        const system = systemIn({ "main.tf": resource(base), [file]: resource(edit) }, [named]);
        const edited = systemIn({ "main.tf": resource({ ...base, ...edit }) });
        expect([topicsOf(system), system.guesses]).toEqual([topicsOf(edited), []]);
      }
});

test("partitions without their topic's line are never dropped in silence", () => {
  const rows = "\tTopic: b\tPartition: 7\tLeader: 1\tReplicas: 1,2,3\tIsr: 1\n";
  for (const named of [["."], undefined]) {
    expect(() => systemIn({ "topics.txt": rows }, named)).toThrow("without such a filter");
    for (const files of [
      { "topics.txt": rows, "producer.properties": "acks=1" },
      { "topics.txt": `Topic: a PartitionCount: 1 ReplicationFactor: 1\n${rows}` },
    ])
      expect(systemIn(files, named).guesses).toMatchObject([{ key: "topics" }]);
  }
});

test("a cluster without topics is not said to leave out values", () => {
  for (const topics of [[], [topicOf("__consumer_offsets", "123")]]) {
    const { notes, assumptions } = systemIn({ "c.json": snapshotOf("abc", topics) });
    expect(JSON.stringify(notes)).not.toContain("leave out");
    expect(assumptions.join()).toContain("lists no topic");
  }
});
