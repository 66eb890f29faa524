/**
 * Decides between a settings file and the parts of a scenario that Kafka would prefer to it, such
 * as a topic's own `min.insync.replicas`. The user did not write a shipped scenario, so the file
 * wins there. In the user's own scenario Kafka's precedence applies, with a note.
 */
import { BROKER_DEFAULTS, TOPIC_KEYS } from "../../model/kafka/config.ts";
import { findRelease } from "../cluster/kafka-release.ts";
import { type Fields, isFields } from "../fields.ts";
import { applyOverrides, type Override, overrideAt, settled } from "../overrides.ts";
import { serverFiles } from "../rollout/files.ts";
import type { ParsedScenario } from "../schema/scenario-schema.ts";
import { BROKER_SETTINGS } from "../schema/setting-schema.ts";
import { harmless, mistake, remark, type SettingNote, warningNote } from "./read-settings.ts";

const MIN_ISR = "min.insync.replicas";
const FACTOR = "default.replication.factor";
const LEVEL = "kraft.version";
const BROKER_PATH = "cluster.config.";

/** Returns the broker settings that come from files, by Kafka's name. */
function brokerSettings(overrides: readonly Override[]): Map<string, Override> {
  const own = overrides.filter(
    ({ key, from }) => from !== undefined && key.startsWith(BROKER_PATH),
  );
  return new Map(own.map((one) => [one.key.slice(BROKER_PATH.length), one]));
}

export function topicKeyOf(brokerKey: string): string | undefined {
  return Object.entries(TOPIC_KEYS).find(([, key]) => key === brokerKey)?.[0];
}

function without(config: unknown, keys: readonly (string | undefined)[]): Fields {
  const entries = Object.entries(isFields(config) ? config : {});
  return Object.fromEntries(entries.filter(([key]) => !keys.includes(key)));
}

/** Removes the values of a shipped scenario that would hide a file's broker settings. */
export function yieldToFiles(scenario: Fields, overrides: readonly Override[]): Fields {
  const keys = [...brokerSettings(overrides).keys()];
  const { topics, cluster } = scenario;
  if (keys.length === 0 || !Array.isArray(topics)) return scenario;
  const ofTopic = (topic: Fields) => ({
    ...without(topic, keys.includes(FACTOR) ? ["replicationFactor"] : []),
    config: without(topic["config"], keys.map(topicKeyOf)),
  });
  const yielded = { ...scenario, topics: topics.map(ofTopic) };
  if (!isFields(cluster) || !isFields(cluster["brokerConfig"])) return yielded;
  const brokers = Object.entries(cluster["brokerConfig"]).map(([id, own]) => [
    id,
    without(own, keys),
  ]);
  return { ...yielded, cluster: { ...cluster, brokerConfig: Object.fromEntries(brokers) } };
}

/** A KRaft settings file implies a release, which yields to one that the user's scenario names. */
export function yieldToRelease(
  { kafka }: Fields,
  overrides: readonly Override[],
): readonly Override[] {
  const release = findRelease(String(isFields(kafka) ? kafka["version"] : kafka));
  if (!release?.modes.includes("kraft")) return overrides;
  return overrides.filter(({ key, isDefault }) => key !== "kafka" || !isDefault);
}

/** The racks and the ensemble that files only imply yield to a scenario's zones and controllers. */
export function yieldToLayout(
  { zones, cluster }: Fields,
  overrides: readonly Override[],
): readonly Override[] {
  const hasControllers = isFields(cluster) && cluster["controllers"] !== undefined;
  const isReplaced = (key: string): boolean =>
    (key === "cluster.racks" && zones !== undefined) ||
    (key === "cluster.zookeeper" && hasControllers);
  return overrides.filter(({ key, isDefault }) => !(isDefault && isReplaced(key)));
}

/** A file's list of voters implies a static quorum, which yields to a scenario that changes its voters. */
export function yieldToVoterChanges(
  scenario: Fields,
  overrides: readonly Override[],
  notes: SettingNote[],
): readonly Override[] {
  const isImplied = ({ key, value, isDefault }: Override): boolean =>
    key === `${BROKER_PATH}${LEVEL}` && value === "0" && isDefault === true;
  const implied = overrides.find(isImplied);
  if (implied === undefined) return overrides;
  const others = overrides.filter((override) => !isImplied(override));
  const { cluster, admin } = applyOverrides(scenario, others) as Fields;
  const { config, voters, controllers } = isFields(cluster) ? cluster : ({} as Fields);
  if (isFields(config) && config[LEVEL] !== undefined) return overrides;
  const hasObservers = voters !== undefined && voters !== controllers;
  if (!hasObservers && !changesVoters(admin)) return overrides;
  const warning = `${implied.from} has a static quorum, whose voters cannot change. The scenario needs dynamic voters, so it keeps the release's ${LEVEL}`;
  notes.push(
    warningNote(LEVEL, warning, { remedy: `Add --set ${LEVEL}=1, to test a dynamic quorum` }),
  );
  return others;
}

