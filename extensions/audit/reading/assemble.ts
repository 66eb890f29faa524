/**
 * Assembles one system from the nodes, topics and clients of all files. Whatever the files leave open gets a
 * usual value, which is listed as an assumption.
 */

import { MIN_ISR } from "../../../src/advice/settings.ts";
import { formatControlPlane } from "../../../src/analysis/summary/format-cluster.ts";
import { formatClients } from "../../../src/scenario/clients/format-clients.ts";
import type { Override } from "../../../src/scenario/overrides.ts";
import { resolveScenario, type Scenario } from "../../../src/scenario/scenario.ts";
import { type Problem, ScenarioError } from "../../../src/scenario/scenario-error.ts";
import { parseScenarioFile } from "../../../src/scenario/scenario-file.ts";
import { settingOf } from "../../../src/scenario/settings/names/spelling.ts";
import type { SettingNote } from "../../../src/scenario/settings/read-settings.ts";
import { distinctBy, groupBy } from "../../../src/util/group-by.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import type { LibraryName } from "../../settings-files/clients/client-libraries.ts";
import {
  type Deployment,
  RACKS_NOTE,
  STORAGE_NOTE,
  USUAL_ZONES,
} from "../../settings-files/deployment.ts";
import { DEPLOYMENT_FORMATS } from "../../settings-files/formats.ts";
import { MACHINES_NOTE } from "../../settings-files/hosts.ts";
import { brokersOf, prevailing } from "../../settings-files/node-settings.ts";
import { BROKER_SETTINGS } from "../../settings-files/unknown.ts";
import { type Guess, hasTransactions, type System, transactionLogOf } from "../system.ts";
import { LOAD_START } from "../timing.ts";
import { filesOf, isCluster, isOfZooKeeper } from "./choice.ts";
import {
  clientsIn,
  type DescribedClient,
  groupOf,
  overridesOf,
  withOwnMembers,
} from "./clients.ts";
import { withMachines } from "./machines.ts";
import { addUpNodes, impliedRelease, type Nodes, nodeFilesOf, placeNodes } from "./nodes.ts";
import { withOlderProducers } from "./older-producers.ts";
import type { Reading, Readings } from "./readings.ts";
import { Remarks } from "./remarks.ts";
import { ASSUMED_TOPIC, addUpTopics, fieldOf, type Topics, topicsOf } from "./topics.ts";
import { type SafeLimits, shortName, withReadings } from "./unknowns.ts";

/** The values that the command line adds to the files. */
export interface Given {
  readonly overrides: readonly Override[];
  readonly library?: LibraryName | undefined;
  /** Selects the safe reading of unknown settings, instead of the unsafe one. */
  readonly safe?: SafeLimits;
}

/** Records per second. */
const RATE = 10;
const USUAL_BROKERS = 3;
const USUAL_PARTITIONS = 3;
const GENERATED = "the audited system";
const DEPLOYING_FORMATS = [...DEPLOYMENT_FORMATS, "snapshot"];
export const DEFAULT_FACTOR = "default.replication.factor";
const DESCRIBES_BROKERS =
  /^(mode|cluster\.(brokers|controllers|zookeeper|config\.auto\.create\.topics\.enable))$/;

export interface Parts {
  /** The names of the files, for messages. */
  readonly from: string;
  /** Everything that a scenario for the system is built from, with the command line last. */
  readonly overrides: readonly Override[];
  readonly topics: Topics;
  readonly producers: readonly DescribedClient[];
  readonly consumers: readonly DescribedClient[];
  readonly brokersNeeded: number;
  /** The files in which a running cluster describes itself. */
  readonly reports: readonly string[];
  readonly deployment: Deployment;
  /** True if the files describe the brokers, and not only a few of their settings. */
  readonly hasBrokers: boolean;
  /** True if they are of a kind that decides the release and the number of nodes. */
  readonly deploysNodes: boolean;
}

