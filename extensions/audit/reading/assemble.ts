/**
 * Assembles one system from the nodes, topics and clients of all files. Whatever the files leave open gets a
 * usual value, which is listed as an assumption.
 */

import { COPIES, MIN_ISR } from "../../../src/advice/settings.ts";
import { formatControlPlane } from "../../../src/analysis/summary/format-cluster.ts";
import { formatClients } from "../../../src/scenario/clients/format-clients.ts";
import type { Override } from "../../../src/scenario/overrides.ts";
import { resolveScenario, type Scenario } from "../../../src/scenario/scenario.ts";
import { type Problem, ScenarioError } from "../../../src/scenario/scenario-error.ts";
import { parseScenarioFile } from "../../../src/scenario/scenario-file.ts";
import { settingOf } from "../../../src/scenario/settings/names/spelling.ts";
import { harmless, type SettingNote } from "../../../src/scenario/settings/read-settings.ts";
import { distinctBy, groupBy } from "../../../src/util/group-by.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import { EPHEMERAL_QUORUM, RACKS_NOTE } from "../../settings-files/deployment.ts";
import { MACHINES_NOTE } from "../../settings-files/hosts.ts";
import { brokersOf, MIN_ISR_NOTE } from "../../settings-files/node-settings.ts";
import {
  type DescribedClient,
  groupOf,
  withOwnMembers,
} from "../../settings-files/system/clients.ts";
import type { Guess } from "../../settings-files/system/guess.ts";
import { withOlderProducers } from "../../settings-files/system/older-producers.ts";
import {
  inForce,
  type Parts,
  partsOf,
  warnOfDisagreements,
} from "../../settings-files/system/parts.ts";
import type { Reading, Readings } from "../../settings-files/system/readings.ts";
import { Remarks } from "../../settings-files/system/remarks.ts";
import { ASSUMED_TOPIC } from "../../settings-files/system/topics.ts";
import { type Given, shortName, withReadings } from "../../settings-files/system/unknowns.ts";
import {
  DEFAULT_FACTOR,
  givesFactor,
  lacksFactor,
  takesDefaultFactor,
  usualValues,
} from "../../settings-files/system/usual-values.ts";
import { hasTransactions, type System, transactionLogOf } from "../system.ts";
import { LOAD_START } from "../timing.ts";
import { withMachines } from "./machines.ts";
import { nodeFilesOf, placeNodes } from "./placement.ts";
import { topicsOf } from "./topics.ts";

/** Records per second. */
const RATE = 10;
const GENERATED = "the audited system";
/** Throws ScenarioError if the files describe an impossible cluster. */
export function assemble(files: Omit<Readings, "skipped">, given: Given): System {
  const remarks = new Remarks();

  const readings = withReadings(files, given, remarks);
  const { parts, nodes, ofCluster, stated } = partsOf(readings, given, remarks);
  const { from, topics, producers, consumers } = parts;
  doubtHigherMinimums(parts, remarks);
  const { scenario, notes: left } = resolve(parts, remarks);
  const deployment = withStatedStorage(parts, scenario, remarks);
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
      "as-in-kafka",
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
      ...own
        .filter((note) => !isAccountedFor(note, placed.isRackAware))
        .map((note) => (note.name === MIN_ISR_NOTE ? { ...note, ...harmless("applied") } : note)),
      ...remarks.notes,
    ],
  };
}

/** `cluster.ephemeral`, from a scenario or a flag, takes precedence over the files. */
function withStatedStorage(
  { deployment, from }: Parts,
  { cluster: { ephemeral } }: Scenario,
  remarks: Remarks,
): Parts["deployment"] {
  if (ephemeral === undefined) return deployment;
  if ((ephemeral === "quorum" || ephemeral === "all") && !deployment.isQuorumEphemeral)
    remarks.doubt(EPHEMERAL_QUORUM, "give the quorum persistent storage", from);
  return { ...deployment, isEphemeral: ephemeral === "brokers" || ephemeral === "all" };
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
  const { topics, producers, consumers, deployment } = parts;
  if (topics.described.some(({ origins }) => origins.some(({ key }) => key.endsWith("].size"))))
    remarks.warn(
      "the incidents start with empty topics. To use their sizes, pass the same files to a scenario with --config",
      "required-elsewhere",
    );
  const isGuessed = [...producers, ...consumers].some(({ isGuess }) => isGuess);
  for (const { source, library } of isGuessed ? readings : []) {
    if (library?.isGuess !== true) continue;
    const { file } = source.files[0];
    const reason = `${file} is taken for a client of ${library.name}, only because of how it spells a setting. To confirm or correct that, name the library with --client`;
    remarks.doubt(reason, `--client ${library.name}`, file, false);
  }
  if (deployment.storageDoubt !== undefined && !deployment.isEphemeral)
    remarks.warn(deployment.storageDoubt, "not-stated");
  if (
    deployment.isStorageGuessed &&
    !parts.overrides.some(({ key, from }) => !from && key.endsWith("log.dirs"))
  )
    remarks.guess({ key: "cluster.config.log.dirs", isUnsafe: false });
  const ignored = parts.overrides.find(({ from, key }) => !from && OF_INCIDENTS.test(key));
  if (ignored !== undefined)
    throw new UsageError(`--set ${ignored.key}: does not apply, because each incident has its own`);
}