/** Looks into lists and random choices too. */
function changesVoters(admin: unknown): boolean {
  if (typeof admin !== "object" || admin === null) return false;
  return (
    "add-voter" in admin || "remove-voter" in admin || Object.values(admin).some(changesVoters)
  );
}

/** In a scenario without topics, a bare name that both topics and brokers have means the brokers' setting. */
export function withBrokerPaths(
  { topics }: Fields,
  overrides: readonly Override[],
): readonly Override[] {
  if (!Array.isArray(topics) || topics.length > 0) return overrides;
  return overrides.map((override) => {
    const { path, value } = settled(override);
    const isBare = path[0] === "topics" && !override.key.startsWith("topics");
    const fits = isBare && BROKER_SETTINGS[String(path.at(-1))]?.safeParse(value).success;
    return fits ? { ...override, key: BROKER_PATH + override.key } : override;
  });
}

/** In Kafka, `log.flush.interval.ms` defaults to `log.flush.scheduler.interval.ms`. */
export function withFlushIntervals(scenario: ParsedScenario): ParsedScenario {
  const key = "log.flush.interval.ms";
  const { cluster, admin } = scenario;
  if (key in cluster.config) return scenario;
  const complete = <Config extends Fields>(config: Config): Config => {
    const interval = config["log.flush.scheduler.interval.ms"];
    if (interval === undefined || key in config) return config;
    // Keep the schema's order, in which a failure file is read back.
    const entries = Object.entries(config).flatMap((entry) =>
      entry[0] === "log.flush.scheduler.interval.ms" ? [[key, interval], entry] : [entry],
    );
    return Object.fromEntries(entries);
  };
  const hasInterval = (broker: string): boolean =>
    key in (cluster.brokerConfig[broker.slice(1)] ?? {}) ||
    admin.some(({ reconfigure, set = {} }) => reconfigure === broker && key in set);
  const brokers = Object.entries(cluster.brokerConfig).map(([id, own]) => [id, complete(own)]);
  return {
    ...scenario,
    cluster: {
      ...cluster,
      config: complete(cluster.config),
      brokerConfig: Object.fromEntries(brokers),
    },
    admin: admin.map((entry) => {
      const { reconfigure, set } = entry;
      return reconfigure && set && !hasInterval(reconfigure)
        ? { ...entry, set: complete(set) }
        : entry;
    }),
  };
}

/**
 * Fits the topics to a cluster that a file made smaller. It lowers only values that the user did
 * not choose: the default replication factor, and those of a shipped scenario.
 */
export function fitTopics(
  scenario: unknown,
  overrides: readonly Override[],
  isShipped: boolean,
  notes: SettingNote[],
): unknown {
  if (!overrides.some(({ from }) => from !== undefined)) return scenario;
  if (!isFields(scenario) || !Array.isArray(scenario["topics"])) return scenario;
  const sized = overrideAt(["cluster", "brokers"], overrides)?.from;
  const brokers = Number(isFields(scenario["cluster"]) && scenario["cluster"]["brokers"]);
  const hasFactor = brokerSettings(overrides).has(FACTOR);
  const topics = scenario["topics"].map((topic: unknown, i) => {
    if (!isFields(topic)) return topic;
    const isGiven = (...path: string[]) => topicOverride(overrides, i, topic, path) !== null;
    const { name, replicationFactor: written, replicas, config } = topic;
    let factor = Number(written ?? 3);
    const isOurs = written === undefined || (isShipped && !hasFactor);
    const isFree = isOurs && replicas === undefined && !isGiven("replicationFactor");
    let fitted = topic;
    if (sized !== undefined && factor > brokers && brokers >= 1 && isFree) {
      factor = brokers;
      fitted = { ...topic, replicationFactor: factor };
      const warning = `${name} has replication factor ${factor}, because ${sized} has no more brokers`;
      notes.push(remark("replicationFactor", warning, "not-stated"));
    }
    const isTooStrict = isFields(config) && Number(config[MIN_ISR]) > factor;
    if (!isShipped || !isTooStrict || isGiven("config", MIN_ISR)) return fitted;
    return { ...fitted, config: without(config, [MIN_ISR]) };
  });
  return { ...scenario, topics };
}

/** The settings of the internal topics that need more than one broker by default. */
const INTERNAL = [
  "offsets.topic.replication.factor",
  "transaction.state.log.replication.factor",
  "transaction.state.log.min.isr",
] as const;

/**
 * Fits the internal topics to a cluster that a file made smaller. Some container images lower these
 * defaults, and with the others no group or transaction would work, so an outage of theirs is untested.
 */
