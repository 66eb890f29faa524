/** Finds the Kafka cluster among the containers of a Compose file or of Kubernetes workloads. */

import { isRelevantName } from "../../../src/scenario/settings/names/relevance.ts";
import {
  isSimulated,
  meaningOf,
  settingOf,
} from "../../../src/scenario/settings/names/spelling.ts";
import { account } from "../accounting/parts.ts";
import type { FileContents, NodeOrigins } from "../contents.ts";
import {
  addNodeSettings,
  addRacks,
  brokersOf,
  escaped,
  identityOf,
  isComputed,
} from "../node-settings.ts";
import { nodesOf, totalOf } from "../pools.ts";
import type { Entry } from "../text/properties.ts";
import type { Syntax } from "../text/syntax.ts";
import { addCreatedTopics, addListedTopics, unreadCommands } from "../topics/created-topics.ts";
import { addDeletions, type Deletion } from "../topics/deleted-topics.ts";
import { expanded, plainScript, variablesIn } from "../topics/shell.ts";
import { ShellScript } from "../topics/shell-syntax.ts";
import { ANYTHING, BROKER_SETTINGS, MORE_TOPICS, RACKS } from "../unknown.ts";
import { hostsIn } from "./addresses.ts";
import { addressesOf, clustersOf, serversNear, serversOf } from "./clusters.ts";
import type { Container, KafkaNode } from "./container.ts";
import { addEnsemble, ensembleOf } from "./ensemble.ts";
import {
  BROKER_IMAGE,
  imageOf,
  isSettingVariable,
  releaseOfImage,
  SAMPLE_SETTINGS,
  sampleFileIn,
  ZOOKEEPER_IMAGE,
} from "./images.ts";

const STARTS_BROKER =
  /kafka-server-start|docker\/(run|launch)|run\.sh|start-kafka|kafka\.Kafka\b|^start$/;
const RUNS_TOOL =
  /kafka-(topics|console|configs|acls|storage)|sleep inf|tail -f|connect-distributed/;
/**
 * These variables describe a node, even if its script passes them to Kafka in a way that is not
 * understood.
 */
const IDENTITY =
  /^(process\.roles|controller\.quorum\.voters|zookeeper\.connect|(broker|node)\.id)$/;
/** Images that are built for a project, and whose tags may not be Kafka's versions. */
const OWN_BROKER_IMAGE = /(^|\/)kafka-(kraft|broker|server)(:|@|$)/;
const FACTORS = ["default.replication.factor", "offsets.topic.replication.factor"];