/** The audit gives all brokers the lowest minimum, but a higher one stops writes sooner. */
function doubtHigherMinimums({ differing }: Parts, remarks: Remarks): void {
  const higher = differing.find(({ key }) => shortName(key) === MIN_ISR);
  if (higher === undefined) return;
  remarks.doubt(
    `${MIN_ISR}=${higher.value} in ${higher.from} may stop writes that this audit lets through`,
    "give every broker the same value, or audit these files together with a scenario",
    higher.from ?? "",
  );
}

/** Validates the parts as one scenario, which also fills in the defaults of its release. */
function resolve(parts: Parts, remarks: Remarks) {
  const { overrides, topics, producers, consumers } = parts;
  const has = (pattern: RegExp): boolean => overrides.some(({ key }) => pattern.test(key));
  const { brokers, partitions, config, isAutomatic } = usualValues(parts);
  if (MIN_ISR in config) remarks.takeDefault(`--set ${MIN_ISR}=${config[MIN_ISR]}`);
  if (takesDefaultFactor(parts)) remarks.assume(`Kafka's default ${DEFAULT_FACTOR}=1`);
  const models = topics.described.filter(({ name, like }) => name === like);
  const [isOpen, hasFactor] = [topics.described.some(lacksFactor), givesFactor(overrides)];
  const names = models.length > 0 ? models.map(({ name }) => name) : [ASSUMED_TOPIC];
  const written = {
    name: "audit",
    description: GENERATED,
    cluster: { brokers, config },
    topics: names.map((name) => ({ name, partitions })),
    producers: producers.map(() => ({
      rate: RATE,
      start: `${LOAD_START}s`,
      keys: 0,
    })),
    consumers: consumers.map((one) => ({ count: 2, group: groupOf(one), processing: "2ms" })),
  };
  const { scenario, notes = [] } = resolvedAsReported(written, parts, remarks);
  const { cluster } = scenario;
  if (brokers !== undefined) takeUsualCount("brokers", cluster.brokers, parts, remarks);
  if (!has(/^(cluster\.)?(zookeeper|controllers)$/)) {
    const kind = cluster.zookeeper > 0 ? "zookeeper" : "controllers";
    // A provider runs the quorum, and does not say how.
    if (parts.deployment.isManaged) remarks.assume(formatControlPlane(cluster));
    else takeUsualCount(kind, cluster[kind] ?? 0, parts, remarks);
  }
  const how = isAutomatic ? `, created automatically with Kafka's default ${DEFAULT_FACTOR}=1` : "";
  if (models.length === 0) remarks.assume(`a topic named ${ASSUMED_TOPIC}${how}`);
  if ((isOpen || models.length === 0) && !hasFactor && !(DEFAULT_FACTOR in config)) {
    const factor = `replicationFactor=${Math.min(COPIES, cluster.brokers)}`;
    if (parts.reports.length > 0 && models.length === 0)
      remarks.assume(`${factor} for it, because the cluster lists no topic for clients`);
    else remarks.takeDefault(`--set ${factor}`);
  }
  assumeDefaults(scenario, parts, remarks);
  return { scenario, notes };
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

/** True for a note about something that only other commands do not apply, or that is an assumption here. */
function isAccountedFor(
  { name, warning, overriddenBy }: SettingNote,
  isRackAware: boolean,
): boolean {
  return (
    [RACKS_NOTE, MACHINES_NOTE, "replicationFactor"].includes(name) ||
    // A topic that states its own size needs no warning.
    (name === "num.partitions" && overriddenBy === "topic") ||
    (isRackAware && warning === undefined && settingOf(name) === "broker.rack")
  );
}
