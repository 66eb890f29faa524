/**
 * Reads clusters and topics from Terraform: Amazon MSK, Aiven and Confluent Cloud, and `kafka_topic` and
 * similar resources. The other files in the folder supply variables and the resources that the
 * file refers to.
 */

import { isSimulated } from "../../../src/scenario/settings/names/spelling.ts";
import { distinctBy } from "../../../src/util/group-by.ts";
import { account, describeResource } from "../accounting/parts.ts";
import {
  baseName,
  type DefinedCluster,
  FileContents,
  type NamedText,
  type Neighbors,
  type Part,
} from "../contents.ts";
import { USUAL_ZONES } from "../deployment.ts";
import { declaredIn } from "../kubernetes/installations.ts";
import type { Placed } from "../names/owners.ts";
import { stageOfPath } from "../stages.ts";
import { type Entry, readProperties } from "../text/properties.ts";
import { at, fieldsOf, itemsOf, leavesOf, type Tree, textAt } from "../text/tree.ts";
import {
  ANYTHING,
  BROKER_SETTINGS,
  MORE_TOPICS,
  topicExists,
  topicSettings,
  unknownSetting,
} from "../unknown.ts";
import { parseHcl } from "./hcl.ts";
import { COMPUTED, isNull } from "./hcl-values.ts";
import { OVERRIDE_FILE } from "./override-files.ts";
import { filesIn, type Instance, Module } from "./terraform-module.ts";

const TOPIC = /(^|_)(kafka|msk)_topic$/;
/** Providers' clusters whose size and settings are not read. */
const OTHER_CLUSTER = /kafka_(cluster|instance)$|msk_serverless_cluster$/;
const CONFIGURATION = /^(aws_msk_configuration|confluent_kafka_cluster_config)$/;
const UNREAD_FILE = /\.tf(vars)?\.json$/;
const AUTOMATIC_VALUES = /^terraform\.tfvars$|\.auto\.tfvars$/;
const BROKER_COUNT =
  /^(\w+_)?(num(ber)?(_of)?_\w*(brokers?|nodes|instances)|brokers?_(nodes?_)?(count|number)|broker_nodes)$/;

/**
 * `valueFiles` are the texts of the `.tfvars` files that the user named. Of several clusters, an audit ranks
 * them, and other commands take the first. Throws ScenarioError.
 */
export function addTerraform(
  parts: readonly Part[],
  valueFiles: readonly string[],
  isAudited: boolean,
  contents: FileContents,
): void {
  const all = instancesOf(parts, valueFiles, contents);
  const clusters = preferEnabled(all.filter(isCluster));
  const named = clusters.filter(({ line }) => line > 0);
  const listed = all.filter(({ type, line }) => line > 0 && TOPIC.test(type));
  const topics =
    named.length > 0 ? listed.filter(({ isDisabled }) => !isDisabled) : preferEnabled(listed);
  contents.hasOnlyDisabledTopics = listed.length > 0 && topics.length === 0;
  const configuration = all.find(({ type, line }) => type === "aws_msk_configuration" && line > 0);
  // A file of topics or settings belongs to the cluster that the rest of the folder defines.
  const isPart = topics.length > 0 || configuration !== undefined;
  const [provider = "kafka"] = (topics[0] ?? configuration)?.type.split("_") ?? [];
  const fitting = clusters.filter(
    ({ type }) => provider === "kafka" || type.replace("module", "aws").startsWith(provider),
  );
  const candidates = named.length > 0 || !isPart ? named : fitting;
  const ordered = isAudited ? ranked(candidates, all, contents) : candidates;
  const [cluster, ...others] = ordered;
  if (cluster?.line === 0)
    contents.remark(
      null,
      `the cluster ${cluster.label} is taken from another file in the folder`,
      "applied",
    );
  for (const { tree, line } of all.filter(
    (one) => one.line > 0 && one.type === "confluent_kafka_cluster_config",
  )) {
    addSettings(find(tree, /^config$/, line), { place: "broker" }, contents);
  }
  contents.warnOtherClusters(definitionsOf(ordered));
  if (cluster !== undefined) addCluster(cluster, all, contents);
  else if (configuration !== undefined)
    addMsk({ ...configuration, tree: { line: configuration.line } }, configuration, contents);
  const isOf = (topic: Instance, one: Instance | undefined) => {
    const service = textAt(topic.tree, "service_name");
    const id = textAt(topic.tree, "kafka_cluster", "id") ?? textAt(topic.tree, "cluster_arn");
    return (
      (service !== undefined && service === textAt(one?.tree, "service_name")) ||
      (id !== undefined && id === textAt(one?.tree, "id"))
    );
  };
  const names = new Set<string>();
  for (const topic of topics) {
    if (isOf(topic, cluster) || !others.some((other) => isOf(topic, other)))
      addTopic(topic, names, contents);
  }
  if (cluster === undefined && topics.some(({ type }) => type.startsWith("confluent")))
    addConfluentCloud(undefined, contents);
  for (const { label, line, isDisabled } of [cluster, topics[0]].flatMap((one) => one ?? [])) {
    if (isDisabled)
      contents.warn(
        line,
        `${label} is not created with the current variables, but this trial includes it`,
      );
  }
  warnUnread(all, clusters, contents);
  if (cluster !== undefined || all.some((one) => isUnreadCluster(one, contents)))
    contents.deployment = { ...contents.deployment, hasCluster: true };
  if (valueFiles.length === 0 && (cluster !== undefined || isPart)) warnUnloadedValues(contents);
}