/** Throws ScenarioError if the files describe an impossible cluster. */
export function assemble(files: Omit<Readings, "skipped">, given: Given): System {
  const remarks = new Remarks();

  const readings = withReadings(files, given, remarks);
  const { parts, nodes, ofCluster, stated, knowsBrokers } = partsOf(readings, given, remarks);
  const { from, topics, producers, consumers, deployment } = parts;
  const { scenario, notes: left } = resolve(parts, knowsBrokers, remarks);
  const zoned = placeNodes(scenario.cluster, nodes.pools, deployment, topics.brokerIds, remarks);
  const placement = withMachines(zoned, nodes.pools, readings, remarks);
  const { ids: _, ...placed } = placement;
  const all = topicsOf(topics, scenario, placement, remarks);
  for (const { origins } of topics.described) warnOfDisagreements(origins, remarks);
  if (stated.length + given.overrides.length + topics.described.length === 0) {
    remarks.doubt(
      `no setting in ${from} is simulated, so the whole system is assumed`,
      "add the files of your brokers or clients",
      from,
    );
  }
  warnOfDoubts(parts, readings, remarks);
  const origins = [
    ...ofCluster,
    ...topics.overrides.filter(({ key }) => key.startsWith("cluster.")),
  ];
  const cluster = { origins, config: scenario.cluster.config, brokers: placed.brokers };
  if (transactionLogOf(cluster) !== null && !hasTransactions(cluster))
    remarks.warn(
      "__transaction_state needs more brokers or replicas than it has, so no transaction can start",
    );
  // A running cluster reports every default, whether or not a topic overrides it.
  const told = left.filter(({ overriddenBy }) => !(deployment.isLive && overriddenBy === "topic"));
  const own = [...files.notes, ...readings.flatMap((reading) => reading.notes), ...told];
  return {
    kafka: scenario.kafka,
    ...(scenario.clients && { clients: scenario.clients }),
    timeouts: scenario.timeouts,
    ...placed,
    config: scenario.cluster.config,
    zookeeperConfig: scenario.cluster.zookeeperConfig,
    topics: all,
    producers: scenario.producers.map((fields, i) => ({
      ...(producers[i] as DescribedClient),
      fields,
    })),
    consumers: scenario.consumers.map((one, i) => ({
      ...(consumers[i] as DescribedClient),
      fields: withOwnMembers(one),
    })),
    deployment,
    syntax: readings.findLast(({ syntax }) => syntax.broker)?.syntax.broker,
    isPerBroker: isPerBroker(nodes.pools, readings),
    nodeFiles: nodeFilesOf(readings),
    origins,
    assumptions: remarks.assumptions,
    guesses: distinctGuesses(remarks.guesses),
    notes: [
      ...remarks.defaultNotes(),
      ...own.filter((note) => !isAccountedFor(note, placed.isRackAware)),
      ...remarks.notes,
    ],
  };
}

/** The fields of a scenario that are not part of a system. */
const OF_INCIDENTS = /^(duration|converge|faults|nemesis|admin|transfers|streams|apps|expect)\b/;

function isPerBroker(pools: Reading["pools"], readings: readonly Reading[]): boolean {
  return (
    brokersOf(pools).filter(({ id }) => id !== undefined).length > 1 &&
    !readings.some(({ source }) => source.format === "ansible")
  );
}

function warnOfDoubts(parts: Parts, readings: readonly Reading[], remarks: Remarks): void {
  const { producers, consumers, deployment } = parts;
  const isGuessed = [...producers, ...consumers].some(({ isGuess }) => isGuess);
  for (const { source, library } of isGuessed ? readings : []) {
    if (library?.isGuess !== true) continue;
    const { file } = source.files[0];
    const reason = `${file} is taken for a client of ${library.name}, only because of how it spells a setting. To confirm or correct that, name the library with --client`;
    remarks.doubt(reason, `--client ${library.name}`, file, false);
  }
  if (deployment.storageDoubt !== undefined && !deployment.isEphemeral)
    remarks.warn(deployment.storageDoubt);
  if (
    deployment.isStorageGuessed &&
    !parts.overrides.some(({ key, from }) => !from && key.endsWith("log.dirs"))
  )
    remarks.guess({ key: "cluster.config.log.dirs", isUnsafe: false });
  const ignored = parts.overrides.find(({ from, key }) => !from && OF_INCIDENTS.test(key));
  if (ignored !== undefined)
    throw new UsageError(`--set ${ignored.key}: does not apply, because each incident has its own`);
}