/** Records the cluster that the containers run, and returns its nodes. An operator creates `services`. */
export function addContainers<Of extends Container>(
  containers: readonly Of[],
  contents: FileContents,
  services: readonly string[] = [],
): KafkaNode<Of>[] {
  const servers = containers.filter(isZooKeeper);
  const defined = containers
    .filter((container) => !servers.includes(container))
    .map((container) => nodeOf(container, contents.file))
    .filter(isKafka);
  const all = membersOf(defined, contents).map((node) => withScriptLines(node, contents));
  const [nodes = [], ...others] = clustersOf(all, servers);
  contents.warnOtherClusters(
    [nodes, ...others].map((some) => ({
      label: [...new Set(some.map(({ name }) => name))].join("+"),
      lines: some.map(({ line }) => line),
    })),
  );
  const near = serversNear(nodes, others.flat(), servers);
  for (const { settings, container } of [...defined, ...all]) {
    const variables = container.environment.filter(isSettingVariable);
    for (const { line } of [...settings.values(), ...container.mounted, ...variables])
      contents.accounted.add(line);
  }
  const deletions: Deletion[] = [];
  for (const container of containers) {
    accountFor(
      container,
      servers.includes(container) || all.some((node) => node.container === container),
      contents,
    );
    if (container.replicas === 0 || others.flat().some((one) => one.container === container))
      continue;
    const isNode = nodes.some((one) => one.container === container);
    const { command, environment, namespace } = container;
    const addresses = addressesOf(nodes, others.flat(), near, services, namespace);
    deletions.push(...addCreatedTopics(command, environment, contents, addresses));
    if (isNode) addTopicList(container, contents);
    else if (!servers.includes(container)) warnClientSettings(container, contents);
    if (isNode || BROKER_IMAGE.test(container.image)) addUnread(container, isNode, contents);
  }
  addDeletions(deletions, contents);
  if (nodes.length > 0) {
    addNodeSettings(nodes, contents);
    contents.nodeOrigins.push(...nodes.map((one) => originsOf(one, contents)));
    addImageSettings(nodes, contents);
    addRacks(nodes, contents);
    addVersion(nodes, contents);
    const first = brokersOf(nodes)[0] ?? (nodes[0] as KafkaNode);
    contents.syntax.broker = syntaxOf(first);
    contents.deployment = { ...contents.deployment, unit: first.container.unit };
    for (const node of nodes) warnSharedId(node, contents);
  } else {
    // A file that overrides or patches another one has only the settings that differ.
    for (const { environment } of containers.filter(
      ({ image, isBuilt }) => image === "" && !isBuilt,
    )) {
      for (const one of environment.filter(isSettingVariable))
        if (!isComputed(one)) contents.entries.push({ ...escaped(one), place: "broker" });
        else contents.warnComputed(one.line, one.name);
    }
  }
  addNodes(nodes, near, others.length > 0, contents);
  contents.pools.push(...nodes);
  return nodes;
}

function addUnread({ unread, line }: Container, isNode: boolean, contents: FileContents): void {
  if (isNode && unread.length > 0) contents.unknown(ANYTHING, line, `${unread[0]} is not read`);
  for (const part of unread)
    contents.unknown(isNode ? BROKER_SETTINGS : MORE_TOPICS, line, `${part} is not read`);
}

/** A node that is not started still belongs to the cluster if the others list it as a voter. */
function membersOf<Node extends KafkaNode>(nodes: readonly Node[], contents: FileContents): Node[] {
  const voters = nodes
    .filter(({ replicas }) => replicas > 0)
    .flatMap(({ settings }) => hostsIn(settings.get("controller.quorum.voters")?.value));
  return nodes.flatMap((node) => {
    const { name, line, replicas, roles, container } = node;
    if (replicas > 0) return [node];
    if (!container.hosts.some((host) => voters.includes(host))) return [];
    const text = `the voter ${name} is not started`;
    if (roles.includes("broker")) contents.warn(line, `${text}, but only an audit keeps it down`);
    else contents.unknown(ANYTHING, line, `${text}, but runs in this trial`);
    return [{ ...node, replicas: 1, isDown: true }];
  });
}

/** A job on one of Kafka's images is read if each of its commands is. */
function accountFor(container: Container, isServer: boolean, contents: FileContents): void {
  const { name, line, image, command, environment, replicas, isBuilt, unit, scripts } = container;
  const unread = unreadCommands(command, environment, scripts).join("\n");
  const isJob =
    command.value !== "" && (BROKER_IMAGE.test(image) || /kafka-topics/.test(command.value));
  // An application's variables only tell it where Kafka is. Its settings are accounted for one by one.
  const variables = environment.filter((variable) =>
    /CREATE_TOPICS|LISTENERS$/.test(variable.name),
  );
  const isSetup = (isBuilt || unread !== "") && /init|setup|creat|provision|topic/i.test(name);
  const describe = (): string =>
    [
      unread.replace(/\S+:\d+|--topic\S*/g, ""),
      isSetup ? name : "",
      ...variables.map((variable) => variable.name),
    ].join(" ");
  const isRead =
    isServer || replicas === 0 || (image === "" && !isBuilt) || (isJob && unread === "");
  account(
    "image",
    {
      name: `${unit === "service" ? unit : "workload"} ${name}`,
      line,
      isRead,
      kind: image,
      describe,
      values: () => environment,
    },
    contents,
  );
}

