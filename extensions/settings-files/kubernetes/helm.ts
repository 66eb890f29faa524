/**
 * Reads the values of a Helm chart for Kafka. It knows the layouts and defaults of Bitnami's chart, old and
 * new, and of Confluent's `cp-kafka`, on their own or as a subchart. Most other charts resemble one of them.
 */

import {
  isSimulated,
  isVariable,
  settingOf,
} from "../../../src/scenario/settings/names/spelling.ts";
import {
  BROKER_IMAGE,
  isSettingVariable,
  releaseOfImage,
  SAMPLE_SETTINGS,
} from "../containers/images.ts";
import { isInside } from "../containers/storage.ts";
import type { Defaults, FileContents } from "../contents.ts";
import { nodesOf } from "../pools.ts";
import { type Entry, readProperties } from "../text/properties.ts";
import type { Syntax } from "../text/syntax.ts";
import { at, fieldsOf, itemsOf, type Leaf, leavesOf, type Tree, textAt } from "../text/tree.ts";
import { addDeclaredTopic, topicsIn } from "../topics/topic-lists.ts";
import { ANYTHING, BROKER_SETTINGS, unknownSetting } from "../unknown.ts";
import {
  KRAFT_BY_DEFAULT,
  knownTo,
  likeliestVersion,
  majorOf,
  NEWEST_CHART,
  releaseOfChart,
  syntaxOfChart,
  WITH_POOLS,
} from "./bitnami.ts";
import { addEnsembleValues, addQuorumKind } from "./chart-quorum.ts";
import { addDoubts, type ChartSource, chartSourceOf } from "./chart-source.ts";
import { ENVIRONMENT, environmentIn } from "./chart-variables.ts";
import { ordinalOf } from "./installations.ts";
import { addStorage } from "./operators.ts";

/** Bitnami's chart has had separate sections for controllers and brokers since version 24. */
type Layout = "bitnami" | "old bitnami" | "confluent" | "other";

interface Chart {
  readonly layout: Layout;
  /** The version of Bitnami's chart. */
  readonly version: number | undefined;
  readonly values: Tree;
  readonly zookeeper: Tree | undefined;
  readonly contents: FileContents;
  /** The lines that have been accounted for. */
  readonly seen: Set<number>;
}

const CONFIGS = [
  "config",
  "configuration",
  "configurationOverrides",
  "overrideConfiguration",
  "extraConfig",
  "extraConfigYaml",
];
const KAFKA_VALUES = /(^|[/\\])kafka([-_.]values|[/\\]values)?\.ya?ml$/;
const COUNT = /^(replicaCount|replicas|brokers|brokerCount)$/i;
/** Sections that belong to other programs. */
const FOREIGN =
  /(^|\.)(\w*(zookeeper|registry|exporter|connect)\w*|provisioning|metrics|externalAccess|autoscaling|ui)\./i;
const ABOUT_REPLICAS =
  /(replication.?factor|in.?sync.?replicas|min.?isr)$|(pool|broker|controller)s?\.(.*\.)?replica(s|Count)$/i;
/** Values that only Bitnami's chart has. */
const OF_BITNAMI = new RegExp(
  `^(${String.raw`kraft\. provisioning\. externalAccess\. externalZookeeper\. volumePermissions\. sasl\.
  extraEnvVars extraConfig auth\.\w+Protocol listeners\.(client|interbroker)\. allowPlaintextListener
  controller\.(controllerOnly|extraConfig)`.replace(/\s+/g, "|")})`,
);
/** Fields of Bitnami's old chart that are not named after their settings. */
const RENAMED: { readonly [field: string]: string } = {
  maxMessageBytes: "message.max.bytes",
  logsDirs: "log.dirs",
};
const OLD_BITNAMI_SETTINGS: Defaults = {
  ...SAMPLE_SETTINGS,
  "default.replication.factor": 1,
  "log.flush.interval.messages": 10_000,
  "log.flush.interval.ms": 1_000,
};