/** Files that describe no broker say nothing about racks, so they are not blamed for having none. */
function deploymentOf(readings: readonly Reading[], hasBrokers: boolean): Deployment {
  const usual = hasBrokers ? {} : { zones: USUAL_ZONES };
  return Object.assign(usual, ...readings.map(({ deployment }) => deployment));
}

/** Settles each broker setting on which the nodes' files differ, in whichever order they come. */
function agreed(
  overrides: readonly Override[],
  readings: readonly Reading[],
  remarks: Remarks,
): Override[] {
  const ofBrokers = readings.flatMap(({ pools, source }) =>
    source.format === "properties" && pools[0]?.roles.includes("broker") ? pools[0].from : [],
  );
  const isOfBroker = ({ from = "", key, isDefault }: Override): boolean =>
    ofBrokers.includes(from) && key.startsWith("cluster.config.") && !isDefault;
  const winners = [...groupBy(overrides.filter(isOfBroker), ({ key }) => key)].map(([key, own]) => {
    const setting = key.replace("cluster.config.", "");
    const winner = prevailing(
      setting,
      own.toSorted((a, b) => (a.value < b.value ? -1 : 1)),
    );
    const lacking = ofBrokers.filter((file) => !own.some(({ from }) => from === file));
    if (lacking.length > 0 && setting === MIN_ISR) {
      remarks.warn(
        `${setting}=${winner.value} is not set in ${lacking.join(", ")}, so Kafka's default of 1 applies to all nodes in this audit`,
      );
      return { key, value: "1", from: lacking[0], name: "Kafka's default" };
    }
    if (lacking.length > 0 && setting !== "log.dirs") {
      const from = lacking.join(", ");
      const text = `${setting}=${winner.value} is not set in ${from}, but applies to all nodes in this audit`;
      if (BROKER_SETTINGS.keys.includes(key))
        remarks.doubt(text, `set ${setting} in the file of every broker`, from, false);
      else remarks.warn(text);
    }
    return winner;
  });
  const settled = [...overrides.filter((one) => !winners.includes(one)), ...winners];
  warnOfDisagreements(settled, remarks);
  return settled;
}

/** Warns about a setting that two files set differently. The last one wins. */
function warnOfDisagreements(overrides: readonly Override[], remarks: Remarks): void {
  const explicit = overrides.filter(({ isDefault }) => !isDefault);
  const last = new Map(explicit.map((one) => [one.key, one]));
  for (const { key, value, from, name = key } of explicit) {
    const winner = last.get(key) as Override;
    if (winner.value === value || winner.from === from || key.endsWith("log.dirs")) continue;
    remarks.warn(`${name}=${value} in ${from} is overridden: ${winner.from} has ${winner.value}`);
  }
}

