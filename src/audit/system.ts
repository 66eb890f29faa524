/**
 * Builds the system that an audit tests: the cluster, topics and clients that the user's files describe.
 * Whatever the files leave open gets a usual value, which is listed as an assumption.
 */
import { CONSUMER_DEFAULTS } from "../model/clients/config.ts";
import { brokerDefaultsOf, findRelease, NEWEST_KAFKA } from "../scenario/kafka-release.ts";
import type { Override } from "../scenario/overrides.ts";
import { resolveScenario, type Scenario } from "../scenario/scenario.ts";
import { ScenarioError } from "../scenario/scenario-error.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import {
  type Deployment,
  RACKS_NOTE,
  STORAGE_NOTE,
  USUAL_ZONES,
} from "../scenario/settings/deployment.ts";
import { type SettingNote, warningNote } from "../scenario/settings/read-settings.ts";
import { settingOf } from "../scenario/settings/spelling.ts";
import type { Zones } from "../scenario/zones.ts";
import { formatControlPlane } from "../trial/summary/format-cluster.ts";
import { plural } from "../util/numbers.ts";
import { chooseTopics } from "./topics.ts";

export interface AuditInput {
  readonly files: readonly string[];
  readonly overrides: readonly Override[];
  readonly notes: readonly SettingNote[];
  readonly brokerIds: readonly number[];
  /** One for each file. */
  readonly deployments: readonly Deployment[];
}

export interface System {
  /** The system under load, without faults. Its weakest topic comes first. */
  readonly scenario: Scenario & { readonly zones: Zones };
  readonly deployment: Deployment;
  readonly assumptions: readonly string[];
  readonly notes: readonly SettingNote[];
}

/** Records per second, over all topics. */
const RATE = 20;
/** In seconds. By then the group has its positions, as it would in a system that has been running. */
export const LOAD_START = 10;
/** Enough for every record of the longest outage, as with a real producer's buffer. */
const MAX_OPEN = 10_000;
/** A compacted topic rejects records without a key. With this many keys, few records replace each other. */
const KEYS = 1_000_000;
const USUAL_NODES = 3;
const ZONE_NAMES = ["a", "b", "c"];
const GENERATED = "the audited system";

/** Throws ScenarioError if the files describe an impossible cluster. */
export function systemOf(input: AuditInput): System {
  const deployment: Deployment = Object.assign({}, ...input.deployments);
  const assumptions: string[] = [];
  const topics = chooseTopics(input.overrides, assumptions);
  const overrides = [...impliedNodes(input, deployment, assumptions), ...topics.overrides];
  const has = (part: string) => overrides.some(({ key }) => key.includes(part));
  const counts = (field: string) =>
    overrides.some(({ key }) => key === field || key === `cluster.${field}`);
  const isOfCluster = input.overrides.some(({ key, from }) => key === "mode" && from !== undefined);
  const hasBrokerFile = isOfCluster || input.brokerIds.length > 0;
  const knowsBrokers =
    hasBrokerFile || has("cluster.") || has("topics[") || has("min.insync.replicas");
  if (!knowsBrokers) assumptions.push("min.insync.replicas=2");
  const isCompacted = overrides.some(
    ({ key, value }) => key.endsWith("cleanup.policy") && /compact/i.test(value),
  );
  const written = {
    name: "audit",
    description: GENERATED,
    cluster: {
      ...(counts("brokers")
        ? {}
        : { brokers: Math.max(USUAL_NODES, topics.widest, deployment.brokersSeen ?? 0) }),
      config: knowsBrokers ? {} : { "min.insync.replicas": 2 },
    },
    topics: topics.topics,
    producers: [
      { rate: RATE, start: `${LOAD_START}s`, keys: isCompacted ? KEYS : 0, maxOpen: MAX_OPEN },
    ],
    consumers: [{ count: 2, group: groupOf(overrides), processing: "2ms" }],
  };
  const { scenario, notes } = resolve(written, overrides, input);
  const { cluster } = scenario;
  if (!counts("brokers")) assumptions.push(plural(cluster.brokers, "broker"));
  if (!counts(cluster.zookeeper > 0 ? "zookeeper" : "controllers")) {
    assumptions.push(formatControlPlane(cluster));
  }
  assumptions.push(...defaultsInForce(input.overrides));
  const hasMinIsr = ({ config }: { config: object }) => "min.insync.replicas" in config;
  if (!hasMinIsr(cluster) && !scenario.topics.every(hasMinIsr))
    assumptions.push("Kafka's default min.insync.replicas=1");
  const clients = (["producer", "consumer"] as const).filter((one) => !has(`${one}s[`));
  if (clients.length > 0) assumptions.push(`Java's defaults for the ${clients.join(" and ")}`);
  const system = withZones(withOwnMembers(topics.fitted(scenario)), input, deployment, assumptions);
  const isApplied = ({ name, warning }: SettingNote) =>
    name === STORAGE_NOTE ||
    name === RACKS_NOTE ||
    // A topic that states its own size needs no warning.
    (name === "num.partitions" && warning?.includes("is overridden: topic")) ||
    // The replication factor of an assumed topic is among the assumptions.
    name === "replicationFactor" ||
    (settingOf(name) === "broker.rack" && system.cluster.racks !== undefined);
  const left = [...notes.filter((note) => !isApplied(note)), ...disagreements(input.overrides)];
  if (input.overrides.length === 0) {
    left.push(
      warningNote(
        "file",
        `no setting in ${input.files.join(", ")} is simulated, so the whole system is assumed`,
      ),
    );
  }
  return { scenario: system, deployment, assumptions, notes: left };
}