/** Returns the part of the values that configures Kafka, and its chart. Null if there is none. */
function recognize(
  root: Tree,
  contents: FileContents,
  source: ChartSource | undefined,
): Pick<Chart, "layout" | "version" | "values"> | null {
  if (source?.origin.includes("bitnami")) {
    const values = (source.section ? at(root, source.section) : root) ?? { line: root.line };
    // Without a version, Helm installs the newest.
    const version =
      ordinalOf(source.version) ??
      (/^$|^\*|^>[^<]*$/.test(source.version ?? "")
        ? NEWEST_CHART
        : likeliestVersion(values, layoutOf(values, "bitnami") !== "old bitnami"));
    return { layout: version < WITH_POOLS ? "old bitnami" : "bitnami", version, values };
  }
  const origin = source?.isOwn ? undefined : source?.origin;
  const isOwnImage = hasKafkaImage(root);
  // Confluent's other charts have a `cp-kafka` section that only holds an address.
  const isConfluent = fieldsOf(at(root, "cp-kafka")).some(([key]) => key !== "bootstrapServers");
  const subchart = at(root, isConfluent ? "cp-kafka" : "kafka");
  // A chart with Kafka's image may still keep its settings in a section named `kafka`.
  const own = new Map([
    ...fieldsOf(isOwnImage || !subchart?.fields ? root : undefined),
    ...fieldsOf(subchart),
  ]);
  const values: Tree = { line: root.line, fields: own };
  const zookeeper = zookeeperIn(values, root);
  const known = isConfluent ? "confluent" : layoutOf(values, origin);
  const leaves = leavesOf(values);
  // Values for a chart from a repository may have nothing but their path and the style of their keys.
  const isGuessed =
    known === "other" &&
    KAFKA_VALUES.test(contents.file) &&
    imageIn(values) === "" &&
    !contents.neighbors.list(".").includes("Chart.yaml") &&
    fieldsOf(values).some(([key]) => OF_BITNAMI.test(`${key}.`));
  const layout = isGuessed ? layoutOf(values, "bitnami") : known;
  const hasSize = [values, at(values, "broker"), at(values, "controller")].some((one) =>
    sizeIn(one),
  );
  const hasSettings = leaves.some(
    ({ name, key }) =>
      !isVariable(key) && (name !== key || !key.includes(".")) && isSimulated(key, "broker"),
  );
  const isNamed = origin !== undefined || subchart?.fields !== undefined || hasKafkaImage(values);
  const hasPools = sizeIn(at(values, "broker")) ?? (zookeeper && sizeIn(values));
  const isImplied = zookeeper !== undefined && KAFKA_VALUES.test(contents.file);
  const isKafka =
    layout === "other"
      ? (isNamed && (hasSize || hasSettings)) || hasPools || (hasSize && hasSettings)
      : true;
  const isConfig = CONFIGS.some((key) =>
    settingsIn(at(values, key)).some(({ name }) => isSimulated(name, "broker")),
  );
  if (!isKafka && !isConfig && !isImplied) return null;
  if (!layout.endsWith("bitnami")) return { layout, version: undefined, values };
  if (source?.isOwn) return { layout: "other", version: undefined, values };
  return { layout, version: likeliestVersion(values, layout === "bitnami"), values };
}

function zookeeperIn(values: Tree, root: Tree): Tree | undefined {
  return at(values, "zookeeper") ?? at(root, "cp-zookeeper") ?? at(root, "zookeeper");
}