/** Moves the settings that a node's command gives from the command's first line to their own. */
function withScriptLines<Node extends KafkaNode>(node: Node, contents: FileContents): Node {
  const { command } = node.container;
  const placed = (entry: Entry): Entry => {
    const has = (text: string): boolean => text.includes(`${entry.name}=`);
    if (entry.line !== command.line || !has(command.value)) return entry;
    return { ...entry, line: contents.lineWith(has, entry.line) ?? entry.line };
  };
  return { ...node, settings: new Map([...node.settings].map(([key, one]) => [key, placed(one)])) };
}

function originsOf({ settings, roles, container }: KafkaNode, contents: FileContents): NodeOrigins {
  // A new setting goes beside the last one, so a mounted file comes last.
  const rank = (entry: Entry): number => Number(container.mounted.includes(entry));
  const origins = [...settings]
    .sort(([, a], [, b]) => rank(a) - rank(b))
    .map(([setting, { name, value, line }]) => {
      const key = setting === "broker.rack" ? "cluster.racks" : `cluster.config.${setting}`;
      const place = contents.locate(line);
      return { key, value, name, from: place.file, line: place.line };
    });
  const { file } = contents.locate(container.line);
  return { file, hasBrokers: roles.includes("broker"), origins };
}

/** Replicas get the same settings, so only a script can give each its own ID. */
function warnSharedId({ name, id, replicas, container }: KafkaNode, contents: FileContents): void {
  const { command, environment, mounted, unit, line } = container;
  const mayComputeId =
    /(broker|node)[._]id/i.test(command.value) ||
    environment.some((one) => one.name.endsWith("_ID_COMMAND")) ||
    // An init container often rewrites the file.
    (unit === "StatefulSet" && mounted.length > 0);
  if (replicas < 2 || id === undefined || mayComputeId) return;
  const text = `all ${replicas} replicas of ${name} have the ID ${id}, so only one can join the cluster. This trial gives each its own ID, listener and disk`;
  contents.warn(line, text);
}

/** Empty if the container is not a Kafka node. */
export function rolesOf(container: Container): readonly string[] {
  if (isZooKeeper(container) || container.replicas === 0) return [];
  const node = nodeOf(container, "");
  return isKafka(node) ? node.roles : [];
}

export function isZooKeeper({ image, command, environment }: Container): boolean {
  if (command.value.includes("kafka-server-start")) return false;
  if (/zookeeper-server-start|zkServer|start-zookeeper/.test(command.value)) return true;
  const isServer = environment.some(({ name }) => /^ZOOKEEPER_(CLIENT_PORT|SERVER_ID)$/.test(name));
  return ZOOKEEPER_IMAGE.test(image)
    ? !/zk(Cli|-shell)|zookeeper-shell/.test(command.value)
    : isServer;
}

/** Tools and setup jobs use Kafka's images and some of its variables too. */
function isKafka({ container, settings, ignored }: KafkaNode): boolean {
  const { image, command } = container;
  const has = (...names: string[]) => names.some((name) => settings.has(name));
  const starts = STARTS_BROKER.test(command.value);
  if (command.value.includes("kafka-server-start")) return true;
  if (RUNS_TOOL.test(command.value) && !starts && !has("listeners", "advertised.listeners"))
    return false;
  if (
    /--create\b/.test(command.value) &&
    !starts &&
    !/&\s/.test(command.value.replaceAll("&&", ""))
  )
    return false;
  if (has("process.roles", "advertised.listeners", "listeners")) return true;
  if (command.value !== "" && !starts) return false;
  if (BROKER_IMAGE.test(image) || ignored.length > 0) return BROKER_IMAGE.test(image);
  const hasId = /^\d+$/.test(settings.get("broker.id")?.value ?? "");
  return (
    hasId ||
    OWN_BROKER_IMAGE.test(image) ||
    (has("advertised.host.name") && has("zookeeper.connect"))
  );
}