export function fitInternalTopics(
  scenario: ParsedScenario,
  overrides: readonly Override[],
  notes: SettingNote[],
): ParsedScenario {
  const from = overrideAt(["cluster", "brokers"], overrides)?.from;
  if (from === undefined) return scenario;
  const { cluster, consumers, transfers, streams, apps } = scenario;
  const isTransactional = transfers !== undefined || streams !== undefined;
  const hasGroups = consumers.some(({ group }) => group !== undefined);
  const used = isTransactional || apps.length > 0 ? INTERNAL : INTERNAL.slice(0, hasGroups ? 1 : 0);
  const config = { ...cluster.config };
  for (const key of used) {
    if (config[key] !== undefined || BROKER_DEFAULTS[key] <= cluster.brokers) continue;
    config[key] = cluster.brokers;
    const warning = `${from} has too few brokers for Kafka's default ${key}=${BROKER_DEFAULTS[key]}. This trial uses ${cluster.brokers}`;
    const remedy = `Set ${key}=${cluster.brokers} in ${from}`;
    notes.push(warningNote(key, warning, { bearsOn: ["outage", "lag"], remedy }));
  }
  return { ...scenario, cluster: { ...cluster, config } };
}

/** Returns the override that set a field of one topic. */
function topicOverride(
  overrides: readonly Override[],
  index: number,
  { name }: { readonly name?: unknown },
  path: readonly string[],
): Override | null {
  return overrideAt(["topics", index, ...path], overrides, name);
}

/** Names each broker setting of a file that is not in force for some topic or broker. */
export function hiddenSettings(
  { topics, cluster, rollout }: ParsedScenario,
  overrides: readonly Override[],
  isShipped: boolean,
): SettingNote[] {
  const settings = brokerSettings(overrides);
  const notes: SettingNote[] = [];
  for (const [key, { from, value, isDefault }] of settings) {
    const hide = (overriddenBy: "topic" | "broker", holder: string, name: string, own: unknown) => {
      if (own === undefined || String(own) === value || isDefault) return;
      const warning = `${key}=${value} in ${from} is overridden: ${holder} has ${name}=${own}`;
      notes.push({ ...remark(key, warning, "as-in-kafka"), overriddenBy });
    };
    const topicKey = topicKeyOf(key);
    topics.forEach((topic, i) => {
      const check = (path: readonly string[], own: unknown) => {
        // The command line is meant to override the file.
        const given = topicOverride(overrides, i, topic, path);
        if (given !== null && given.from === undefined) return;
        hide("topic", `topic ${topic.name}`, String(path.at(-1)), own);
      };
      if (topicKey !== undefined) check(["config", topicKey], topic.config[topicKey]);
      if (key === FACTOR) check(["replicationFactor"], topic.replicationFactor);
      if (key === "num.partitions") check(["partitions"], topic.partitions);
    });
    for (const [id, own] of Object.entries(cluster.brokerConfig))
      hide("broker", `b${id}`, key, own[key]);
  }
  const [first] = settings.values();
  if (!isShipped || first === undefined || settings.has(MIN_ISR)) return notes;
  // In a rollout, a controller's file also sets some of the cluster's settings.
  const file =
    rollout?.files === undefined
      ? first.from
      : serverFiles(rollout, "broker").find(({ properties }) => !(MIN_ISR in properties))?.name;
  if (file === undefined) return notes;
  topics.forEach((topic, i) => {
    const own = topic.config[MIN_ISR] ?? cluster.config[MIN_ISR] ?? 1;
    if (own === 1 || topicOverride(overrides, i, topic, ["config", MIN_ISR]) !== null) return;
    const warning = `the scenario gives ${topic.name} ${MIN_ISR}=${own}, but ${file} does not set it, and Kafka's default is 1`;
    notes.push(remark(MIN_ISR, warning, "chosen"));
  });
  return notes;
}

/**
 * Makes each group member commit as its `enable.auto.commit` says. Without automatic commits it
 * commits after processing, unless the scenario says `before` or `never`.
 */
export function withCommitPolicies(
  scenario: ParsedScenario,
  overrides: readonly Override[],
  notes: SettingNote[],
): ParsedScenario {
  const key = "enable.auto.commit";
  const consumers = scenario.consumers.map((member, i) => {
    const isAuto = member.config[key];
    if (member.group === undefined || isAuto === undefined) return member;
    if (isAuto === (member.commit === "auto")) return member;
    if (!isAuto) return { ...member, commit: "after" as const };
    const isGiven = (...path: string[]) =>
      overrideAt(["consumers", i, ...path], overrides) !== null;
    if (isGiven("config", key) && !isGiven("commit")) return { ...member, commit: "auto" as const };
    const warning = `${key}=true is overridden: group ${member.group} has commit: ${member.commit}`;
    notes.push(
      warningNote(
        key,
        warning,
        isGiven("commit") ? harmless("chosen") : mistake("Remove one of them"),
      ),
    );
    return member;
  });
  return { ...scenario, consumers };
}