/** Lists the values that an image, a chart, a provider or a client library supplies, by their source. */
function defaultsInForce(overrides: readonly Override[]): string[] {
  const bySource = new Map<string, Set<string>>();
  for (const override of inForce(overrides)) {
    const { key, value, name, isDefault } = override;
    if (!isDefault || name === undefined || key === "kafka") continue;
    bySource.set(name, (bySource.get(name) ?? new Set<string>()).add(`${shortName(key)}=${value}`));
  }
  return [...bySource].map(([name, settings]) => `${name} ${[...settings].join(", ")}`);
}

function shortName(key: string): string {
  return key.replace(/^(\w+\[\*\]\.|cluster\.)(config\.)?/, "");
}

/** Returns the override that decides each key: the last explicit one, or else the first default. */
export function inForce(overrides: readonly Override[]): Override[] {
  const winners = new Map<string, Override>();
  for (const one of overrides)
    if (!one.isDefault || !winners.has(one.key)) winners.set(one.key, one);
  // `--set` takes a bare name.
  return [...winners.values()].filter(
    ({ key }) => key === shortName(key) || !winners.has(shortName(key)),
  );
}

function resolve(written: object, overrides: readonly Override[], input: AuditInput) {
  try {
    const file = parseScenarioFile(JSON.stringify(written), GENERATED);
    const { scenario, notes = [] } = resolveScenario(file, "1", overrides, input.notes);
    return { scenario, notes };
  } catch (error) {
    if (!(error instanceof ScenarioError) || error.file !== GENERATED) throw error;
    // The lines of the generated scenario would mean nothing to the user.
    const problems = error.problems.map((problem) => ({ ...problem, line: null }));
    throw ScenarioError.of(input.files.join(", "), problems);
  }
}

function groupOf(overrides: readonly Override[]): string {
  return overrides.findLast(({ key }) => key.endsWith("config.group.id"))?.value || "app";
}

/** Returns the release and node counts that follow from the files together. Explicit values win. */
function impliedNodes(
  input: AuditInput,
  deployment: Deployment,
  assumptions: string[],
): Override[] {
  const { overrides, brokerIds, files } = input;
  const given = (name: string) =>
    overrides.findLast(({ key }) => key === name || key === `cluster.${name}`)?.value;
  const implied: Override[] = [];
  const imply = (key: string, value: unknown) =>
    implied.push({ key, value: String(value), from: files.join(", ") });
  const { zookeeperHosts = 0 } = deployment;
  // A KRaft file selects the newest release without naming it.
  const named = overrides.findLast(({ key, isDefault }) => key === "kafka" && isDefault !== true);
  const release = findRelease(named?.value ?? given("kafka") ?? "");
  const hasZooKeeper = zookeeperHosts > 0 || given("zookeeper") !== undefined;
  const mode = given("mode") ?? (hasZooKeeper ? "zookeeper" : (release?.modes[0] ?? "kraft"));
  imply("mode", mode);
  const assumed = release?.name ?? (mode === "kraft" ? NEWEST_KAFKA.name : "3.9");
  imply("kafka", assumed);
  if (named === undefined) assumptions.push(`Kafka ${assumed}`);
  if (zookeeperHosts > 1) imply("cluster.zookeeper", zookeeperHosts);
  if (given("brokers") === undefined) {
    const voters = given("combined") === "true" ? Number(given("controllers") ?? 0) : 0;
    const listed = new Set(brokerIds).size;
    if (listed > 1 || voters > 0) imply("cluster.brokers", Math.max(listed, voters));
  }
  return implied;
}