function warnUnloadedValues(contents: FileContents): void {
  const unused = contents.neighbors
    .list(".")
    .filter((name) => name.endsWith(".tfvars") && !AUTOMATIC_VALUES.test(name));
  if (unused.length === 0) return;
  contents.unknown(
    ANYTHING,
    null,
    `Terraform does not load ${unused.join(" or ")} by itself. To apply one, list it with this file`,
  );
}

/** Prefers production, then size. A cluster whose settings cannot be read is the smallest. */
function ranked(
  clusters: readonly Instance[],
  all: readonly Instance[],
  contents: FileContents,
): readonly Instance[] {
  if (clusters.length < 2) return clusters;
  const rankOf = (cluster: Instance) => {
    const alone = new FileContents(contents.file, contents.variables, contents.neighbors);
    addCluster(cluster, all, alone);
    const brokers = alone.shape.find(({ key }) => key === "cluster.brokers")?.value;
    const isRead = alone.entries.length + alone.defaults.length > 0;
    const file = cluster.line > 0 ? baseName(contents.locate(cluster.line).file) : "";
    return { cluster, stage: stageOfPath(file), size: Number(brokers ?? (isRead ? 0 : -1)) };
  };
  return clusters
    .map(rankOf)
    .sort((a, b) => b.stage - a.stage || b.size - a.size)
    .map(({ cluster }) => cluster);
}

/** Resources of different types may have one label, and so do the instances of one resource. */
function definitionsOf(clusters: readonly Instance[]): DefinedCluster[] {
  const listed = [...clusters.slice(0, 1), ...distinctBy(clusters.slice(1), addressOf)];
  return listed.map((one) => {
    const isAmbiguous = listed.some(({ type, label }) => label === one.label && type !== one.type);
    return { label: isAmbiguous ? addressOf(one) : one.label, lines: [one.line] };
  });
}

function addressOf({ type, label }: Instance): string {
  return `${type}.${label}`;
}

/** Returns the output of each `templatefile` call in one folder's files, by path. Throws ScenarioError. */
export function renderedTemplates(
  files: readonly [NamedText, ...NamedText[]],
  valueFiles: readonly string[],
  neighbors: Neighbors,
): ReadonlyMap<string, string> {
  const contents = new FileContents(files[0].file, {}, neighbors);
  const parts = files.map((one) => ({ ...one, before: contents.append(one.file, one.text) }));
  instancesOf(parts, valueFiles, contents);
  return contents.rendered;
}