/** Returns false if the values are not those of a Kafka chart. */
export function addHelmValues(
  root: Tree,
  contents: FileContents,
  source: ChartSource | undefined = chartSourceOf(contents),
): boolean {
  const found = recognize(root, contents, source);
  if (found === null) return false;
  const { layout, version } = found;
  // A version that is only inferred from the keys is no reason to drop any of them.
  const isDeclared = version !== undefined && source?.origin.includes("bitnami") === true;
  const values = isDeclared ? knownTo(version, found.values, contents) : found.values;
  const zookeeper = isDeclared ? at(values, "zookeeper") : zookeeperIn(values, root);
  const leaves = leavesOf(values);
  const chart: Chart = { layout, version, values, zookeeper, contents, seen: new Set() };
  addDoubts(chart, source);
  const { brokers, quorum } = addNodePools(chart, root) ?? addNodes(chart);
  const roles = leaves.find(({ key, value }) => /process.?roles$/i.test(key) && value !== "");
  if (
    layout === "other" &&
    roles !== undefined &&
    !contents.shape.some(({ key }) => key === "mode")
  )
    contents.set("mode", "kraft", roles.key, roles.line);
  addSettings(chart, brokers, quorum);
  contents.syntax.broker = withFile(syntaxOf(chart), chart);
  addDeployment(chart, brokers, quorum);
  addTopics(chart, at(values, "topics") ?? (isDeclared ? undefined : at(root, "topics")));
  contents.version ??=
    textAt(values, "version") ?? textAt(values, "kafkaVersion") ?? releaseOfImage(imageIn(values));
  if (version !== undefined && at(values, "image", "tag") === undefined)
    contents.setDefaultRelease(`Bitnami's chart ${majorOf(version)}`, releaseOfChart(version));
  const pools = leavesOf(root).filter(({ name }) => /^(kafka)?nodePools?\./i.test(name));
  for (const leaf of new Set([...leaves, ...pools])) warnIfUnread(leaf, chart);
  for (const line of chart.seen) contents.accounted.add(line);
  return true;
}

function syntaxOf({ layout, version, values }: Chart): Syntax {
  const usual = version === undefined ? undefined : syntaxOfChart(version);
  const keys = usual?.keys ?? { storage: "persistence.enabled: true" };
  const used = CONFIGS.find((key) => settingsIn(at(values, key)).length > 0);
  if (used !== undefined) return { section: used, keys };
  return usual ?? (layout === "other" ? {} : { section: "configurationOverrides", keys });
}

/** Names the chart as the source of a default. */
function nameOf({ version }: Chart): string {
  return version === undefined ? "the chart" : `Bitnami chart ${majorOf(version)}`;
}

/** An overlay's text or list replaces the one below it, so a setting must go where the section is in force. */
function withFile(syntax: Syntax, { values, contents }: Chart): Syntax {
  const section = at(values, syntax.section ?? "");
  return section === undefined ? syntax : { ...syntax, file: contents.locate(section.line).file };
}

function hasKafkaImage(values: Tree): boolean {
  const names = [
    textAt(values, "image", "repository"),
    textAt(values, "image", "name"),
    textAt(values, "image"),
  ];
  return names.some((name) => BROKER_IMAGE.test(name ?? ""));
}

function sizeIn(section: Tree | undefined): Tree | undefined {
  return fieldsOf(section).find(
    ([key, { text = "" }]) => COUNT.test(key) && /^\d+$/.test(text),
  )?.[1];
}

function imageIn(values: Tree): string {
  const repository =
    textAt(values, "image", "repository") ??
    textAt(values, "image", "name") ??
    textAt(values, "image");
  const tag = textAt(values, "image", "tag") ?? textAt(values, "imageTag");
  if (!tag) return repository ?? "";
  // Without a repository, only the key tells whose version the tag is.
  return `${repository ?? (at(values, "imageTag") ? "cp-kafka" : "kafka")}:${tag}`;
}

