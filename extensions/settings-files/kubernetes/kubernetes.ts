/** Reads how Kubernetes runs a cluster, from workloads and the ConfigMaps that they use. */

import type { Container } from "../containers/container.ts";
import { addContainers, isZooKeeper, rolesOf } from "../containers/containers.ts";
import { ZOOKEEPER_FILES } from "../containers/ensemble.ts";
import { areApart } from "../containers/namespaces.ts";
import { addPodStorage, type Volume } from "../containers/storage.ts";
import type { FileContents } from "../contents.ts";
import { ownedBy } from "../names/owners.ts";
import { type Entry, readProperties } from "../text/properties.ts";
import { at, fieldsOf, itemsOf, leavesOf, type Tree, textAt } from "../text/tree.ts";

interface PodContainer extends Container {
  readonly pod: Tree;
  readonly isDurable: boolean;
  readonly volumes: readonly Volume[];
  /** The entries of ConfigMaps that it reads. */
  readonly used: readonly Tree[];
}

type Maps = ReadonlyMap<string | undefined, Tree | undefined>;

export const WORKLOADS = [
  "StatefulSet",
  "Deployment",
  "DeploymentConfig",
  "ReplicationController",
  "Job",
  "Pod",
];
/** What operators append to a cluster's name to name its Services. */
const OPERATOR_SERVICES = ["", "-kafka-bootstrap", "-kafka-brokers"];
/** Stands for a value that only the running pod knows. */
const COMPUTED = "$(computed)";

/** Returns the entries of ConfigMaps that belong to Kafka's containers, and have been read with them. */
export function addWorkloads(resources: readonly Tree[], contents: FileContents): Tree[] {
  const ofKind = (...kinds: string[]) =>
    resources.filter((one) => kinds.includes(textAt(one, "kind") ?? ""));
  const containers = ofKind(...WORKLOADS).flatMap((workload, i) => {
    const visible = visibleTo(workload, resources);
    const services = servicesOf(
      workload,
      visible.filter((one) => textAt(one, "kind") === "Service"),
    );
    return containersOf(workload, i, mapsIn(visible)).map((container) => ({
      ...container,
      services,
    }));
  });
  const ofOperators = ofKind("Kafka").flatMap((kafka) =>
    OPERATOR_SERVICES.map((suffix) => textAt(kafka, "metadata", "name") + suffix),
  );
  const nodes = addContainers(containers, contents, ofOperators);
  for (const node of nodes) {
    const { container, roles, line } = node;
    if (roles.includes("broker")) {
      contents.setGrace(textAt(container.pod, "terminationGracePeriodSeconds"));
      addPodStorage(node, container.volumes, contents);
    } else if (!container.isDurable) contents.setEphemeralQuorum(line);
  }
  const servers = contents.shape.find(({ key }) => key === "cluster.zookeeper");
  const volatile = containers.find(({ line, isDurable }) => line === servers?.line && !isDurable);
  if (volatile !== undefined) contents.setEphemeralQuorum(volatile.line);
  // The ConfigMaps of the other clusters must not pass for loose settings of this one.
  const ofKafka = containers.filter((one) => rolesOf(one).length > 0);
  return [...nodes.map(({ container }) => container), ...ofKafka].flatMap(({ used }) => used);
}

export function namespaceOf(resource: Tree): string | undefined {
  return textAt(resource, "metadata", "namespace") || undefined;
}

/** Leaves out the namespaces of other workloads. A tool may move the remaining resources to this one's. */
function visibleTo(workload: Tree, resources: readonly Tree[]): Tree[] {
  const foreign = new Set(
    resources
      .filter((one) => WORKLOADS.includes(textAt(one, "kind") ?? ""))
      .map(namespaceOf)
      .filter((namespace) => areApart(namespace, namespaceOf(workload))),
  );
  return resources.filter((one) => !foreign.has(namespaceOf(one)));
}

function mapsIn(resources: readonly Tree[]): Maps {
  const maps = resources.filter((one) => textAt(one, "kind") === "ConfigMap");
  return new Map(maps.map((one) => [textAt(one, "metadata", "name"), at(one, "data")]));
}

/** If a workload runs brokers, returns those of the brokers and their quorum, with their ConfigMaps. */
export function serverResources(resources: readonly Tree[]): Tree[] {
  const servers = resources
    .filter((one) => WORKLOADS.includes(textAt(one, "kind") ?? ""))
    .flatMap((workload, i) =>
      containersOf(workload, i, mapsIn(visibleTo(workload, resources))).map((own) => ({
        workload,
        own,
      })),
    )
    .filter(({ own }) => isZooKeeper(own) || rolesOf(own).length > 0);
  if (!servers.some(({ own }) => rolesOf(own).includes("broker"))) return [];
  const used = servers.flatMap(({ own }) => own.used);
  const isUsed = (map: Tree): boolean =>
    fieldsOf(at(map, "data")).some(([, entry]) => used.includes(entry));
  return [...new Set(servers.map(({ workload }) => workload)), ...resources.filter(isUsed)];
}

function servicesOf(workload: Tree, services: readonly Tree[]): string[] {
  const labels = at(at(workload, "spec", "template") ?? workload, "metadata", "labels");
  const selecting = services.filter((service) => {
    const selector = fieldsOf(at(service, "spec", "selector"));
    return selector.length > 0 && selector.every(([key, { text }]) => textAt(labels, key) === text);
  });
  const names = selecting.map((service) => textAt(service, "metadata", "name"));
  return [...names, textAt(workload, "spec", "serviceName")].flatMap((name) => name ?? []);
}