function instancesOf(
  parts: readonly Part[],
  valueFiles: readonly string[],
  contents: FileContents,
): Instance[] {
  const { neighbors } = contents;
  const own = parts.map(({ file }) => baseName(file));
  // A syntax error must name the line in its own file.
  for (const { file, text } of parts.slice(1)) parseHcl(text, file, "attribute");
  const files = [
    ...parts.map(({ file, text, before }) =>
      parseHcl("\n".repeat(before) + text, file, "attribute"),
    ),
    ...filesIn(".", (name) => name.endsWith(".tf") && !own.includes(name), neighbors),
  ];
  const values = [
    ...filesIn(".", (name) => name === "terraform.tfvars", neighbors),
    ...filesIn(".", (name) => name.endsWith(".auto.tfvars"), neighbors),
    ...valueFiles.map((one) => parseHcl(one, "the .tfvars file", "none")),
  ];
  const empty = new Module([], new Map(), ".", contents);
  const inputs = new Map(
    values.flatMap(({ attributes }) =>
      [...attributes].map(([name, value]) => [name, value(empty)] as const),
    ),
  );
  return new Module(files, inputs, ".", contents).instances();
}

/** Accounts for each instance, and names what may define a cluster or topics but is not read. */
function warnUnread(
  all: readonly Instance[],
  clusters: readonly Instance[],
  contents: FileContents,
): void {
  const { neighbors } = contents;
  const isUnread = (file: string): boolean =>
    UNREAD_FILE.test(file) ||
    (OVERRIDE_FILE.test(file) && filesIn(".", (name) => name === file, neighbors).length === 0);
  for (const name of neighbors.list(".").filter(isUnread))
    if (all.some((instance) => isCluster(instance) || TOPIC.test(instance.type)))
      contents.unknown(ANYTHING, null, `Terraform also applies ${name}, but this audit does not`);
  for (const instance of all) {
    const { type, label, tree, line } = instance;
    if (isUnattached(instance, all)) accountForUnattached(instance, contents);
    else if (line > 0) accountFor(instance, contents);
    const isModule = type === "module" && /kafka|msk|topic/.test(textAt(tree, "source") ?? "");
    const hasTopics =
      type === "module" && fieldsOf(tree).some(([name]) => /^(kafka_)?topics$/.test(name));
    const isRead = clusters.some((one) => one.tree === tree);
    const installed = installedValues(instance, contents);
    for (const file of installed) contents.accountFor(file);
    const hasUnreadValues = isChart(instance) && installed.length === 0;
    if (line > 0 && (hasUnreadValues || hasTopics || (isModule && !isRead))) {
      contents.unknown(
        isRead || hasTopics ? MORE_TOPICS : ANYTHING,
        line,
        `the ${isRead ? "topics" : "values"} of ${type} ${label} are not read`,
      );
    }
  }
}

function isChart({ type, tree }: Instance): boolean {
  return type === "helm_release" && /(^|\/)kafka$/.test(textAt(tree, "chart") ?? "");
}

/** Returns a release's `values` if all of them are files, which are read as sources of their own. */
function installedValues(instance: Instance, contents: FileContents): readonly string[] {
  if (!isChart(instance)) return [];
  const { file, line } = contents.locate(instance.line);
  const { valueFiles = [] } =
    contents.context.installations?.find((one) => one.file === file && one.line === line) ?? {};
  return at(instance.tree, "values")?.items?.length === valueFiles.length ? valueFiles : [];
}

/** A release that names a file of values is not one, because that file stands for its cluster. */
function isUnreadCluster(instance: Instance, contents: FileContents): boolean {
  const { type, tree, line, isDisabled } = instance;
  if (line === 0 || isDisabled) return false;
  if (isChart(instance)) {
    const { file } = contents.locate(line);
    const own = contents.context.installations?.filter((one) => one.file === file) ?? [];
    return own.every(({ product, valueFiles }) => product !== "kafka" || valueFiles.length === 0);
  }
  if (type !== "module") return type.endsWith("_cluster") && textAt(tree, "engine") === "kafka";
  const source = textAt(tree, "source") ?? "";
  return /msk|kafka.cluster/.test(source) && !/topic|acl|user|connect|^\./.test(source);
}

function accountFor(instance: Instance, contents: FileContents): void {
  const { type, label, tree, line, isDisabled } = instance;
  // A file that Terraform installs is accounted for as a file.
  const bodyLine = at(tree, "yaml_body")?.textLine ?? line;
  const isPassedOn = contents.locate(bodyLine).file !== contents.locate(line).file;
  const isRelease = type === "helm_release";
  const isStrimzi =
    isRelease && declaredIn(tree, contents.file).some(({ product }) => product === "strimzi");
  const isRead =
    isDisabled ||
    isPassedOn ||
    isStrimzi ||
    installedValues(instance, contents).length > 0 ||
    isCluster(instance) ||
    TOPIC.test(type) ||
    CONFIGURATION.test(type);
  const describe = (): string => (isRelease ? describeRelease(tree) : describeArguments(tree));
  const kind = type === "module" ? (textAt(tree, "source") ?? "") : type;
  account(
    "terraform",
    { name: `${type}.${label}`, line, isRead, kind, describe, values: () => leavesOf(tree) },
    contents,
  );
}