function layoutOf(values: Tree, origin = ""): Layout {
  const image = imageIn(values).replace(/^kafka:.*/, "");
  const leaves = leavesOf(values);
  const isKafkaImage = BROKER_IMAGE.test(image);
  if (at(values, "cp-zookeeper") && (image === "" || isKafkaImage) && !at(values, "cp-kafka"))
    return "confluent";
  if (image.includes("cp-") && isKafkaImage && at(values, "brokers")) return "confluent";
  if (at(values, "broker", "combinedMode") || (image.includes("/") && !isKafkaImage))
    return "other";
  if (
    isKafkaImage &&
    !image.includes("bitnami") &&
    !at(values, "kraft") &&
    !at(values, "provisioning")
  )
    return "other";
  const hasFields = fieldsOf(values).some(
    ([key]) => /^[a-z]+[A-Z]/.test(key) && isSimulated(key, "broker"),
  );
  const hasPools = ["controller", "broker"].some((pool) => at(values, pool)?.fields);
  const isNew =
    hasPools ||
    at(values, "listeners", "client") ||
    at(values, "extraConfig") ||
    at(values, "overrideConfiguration");
  const marks = leaves.filter(({ name }) => OF_BITNAMI.test(name)).map(({ name }) => name);
  const isMarked = marks.some((name) =>
    /^(kraft|externalZ|auth|listeners|provisioning\.(topics|num|repl)|controller)/.test(name),
  );
  const isSized = ["controller", "broker"].some((pool) => at(values, pool, "replicaCount"));
  const isLikely =
    isSized &&
    (marks.length > 0 ||
      (!at(values, "controller", "service") && !at(values, "controller", "image")));
  const isOld = at(values, "replicaCount") && (hasFields || at(values, "zookeeper"));
  if (!/bitnami/.test(image + origin) && !isMarked && !isLikely && !isOld) return "other";
  return isNew ||
    !(hasFields || at(values, "replicaCount") || at(values, "auth") || at(values, "zookeeper"))
    ? "bitnami"
    : "old bitnami";
}

/** Like `addNodes`, for a chart that lists Strimzi's node pools. Returns null unless each has a size and roles. */
function addNodePools({ values, contents, seen }: Chart, root: Tree) {
  const [, listed] =
    [values, root].flatMap(fieldsOf).find(([key]) => /^(kafka)?nodePools$/i.test(key)) ?? [];
  const sections = (listed?.items ?? fieldsOf(listed).map(([, one]) => one)).filter(
    (one) => textAt(one, "enabled") !== "false",
  );
  const pools = sections.flatMap((section, i) => {
    const size = sizeIn(section);
    const roles = itemsOf(at(section, "roles")).flatMap(({ text }) => text ?? []);
    if (size === undefined || roles.length === 0) return [];
    return {
      name: `${i}`,
      replicas: Number(size.text),
      roles,
      from: contents.file,
      line: size.line,
    };
  });
  const isBroker = (_: Tree, i: number): boolean => pools[i]?.roles.includes("broker") === true;
  if (pools.length < sections.length || !sections.some(isBroker)) return null;
  const { shape, notes } = nodesOf(pools);
  contents.shape.push(...shape);
  contents.notes.push(...notes);
  if (pools.some(({ roles }) => roles.includes("controller")))
    contents.set("mode", "kraft", "roles");
  for (const { line } of pools) seen.add(line);
  return {
    brokers: sections.filter(isBroker),
    quorum: sections.filter((one, i) => !isBroker(one, i)),
  };
}

