/**
 * Writes every simulated setting in every place, and requires it to reach its node or get a warning,
 * but not both. Kafka's jars say which releases have a setting, and the model's sources who reads it.
 */
import { readdirSync, readFileSync } from "node:fs";
import { afterEach, describe, expect, test, vi } from "vitest";
import { Trial } from "../../entries/trials.ts";
import {
  readSettingsFile,
  type SettingsPlace,
} from "../../extensions/settings-files/settings-file.ts";
import {
  CONSUMER_DEFAULTS,
  PRODUCER_DEFAULTS,
  withDefaults,
} from "../../src/model/clients/config.ts";
import {
  BROKER_DEFAULTS,
  type BrokerConfig,
  brokerConfig,
  NO_LIMIT,
  RACK_AWARE_SELECTOR,
  topicConfig,
} from "../../src/model/kafka/config.ts";
import { ZOOKEEPER_DEFAULTS } from "../../src/model/zookeeper/config.ts";
import { KAFKA_RELEASES } from "../../src/scenario/cluster/kafka-release.ts";
import { TIMEOUTS } from "../../src/scenario/cluster/timeouts.ts";
import { brokerConfigs, stringify } from "../../src/scenario/facts.ts";
import type { Fields } from "../../src/scenario/fields.ts";
import { type ResolvedScenario, resolveScenario } from "../../src/scenario/scenario.ts";
import { ScenarioError } from "../../src/scenario/scenario-error.ts";
import type { SettingOwner } from "../../src/scenario/settings/names/aliases.ts";
import { allowedValues } from "../../src/scenario/settings/names/allowed-values.ts";
import { settingWarnings } from "../../src/scenario/settings/names/relevance.ts";
import { isSimulated } from "../../src/scenario/settings/names/spelling.ts";
import { adminOperations } from "../../src/scenario/validation/admin-operations.ts";
import { ignoredReconfigurations, unusedProducerSettings } from "../../src/trial/judge/warnings.ts";
import { subset } from "../../src/util/testing/samples.ts";
import { MODEL_CLIENTS } from "../../src/workloads/client-factory.ts";

const DEFAULTS: { readonly [owner in SettingOwner]: Fields } = {
  broker: BROKER_DEFAULTS,
  topic: topicConfig(brokerConfig(), {}),
  producer: PRODUCER_DEFAULTS,
  consumer: CONSUMER_DEFAULTS,
  zookeeper: ZOOKEEPER_DEFAULTS,
};

const MISSING = readFileSync(new URL("missing-settings.txt", import.meta.url), "utf8").split("\n");
const MODEL = new URL("../../src/model/kafka/", import.meta.url);
const SOURCES = readdirSync(MODEL, { recursive: true, encoding: "utf8" })
  .filter((path) => path.endsWith(".ts") && !/test|^config/.test(path))
  .map((path) => ({
    path: path.replaceAll("\\", "/"),
    text: readFileSync(new URL(path, MODEL), "utf8"),
  }));
const READERS = new Map(
  Object.keys(BROKER_DEFAULTS).map((key) => [
    key,
    SOURCES.filter(({ text }) => text.includes(`"${key}"`)),
  ]),
);

function isReadOnlyBy(key: string, paths: RegExp): boolean {
  const readers = READERS.get(key) ?? [];
  return readers.length > 0 && readers.every(({ path }) => paths.test(path));
}

/** The `feature.*` flags are not Kafka's settings. */
function keysOf(owner: SettingOwner): string[] {
  return Object.keys(DEFAULTS[owner]).filter((key) => !key.startsWith("feature."));
}

const VALUES: Fields = {
  acks: "0",
  "replica.selector.class": RACK_AWARE_SELECTOR,
  "transaction.version": 1,
  "default.replication.factor": 2,
  "group.consumer.assignors": "range",
  "group.remote.assignor": "range",
  "partition.assignment.strategy": "roundrobin",
};

/** Returns a value near the default, which conflicts with as few other settings as possible. */
function otherValue(key: string, usual: unknown): unknown {
  if (key in VALUES) return VALUES[key];
  if (typeof usual === "boolean") return !usual;
  if (typeof usual !== "number")
    return allowedValues(key).find((word) => word !== usual) ?? "other";
  if (usual === NO_LIMIT || usual < 0) return 123_456;
  if (!Number.isInteger(usual)) return usual / 2;
  return usual > 1e9 || /consumer\.min|replication\.factor|in\.flight/.test(key)
    ? usual - 1
    : usual + 1;
}