/** Describes a chart and its values. The `name` of a `set` block is the key of a value, and not a label. */
function describeRelease(tree: Tree): string {
  const leaves = leavesOf(tree).filter(({ name }) => !/^(name|description|depends_on)$/.test(name));
  return describeResource(leaves);
}

/** Leaves out the arguments that only label a resource or point to another. */
function describeArguments(tree: Tree): string {
  return leavesOf(tree)
    .filter(
      ({ name }) =>
        !/tags|labels|description|(^|[._])(name|id|arn|profile|group)s?$|depends_on/.test(name),
    )
    .map(({ key, value }) => `${key} ${value}`)
    .join(" ");
}

function preferEnabled(instances: readonly Instance[]): readonly Instance[] {
  const enabled = instances.filter(({ isDisabled }) => !isDisabled);
  return enabled.length > 0 ? enabled : instances;
}

function isCluster({ type, tree }: Instance): boolean {
  if (type !== "module")
    return type === "aws_msk_cluster" || type === "aiven_kafka" || OTHER_CLUSTER.test(type);
  const names = fieldsOf(tree).map(([name]) => name);
  if (
    names.some((name) =>
      /(kafka_version|server_properties|number_of_broker_nodes|broker_per_zone)$/.test(name),
    )
  )
    return true;
  return /msk/.test(textAt(tree, "source") ?? "") && names.some((name) => BROKER_COUNT.test(name));
}

/**
 * Returns the first attribute whose name matches, at any depth. Values from other files get a line
 * of this one.
 */
function find(tree: Tree | undefined, pattern: RegExp, line: number): Tree | undefined {
  const fields = fieldsOf(tree).filter(
    ([name, value]) => !isNull(value) && !/tags$|^vpc_conn|^for_each$/.test(name),
  );
  const [, own] = fields.find(([name]) => pattern.test(name)) ?? [];
  if (own !== undefined) return { ...own, line: own.line || line };
  return fields.map(([, inner]) => find(inner, pattern, line)).find(Boolean);
}

function addCluster(cluster: Instance, all: readonly Instance[], contents: FileContents): void {
  const { type, tree, line } = cluster;
  const version = find(tree, /kafka_version$/, line);
  if (/^\d+\.\d/.test(version?.text ?? "")) contents.version = version?.text;
  else if (version !== undefined) contents.warnComputed(version.line, "kafka_version");
  if (type === "aiven_kafka") addAiven(cluster, contents);
  else if (type === "confluent_kafka_cluster") addConfluentCloud(cluster, contents);
  else if (OTHER_CLUSTER.test(type))
    contents.unknown(BROKER_SETTINGS, line, `the size and settings of ${type} are not read`);
  else {
    const reference = referenceOf(cluster);
    const configuration = configurationOf(cluster, all);
    if (reference !== undefined && configuration === undefined)
      contents.unknown(BROKER_SETTINGS, line, "the cluster's configuration is not read");
    addMsk(cluster, configuration ?? cluster, contents);
  }
}

function referenceOf({ tree }: Instance): string | undefined {
  return textAt(tree, "configuration_info", "arn") ?? textAt(tree, "configuration_arn");
}

function configurationOf(cluster: Instance, all: readonly Instance[]): Instance | undefined {
  return all.find(
    ({ type, tree }) =>
      type === "aws_msk_configuration" && textAt(tree, "arn") === referenceOf(cluster),
  );
}

/** True for an MSK configuration if every cluster certainly has another one, or none. */
function isUnattached({ type, tree }: Instance, all: readonly Instance[]): boolean {
  if (type !== "aws_msk_configuration") return false;
  const clusters = all.filter(isCluster);
  const doesWithout = (cluster: Instance): boolean =>
    cluster.type === "aws_msk_cluster" &&
    referenceOf(cluster) !== textAt(tree, "arn") &&
    (referenceOf(cluster) === undefined || configurationOf(cluster, all) !== undefined);
  return clusters.length > 0 && clusters.every(doesWithout);
}

