/** Reads the custom resources of Strimzi and of Confluent for Kubernetes. */

import { releaseOfImage } from "../containers/images.ts";
import { type FileContents, TOPIC_NAME } from "../contents.ts";
import { staticQuorum } from "../deployment.ts";
import type { Placed } from "../names/owners.ts";
import { nodesOf, type Pool } from "../pools.ts";
import { type Entry, readProperties } from "../text/properties.ts";
import { at, fieldsOf, itemsOf, leavesOf, type Tree, textAt } from "../text/tree.ts";
import {
  ANYTHING,
  BROKER_SETTINGS,
  MORE_TOPICS,
  topicExists,
  topicSettings,
  type Unknown,
  unknownSetting,
} from "../unknown.ts";
import { addZooKeeperSettings } from "../zookeeper-config.ts";
import { addDefaultRelease, allowedByStrimzi, chosenNodeIds } from "./strimzi.ts";

const nameOf = (resource: Tree | undefined) => textAt(resource, "metadata", "name");
const apiOf = (resource: Tree) => textAt(resource, "apiVersion") ?? "";
const isConfluent = (resource: Tree) => apiOf(resource).startsWith("platform.confluent.io/");

/** With any other value of these annotations, the operator does not apply a topic's resource. */
const RECONCILED = {
  "strimzi.io/managed": "true",
  "strimzi.io/pause-reconciliation": "false",
  "platform.confluent.io/block-reconcile": "false",
};

const BROKER_COUNT: Unknown = { keys: ["cluster.brokers"], unlessStated: true };
const NO_POOLS =
  "the node pools are in another file. List it too, or their size and storage are assumed";

/** Confluent's resources that stretch one cluster over several sites differ in this annotation. */
function offsetOf(resource: Tree | undefined): string | undefined {
  return textAt(resource, "metadata", "annotations", "platform.confluent.io/broker-id-offset");
}

function clusterOf(resource: Tree): string | undefined {
  if (textAt(resource, "kind") === "Kafka") return nameOf(resource);
  return (
    textAt(resource, "metadata", "labels", "strimzi.io/cluster") ??
    textAt(resource, "spec", "kafkaClusterRef", "name")
  );
}

/** Of several clusters, the first one is read. */
export function addOperatorResources(all: readonly Tree[], contents: FileContents): void {
  for (const resource of all) {
    const kind = textAt(resource, "kind") ?? "";
    if (apiOf(resource).startsWith("kafka.strimzi.io/") && !/^Kafka([A-Z]\w*)?$/.test(kind)) {
      contents.unknown(
        ANYTHING,
        resource.line,
        `"${kind}" is not a kind of Strimzi resource, so it is not read`,
      );
    } else if (kind === "KafkaCluster") {
      contents.unknown(ANYTHING, resource.line, `the resources of ${apiOf(resource)} are not read`);
    }
  }
  const ofKind = (some: readonly Tree[], kind: string) =>
    some.filter((one) => textAt(one, "kind") === kind);
  const [kafka, ...rest] = ofKind(all, "Kafka").filter((one) => at(one, "spec"));
  const sites = rest.filter((one) => (offsetOf(one) ?? "0") !== (offsetOf(kafka) ?? "0"));
  const others = rest.filter((one) => !sites.includes(one));
  const label = (one: Tree | undefined) => {
    const { file, line } = contents.locate(one?.line ?? 0);
    return `${nameOf(one)} on line ${line}${file === contents.file ? "" : ` of ${file}`}`;
  };
  contents.warnOtherClusters(
    [kafka, ...others].map((one) => ({ label: label(one), lines: [one?.line ?? 0] })),
  );
  const namespace = (one: Tree | undefined) => textAt(one, "metadata", "namespace");
  const isOf = (one: Tree, cluster: Tree | undefined) =>
    (clusterOf(one) ?? nameOf(cluster)) === nameOf(cluster) &&
    (namespace(one) ?? namespace(cluster)) === namespace(cluster);
  const name = nameOf(kafka) ?? contents.context.cluster;
  if (name !== undefined) contents.deployment = { ...contents.deployment, cluster: name };
  const isForeign = (one: Tree): boolean => {
    // On other kinds, the label may name a Connect cluster.
    if (!/^Kafka(Topic|NodePool)$/.test(textAt(one, "kind") ?? "")) return false;
    const named = textAt(one, "metadata", "labels", "strimzi.io/cluster");
    return named !== name && [named, name].every((text) => TOPIC_NAME.test(text ?? ""));
  };
  const [foreign, ...more] = all.filter(isForeign);
  if (foreign !== undefined) {
    const subject = more.length > 0 ? `and ${more.length} more resources are` : "is";
    contents.remark(
      foreign.line,
      `${nameOf(foreign)} ${subject} left out, because the label strimzi.io/cluster is not ${name}`,
      "as-in-kafka",
    );
  }
  const isOwn = (one: Tree): boolean =>
    !isForeign(one) && (isOf(one, kafka) || !others.some((other) => isOf(one, other)));
  const own = all.filter(isOwn);
  for (const { line } of [...rest, ...all.filter((one) => !isOwn(one))].flatMap((one) =>
    leavesOf(one),
  ))
    contents.accounted.add(line);
  if (kafka !== undefined && isConfluent(kafka)) {
    addConfluentCluster(
      [kafka, ...sites],
      [...ofKind(own, "KRaftController"), ...ofKind(own, "Zookeeper")],
      contents,
    );
  } else addStrimziCluster(kafka, ofKind(own, "KafkaNodePool"), contents);
  for (const resource of ofKind(own, "KafkaTopic")) addTopic(resource, contents);
}