/** Records the node counts. Returns the sections that configure the brokers, and the rest of the quorum. */
function addNodes(chart: Chart) {
  const { layout, version = 0, values, zookeeper, contents } = chart;
  const [controller, broker] = [at(values, "controller"), at(values, "broker")];
  const size = (section: Tree | undefined) => countOf(section, chart);
  const [plain, controllers, brokers, servers] = [values, controller, broker, zookeeper].map(size);
  const set = (key: string, value: unknown, section?: Tree) =>
    value !== undefined && contents.set(key, value, "replicaCount", sizeIn(section)?.line);
  const assume = (defaults: Defaults) => contents.setDefaults(nameOf(chart), defaults, "");
  const enabled = textAt(zookeeper, "enabled");
  const external = textAt(values, "externalZookeeper", "servers");
  const usesKRaft = version >= KRAFT_BY_DEFAULT && enabled !== "true" && !external;
  const kraft =
    textAt(values, "kraft", "enabled") ?? (layout === "old bitnami" ? `${usesKRaft}` : undefined);
  const isNew = layout === "bitnami";
  const isExternal = Boolean(external || textAt(zookeeper, "url"));
  const isImplied =
    isExternal ||
    layout === "confluent" ||
    (!isNew && enabled !== "false" && zookeeper?.fields && controllers === undefined);
  if (isNew && plain !== undefined)
    contents.remark(
      sizeIn(values)?.line ?? null,
      "since version 24, Bitnami's chart ignores a top-level replicaCount",
      "as-in-kafka",
    );
  if (layout === "old bitnami") assume({ "cluster.brokers": 1 });
  if (kraft === "false" || (kraft !== "true" && (enabled === "true" || isImplied))) {
    set("mode", "zookeeper");
    set("cluster.brokers", brokers || (isNew ? undefined : plain), brokers ? broker : values);
    if (enabled === "false") return { brokers: [broker], quorum: [] };
    set("cluster.zookeeper", servers, zookeeper);
    if (layout.endsWith("bitnami")) assume({ "cluster.zookeeper": 1 });
    addEnsembleValues(zookeeper, servers, contents);
    return { brokers: [broker], quorum: [zookeeper] };
  }
  if (isNew || (layout === "old bitnami" && kraft === "true"))
    addQuorumKind(version, values, contents);
  if (isNew) {
    const voters = controllers ?? 3;
    const isCombined = textAt(controller, "controllerOnly") !== "true";
    if (controllers === undefined) assume({ "cluster.controllers": voters });
    set("mode", "kraft");
    set("cluster.controllers", controllers || undefined, controller);
    set("cluster.combined", isCombined && voters > 0);
    set(
      "cluster.brokers",
      (brokers ?? 0) + (isCombined ? voters : 0),
      brokers ? broker : controller,
    );
    const ofBrokers = [...(isCombined ? [controller] : []), ...(brokers ? [broker] : [])];
    return { brokers: ofBrokers, quorum: isCombined ? [] : [controller] };
  }
  const count = brokers ?? plain;
  set("cluster.brokers", count, brokers === undefined ? values : broker);
  const isCombined = textAt(broker, "combinedMode", "enabled") === "true";
  if (
    isCombined ||
    (controllers === undefined && (kraft === "true" || (enabled === "false" && layout !== "other")))
  ) {
    set("mode", "kraft");
    set("cluster.controllers", count ?? (layout === "other" ? undefined : 1));
    set("cluster.combined", true);
  } else if (controllers) {
    set("mode", "kraft");
    set("cluster.controllers", controllers, controller);
  }
  return { brokers: [broker], quorum: isCombined ? [] : [controller] };
}

/** Reads a map of settings, or the text of a properties file. */
function settingsIn(tree: Tree | undefined): Entry[] {
  const listed = itemsOf(tree).flatMap(({ text, line }) =>
    readProperties(text ?? "", text?.includes("\n") ? line + 1 : line),
  );
  return [...listed, ...leavesOf(tree)].filter(({ name }) => name.includes("."));
}

function variablesIn(tree: Tree | undefined): Entry[] {
  return environmentIn(tree).filter(isSettingVariable);
}

/** Returns the values that may be settings, such as `defaultReplicationFactor`. */
function fieldsIn(values: Tree): Entry[] {
  // Bitnami's chart writes numbers as `_10000`.
  return leavesOf(values)
    .filter(
      ({ name, key, value }) =>
        !FOREIGN.test(name) &&
        !/^topics\./.test(name) &&
        name.split(".").length < 4 &&
        value !== "" &&
        !isVariable(key),
    )
    .map(({ key, value, line }) => ({
      name: RENAMED[key] ?? key,
      value: value.replace(/^_(?=-?\d)/, ""),
      line,
    }));
}