function accountForUnattached(
  { type, label, tree, line, isDisabled }: Instance,
  contents: FileContents,
): void {
  if (!isDisabled)
    contents.remark(
      line,
      `the cluster has no configuration_info for it, so ${label} is not applied`,
      "as-in-kafka",
    );
  if (line === 0) return;
  contents.parts.push({ name: `${type}.${label}`, line, status: "irrelevant" });
  for (const entry of settingsIn(find(tree, /^server_properties$/, line), contents))
    contents.accounted.add(entry.line);
}

/** Reads a map of settings, or the text of a properties file. */
function settingsIn(tree: Tree | undefined, contents: FileContents): Entry[] {
  if (tree === undefined) return [];
  return [
    // A heredoc's text starts with the line break after its marker.
    ...(tree.items ?? [tree]).flatMap(({ text = "", textLine = tree.line }) =>
      readProperties(text, textLine).map((one) => {
        // Escapes, loops and functions give the text other lines than its source has.
        const has = (row: string): boolean => row.includes(one.name);
        if (has(contents.row(one.line))) return one;
        return { ...one, line: contents.lineWith(has, textLine) ?? textLine };
      }),
    ),
    ...fieldsOf(tree).flatMap(([name, one]) => {
      const value = textAt(one);
      return value === undefined ? [] : { name, value, line: one.line || tree.line };
    }),
  ];
}

function addSettings(
  tree: Tree | undefined,
  owner: Omit<Placed, "name" | "value" | "line">,
  contents: FileContents,
): void {
  for (const entry of settingsIn(tree, contents)) {
    const { name, value, line } = entry;
    if (name.includes(COMPUTED)) {
      const section = owner.place === "broker" ? "server_properties" : "config";
      for (const unknown of owner.topic
        ? [topicSettings(owner.topic)]
        : [BROKER_SETTINGS, ANYTHING])
        contents.warnComputed(line, section, unknown);
    } else if (!value.includes(COMPUTED))
      contents.entries.push({ ...entry, value: value.replaceAll("$", "$$$$"), ...owner });
    else if (isSimulated(name, owner.place))
      contents.warnComputed(line, name, unknownSetting(name, owner));
  }
}

function addMsk(
  { type, tree, line }: Instance,
  configuration: Instance,
  contents: FileContents,
): void {
  const settings = find(
    configuration.tree,
    /(^|server_|config\w*_)properties$/,
    configuration.line || line,
  );
  addSettings(settings, { place: "broker", isVerbatim: true }, contents);
  const listed = find(tree, /subnets$|subnet_ids$/, line)?.items?.length;
  const subnets = listed === 2 || listed === 3 ? listed : undefined;
  const perZone = contents.count(find(tree, /^brokers?_per_zone$/, line), "broker_per_zone");
  const size = find(tree, BROKER_COUNT, line);
  const brokers =
    contents.count(size, "number_of_broker_nodes") ??
    (perZone && perZone * (subnets ?? USUAL_ZONES));
  if (brokers)
    contents.set("cluster.brokers", brokers, "number_of_broker_nodes", size?.line ?? line);
  // MSK makes each subnet's zone a rack. The number of brokers is a multiple of the number of zones.
  const zones = subnets ?? ((brokers ?? 0) % USUAL_ZONES > 0 ? 2 : USUAL_ZONES);
  contents.deployment = { zones, isManaged: true };
  contents.syntax.broker = {
    section:
      type === "module"
        ? "the module's server properties"
        : "server_properties of an aws_msk_configuration",
    keys: { racks: "one client subnet in each zone" },
  };
  if (brokers && brokers % zones > 0)
    contents.warn(
      line,
      `MSK rejects ${brokers} brokers in ${zones} subnets: each subnet needs the same number`,
    );
  const isExpress = find(tree, /instance_type$/, line)?.text?.startsWith("express.") === true;
  const mode = find(tree, /storage_mode$/, line);
  const isTiered = mode?.text === "TIERED" || contents.version?.endsWith("tiered") === true;
  if (isExpress)
    contents.unknown(
      ANYTHING,
      line,
      "the storage of Express brokers is not simulated. These brokers have ordinary disks, and their default settings are a guess",
    );
  if (mode?.text === "TIERED")
    contents.unknown(
      ANYTHING,
      mode.line,
      "tiered storage is not simulated, and it is a guess that it turns unclean elections off",
    );
  if (type === "module")
    contents.unknown(
      BROKER_SETTINGS,
      line,
      "the module's source is not read, so its own defaults are not applied",
    );
  // MSK marks its KRaft versions, as in `3.7.x.kraft`.
  if (/^[123]\.(?!.*kraft)/.test(contents.version ?? ""))
    contents.set("mode", "zookeeper", "kafka_version", line);
  const factor = Math.min(isExpress ? USUAL_ZONES : zones, brokers || USUAL_ZONES);
  contents.setDefaults("MSK", {
    "default.replication.factor": factor,
    "min.insync.replicas": Math.max(factor - 1, 1),
    "unclean.leader.election.enable": !isExpress && !isTiered,
    "auto.create.topics.enable": false,
    "num.replica.fetchers": 2,
  });
}