/** Warns about a broker or client setting that two files set differently. */
function disagreements(overrides: readonly Override[]): SettingNote[] {
  const ofFiles = overrides.filter(({ from, isDefault }) => from !== undefined && !isDefault);
  const last = new Map(ofFiles.map((one) => [one.key, one]));
  return ofFiles.flatMap(({ key, value, from, name = key }) => {
    const winner = last.get(key) as Override;
    if (winner.value === value || winner.from === from || key.endsWith("log.dirs")) return [];
    return warningNote(
      name,
      `${name}=${value} in ${from} is overridden: ${winner.from} has ${winner.value}`,
    );
  });
}

/**
 * A file holds one member's `group.instance.id`, so each simulated member gets its own. The members also get
 * Java's `auto.offset.reset`, which is not the default of a scenario's consumers.
 */
function withOwnMembers(scenario: Scenario): Scenario {
  const consumers = scenario.consumers.map((member) => {
    const { "group.instance.id": id, ...own } = member.config;
    const config = { "auto.offset.reset": CONSUMER_DEFAULTS["auto.offset.reset"], ...own };
    return { ...member, config, static: member.static || id !== undefined };
  });
  return { ...scenario, consumers };
}

/** Makes each rack a zone. Without racks the nodes are still in zones, but Kafka does not know them. */
function withZones(
  scenario: Scenario,
  { deployments }: AuditInput,
  deployment: Deployment,
  assumptions: string[],
): System["scenario"] {
  const { cluster } = scenario;
  const ofFiles = deployments.flatMap(({ rack }) => rack ?? []);
  const isAware = deployment.zones !== undefined || ofFiles.length > 0;
  const usual = ZONE_NAMES.slice(0, deployment.zones ?? USUAL_ZONES);
  const named = cluster.racks ?? (ofFiles.length === cluster.brokers ? ofFiles : undefined);
  const racks = (named ?? usual).map((rack) => rack.replace(/[^\w.-]/g, "-"));
  const names = deployment.isManaged && named === undefined ? ZONE_NAMES : [...new Set(racks)];
  if (named === undefined) {
    assumptions.push(
      `${usual.length} zones, ${isAware ? "each a rack" : "which Kafka does not know"}`,
    );
  }
  const misplaced = Array.from({ length: cluster.brokers }, (_, i) => i)
    .filter((i) => racks[i % racks.length] !== names[i % names.length])
    .map((i) => [`b${i + 1}`, racks[i % racks.length] as string]);
  return {
    ...scenario,
    cluster: named !== undefined || isAware ? { ...cluster, racks } : cluster,
    zones: { names, latency: "1ms", nodes: Object.fromEntries(misplaced) },
  };
}

/** Returns the system as the fields of a scenario file, without the values that its release implies. */
export function fieldsOf({ scenario }: System): object {
  const { kafka, cluster, zones, topics, producers, consumers } = scenario;
  const release = findRelease(String(kafka)) ?? NEWEST_KAFKA;
  const without = <Holder extends { config: object }>(holder: Holder, defaults: object) => {
    const isImplied = ([key, value]: [string, unknown]) =>
      Object.entries(defaults).some((one) => one[0] === key && one[1] === value);
    const config = Object.entries(holder.config).filter((entry) => !isImplied(entry));
    return { ...holder, config: Object.fromEntries(config) };
  };
  const { zookeeper, ...others } = without(cluster, brokerDefaultsOf({ release, from: null }));
  return {
    kafka,
    ...(scenario.timeouts === "default" ? {} : { timeouts: scenario.timeouts }),
    cluster: zookeeper === 0 ? others : { zookeeper, ...others },
    zones,
    topics,
    producers: producers.map((one) => without(one, release.producer)),
    consumers: consumers.map((one) => without(one, release.consumer)),
  };
}
