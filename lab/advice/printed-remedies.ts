/** Reads the changes that `explain --why` recommends from its screen, and checks that writes still succeed. */
import fc from "fast-check";
import type { TestFolder } from "../../entries/testing/captured.ts";
import { worksWithoutFaults } from "./screens.ts";

type Config = { [key: string]: unknown };
type Part = { config: Config; replicationFactor?: number; replicas?: number[][] };
interface Failure {
  cluster: Part & { zookeeperConfig?: Config };
  topics: Part[];
  producers: Part[];
}

const CLUSTERS = [
  ...["3.6", "3.7", "3.9"].map((kafka) => ({ kafka, quorum: { zookeeper: 1 } })),
  ...["3.9", "4.0", "4.4"].map((kafka) => ({ kafka, quorum: { controllers: 1 } })),
];
const PRODUCE = { type: "Produce.request", at: "500ms", for: "1s", times: 1 };
const FAULTS = [
  { "duplicate-messages": "leader(orders-0)", ...PRODUCE },
  { "power-off": "brokers", at: "1500ms", for: "300ms", unsynced: "lost" },
  { "wipe-disk": "leader(orders-0)", at: "1900ms", for: "300ms" },
  { kill: "leader(orders-0)", at: "500ms", for: "3s" },
];

/** Generates scenarios with a fault that usually harms such a cluster. */
export function weakScenarios(count: number, seed: number): Failure[] {
  const scenarios = fc
    .record({
      cluster: fc.constantFrom(...CLUSTERS),
      brokers: fc.constantFrom(1, 2, 3),
      factor: fc.constantFrom(1, 1, 2),
      minIsr: fc.constantFrom(1, 1, 2),
      acks: fc.constantFrom(1, "all"),
      fault: fc.constantFrom(...FAULTS),
    })
    .map(({ cluster: { kafka, quorum }, brokers, factor, minIsr, acks, fault }) => ({
      kafka,
      timeouts: "fast",
      duration: "2s",
      cluster: { ...quorum, brokers, config: { "min.insync.replicas": acks === 1 ? minIsr : 1 } },
      topics: [
        { name: "orders", partitions: 1, replicationFactor: Math.min(factor, brokers), config: {} },
      ],
      producers: [{ rate: 4, config: { acks, "enable.idempotence": false } }],
      consumers: [],
      faults: [fault],
    }));
  return fc
    .sample(scenarios, { numRuns: count, seed })
    .map((scenario, i) => (i % 2 === 0 ? scenario : withPlacedReplicas(scenario)));
}

function withPlacedReplicas(scenario: Failure): Failure {
  const topics = scenario.topics.map((topic) => ({
    ...topic,
    replicas: [Array.from({ length: topic.replicationFactor ?? 1 }, (_, i) => i + 1)],
  }));
  return { ...scenario, topics };
}

/** Returns null if the trial has no harm to explain. */
export async function followRemedies(
  scenario: Failure,
  folder: TestFolder,
): Promise<{ recommended: string[]; problems: string[] } | null> {
  folder.write("failure.yaml", JSON.stringify(scenario));
  const line = "explain failure.yaml --seed 1 --why --workers 0";
  const { code, out, err } = await folder.trial(...line.split(" "));
  if (/has no failure or harm/.test(err.replace(/\s+/g, " "))) return null;
  if (code !== 0) throw new Error(out + err);
  const recommended = out.replace(/\n {15}/g, " ").match(/(?<=^ {2}Recommended +)\S.*/gm) ?? [];
  return {
    recommended,
    problems: recommended.filter((text) => !worksWithoutFaults(withSettings(scenario, text))),
  };
}

function withSettings(original: Failure, text: string): Failure {
  const scenario = structuredClone(original);
  const { cluster, topics, producers } = scenario;
  for (const [, key = "", value = "", owner] of text.matchAll(/([\w.]+)=(\S+) \((\w+)\)/g)) {
    const part = (
      owner === "topics" ? topics[0] : owner === "producer" ? producers[0] : cluster
    ) as Part;
    if (owner === "zookeeper")
      cluster.zookeeperConfig = { ...cluster.zookeeperConfig, [key]: value };
    else if (["brokers", "zookeeper", "controllers"].includes(key))
      Object.assign(cluster, { [key]: Number(value) });
    else if (key === "kafka") upgrade(scenario, value);
    else if (key === "replicationFactor") part.replicationFactor = Number(value);
    else if (key === "replicas") part.replicas = JSON.parse(value);
    else if (value === "default") delete part.config[key];
    else part.config[key] = value;
  }
  return scenario;
}

function upgrade(scenario: Failure, kafka: string): void {
  Object.assign(scenario, { kafka }, kafka.startsWith("4") && { mode: "kraft" });
}