/** Starts one client's process, and returns the configuration with which it creates its Kafka client. */
function clientConfig(
  scenario: ResolvedScenario,
  node: string,
  owner: "producer" | "consumer",
): Fields {
  const spy = vi.spyOn(MODEL_CLIENTS, owner).mockClear();
  const { world } = new Trial({ scenario, seed: "1", invariants: false });
  for (const client of world.nodes.filter(({ name }) => name === node)) world.start(client);
  world.runUntilCondition(() => spy.mock.calls.length > 0, 1_000_000);
  const config: { [key: string]: unknown } = withDefaults(
    DEFAULTS[owner],
    spy.mock.calls[0]?.[0].config ?? {},
  );
  for (const key of ["retry.backoff", "reconnect.backoff", "socket.connection.setup.timeout"]) {
    config[`${key}.ms`] = Math.min(Number(config[`${key}.ms`]), Number(config[`${key}.max.ms`]));
  }
  return config;
}

interface Place {
  readonly name: string;
  readonly owner: SettingOwner;
  /** Returns the fields of a scenario that has the settings in this place. */
  readonly fields: (config: Fields) => Fields;
  /** The place's path for `--set`. */
  readonly path?: string;
  readonly hasFile?: boolean;
  readonly applied: (resolved: ResolvedScenario) => Fields;
}

const ofLastBroker = ({ scenario }: ResolvedScenario): BrokerConfig =>
  brokerConfigs(scenario).at(-1) as BrokerConfig;

function ofTopic(resolved: ResolvedScenario): Fields {
  const { admin, topics } = resolved.scenario;
  const [operation] = adminOperations(admin);
  const own = operation && "settings" in operation ? operation.settings : topics[0]?.config;
  return topicConfig(ofLastBroker(resolved), stringify(own ?? {}));
}

const PLACES: readonly Place[] = [
  {
    name: "all brokers",
    owner: "broker",
    fields: (config) => ({ cluster: { config } }),
    path: "cluster.config",
    hasFile: true,
    applied: ofLastBroker,
  },
  {
    name: "one broker",
    owner: "broker",
    fields: (config) => ({ cluster: { brokerConfig: { 3: config } } }),
    path: "cluster.brokerConfig.3",
    applied: ofLastBroker,
  },
  {
    name: "reconfigure",
    owner: "broker",
    fields: (set) => ({ admin: [{ at: "1s", reconfigure: "b3", set }] }),
    applied: ofLastBroker,
  },
  {
    name: "ZooKeeper",
    owner: "zookeeper",
    fields: (zookeeperConfig) => ({ cluster: { zookeeperConfig } }),
    path: "cluster.zookeeperConfig",
    applied: ({ scenario: { cluster } }) => (cluster.zookeeper > 0 ? cluster.zookeeperConfig : {}),
  },
  {
    name: "a topic",
    owner: "topic",
    fields: (config) => ({ topics: [{ name: "orders", config }] }),
    path: "topics[0].config",
    hasFile: true,
    applied: ofTopic,
  },
  {
    name: "create-topic",
    owner: "topic",
    fields: (config) => ({ admin: [{ at: "1s", "create-topic": "new", config }] }),
    path: "admin[0].config",
    applied: ofTopic,
  },
  {
    name: "configure",
    owner: "topic",
    fields: (set) => ({ admin: [{ at: "1s", configure: "orders", set }] }),
    applied: ofTopic,
  },
  {
    name: "producers",
    owner: "producer",
    fields: (config) => ({ producers: [{ config }] }),
    path: "producers[*].config",
    hasFile: true,
    applied: (resolved) => clientConfig(resolved, "p1", "producer"),
  },
  {
    name: "transfers",
    owner: "producer",
    fields: (config) => ({ transfers: { config } }),
    path: "transfers.config",
    applied: (resolved) => clientConfig(resolved, "t1", "producer"),
  },
  {
    name: "members",
    owner: "consumer",
    fields: (config) => ({ consumers: [{ group: "billing", config }] }),
    path: "consumers[*].config",
    hasFile: true,
    applied: (resolved) => clientConfig(resolved, "c1", "consumer"),
  },
  {
    name: "consumers",
    owner: "consumer",
    fields: (config) => ({ consumers: [{ config }] }),
    applied: (resolved) => clientConfig(resolved, "c1", "consumer"),
  },
];

const CLUSTERS = KAFKA_RELEASES.flatMap(({ name: kafka, modes }) =>
  modes.map((mode) => ({ kafka, mode })),
);
type Cluster = (typeof CLUSTERS)[number] & { readonly timeouts: "default" | "fast" };
type Way = "scenario" | "--set" | "--config";

/** Returns null if the scenario is rejected. */
function written(
  cluster: Cluster,
  place: Place,
  way: Way,
  key: string,
  value: unknown,
): ResolvedScenario | null {
  const fields = place.fields(way === "scenario" ? { [key]: value } : {});
  const whole = {
    name: "case",
    description: "A case.",
    topics: [{ name: "orders" }],
    ...cluster,
    ...fields,
  };
  const file = { file: "case.yaml", value: whole, lineOf: () => null };
  try {
    if (way === "scenario") return resolveScenario(file, "1");
    if (way === "--set")
      return resolveScenario(file, "1", [{ key: `${place.path}.${key}`, value: `${value}` }]);
    const read = readSettingsFile(`${key}=${value}`, "my.properties", place.owner as SettingsPlace);
    return resolveScenario(file, "1", read.overrides, read.notes);
  } catch (error) {
    if (error instanceof ScenarioError) return null;
    throw error;
  }
}