/** Applies the mounted file, the variables and the command line, in that order. */
function nodeOf<Of extends Container>(container: Of, from: string): KafkaNode<Of> {
  const { name, replicas, line, command, mounted } = container;
  const image = imageOf(container.image);
  const exported = variablesIn(command, container.environment).filter(
    ({ isExported }) => isExported,
  );
  const environment = [...container.environment, ...exported].filter(({ value }) => value !== "");
  const variables = environment.filter(isSettingVariable);
  // Bitnami's image does not edit a mounted file, and Kafka's own script reads no variables.
  const isDirect = startsDirectly(container);
  const isFixed = image?.name === "Bitnami" && mounted.length > 0;
  const isRead = (one: Entry) =>
    !isFixed &&
    (!isDirect || IDENTITY.test(settingOf(one.name))) &&
    (image?.reads(one.name) ?? true);
  const renamed = environment.flatMap((one) => {
    const setting = isFixed ? undefined : image?.renamed?.[one.name];
    const value = one.value === "combined" ? "broker,controller" : one.value;
    return setting === undefined ? [] : { ...one, name: setting, value };
  });
  // An image has default roles only if it runs as a server.
  const isServer =
    command.value === "" || STARTS_BROKER.test(command.value) || variables.length > 0;
  const roles = isServer && image?.defaults(hasVariable(container))["process.roles"];
  const overrides = overridesIn(container);
  const entries = [
    ...(roles && mounted.length === 0 ? [{ name: "process.roles", value: `${roles}`, line }] : []),
    ...mounted,
    ...renamed,
    ...variables.filter(isRead),
    ...overrides,
  ];
  const settings = new Map(entries.map((one) => [settingOf(one.name), one]));
  const isUsed = (one: Entry) =>
    (!isFixed && image?.renamed?.[one.name] !== undefined) ||
    command.value.includes(one.name) ||
    settings.get(settingOf(one.name))?.value === one.value;
  const ignored = variables.filter((one) => !isRead(one) && !isUsed(one));
  // An image may have the roles built in. A node that is among the voters is a controller.
  const isVoter = hostsIn(settings.get("controller.quorum.voters")?.value).some((host) =>
    container.hosts.includes(host),
  );
  const implied = isVoter ? "broker,controller" : "broker";
  const own = (settings.get("process.roles")?.value ?? implied).match(/broker|controller/g);
  const identity = identityOf((setting) => settings.get(setting)?.value);
  return {
    name,
    replicas,
    roles: own ?? ["broker"],
    from,
    line,
    container,
    settings,
    ignored,
    ...identity,
  };
}

function startsDirectly({ command: { value } }: Container): boolean {
  return (
    value.includes("kafka-server-start") &&
    !/configure|envsubst|\b(print)?env\b|DockerWrapper/.test(value)
  );
}

function syntaxOf({ container }: KafkaNode): Syntax {
  if (container.mounted.length > 0) return {};
  if (startsDirectly(container)) return { pattern: "--override *" };
  const isBitnami =
    imageOf(container.image)?.reads("KAFKA_CFG_X") ?? hasVariable(container)(/^KAFKA_CFG_/);
  return { variables: isBitnami ? "KAFKA_CFG_" : "KAFKA_" };
}

function hasVariable({ environment }: Container): (pattern: RegExp) => boolean {
  return (pattern) => environment.some(({ name }) => pattern.test(name));
}

