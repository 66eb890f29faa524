/** Kafka's own placers are the oracle for where the model puts replicas. */
import { execFileSync, spawnSync } from "node:child_process";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { TestFolder } from "../../../entries/testing/captured.ts";
import { fetchKafka } from "../../../extensions/real-kafka/install/kafka-jars.ts";
import { placeStriped } from "../../../src/model/kafka/quorum-controller/placement.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import { parseScenarioFile } from "../../../src/scenario/scenario-file.ts";
import { RandomStream, RandomStreams } from "../../../src/sim/index.ts";
import { runTrial } from "../../../src/trial/trial.ts";
import { seeds } from "../../../src/util/testing/samples.ts";

const RACKS = ["a", "b", "c", "d"];
const lacksTool = spawnSync("sh", ["-c", "command -v javac && command -v mvn"]).status !== 0;
const folder = new TestFolder();
afterAll(() => folder.remove());

const jarsOf = async (release) => `${await fetchKafka(release, () => {})}/*`;
const spell = (brokers) =>
  brokers.map(({ id, rack, fenced }) => `${id}:${rack ?? ""}:${fenced}`).join(",");

/** Returns the response to each request, as `Placers.java` describes them. */
async function askKafka(release, requests) {
  // Only 3.9 has ZooKeeper's classes, which the JVM needs to verify the program.
  const classPath = [folder.path, await jarsOf(release), await jarsOf("3.9.2")].join(":");
  const input = `${requests.map((words) => words.join(" ")).join("\n")}\n`;
  return execFileSync("java", ["-cp", classPath, "Placers"], {
    input,
    encoding: "utf8",
    stdio: "pipe",
  })
    .trim()
    .split("\n");
}

/** Racks may have different numbers of brokers. Even seeds have KRaft. */
function layoutOf(seed) {
  const random = new RandomStreams(`${seed}`).stream("layout");
  const count = random.between(3, 12);
  const names = RACKS.slice(0, random.pick([0, 2, 3, 3, 4]));
  const isEven = random.chance(1, 2);
  const brokers = Array.from({ length: count }, (_, index) => ({
    id: index + 1,
    rack: names.length === 0 ? null : isEven ? names[index % names.length] : random.pick(names),
    fenced: false,
  }));
  return {
    mode: seed % 2 === 0 ? "kraft" : "zookeeper",
    brokers,
    replicationFactor: random.between(1, Math.min(4, count)),
    partitions: random.between(1, 36),
    added: random.between(1, 15),
  };
}

/** Creates the topic and adds its partitions in a whole trial. */
function placeOnModel({ mode, brokers, replicationFactor, partitions, added }, seed) {
  const racks = brokers.flatMap(({ rack }) => rack ?? []);
  const fields = {
    mode,
    duration: "2s",
    cluster: { brokers: brokers.length, ...(racks.length > 0 && { racks }) },
    topics: [{ name: "t", partitions, replicationFactor, config: { "min.insync.replicas": 1 } }],
    producers: [{ rate: 1 }],
    consumers: [],
    admin: [{ at: "500ms", "add-partitions": "t", count: partitions + added }],
  };
  const file = parseScenarioFile(JSON.stringify(fields), "layout.yaml");
  let view = null;
  const onWorld = (trial) => {
    view = trial.view;
  };
  runTrial({ scenario: resolveScenario(file, `${seed}`), seed: `${seed}`, onWorld });
  return Array.from(
    { length: partitions + added },
    (_, partition) => view.partition("t", partition).assignment.replicas,
  );
}

function countsOf(brokers, lists) {
  const sorted = (has) =>
    brokers.map(({ id }) => lists.filter((list) => has(list, id)).length).sort((a, b) => a - b);
  return JSON.stringify([
    sorted((list, id) => list.includes(id)),
    sorted((list, id) => list[0] === id),
  ]);
}

describe.skipIf(lacksTool)("replica placement", { timeout: 900_000 }, () => {
  beforeAll(async () => {
    const options = ["-Xlint:all,-path,-classfile", "-Werror", "-proc:none", "-d", folder.path];
    const source = join(import.meta.dirname, "Placers.java");
    execFileSync("javac", [...options, "-cp", await jarsOf("3.9.2"), source]);
  }, 900_000);

  test("a new topic and added partitions get counts that Kafka gives under some seed", async () => {
    const requests = seeds([1, 2, 3, 4], 200).flatMap((seed) => {
      const layout = layoutOf(seed);
      const { mode, brokers, replicationFactor, partitions } = layout;
      const lists = placeOnModel(layout, seed);
      const request = (existing, placed) => [
        ...[mode, spell(brokers), placed.length, replicationFactor],
        ...[existing, lists[0][0], countsOf(brokers, placed)],
      ];
      return [request(0, lists.slice(0, partitions)), request(partitions, lists.slice(partitions))];
    });
    const responses = await askKafka("3.9.2", requests);
    expect(requests.filter((_, index) => responses[index] !== "found")).toEqual([]);
  });

  test.each(["3.9.2", "4.4.0"])(
    "with the same random numbers, KRaft %s has the same lists, also with fenced brokers",
    async (release) => {
      const random = new RandomStreams(`${seeds(1, 1).at(-1)}`).stream("striped");
      const cases = Array.from({ length: 500 }, () => {
        const layout = layoutOf(random.below(1_000_000));
        const brokers = layout.brokers.map(({ id, rack }) => ({
          id,
          rack: random.chance(1, 20) ? null : rack,
          fenced: id !== 2 && random.chance(1, 4),
        }));
        return { ...layout, brokers: random.shuffle(brokers), dice: random.below(100_000) };
      });
      const ours = cases.map(({ brokers, partitions, replicationFactor, dice }) => {
        const loaded = {
          below: (bound) => dice % Math.max(1, bound),
          shuffle: RandomStream.prototype.shuffle,
        };
        return JSON.stringify(placeStriped(brokers, partitions, replicationFactor, loaded));
      });
      const requests = cases.map(({ brokers, partitions, replicationFactor, dice }) => [
        "striped",
        spell(brokers),
        partitions,
        replicationFactor,
        dice,
      ]);
      expect(ours).toEqual(await askKafka(release, requests));
    },
  );
});