function addSettings(
  map: Tree | undefined,
  owner: Pick<Placed, "place" | "topic">,
  contents: FileContents,
): void {
  for (const { name, value, line } of leavesOf(map)) {
    contents.entries.push({ name, value, line, ...owner, isVerbatim: true });
  }
  // `{{ .Values.x }}` is a map in YAML.
  for (const [name, { fields, line }] of fieldsOf(map))
    if (fields?.size === 0) contents.warnComputed(line, name, unknownSetting(name, owner));
}

function addTopic(resource: Tree, contents: FileContents): void {
  const spec = at(resource, "spec");
  const topic = textAt(spec, "topicName") ?? textAt(spec, "name") ?? nameOf(resource);
  if (topic === undefined) {
    if (at(resource, "metadata") ?? at(spec, "replicas"))
      contents.warnComputed(resource.line, "the topic's name", MORE_TOPICS);
    addSettings(at(spec, "config"), { place: "topic" }, contents);
    return;
  }
  if (!TOPIC_NAME.test(topic)) {
    contents.warnComputed(resource.line, "the topic's name", MORE_TOPICS);
    return;
  }
  const partitions = at(spec, "partitions") ?? at(spec, "partitionCount");
  contents.addTopic(
    topic,
    resource.line,
    partitions,
    at(spec, "replicas") ?? at(spec, "replicationFactor"),
  );
  addSettings(at(spec, "config") ?? at(spec, "configs"), { place: "topic", topic }, contents);
  for (const [name, usual] of Object.entries(RECONCILED)) {
    const annotation = at(resource, "metadata", "annotations", name);
    if (annotation === undefined || annotation.text === usual) continue;
    const keys = [
      ...topicExists(topic).keys,
      `topics[${topic}].replicationFactor`,
      ...topicSettings(topic).keys,
    ];
    contents.unknown(
      { keys },
      annotation.line,
      `${topic} may differ from its resource, because of ${name}`,
    );
  }
}

