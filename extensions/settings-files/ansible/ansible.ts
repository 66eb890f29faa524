/** Reads the cluster that Confluent's Ansible playbooks install from an inventory. */

import { releaseOfImage } from "../containers/images.ts";
import type { FileContents } from "../contents.ts";
import { staticQuorum } from "../deployment.ts";
import { hostOf, MACHINES_NOTE, SHARED_MACHINES, SHARED_MACHINES_WARNING } from "../hosts.ts";
import { addNodeSettings, addRacks, type ConfiguredNode, identityOf } from "../node-settings.ts";
import { nodesOf } from "../pools.ts";
import type { Entry } from "../text/properties.ts";
import { at, fieldsOf, leavesOf, type Tree, textAt } from "../text/tree.ts";
import { addServers, addZooKeeperSettings, agreedEntries } from "../zookeeper-config.ts";
import { Inventory } from "./ansible-inventory.ts";

const BROKERS = "kafka_broker";
const CONTROLLERS = "kafka_controller";
/** The playbooks' `default_internal_replication_factor`. */
const INTERNAL_FACTOR = 3;

export function isIniInventory(text: string): boolean {
  return /^\[kafka_broker(:children)?\]/m.test(text);
}

export function isYamlInventory(groups: Tree | undefined): boolean {
  return fieldsOf(groups).some(
    ([name, group]) =>
      (name === BROKERS && (at(group, "hosts") ?? at(group, "children"))?.fields !== undefined) ||
      isYamlInventory(at(group, "children")),
  );
}

/** `source` is a YAML inventory, or the text of one in INI form. */
export function addInventory(source: Tree | string, contents: FileContents): void {
  const inventory = new Inventory(contents);
  if (typeof source === "string") inventory.addIni(source);
  else inventory.addYaml(source);
  const [brokers = [], controllers = [], servers = []] = [BROKERS, CONTROLLERS, "zookeeper"].map(
    (group) => inventory.hostsOf(group),
  );
  if (brokers[0] === undefined) return;
  const isCombined = controllers.length > 0 && controllers.every((one) => brokers.includes(one));
  const node = (host: string, group: string, roles: readonly string[]): ConfiguredNode =>
    nodeOf(host, group, roles, inventory.variablesOf(host), contents.file);
  const nodes = [
    ...brokers.map((host, i) => {
      const isVoter = isCombined && controllers.includes(host);
      return { id: i + 1, ...node(host, BROKERS, isVoter ? ["broker", "controller"] : ["broker"]) };
    }),
    ...(isCombined ? [] : controllers).map((host) => ({
      ...node(host, CONTROLLERS, ["controller"]),
      name: `the controller on ${host}`,
    })),
  ].sort((a, b) => (a.id ?? 0) - (b.id ?? 0));
  addNodeSettings(nodes, contents);
  addRacks(nodes, contents);
  contents.syntax.broker = { section: "kafka_broker_custom_properties" };
  contents.deployment = { ...contents.deployment, unit: "host", zookeeperUnit: "host" };
  contents.pools.push(...nodes);
  contents.shape.push(...nodesOf(nodes).shape);
  if (controllers.length > 0) {
    contents.set("mode", "kraft", CONTROLLERS);
    contents.shape.push(staticQuorum(contents.file));
    contents.deployment = {
      ...contents.deployment,
      controllerHosts: controllers.map((host) => machineOf(host, inventory.variablesOf(host))),
    };
  } else if (servers.length > 0) addEnsemble(servers, inventory, contents);
  if (isCombined) {
    contents.remark(
      null,
      "each controller shares a host with a broker, so they run as one process",
      "only-adds-harm",
    );
  } else if ([...controllers, ...servers].some((host) => brokers.includes(host))) {
    contents.warn(null, SHARED_MACHINES_WARNING, MACHINES_NOTE, SHARED_MACHINES);
  }
  addPlaybookDefaults(inventory.variablesOf(brokers[0]), brokers.length, contents);
}

function addEnsemble(hosts: readonly string[], inventory: Inventory, contents: FileContents): void {
  const servers = hosts.map((host, i) => ({
    id: `${i + 1}`,
    host: machineOf(host, inventory.variablesOf(host)),
    isObserver: textAt(inventory.variablesOf(host), "zookeeper_peer_type") === "observer",
  }));
  contents.set("mode", "zookeeper", "zookeeper");
  addServers(servers, undefined, contents);
  const each = hosts.map((host) =>
    leavesOf(at(inventory.variablesOf(host), "zookeeper_custom_properties")),
  );
  addZooKeeperSettings(agreedEntries(each, contents), contents);
}

function nodeOf(
  name: string,
  group: string,
  roles: readonly string[],
  variables: Tree,
  from: string,
): ConfiguredNode {
  // Before version 6, the playbooks took the properties from a map named after the group.
  const entries = [at(variables, group, "properties"), at(variables, `${group}_custom_properties`)]
    .flatMap((properties) => leavesOf(properties))
    .map(({ name, value, line }): Entry => ({ name, value: rendered(value, variables), line }));
  const settings = new Map(entries.map((one) => [one.name, one]));
  const id = textAt(variables, "node_id") ?? textAt(variables, "broker_id");
  const identity = identityOf(
    (key) => settings.get(key)?.value ?? (key === "broker.id" ? id : undefined),
  );
  const host = machineOf(name, variables);
  const address = host === undefined ? undefined : { host, port: name };
  return { name, replicas: 1, roles, from, line: variables.line, settings, address, ...identity };
}

/** Several names may have one `ansible_host`. With another port than 22, it may only forward to them. */
function machineOf(name: string, variables: Tree): string | undefined {
  const isDirect = (textAt(variables, "ansible_port") ?? "22") === "22";
  return (isDirect ? hostOf(textAt(variables, "ansible_host") ?? "") : undefined) ?? hostOf(name);
}

/** Fills in plain references such as `{{ min_isr }}`. Any other expression stays as it is. */
function rendered(template: string, variables: Tree): string {
  return template.replace(
    /\{\{\s*([\w.]+)\s*(?:\|\s*(?:int|string)\s*)?\}\}/g,
    (whole, path: string) => textAt(variables, ...path.split(".")) ?? whole,
  );
}

function addPlaybookDefaults(variables: Tree, brokers: number, contents: FileContents): void {
  const count = (name: string): number | undefined =>
    contents.count(at(variables, name), name, "cluster.config.offsets.topic.replication.factor");
  const factor =
    count("kafka_broker_default_internal_replication_factor") ??
    Math.min(brokers, count("default_internal_replication_factor") ?? INTERNAL_FACTOR);
  contents.setDefaults("cp-ansible", {
    "offsets.topic.replication.factor": factor,
    "transaction.state.log.replication.factor": factor,
    "transaction.state.log.min.isr": Math.min(2, factor),
  });
  for (const [name, { line }] of fieldsOf(variables)) {
    if (
      !/repl.*factor|in.?sync|unclean|rack(_|$)/.test(name) ||
      name.endsWith("internal_replication_factor")
    )
      continue;
    contents.remark(
      line,
      `Confluent's playbooks have no variable ${name}, so it applies only where a custom property refers to it`,
      "as-in-kafka",
    );
  }
  const version = textAt(variables, "confluent_package_version");
  if (version !== undefined) contents.version = releaseOfImage(`cp-server:${version}`);
}