/** Reads `--override num.partitions=6`, and the settings that `echo` or `sed` writes to a properties file. */
function overridesIn({ command, environment }: Container): Entry[] {
  // A dollar sign marks a value as computed, so the older form of a command substitution gets one too.
  const plain = plainScript(command.value).replace(/(?<!\\)`([^`\n]*)`/g, "$$($1)");
  const script = expanded(plain, variablesIn(command, environment));
  const flags = script.matchAll(/--override[\s=]+["']?([\w.]+)=["']?([^\s"';]*)/g);
  const edits = script.matchAll(
    /(?<=^\s*|["'|/#])(?<!config[ =]["'])([a-z]+(?:\.[a-z]+)+) ?= ?([\w$][^\s"'|/#\\]*)/gm,
  );
  const written = [...(script.includes(".properties") ? edits : [])].filter(
    ([, name = "", value = ""]) =>
      meaningOf(name, "broker") !== null && !(IDENTITY.test(name) && value.includes("$")),
  );
  const parsed = new ShellScript(script);
  return [...written, ...flags].map(({ 1: name = "", 2: value = "", index }) => ({
    name,
    value: parsed.isConditional(index) && !IDENTITY.test(name) ? "$(conditional)" : value,
    line: command.line,
  }));
}

/** Names the variables that do not reach Kafka, and records what the image supplies. */
function addImageSettings(nodes: readonly KafkaNode[], contents: FileContents): void {
  const ignored = new Map(nodes.flatMap((one) => one.ignored).map((one) => [one.name, one]));
  for (const { name, line } of ignored.values()) {
    if (!isSimulated(name, "broker") && settingOf(name) !== "broker.rack") continue;
    contents.remark(
      line,
      `the container does not pass ${name} to Kafka, so it is not applied`,
      "as-in-kafka",
      name,
    );
  }
  const { container } = brokersOf(nodes)[0] ?? (nodes[0] as KafkaNode);
  if (container.mounted.length > 0 || container.unread.length > 0) return;
  const image = imageOf(container.image);
  const { "process.roles": _, ...defaults } = image?.defaults(hasVariable(container)) ?? {};
  const usesSample = sampleFileIn(container.command.value) !== null;
  if (usesSample) contents.setDefaults("the sample server.properties", SAMPLE_SETTINGS);
  else if (image !== undefined) contents.setDefaults(image.name, defaults);
  // A command may start Kafka with a file of its own.
  const isStock = !container.isBuilt && (usesSample || !startsDirectly(container));
  const isKnown =
    (image !== undefined && isStock) || (usesSample && container.image.includes("strimzi/"));
  if (!isKnown && (container.image !== "" || container.isBuilt)) {
    contents.unknown(
      BROKER_SETTINGS,
      container.line,
      `any settings that are built into the image of ${container.name} are not read`,
    );
  }
}

function addNodes(
  nodes: readonly KafkaNode[],
  servers: readonly Container[],
  isShared: boolean,
  contents: FileContents,
): void {
  const [first] = brokersOf(nodes);
  const listed = (first ?? nodes[0])?.settings.get("controller.quorum.voters")?.value ?? "";
  const voters = /^[^$]*@[^$]*$/.test(listed)
    ? listed.split(",").filter((one) => one.includes("@")).length
    : undefined;
  const { shape, notes } = nodesOf(nodes, voters);
  const needed = Math.max(
    0,
    ...FACTORS.map((name) => Number(first?.settings.get(name)?.value) || 0),
  );
  const hosts = nodes.flatMap(({ container }) => container.hosts);
  // A cluster that spans several machines has a file on each, and its quorum is elsewhere.
  const hasQuorum = listed !== "" || first?.settings.has("zookeeper.connect") === true;
  const isRemote =
    hasQuorum &&
    servers.length === 0 &&
    !hostsIn(listed).some((host) => hosts.includes(host) || host === "localhost");
  const size = shape.find(({ key }) => key === "cluster.brokers");
  if (isRemote && size !== undefined && needed > Number(size.value)) {
    contents.unknown(
      { keys: ["cluster.brokers"] },
      null,
      `its replication factor needs ${needed} brokers, so this trial adds those that it lacks`,
    );
    shape.splice(
      0,
      shape.length,
      { ...size, value: `${needed}` },
      ...shape.filter(({ key }) => key === "cluster.combined" || (key !== size.key && voters)),
    );
  }
  if (first?.rack && Number(shape[0]?.value) > totalOf(brokersOf(nodes)))
    contents.unknown(RACKS, null, "the racks of the brokers that this file lacks are not known");
  contents.shape.push(...shape);
  contents.notes.push(...notes);
  if (nodes.some(({ settings }) => settings.has("process.roles"))) return;
  const isLinked = first?.settings.has("zookeeper.connect") === true;
  if (isLinked) contents.set("mode", "zookeeper", "zookeeper.connect");
  if (voters !== undefined && !isLinked) return;
  const named = first === undefined ? [] : serversOf(first, servers);
  const own = isShared && named.length > 0 ? named : servers;
  const [server] = named.length > 0 ? named : own;
  if (server === undefined) return;
  addEnsemble([server, ...own.filter((other) => other !== server)], totalOf(own), contents);
  const zookeeperServers = own.flatMap((one) => [
    ...one.hosts,
    ...(one.services ?? []),
    ...ensembleOf(one),
  ]);
  contents.deployment = { ...contents.deployment, zookeeperUnit: server.unit, zookeeperServers };
  warnStandalone(named, contents);
  for (const { name, replicas, unit, line } of own) {
    if (replicas < 2 || unit === "StatefulSet") continue;
    const text = `the ${replicas} replicas of ${name} have no IDs and addresses of their own, so they do not form an ensemble. This trial has one`;
    contents.warn(line, text);
  }
}

/** Servers that do not know of each other hold separate data, which an ensemble never does. */
function warnStandalone(servers: readonly Container[], contents: FileContents): void {
  const isStandalone = (one: Container): boolean =>
    one.command.value === "" &&
    one.zooKeeperFile === undefined &&
    !one.environment.some(({ name }) => /SERVERS$|SERVER_COUNT/.test(name));
  const [first, second] = servers;
  if (first === undefined || second === undefined || !servers.every(isStandalone)) return;
  const names = servers.map(({ name }) => name).join(", ");
  const text = `${names} have no list of ZooKeeper servers in their variables. Unless a zoo.cfg has one, each runs standalone with its own data, which is not simulated: this trial has one ensemble`;
  contents.warn(first.line, text);
}

/** An image that is built for the project may be told its version. */
function versionVariable({ environment }: Container): string | undefined {
  return /^\d\.\d+/.exec(
    environment.find(({ name }) => name === "KAFKA_VERSION")?.value ?? "",
  )?.[0];
}

function addVersion(nodes: readonly KafkaNode[], contents: FileContents): void {
  const versions = [...brokersOf(nodes), ...nodes].flatMap(
    ({ container }) => releaseOfImage(container.image) ?? versionVariable(container) ?? [],
  );
  contents.version ??= versions[0];
  if (new Set(versions).size > 1) {
    contents.warn(
      null,
      `the nodes run Kafka ${[...new Set(versions)].join(" and ")}, but this trial has one release`,
    );
  }
}

function addTopicList({ image, environment }: Container, contents: FileContents): void {
  const known = imageOf(image);
  for (const entry of environment.filter(({ name }) => /^(KAFKA_)?CREATE_TOPICS$/.test(name))) {
    if (known === undefined || known.topics === entry.name) addListedTopics(entry, contents);
    else
      contents.remark(
        entry.line,
        `this image ignores ${entry.name}, and so does this trial`,
        "as-in-kafka",
        entry.name,
      );
  }
}

/** Only the application knows what its variables mean. */
function warnClientSettings({ name, line, environment }: Container, contents: FileContents): void {
  const names = environment
    .map((one) => one.name)
    .filter((variable) => /KAFKA|^(CONNECT|KSQL)_(PRODUCER|CONSUMER)_/.test(variable))
    .filter(isRelevantName);
  if (names.length === 0) return;
  contents.remark(
    line,
    `the client settings of ${name} are not applied: ${names.join(", ")}`,
    "required-elsewhere",
  );
  // The variables may be on this line, and have yet to become unknown.
  contents.accounted.delete(line);
}