function addStrimziCluster(
  resource: Tree | undefined,
  poolResources: readonly Tree[],
  contents: FileContents,
): void {
  const [kafka, zookeeper] = [at(resource, "spec", "kafka"), at(resource, "spec", "zookeeper")];
  const annotation = (name: string) =>
    textAt(resource, "metadata", "annotations", `strimzi.io/${name}`);
  // A cluster without a zookeeper section is implicitly in KRaft mode.
  const isKRaft = annotation("kraft") === "enabled" || zookeeper === undefined;
  const usesPools = isKRaft || annotation("node-pools") === "enabled";
  const specs = (usesPools ? poolResources : []).flatMap((one, i) => {
    const spec = at(one, "spec");
    const count = at(spec, "replicas");
    const replicas = contents.count(count, "spec.replicas");
    const roles = (textAt(spec, "roles")?.split(",") ?? []).filter(
      (role) => isKRaft || role === "broker",
    );
    if (!replicas || roles.length === 0) return [];
    const [name, ids] = [nameOf(one) ?? `${i}`, chosenNodeIds(one, replicas)];
    const pool: Pool = { name, replicas, roles, from: contents.file, line: count?.line ?? 1, ids };
    return { pool, spec };
  });
  const { shape, notes } = nodesOf(specs.map(({ pool }) => pool));
  contents.pools.push(...specs.map(({ pool }) => pool));
  contents.shape.push(...shape);
  contents.notes.push(...notes);
  const ofBrokers = specs
    .filter(({ pool }) => pool.roles.includes("broker"))
    .map(({ spec }) => spec);
  const ofQuorum = specs.map(({ spec }) => spec).filter((spec) => !ofBrokers.includes(spec));
  // Node pools replace the Kafka resource's own size and storage.
  const isOwnSize = specs.length === 0 && annotation("node-pools") !== "enabled";
  if (isOwnSize) contents.setCount("cluster.brokers", at(kafka, "replicas"), "spec.kafka.replicas");
  addStorage(isOwnSize ? [kafka] : ofBrokers, isKRaft ? ofQuorum : [zookeeper], contents);
  for (const spec of [kafka, ...ofBrokers])
    contents.setGrace(textAt(spec, "template", "pod", "terminationGracePeriodSeconds"));
  if (specs.some(({ pool }) => pool.roles.includes("controller")))
    contents.set("mode", "kraft", "spec.roles");
  if (kafka !== undefined || specs.length > 0)
    contents.deployment = { ...contents.deployment, isStrimzi: true };
  if (resource === undefined || kafka === undefined) return;
  if (usesPools && poolResources.length === 0 && !(isOwnSize && at(kafka, "replicas")))
    contents.unknown(BROKER_COUNT, kafka.line, NO_POOLS);
  addSettings(allowedByStrimzi(resource, contents), { place: "broker" }, contents);
  if (isKRaft) {
    contents.shape.push(staticQuorum(contents.file));
    contents.entries.push({
      name: "process.roles",
      value: "broker",
      line: kafka.line,
      place: "broker",
    });
  } else {
    contents.set("mode", "zookeeper", "spec.zookeeper");
    addZooKeeperSettings(leavesOf(at(zookeeper, "config")), contents);
    contents.setCount("cluster.zookeeper", at(zookeeper, "replicas"), "spec.zookeeper.replicas");
  }
  contents.syntax.broker = {
    file: contents.locate(kafka.line).file,
    section: "spec.kafka.config",
    keys: { racks: "spec.kafka.rack.topologyKey", storage: "storage.type: persistent-claim" },
  };
  addKafkaFeatures(kafka, contents);
}

function addKafkaFeatures(kafka: Tree, contents: FileContents): void {
  const [rack, tiered, metadata] = ["rack", "tieredStorage", "metadataVersion"].map((key) =>
    at(kafka, key),
  );
  if (rack?.fields !== undefined) contents.setRackAware(rack.line, textAt(rack, "topologyKey"));
  if (tiered !== undefined) contents.warn(tiered.line, "tiered storage is not simulated");
  const version = textAt(kafka, "version") ?? releaseOfImage(textAt(kafka, "image") ?? "");
  contents.version ??= version;
  if (!at(kafka, "version")?.fields && !at(kafka, "image")) addDefaultRelease(contents);
  if (metadata?.text !== undefined && !version?.startsWith(metadata.text.replace(/-.*/, ""))) {
    const hasEligibleLeaders = Number.parseFloat(version ?? "") >= 4.1;
    const keys = [
      "kafka",
      ...(hasEligibleLeaders ? ["cluster.config.eligible.leader.replicas.enable"] : []),
    ];
    contents.unknown(
      version === undefined ? undefined : { keys },
      metadata.line,
      `metadataVersion ${metadata.text} is not simulated, and may lack some of the release's features`,
    );
  }
}