function addSettings(
  chart: Chart,
  brokers: readonly (Tree | undefined)[],
  quorum: readonly (Tree | undefined)[],
): void {
  const { layout, values, zookeeper, contents, seen } = chart;
  const sections = [values, ...quorum.filter((one) => one !== zookeeper), ...brokers];
  const add = (entry: Entry, isVerbatim: boolean) => {
    seen.add(entry.line);
    const { name, value, line } = entry;
    if (!`${name}${value}`.includes("{{"))
      contents.entries.push({ name, value, line, place: "broker", isVerbatim });
    else if (isSimulated(name, "broker")) contents.warnComputed(line, name);
    else if (name.endsWith("ZOOKEEPER_CONNECT")) contents.set("mode", "zookeeper", name, line);
  };
  const ignore = ({ name, line }: Entry, text: string) => {
    if (isSimulated(name, "broker"))
      contents.remark(line, `${text} ${name}, and so does this trial`, "as-in-kafka", name);
    seen.add(line);
  };
  addUnreadConfigs(sections, contents);
  const isReplaced = layout === "old bitnami" && Boolean(textAt(values, "config"));
  for (const section of sections) for (const key of CONFIGS) seen.add(at(section, key)?.line ?? 0);
  const listed = (keys: readonly string[]) =>
    sections.flatMap((section) => keys.flatMap((key) => settingsIn(at(section, key))));
  // A whole file in `config` replaces the generated one, to which `extraConfig` would be appended.
  const hasOwnFile = layout === "bitnami" && sections.some((one) => textAt(one, "config"));
  const unused = CONFIGS.filter((key) => hasOwnFile && key.startsWith("extra"));
  for (const entry of listed(unused)) ignore(entry, "because config is set, the chart ignores");
  const inConfigs = listed(CONFIGS.filter((key) => !unused.includes(key)));
  const isField = ({ name, line }: Entry) =>
    isSimulated(name, "broker") &&
    !inConfigs.some((one) => one.line === line && one.name.endsWith(name));
  const variables = sections.flatMap((section) =>
    fieldsOf(section).flatMap(([key, tree]) => (ENVIRONMENT.test(key) ? variablesIn(tree) : [])),
  );
  for (const entry of [...fieldsIn(values).filter(isField), ...variables]) {
    if (layout === "bitnami" && entry.name !== "kraftVersion")
      ignore(entry, "since version 24, Bitnami's chart ignores");
    else if (isReplaced) ignore(entry, "because config is set, the chart ignores");
    else add(entry, false);
  }
  // A later section takes precedence, wherever it is in the file.
  for (const entry of new Map(inConfigs.map((one) => [one.name, one])).values()) add(entry, true);
  for (const { name, value, line } of inConfigs) {
    const other = contents.entries.findLast((one) => one.name === name);
    seen.add(line);
    if (other === undefined || other.value === value || !isSimulated(name, "broker")) continue;
    contents.warn(
      line,
      `${name}=${value} is overridden by line ${contents.locate(other.line).line}, which applies to all nodes in this trial`,
    );
  }
  if (layout === "old bitnami" && !isReplaced)
    contents.setDefaults(nameOf(chart), OLD_BITNAMI_SETTINGS);
}

function addDeployment(
  chart: Chart,
  brokers: readonly (Tree | undefined)[],
  quorum: readonly (Tree | undefined)[],
): void {
  const { layout, values, contents } = chart;
  const sections = layout === "bitnami" ? brokers : [values, ...brokers];
  const volatileIn = (some: readonly (Tree | undefined)[]) =>
    some.map((one) => at(one, "persistence", "enabled")).filter((one) => one?.text === "false");
  const [[volatile, second], [lost]] = [volatileIn(sections), volatileIn(quorum)];
  if (volatile !== undefined) contents.setEphemeral(volatile.line);
  if (volatile !== undefined && second === undefined && brokers.length > 1) {
    contents.setPersistent();
    contents.remark(
      volatile.line,
      "only some brokers have ephemeral storage, but an audit treats all of them that way",
      "only-adds-harm",
    );
  }
  if (lost !== undefined) contents.setEphemeralQuorum(lost.line);
  const [ignored] = layout === "bitnami" ? volatileIn([values]) : [];
  if (ignored !== undefined)
    contents.remark(
      ignored.line,
      "since version 24, Bitnami's chart ignores a top-level persistence",
      "as-in-kafka",
    );
  const logs = contents.entries.findLast(({ name }) => /^log\.dirs?$/.test(settingOf(name)));
  if (layout.endsWith("bitnami") && volatile === undefined && logs !== undefined) {
    const paths = sections.flatMap((one) => textAt(one, "persistence", "mountPath") ?? []);
    const [volume = "/bitnami/kafka"] = paths;
    const missed = logs.value.split(",").find((one) => !isInside(one.trim(), volume));
    const hasOthers = sections.some((one) => at(one, "extraVolumeMounts")?.items?.length);
    if (missed !== undefined && hasOthers)
      contents.doubtStorage(
        logs.line,
        `${missed} is taken to be on a persistent volume of extraVolumeMounts`,
      );
    else if (missed !== undefined) contents.setMissedVolume(logs.line, missed, volume);
  }
  // Charts that generate Strimzi's resources use its fields.
  addStorage(sections, quorum, contents);
  const racks = leavesOf(values).find(
    ({ name, value }) =>
      /^(brokerRack(Assignment|Awareness\.enabled)|rack\.topologyKey)$/.test(name) &&
      !["", "false"].includes(value),
  );
  if (racks !== undefined && textAt(values, "rack", "enabled") !== "false")
    contents.setRackAware(racks.line, racks.value);
  for (const section of sections)
    contents.setGrace(textAt(section, "terminationGracePeriodSeconds"));
}