/** Validates the parts as one scenario, which also fills in the defaults of its release. */
function resolve(parts: Parts, knowsBrokers: boolean, remarks: Remarks) {
  const { overrides, topics, producers, consumers, brokersNeeded } = parts;
  const has = (pattern: RegExp): boolean => overrides.some(({ key }) => pattern.test(key));
  const isSized = has(/^(cluster\.)?brokers$/);
  const config: { [key: string]: number } = {};
  if (!knowsBrokers && !has(/min\.insync\.replicas$/)) {
    config[MIN_ISR] = 2;
    remarks.takeDefault(`--set ${MIN_ISR}=2`);
  }
  const models = topics.described.filter(({ name, like }) => name === like);
  const [isOpen, hasFactor] = [lacksFactor(topics), givesFactor(overrides)];
  if (takesDefaultFactor(parts)) {
    config[DEFAULT_FACTOR] = 1;
    remarks.assume(`Kafka's default ${DEFAULT_FACTOR}=1`);
  }
  const isAutomatic = models.length === 0 && !hasFactor && createsTopics(parts);
  if (isAutomatic) config[DEFAULT_FACTOR] = 1;
  const perZone = parts.deployment.isManaged ? (parts.deployment.zones ?? 1) : 1;
  const brokers = Math.ceil(Math.max(USUAL_BROKERS, brokersNeeded) / perZone) * perZone;
  const names = models.length > 0 ? models.map(({ name }) => name) : [ASSUMED_TOPIC];
  const written = {
    name: "audit",
    description: GENERATED,
    cluster: { ...(!isSized && { brokers }), config },
    topics: names.map((name) =>
      has(/num\.partitions$/) ? { name } : { name, partitions: USUAL_PARTITIONS },
    ),
    producers: producers.map(() => ({
      rate: RATE,
      start: `${LOAD_START}s`,
      keys: 0,
    })),
    consumers: consumers.map((one) => ({ count: 2, group: groupOf(one), processing: "2ms" })),
  };
  const { scenario, notes = [] } = resolvedAsReported(written, parts, remarks);
  const { cluster } = scenario;
  if (!isSized) takeUsualCount("brokers", cluster.brokers, parts, remarks);
  if (!has(/^(cluster\.)?(zookeeper|controllers)$/)) {
    const kind = cluster.zookeeper > 0 ? "zookeeper" : "controllers";
    // A provider runs the quorum, and does not say how.
    if (parts.deployment.isManaged) remarks.assume(formatControlPlane(cluster));
    else takeUsualCount(kind, cluster[kind] ?? 0, parts, remarks);
  }
  const how = isAutomatic ? `, created automatically with Kafka's default ${DEFAULT_FACTOR}=1` : "";
  if (models.length === 0) remarks.assume(`a topic named ${ASSUMED_TOPIC}${how}`);
  if ((isOpen || models.length === 0) && !hasFactor && !(DEFAULT_FACTOR in config)) {
    const factor = `replicationFactor=${Math.min(USUAL_BROKERS, cluster.brokers)}`;
    if (parts.reports.length > 0 && models.length === 0)
      remarks.assume(`${factor} for it, because the cluster lists no topic for clients`);
    else remarks.takeDefault(`--set ${factor}`);
  }
  assumeDefaults(scenario, parts, remarks);
  return { scenario, notes };
}

function lacksFactor({ described }: Topics): boolean {
  return described.some(
    ({ origins }) => !origins.some((one) => fieldOf(one) === "replicationFactor"),
  );
}

function givesFactor(overrides: readonly Override[]): boolean {
  return overrides.some(({ key }) =>
    /^(topics\[\*\]\.)?replicationFactor$|default\.replication\.factor$/.test(key),
  );
}

/** If the files describe both brokers and topics, a missing replication factor is Kafka's default. */
export function takesDefaultFactor({ topics, overrides }: Parts): boolean {
  const hasBrokers = overrides.some(({ key, from }) => key === "cluster.brokers" && from);
  return hasBrokers && lacksFactor(topics) && !givesFactor(overrides);
}

function takeUsualCount(
  field: string,
  count: number,
  { deploysNodes }: Parts,
  remarks: Remarks,
): void {
  const value = `${count}`;
  // More brokers are not always safer, so two counts of them would bound nothing.
  const readings = field === "brokers" ? undefined : { safe: value, unsafe: "1" };
  if (deploysNodes) remarks.guess({ key: `cluster.${field}`, value, isUnsafe: false, readings });
  else remarks.takeDefault(`--set ${field}=${value}`);
}

/** A reader may have found the place of a value that later got its readings or its usual value. */
function distinctGuesses(guesses: readonly Guess[]): Guess[] {
  const usual = new Map(
    guesses.flatMap((guess) => (guess.key && !guess.from ? [[guess.key, guess]] : [])),
  );
  const located = guesses
    .filter(({ from }) => from)
    .map((guess) => ({ ...guess, ...usual.get(guess.key ?? "") }));
  const others = guesses.filter(
    ({ key, from }) => !from && !located.some((guess) => guess.key === key),
  );
  return distinctBy([...located, ...others], (guess) => JSON.stringify(guess));
}