/** Each argument lists the specifications that have a `storage`. */
export function addStorage(
  brokers: readonly (Tree | undefined)[],
  quorum: readonly (Tree | undefined)[],
  contents: FileContents,
): void {
  const volumesOf = (spec: Tree | undefined) =>
    itemsOf(at(spec, "storage", "volumes") ?? at(spec, "storage"));
  const isVolatile = (volume: Tree) => textAt(volume, "type") === "ephemeral";
  const volumes = brokers.flatMap(volumesOf);
  const computed = volumes
    .flatMap((one) => at(one, "type") ?? [])
    .find(({ text = "" }) => !/^[\w-]+$/.test(text));
  if (computed !== undefined) contents.warnComputed(computed.line, "the type of storage", ANYTHING);
  const [volatile, lost] = [volumes.find(isVolatile), quorum.flatMap(volumesOf).find(isVolatile)];
  if (volatile !== undefined) contents.setEphemeral(at(volatile, "type")?.line ?? volatile.line);
  if (volumes.some((one) => textAt(one, "type") === "persistent-claim")) contents.setPersistent();
  if (volatile !== undefined && !volumes.every(isVolatile)) {
    contents.remark(
      volatile.line,
      "only some volumes are ephemeral, but an audit treats all of them that way",
      "only-adds-harm",
    );
  }
  if (lost !== undefined) contents.setEphemeralQuorum(at(lost, "type")?.line ?? lost.line);
  const own = volumesOf(brokers[0]);
  if (own.length < 2) return;
  const folders = own.map((_, i) => `/var/lib/kafka/data-${i}`).join(",");
  contents.set("cluster.config.log.dirs", folders, "storage.volumes", own[0]?.line);
}

function addConfluentCluster(
  sites: readonly [Tree, ...Tree[]],
  quorums: readonly Tree[],
  contents: FileContents,
): void {
  const [resource] = sites;
  const spec = at(resource, "spec");
  const setTotal = (key: string, resources: readonly Tree[]): void => {
    const sizes = resources.map((one) => at(one, "spec", "replicas"));
    const total = sizes.reduce(
      (sum, one) => sum + (contents.count(one, "spec.replicas", key) ?? 0),
      0,
    );
    if (total > 0) contents.set(key, total, "spec.replicas", sizes[0]?.line);
  };
  setTotal("cluster.brokers", sites);
  if (sites.length > 1) {
    const text = `${sites.length} Kafka resources form one cluster, which gets the settings of the first`;
    contents.warn(resource.line, text);
  }
  contents.version ??= releaseOfImage(textAt(spec, "image", "application") ?? "");
  const uses = (name: string) => at(spec, "dependencies", name) !== undefined;
  const fallback = uses("zookeeper") ? "Zookeeper" : textAt(quorums[0], "kind");
  const kind = uses("kRaftController") ? "KRaftController" : fallback;
  if (kind !== undefined)
    contents.set("mode", kind === "Zookeeper" ? "zookeeper" : "kraft", "spec.dependencies");
  if (kind === "KRaftController") contents.shape.push(staticQuorum(contents.file));
  setTotal(
    kind === "Zookeeper" ? "cluster.zookeeper" : "cluster.controllers",
    quorums.filter((one) => textAt(one, "kind") === kind).slice(0, sites.length),
  );
  const overridesIn = (owner: Tree | undefined): Entry[] =>
    itemsOf(at(owner, "spec", "configOverrides", "server")).flatMap(({ text = "", line }) =>
      readProperties(text, line),
    );
  for (const entry of overridesIn(resource))
    contents.entries.push({ ...entry, place: "broker", isVerbatim: true });
  if (kind === "Zookeeper")
    addZooKeeperSettings(
      overridesIn(quorums.find((one) => textAt(one, "kind") === kind)),
      contents,
    );
  contents.syntax.broker = {
    file: contents.locate(resource.line).file,
    section: "spec.configOverrides.server",
    keys: { racks: "spec.rackAssignment" },
  };
  const racks = at(spec, "rackAssignment");
  if (racks !== undefined) contents.setRackAware(racks.line);
  contents.setGrace(textAt(spec, "podTemplate", "terminationGracePeriodSeconds"));
  contents.unknown(
    BROKER_SETTINGS,
    resource.line,
    "the settings that Confluent's operator adds, such as min.insync.replicas, are not read",
  );
}