/** Reads the topics that the chart creates, from a list or from a map by name. */
function addTopics({ values, contents, seen }: Chart, plain: Tree | undefined): void {
  const provisioning = at(values, "provisioning");
  const isOn = textAt(provisioning, "enabled") === "true";
  const listed = isOn ? at(provisioning, "topics") : plain;
  const off = itemsOf(at(provisioning, "topics"))[0];
  if (!isOn && off !== undefined)
    contents.remark(
      off.line,
      "these topics are not created, because provisioning.enabled is not true",
      "as-in-kafka",
    );
  for (const topic of topicsIn(listed)) {
    const fallback = (key: string) =>
      isOn ? (at(provisioning, key) ?? { text: "1", line: topic[1].line }) : undefined;
    const usual = { partitions: fallback("numPartitions"), factor: fallback("replicationFactor") };
    for (const line of addDeclaredTopic(topic, contents, usual)) seen.add(line);
  }
}

function warnIfUnread({ name, key, value, line }: Leaf, { contents, seen }: Chart): void {
  if (seen.has(line) || FOREIGN.test(name) || value === "") return;
  const isSetting = /\.|^KAFKA_/.test(key) && isSimulated(key, "broker");
  const hasSettings =
    value.includes("=") && readProperties(value).some((one) => isSimulated(one.name, "broker"));
  if (!isSetting && !hasSettings && !ABOUT_REPLICAS.test(name)) return;
  contents.unknown(
    unknownSetting(key) ?? ANYTHING,
    line,
    `${name} is not applied, because its meaning depends on the chart`,
    name,
  );
}

function addUnreadConfigs(sections: readonly (Tree | undefined)[], contents: FileContents): void {
  for (const tree of sections.flatMap((one) => at(one, "overrideConfiguration") ?? [])) {
    if (/^[\w.]+=/m.test(tree.text ?? ""))
      contents.unknown(
        { ...BROKER_SETTINGS, unlessStated: false },
        tree.line,
        "the chart parses overrideConfiguration as YAML, so name=value does not set anything",
      );
  }
  for (const existing of sections.flatMap((section) => at(section, "existingConfigmap") ?? [])) {
    if (existing.text)
      contents.unknown(
        { ...BROKER_SETTINGS, unlessStated: false },
        existing.line,
        `the ConfigMap ${existing.text} is not read`,
      );
  }
}

function countOf(
  section: Tree | undefined,
  { zookeeper, contents, seen }: Chart,
): number | undefined {
  const tree = sizeIn(section) ?? at(section, "servers");
  const key = section === zookeeper ? "cluster.zookeeper" : "cluster.brokers";
  if (tree === undefined) contents.count(at(section, "replicaCount"), "replicaCount", key);
  seen.add(tree?.line ?? 0);
  return /^\d+$/.test(tree?.text ?? "") ? Number(tree?.text) : undefined;
}