/** True if the brokers create a topic on its first use, and such a topic would accept writes. */
function createsTopics({ overrides, deployment, hasBrokers }: Parts): boolean {
  const given = (setting: string): string | undefined =>
    inForce(overrides).findLast(({ key }) => shortName(key) === setting)?.value;
  const isOn = given("auto.create.topics.enable") !== "false";
  return hasBrokers && !deployment.isManaged && isOn && Number(given(MIN_ISR) ?? 1) <= 1;
}

/** Moves a problem with too many replicas to the line that asks for them. */
function located(problem: Problem, overrides: readonly Override[]): Problem | undefined {
  if (problem.excessiveFactor === undefined) return undefined;
  const factor = String(problem.excessiveFactor);
  const settings = inForce(overrides);
  const origin = [/replicationFactor$/, /default\.replication\.factor$/]
    .map((name) => settings.find(({ key, value }) => name.test(key) && value === factor))
    .find(Boolean);
  if (origin === undefined) return undefined;
  const { from: file = "--set", line = null, key, name = key } = origin;
  const size = settings.find((one) => one.key === "cluster.brokers");
  const where = size?.line === undefined ? "" : `, which ${size.from}:${size.line} sets`;
  return { ...problem, file, line, field: name, message: problem.message + where };
}

/** A running cluster is right about itself, so a setting of it that the model rejects gets only a warning. */
function resolvedAsReported(
  written: object,
  parts: Parts,
  remarks: Remarks,
): ReturnType<typeof resolved> {
  const { overrides, from, reports } = parts;
  try {
    return resolved(written, overrides, from);
  } catch (error) {
    const [problem] = error instanceof ScenarioError ? error.problems : [];
    if (problem === undefined) throw error;
    const words = `${problem.field} ${problem.message}`.split(/[^\w.-]+/);
    const named = overrides.filter(({ key }) => words.includes(key.replace(/.*\.config\./, "")));
    const reported = named.filter(
      ({ key, from: file = "" }) => key.includes(".config.") && reports.includes(file),
    );
    const rejected = reported.findLast(({ value }) => words.includes(value)) ?? reported[0];
    if (rejected === undefined || named.some((setting) => setting.from === undefined)) throw error;
    remarks.doubt(
      `the model cannot take ${shortName(rejected.key)}=${rejected.value}, so the default applies: ${problem.message}`,
      `--set ${shortName(rejected.key)}=VALUE`,
      rejected.from ?? from,
    );
    const others = overrides.filter((setting) => setting !== rejected);
    return resolvedAsReported(written, { ...parts, overrides: others }, remarks);
  }
}

function resolved(written: object, overrides: readonly Override[], from: string) {
  try {
    const file = parseScenarioFile(JSON.stringify(written), GENERATED);
    return resolveScenario(file, "1", withOlderProducers(overrides));
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    const moved = error.problems.flatMap((problem) => located(problem, overrides) ?? []);
    if (moved.length > 0)
      throw ScenarioError.of(
        from,
        distinctBy(moved, ({ message }) => message),
      );
    if (error.file !== GENERATED) throw error;
    // The lines of the generated scenario would mean nothing to the user.
    const problems = error.problems.map((problem) => ({ ...problem, line: null }));
    throw ScenarioError.of(from, problems);
  }
}