function warnsOf({ scenario, notes = [] }: ResolvedScenario, key: string): boolean {
  const warnings = [
    ...settingWarnings(notes),
    ...unusedProducerSettings(scenario),
    ...ignoredReconfigurations(scenario),
  ];
  return warnings.some((warning) => warning.includes(key));
}

/** True if Kafka would not use a value that is in the node's configuration. */
function isIgnored({ kafka, mode }: Cluster, { name, owner }: Place, key: string): boolean {
  if (MISSING.some((line) => line.startsWith(`${owner} ${key} `) && line.includes(kafka)))
    return true;
  // Each of these needs a second setting.
  if (/\.throttled\.|^client\.rack$/.test(key)) return true;
  if (name === "consumers") return keysOf(owner).indexOf(key) > keysOf(owner).indexOf("group.id");
  if (name === "producers" && key.startsWith("transaction")) return true;
  if (owner !== "broker") return key === "partitioner.ignore.keys";
  if (/^group\.consumer\.|^transaction\.version/.test(key) && Number(kafka) < 4) return true;
  const otherPlane = mode === "kraft" ? /^controller\/|zookeeper/ : /^(quorum|metadata\/)|kraft/;
  if (isReadOnlyBy(key, otherPlane)) return true;
  if (name === "all brokers") return false;
  if (key.endsWith(".version") || (key === "min.insync.replicas" && Number(kafka) >= 4.1))
    return true;
  // A KRaft broker runs the files that read these, but never appends, elects or deletes.
  const isOfController = /^(unclean\.|delete\.topic)|append\.linger|election\.backoff/.test(key);
  return mode === "kraft" && (isOfController || isReadOnlyBy(key, /^(quorum-)?controller\//));
}

/** The values that Kafka rejects, at least in some releases. */
const REJECTED =
  /^(broker (group\.version|eligible\.)|consumer group\.(protocol|remote)|transfers (acks|enable\.idem)|reconfigure .*throttled)/;

function* problemsOf(cluster: Cluster, place: Place, way: Way): Iterable<string> {
  const { owner, name } = place;
  const release = KAFKA_RELEASES.find(({ name }) => name === cluster.kafka);
  const usual = {
    ...DEFAULTS[owner],
    ...release?.levels,
    ...Reflect.get(release ?? {}, owner),
    ...Reflect.get(TIMEOUTS[cluster.timeouts], owner),
  };
  for (const key of keysOf(owner)) {
    const isLevel = /^(kraft|group)\.version$/.test(key);
    const value = isLevel ? 1 - usual[key] : otherValue(key, usual[key]);
    const resolved = written(cluster, place, way, key, value);
    const label = `${key}=${value} (${way} on ${Object.values(cluster).join(" ")})`;
    if (resolved === null) {
      if (![owner, name].some((prefix) => REJECTED.test(`${prefix} ${key}`)))
        yield `rejected: ${label}`;
    } else if (way !== "--config" || key !== "group.id") {
      const isApplied = !isIgnored(cluster, place, key) && place.applied(resolved)[key] === value;
      if (isApplied === warnsOf(resolved, key))
        yield `${isApplied ? "false warning" : "silent"}: ${label}`;
    }
  }
}

afterEach(() => void vi.restoreAllMocks());

describe.each(PLACES)("in $name", (place) => {
  const ways: Way[] = ["scenario"];
  if (place.path) ways.push("--set");
  if (place.hasFile) ways.push("--config");

  test("each setting takes effect or gets a warning", () => {
    const problems = subset(CLUSTERS, ({ kafka }) => ["3.9", "4.4"].includes(kafka)).flatMap(
      (cluster, i) => [
        ...problemsOf({ ...cluster, timeouts: "default" }, place, "scenario"),
        ...problemsOf({ ...cluster, timeouts: "fast" }, place, ways[i % ways.length] as Way),
      ],
    );
    expect(problems).toEqual([]);
  });

  test("each setting of another owner is rejected or gets a warning", () => {
    const cluster: Cluster = { kafka: "3.9", mode: "zookeeper", timeouts: "default" };
    const silent = Object.values(DEFAULTS)
      .flatMap((defaults) => Object.entries(defaults))
      .filter(([key]) => !isSimulated(key, place.owner) && !(key in DEFAULTS[place.owner]))
      .filter(([key, usual]) => {
        const resolved = written(cluster, place, "scenario", key, otherValue(key, usual));
        return resolved !== null && !warnsOf(resolved, key);
      });
    expect(silent).toEqual([]);
  });
});