function containersOf(resource: Tree, index: number, maps: Maps): PodContainer[] {
  const spec = at(resource, "spec");
  const pod = at(spec, "template", "spec") ?? spec;
  if (pod === undefined) return [];
  const workload = textAt(resource, "metadata", "name") ?? `workload ${index + 1}`;
  const volumes = itemsOf(at(pod, "volumes"));
  const durable = durableNames(spec, volumes);
  const files = volumes.flatMap((one) => fieldsOf(maps.get(textAt(one, "configMap", "name"))));
  const absent = volumes
    .flatMap((one) => textAt(one, "configMap", "name") ?? [])
    .filter((name) => !maps.has(name));
  const replicas = at(spec, "replicas");
  const count = /^\d+$/.test(replicas?.text ?? "") ? Number(replicas?.text) : 1;
  const main = itemsOf(at(pod, "containers"));
  const setup = itemsOf(at(pod, "initContainers")).filter((one) =>
    leavesOf(one).some(({ value }) => value.includes("--create")),
  );
  return [...main, ...setup].map((container, i) => {
    const parts = [at(container, "command"), at(container, "args")];
    const typed = parts
      .flatMap(itemsOf)
      .map(({ text }) => text)
      .join(" ");
    const scripts = files.filter(([name]) => name.endsWith(".sh") && typed.includes(name));
    const configs = files.filter(([name, { text = "" }]) => isBrokerFile(name, text));
    const unread = absent
      .filter((name) => !/jmx|metric|log4j|jaas/.test(name))
      .map((name) => `the ConfigMap ${name}`);
    if (replicas !== undefined && `${count}` !== replicas.text)
      unread.push("the number of replicas");
    const sources = itemsOf(at(container, "envFrom")).map((one) =>
      textAt(one, "configMapRef", "name"),
    );
    unread.push(...unreadVariables(container, maps));
    const path = volumesOf(container, durable).find(({ target }) =>
      /server\.properties$|\/mnt\/shared\/config/.test(target),
    )?.target;
    if (path !== undefined && configs.length + unread.length === 0)
      unread.push(`the volume at ${path}`);
    const shared = sources.flatMap((name) => (name === undefined ? [] : fieldsOf(maps.get(name))));
    return {
      name: i === 0 ? workload : `${workload}/${textAt(container, "name") ?? i}`,
      unit: textAt(resource, "kind") === "StatefulSet" ? "StatefulSet" : "Deployment",
      namespace: namespaceOf(resource),
      hosts: [workload],
      line: replicas?.line ?? resource.line,
      image: textAt(container, "image") ?? "",
      command: {
        name: "command",
        value: [typed, ...scripts.map(([, { text }]) => text)].join("\n"),
        line: parts.findLast(Boolean)?.line ?? container.line,
      },
      scripts: scripts.map(([name]) => name),
      replicas: count,
      environment: [
        ...shared.map(([name, { text = "", line }]) => ({ name, value: text, line })),
        ...itemsOf(at(container, "env")).map((one) => variableOf(one, maps)),
      ],
      // A block scalar starts on the line after its key.
      mounted: configs.flatMap(([, { text = "", line }]) => readProperties(text, line + 1)),
      zooKeeperFile: zooKeeperFileIn(files),
      unread,
      pod,
      isDurable: durable.length > 0,
      volumes: volumesOf(container, durable),
      used: [...configs, ...shared].map(([, tree]) => tree),
    };
  });
}

/** Returns the names of the volumes that outlive the pod. */
function durableNames(spec: Tree | undefined, volumes: readonly Tree[]): (string | undefined)[] {
  const isDurable = (volume: Tree): boolean =>
    fieldsOf(volume).some(([key]) =>
      /^(persistentVolumeClaim|hostPath|nfs|cephfs|rbd|glusterfs|iscsi|azureFile)$|Disk$|Store$/.test(
        key,
      ),
    );
  return [
    ...itemsOf(at(spec, "volumeClaimTemplates")).map((one) => textAt(one, "metadata", "name")),
    ...volumes.filter(isDurable).map((one) => textAt(one, "name")),
  ];
}

function volumesOf(container: Tree, durable: readonly (string | undefined)[]): Volume[] {
  return itemsOf(at(container, "volumeMounts")).map((one) => ({
    target: textAt(one, "mountPath") ?? "",
    isDurable: durable.includes(textAt(one, "name")),
  }));
}

function zooKeeperFileIn(files: readonly (readonly [string, Tree])[]): Container["zooKeeperFile"] {
  const [, file] = files.find(([name]) => ZOOKEEPER_FILES.includes(name)) ?? [];
  return file && readProperties(file.text ?? "", file.line + 1);
}

function isBrokerFile(name: string, text: string): boolean {
  if (!name.endsWith(".properties") || /log4j|zookeeper|client|connect/.test(name)) return false;
  return ownedBy(readProperties(text), null)[0]?.place === "broker";
}

function variableOf(variable: Tree, maps: Maps): Entry {
  const reference = at(variable, "valueFrom", "configMapKeyRef");
  const referenced = textAt(maps.get(textAt(reference, "name")), textAt(reference, "key") ?? "");
  const value = at(variable, "valueFrom")
    ? (referenced ?? COMPUTED)
    : (textAt(variable, "value") ?? "");
  return { name: textAt(variable, "name") ?? "", value, line: variable.line };
}

function unreadVariables(container: Tree, maps: Maps): string[] {
  return itemsOf(at(container, "envFrom")).flatMap((source) => {
    const [map, secret] = ["configMapRef", "secretRef"].map((key) => textAt(source, key, "name"));
    if (secret !== undefined) return `the Secret ${secret}`;
    return map === undefined || maps.has(map) ? [] : `the ConfigMap ${map}`;
  });
}