/** Lists the values that Kafka, an image, a chart, a provider or a client library supplies. */
function assumeDefaults(
  { cluster, topics, clients }: Scenario,
  parts: Parts,
  remarks: Remarks,
): void {
  const defaults = inForce(parts.overrides).filter(
    ({ key, name, isDefault }) => isDefault && name && key !== "kafka",
  );
  for (const [name, own] of groupBy(defaults, (one) => one.name)) {
    const settings = new Set(own.map(({ key, value }) => `${shortName(key)}=${value}`));
    remarks.assume(`${name} ${[...settings].join(", ")}`);
  }
  const hasMinIsr = ({ config }: { config: object }): boolean => MIN_ISR in config;
  if (!hasMinIsr(cluster) && !topics.every(hasMinIsr))
    remarks.assume(`Kafka's default ${MIN_ISR}=1`);
  const open = (["producer", "consumer"] as const).filter(
    (role) => parts[`${role}s`][0]?.origins.length === 0,
  );
  const library = clients === undefined ? "Java" : formatClients(clients);
  if (open.length > 0) remarks.assume(`${library}'s defaults for the ${open.join(" and ")}`);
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

/** True for a note about something that only other commands do not apply, or that is an assumption here. */
function isAccountedFor(
  { name, warning, overriddenBy }: SettingNote,
  isRackAware: boolean,
): boolean {
  return (
    [STORAGE_NOTE, RACKS_NOTE, MACHINES_NOTE, "replicationFactor"].includes(name) ||
    // A topic that states its own size needs no warning.
    (name === "num.partitions" && overriddenBy === "topic") ||
    (isRackAware && warning === undefined && settingOf(name) === "broker.rack")
  );
}

/** The ensemble that the brokers connect to says nothing about their number or release. */
function deploymentsAmong(readings: readonly Reading[]): Reading[] {
  const isConnected = readings.some(({ deployment }) => deployment.zookeeperHosts);
  return readings
    .filter((one) => DEPLOYING_FORMATS.includes(one.source.format) && isCluster(one))
    .filter(
      ({ deployment, pools }) =>
        !(isConnected && deployment.zookeeperServers && pools.length === 0),
    );
}

export function partsOf(
  readings: readonly Reading[],
  given: Given,
  remarks: Remarks,
): {
  parts: Parts;
  nodes: Nodes;
  ofCluster: Override[];
  stated: Override[];
  knowsBrokers: boolean;
} {
  const from = [...new Set(readings.map(({ source }) => source.files[0].file))].join(", ");
  const topics = addUpTopics(readings, given.overrides);
  const factors = [...readings.flatMap(({ overrides }) => overrides), ...given.overrides]
    .filter(({ key }) => /replication\.?factor$/i.test(key))
    .map(({ value }) => Number(value) || 0);
  const widest = Math.max(0, ...new Set(factors));
  const nodes = addUpNodes(readings, widest, remarks);
  const ofEnsemble = readings.filter(isOfZooKeeper).flatMap(({ overrides }) => overrides);
  const ofBrokers = nodes.overrides.filter((override) => !ofEnsemble.includes(override));
  const deployment = deploymentOf(readings, ofBrokers.length + nodes.pools.length > 0);
  const ofCluster = agreed(nodes.overrides, readings, remarks);
  const producers = clientsIn(readings, "producers", given.library);
  const consumers = clientsIn(readings, "consumers", given.library);
  const stated = [
    ...ofCluster,
    ...topics.overrides,
    ...overridesOf(producers),
    ...overridesOf(consumers),
  ];
  const deployments = deploymentsAmong(readings);
  const deploysNodes = deployments.length > 0;
  const hasRelease = deployments.some(({ source }) => source.format !== "ansible");
  const implied = impliedRelease(
    [...stated, ...given.overrides],
    deployment,
    from,
    hasRelease,
    remarks,
  );
  // `implied` has replaced the release that a file only suggests.
  const isKept = ({ key, isDefault }: Override): boolean => key !== "kafka" || !isDefault;
  const overrides = [...implied, ...stated.filter(isKept), ...given.overrides];
  const brokersNeeded = Math.max(widest, topics.brokerIds.length);
  const knowsBrokers = ofBrokers.length + nodes.pools.length + topics.overrides.length > 0;
  const hasBrokers =
    nodes.pools.length > 0 || ofBrokers.some(({ key }) => DESCRIBES_BROKERS.test(key));
  const parts = {
    from,
    overrides,
    topics,
    producers,
    consumers,
    brokersNeeded,
    deployment,
    hasBrokers,
    deploysNodes,
    reports: readings
      .filter(({ source }) => ["snapshot", "topic description"].includes(source.format))
      .flatMap(filesOf),
  };
  return { parts, nodes, ofCluster: ofCluster.filter(isKept), stated, knowsBrokers };
}