function addAiven({ tree, line }: Instance, contents: FileContents): void {
  const plan = find(tree, /^plan$/, line);
  // Plans have three brokers, unless their name says otherwise, as in `premium-6x-8`.
  const [, count = 3] = /-(\d+)x-/.exec(plan?.text ?? "") ?? [];
  if (/^(startup|business|premium)-/.test(plan?.text ?? ""))
    contents.set("cluster.brokers", count, "plan", plan?.line);
  const config = at(tree, "kafka_user_config");
  contents.syntax.broker = { section: "kafka_user_config.kafka", pattern: "_" };
  addSettings(find(config, /^kafka$/, line), { place: "broker" }, contents);
  for (const feature of ["tiered_storage", "kafka_diskless"]) {
    if (textAt(config, feature, "enabled") === "true")
      contents.warn(line, `${feature} is not simulated`);
  }
  contents.deployment = { zones: USUAL_ZONES, isManaged: true };
  contents.unknown(
    BROKER_SETTINGS,
    line,
    "the broker settings that Aiven chooses are not read. Kafka's defaults apply instead, and the number of brokers and zones is a guess from the plan",
  );
}

function addConfluentCloud(cluster: Instance | undefined, contents: FileContents): void {
  const isSingle = /^(SINGLE_ZONE|LOW)$/.test(textAt(cluster?.tree, "availability") ?? "");
  contents.deployment = isSingle ? {} : { zones: USUAL_ZONES, isManaged: true };
  contents.setDefaults("Confluent Cloud", {
    "default.replication.factor": 3,
    "min.insync.replicas": 2,
    "num.partitions": 6,
  });
  const zones = isSingle ? ". It is in one zone, so losing that zone would stop all of it" : "";
  contents.unknown(
    ANYTHING,
    cluster?.line ?? null,
    `Apache Kafka stands in for Confluent Cloud's own engine, whose defaults are a guess${zones}`,
  );
}

/** `names` has those of the topics so far. */
function addTopic(
  { label, tree, line, isOptional }: Instance,
  names: Set<string>,
  contents: FileContents,
): void {
  const own = (pattern: RegExp) => {
    const [, value] = fieldsOf(tree).find(([name]) => pattern.test(name)) ?? [];
    return value && { ...value, line: value.line || line };
  };
  const named = own(/^(topic_(name|id)|name)$/);
  // The resource's label stands for the computed parts of a name.
  const stem = (named?.text || COMPUTED).replaceAll(COMPUTED, label).replace(/[^\w.-]/g, "_");
  let topic = stem;
  for (let copy = 2; stem !== named?.text && names.has(topic); copy++) topic = `${stem}-${copy}`;
  names.add(topic);
  if (isOptional)
    contents.unknown(topicExists(topic), line, `the number of instances of ${label} is computed`);
  contents.addTopic(
    topic,
    line,
    own(/^partitions?(_count)?$/),
    own(/^(replication(_factor)?|replicas|replica_num)$/),
  );
  for (const config of itemsOf(own(/^(topic_)?configs?$/))) {
    addSettings({ ...config, line: config.line || line }, { place: "topic", topic }, contents);
  }
}
