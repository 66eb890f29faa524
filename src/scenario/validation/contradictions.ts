/** Validates the references between a scenario's fields, which the schema cannot express. */

import { whyTooLong } from "../../faults/dense.ts";
import { parseTarget, type Target } from "../../faults/targets.ts";
import { partitionOfTrigger } from "../../faults/triggers/index.ts";
import { isInternal } from "../../model/protocol/internal-topics.ts";
import { parseDuration } from "../../sim/index.ts";
import { suggestion } from "../../util/nearest.ts";
import { nameOfModule, RESERVED_NAME } from "../applications/apps-schema.ts";
import {
  FROM_RESPONSE,
  PLACEHOLDER_NAMES,
  unknownPlaceholder,
} from "../applications/http-schema.ts";
import { RECORD_PARTS } from "../applications/record-schemas.ts";
import { machineOfService } from "../applications/services-schema.ts";
import { impossibleMember } from "../clients/group-members.ts";
import { APPLICATION, impossibleStreams } from "../clients/streams.ts";
import { throughputComplaints } from "../clients/throughput.ts";
import { brokerIds, impossibleIds, reservedIdIn, unknownBroker } from "../cluster/broker-ids.ts";
import { ALL_BROKERS } from "../cluster/capacity.ts";
import { diskContradictions } from "../cluster/disks.ts";
import { existingDataComplaints } from "../cluster/existing-data.ts";
import { scaleOf } from "../cluster/timeouts.ts";
import { applicationNames, streamNames, transferNames, zooKeeperClientNames } from "../facts.ts";
import { checkProperties } from "../real/real-settings.ts";
import { checkRollout, controllerCount } from "../rollout/steps.ts";
import type { ParsedScenario as Scenario } from "../schema/scenario-schema.ts";
import type { Complaint } from "../schema/schema-message.ts";
import { splitLibrarySettings } from "../settings/clients/library-settings.ts";
import { quorumStepComplaints } from "../steps/quorum-step-complaints.ts";
import { stepComplaints } from "../steps/step-complaints.ts";
import { impossibleOperation, topicsForOperations } from "./admin-operations.ts";
import { ensembleComplaints } from "./ensemble.ts";
import { internalTopicComplaints } from "./internal-topics.ts";
import { maxDownComplaints } from "./max-down.ts";
import { settingConflicts } from "./setting-conflicts.ts";
import { waitComplaints } from "./waits.ts";

export function contradictions(scenario: Scenario): readonly Complaint[] {
  const found = ensembleComplaints(scenario);
  if (found.length > 0) return found;
  const fail = (path: readonly PropertyKey[], message: string) => found.push({ path, message });
  const load = parseDuration(scenario.duration) ?? 0;
  const tooLong = scenario.nemesis?.dense ? whyTooLong(load, scaleOf(scenario.timeouts)) : null;
  if (tooLong !== null) fail(["duration"], tooLong);
  const wrongIds = impossibleIds(scenario.cluster);
  if (wrongIds !== null) fail(["cluster", "brokerIds"], wrongIds);
  const wrongCluster = impossibleControllers(scenario.cluster);
  if (wrongCluster !== null) fail(["cluster", wrongCluster.field], wrongCluster.message);
  const names: string[] = [];
  scenario.topics.forEach((topic, i) => {
    if (names.includes(topic.name))
      fail(["topics", i, "name"], `topic "${topic.name}" is defined twice`);
    names.push(topic.name);
    if (topic.replicationFactor > scenario.cluster.brokers) {
      found.push({
        path: ["topics", i, "replicationFactor"],
        message: `replication factor ${topic.replicationFactor} exceeds the number of brokers (${scenario.cluster.brokers})`,
        excessiveFactor: topic.replicationFactor,
      });
    }
    checkReplicas(topic, scenario.cluster, (message) => fail(["topics", i, "replicas"], message));
  });
  const clients = { producers: scenario.producers, consumers: scenario.consumers };
  for (const [group, list] of Object.entries(clients)) {
    list.forEach((client, i) => {
      (client.topics ?? []).forEach((topic, j) => {
        if (!names.includes(topic)) {
          fail([group, i, "topics", j], `no topic "${topic}".${suggestion(topic, names)}`);
        }
      });
    });
  }
  found.push(...settingsWithoutLibrary(scenario), ...stepComplaints(scenario));
  found.push(...waitComplaints(scenario), ...maxDownComplaints(scenario));
  found.push(...quorumStepComplaints(scenario), ...internalTopicComplaints(scenario));
  found.push(...throughputComplaints(scenario));
  const { topic: accounts } = scenario.transfers ?? {};
  if (accounts !== undefined && !names.includes(accounts)) {
    fail(["transfers", "topic"], `no topic "${accounts}".${suggestion(accounts, names)}`);
  }
  if (scenario.transfers !== undefined && names.length === 0) {
    fail(["transfers"], "transfers need a topic to hold the accounts");
  }
  for (const [field, message] of impossibleStreams(scenario)) fail(["streams", field], message);
  scenario.consumers.forEach((consumer, i) => {
    const wrong = impossibleMember(consumer, scenario);
    if (wrong !== null) fail(["consumers", i, wrong.field], wrong.message);
  });
  scenario.producers.forEach(({ sends }, i) => {
    (sends ?? []).forEach(({ to }, j) => {
      const dash = to.lastIndexOf("-");
      const target = parseTarget(`leader(${to})`);
      const wrong = dash < 0 ? null : impossibleTarget(target, scenario);
      if (wrong !== null) fail(["producers", i, "sends", j, "to"], wrong);
    });
  });
  scenario.faults.forEach((fault, i) => {
    const wrong = impossibleTarget(parseTarget(fault.target), scenario);
    if (wrong !== null) fail(["faults", i, fault.kind], wrong);
    const peers = "peers" in fault ? fault.peers : null;
    const wrongPeers = peers === null ? null : impossibleTarget(parseTarget(peers), scenario);
    if (wrongPeers !== null) fail(["faults", i, "peers"], wrongPeers);
    const watched = fault.when === undefined ? null : partitionOfTrigger(fault.when.moment);
    const wrongMoment =
      watched === null ? null : impossibleTarget(parseTarget(`leader(${watched})`), scenario);
    if (wrongMoment !== null) fail(["faults", i, "when"], wrongMoment);
  });
  const operated = topicsForOperations(scenario);
  scenario.admin.forEach((entry, i) => {
    const wrong = impossibleOperation(entry, scenario, operated);
    if (wrong !== null) fail(["admin", i, wrong.field], wrong.message);
  });
  for (const field of ["brokerConfig", "brokerProperties"] as const)
    for (const id of Object.keys(scenario.cluster[field] ?? {})) {
      const wrong = unknownBroker(scenario.cluster, Number(id));
      if (wrong !== null) fail(["cluster", field, id], wrong);
    }
  scenario.apps.forEach((app, i) => {
    const name = app.name ?? nameOfModule(app.module);
    if (!RESERVED_NAME.test(name)) return;
    const message = `the name "${name}" is reserved for other machines: choose another name`;
    fail(["apps", i, "name"], message);
  });
  const applications = [
    ...new Set(scenario.apps.map((app) => app.name ?? nameOfModule(app.module))),
  ];
  (scenario.http?.requests ?? []).forEach(({ to }, i) => {
    if (applications.length === 0)
      fail(["http", "requests", i], "there is no application to send requests to");
    else if (to !== undefined && !applications.includes(to.replace(/\d+$/, ""))) {
      fail(["http", "requests", i, "to"], `no application "${to}".${suggestion(to, applications)}`);
    }
  });
  scenario.http?.requests.forEach((request, i, all) => {
    const earlier = all.slice(0, i).flatMap(({ name }) => name ?? []);
    for (const [, name = ""] of JSON.stringify(request).matchAll(FROM_RESPONSE)) {
      if (earlier.includes(name)) continue;
      fail(
        ["http", "requests", i],
        `no earlier request has name: ${name}.${suggestion(name, earlier)}`,
      );
    }
  });
  for (const field of ["requests", "answers"] as const) {
    for (const [key, message] of Object.entries(scenario.http?.[field] ?? {})) {
      const name = unknownPlaceholder(message);
      if (name === undefined) continue;
      const path = ["http", field, field === "requests" ? Number(key) : key];
      fail(path, `no placeholder "${name}".${suggestion(name, PLACEHOLDER_NAMES)}`);
    }
  }
  scenario.services.forEach((service, i) => {
    const name = machineOfService(service);
    if (nodeNames(scenario).filter((one) => one === name).length < 2) return;
    fail(["services", i], `another machine is already called "${name}": give this service a name`);
  });
  found.push(...misplacedNodes(scenario), ...unknownLimitedNodes(scenario));
  found.push(...diskContradictions(scenario));
  checkRecordSchemas(scenario, fail);
  checkRollout(scenario, fail);
  checkProperties(scenario, fail);
  found.push(...existingDataComplaints(scenario));
  // Report setting conflicts only if nothing else is wrong, because they may just be a consequence.
  return found.length > 0 ? found : settingConflicts(scenario);
}

function unknownLimitedNodes(scenario: Scenario): { path: string[]; message: string }[] {
  return Object.keys(scenario.capacity ?? {}).flatMap((name) => {
    if (name === ALL_BROKERS) return [];
    const isCombined = scenario.cluster.combined === true && /^ctl\d+$/.test(name);
    const message =
      /\d$/.test(name) || scenario.services.some((service) => service.name === name)
        ? (impossibleTarget({ type: "node", name }, scenario) ??
          (isCombined ? "a combined controller shares the network of its broker" : null))
        : `expected "${ALL_BROKERS}" or the name of a node, such as b1`;
    return message === null ? [] : [{ path: ["capacity", name], message }];
  });
}

function misplacedNodes(scenario: Scenario) {
  return Object.entries(scenario.zones?.nodes ?? {}).flatMap(([name, zone]) => {
    const isCombined = scenario.cluster.combined === true && /^ctl\d+$/.test(name);
    const message =
      impossibleTarget({ type: "node", name }, scenario) ??
      impossibleTarget({ type: "zone", zone }, scenario) ??
      (isCombined ? "a combined controller is in the zone of its broker" : null);
    return message === null ? [] : [{ path: ["zones", "nodes", name], message }];
  });
}

/**
 * Requires exactly one control plane, with at least one server. Broker and controller IDs must not
 * overlap.
 */
function impossibleControllers(
  cluster: Scenario["cluster"],
): { readonly field: string; readonly message: string } | null {
  const { zookeeper, controllers } = cluster;
  if (controllers === undefined) {
    for (const field of ["voters", "combined"] as const) {
      const message = "requires KRaft: set cluster.controllers, for example to 3";
      if (cluster[field] !== undefined) return { field, message };
    }
    const message = "expected at least 1; to use KRaft instead, set cluster.controllers";
    return zookeeper > 0 ? null : { field: "zookeeper", message };
  }
  if (zookeeper > 0) {
    const message = "a cluster cannot have both ZooKeeper and KRaft controllers: remove zookeeper";
    return { field: "controllers", message };
  }
  const { voters = controllers, config, combined, brokers } = cluster;
  if (combined && controllers > brokers) {
    const message = `combined mode needs a broker for each of the ${controllers} controllers, but there are only ${brokers}`;
    return { field: "combined", message };
  }
  if (voters > controllers) {
    return {
      field: "voters",
      message: `expected at most ${controllers}, the number of controllers`,
    };
  }
  if (voters < controllers && config["kraft.version"] !== 1) {
    const message = "all controllers vote, unless `config` has `kraft.version: 1`";
    return { field: "voters", message };
  }
  const message = reservedIdIn(cluster);
  return message === null
    ? null
    : { field: cluster.brokerIds ? "brokerIds" : "firstBroker", message };
}

/**
 * An explicit assignment must list `replicationFactor` distinct, existing brokers for each
 * partition.
 */
function checkReplicas(
  topic: Scenario["topics"][number],
  cluster: Scenario["cluster"],
  fail: (message: string) => void,
): void {
  const { replicas, partitions, replicationFactor } = topic;
  if (replicas === undefined) return;
  if (replicas.length !== partitions) {
    fail(`expected a list for each of ${partitions} partitions, found ${replicas.length}`);
  }
  for (const ids of replicas) {
    if (new Set(ids).size !== replicationFactor || ids.length !== replicationFactor) {
      fail(`expected ${replicationFactor} different brokers (replicationFactor), found [${ids}]`);
    }
    for (const id of ids) {
      const wrong = unknownBroker(cluster, id);
      if (wrong !== null) fail(wrong);
    }
  }
}

/** Returns an error message if the target can never exist in this scenario, or null. */
function impossibleTarget(target: Target, scenario: Scenario): string | null {
  switch (target.type) {
    case "node": {
      const names = nodeNames(scenario);
      if (names.includes(target.name)) return null;
      if (/^zk\d+$/.test(target.name) && scenario.cluster.zookeeper === 0)
        return `no node "${target.name}", because this cluster runs KRaft. ZooKeeper needs --mode zookeeper, and Kafka 3.9 or earlier`;
      const [, id] = /^b(\d+)$/.exec(target.name) ?? [];
      const hasOwnIds = scenario.cluster.brokerIds ?? (scenario.cluster.firstBroker ?? 1) !== 1;
      if (id !== undefined && hasOwnIds)
        return `no node "${target.name}" in this scenario. The brokers are ${brokerIds(
          scenario.cluster,
        )
          .map((own) => `b${own}`)
          .join(", ")}`;
      return `no node "${target.name}" in this scenario.${suggestion(target.name, names)}`;
    }
    case "role": {
      const name = `${target.topic}-${target.partition}`;
      const topic = scenario.topics.find((candidate) => candidate.name === target.topic);
      // Kafka creates internal topics on demand.
      if (topic === undefined && isInternal(target.topic)) return null;
      if (topic === undefined) {
        const topics = scenario.topics.map((candidate) => candidate.name);
        return `no topic "${target.topic}" for ${name}.${suggestion(target.topic, topics)}`;
      }
      if (target.partition < topic.partitions) return null;
      return `no partition ${name}: "${topic.name}" has ${topic.partitions}, numbered from 0`;
    }
    case "rack": {
      const racks = scenario.cluster.racks ?? [];
      if (racks.includes(target.rack)) return null;
      return `no rack "${target.rack}".${suggestion(target.rack, racks)}`;
    }
    case "zone": {
      const zones = scenario.zones?.names ?? [];
      if (zones.includes(target.zone)) return null;
      const hint =
        zones.length === 0
          ? " The scenario has no zones. Add them like this: zones: { names: [a, b, c] }"
          : suggestion(target.zone, zones);
      return `no zone "${target.zone}".${hint}`;
    }
    case "coordinator": {
      const groups = scenario.consumers.flatMap(({ group }) => group ?? []);
      if (scenario.streams !== undefined) groups.push(APPLICATION);
      if (groups.includes(target.group)) return null;
      return `no group "${target.group}".${suggestion(target.group, groups)}`;
    }
    case "some":
    case "half":
    case "majority":
      return impossibleTarget(target.of, scenario);
    case "except":
      return impossibleTarget(target.of, scenario) ?? impossibleTarget(target.but, scenario);
    case "union": {
      for (const part of target.of) {
        const wrong = impossibleTarget(part, scenario);
        if (wrong !== null) return wrong;
      }
      return null;
    }
    default:
      return null;
  }
}

export function nodeNames(scenario: Scenario): string[] {
  const sum = (groups: readonly { readonly count: number }[]) =>
    groups.reduce((total, { count }) => total + count, 0);
  const named = (prefix: string, count: number) =>
    Array.from({ length: count }, (_, i) => `${prefix}${i + 1}`);
  return [
    ...named("zk", scenario.cluster.zookeeper),
    ...named("ctl", controllerCount(scenario)),
    ...brokerIds(scenario.cluster).map((id) => `b${id}`),
    ...named("p", sum(scenario.producers)),
    ...transferNames(scenario),
    ...zooKeeperClientNames(scenario),
    ...streamNames(scenario),
    ...named("c", sum(scenario.consumers)),
    ...scenario.apps.flatMap((_, i) => applicationNames(scenario, i)),
    ...scenario.services.map(machineOfService),
    ...named("http", scenario.http?.requests.length ?? 0),
    ...(scenario.http === undefined ? [] : ["internet1"]),
    ...(scenario.admin.length === 0 ? [] : ["operator"]),
  ];
}

/** A scenario file's settings of this kind have been dropped with a note, but those of `--set` have not. */
function settingsWithoutLibrary({
  clients,
  producers,
  consumers,
  transfers,
}: Scenario): Complaint[] {
  if (clients !== undefined) return [];
  const sections = [
    ...producers.map(({ config }, i) => ({ path: ["producers", i], config, place: "producer" })),
    ...consumers.map(({ config }, i) => ({ path: ["consumers", i], config, place: "consumer" })),
    { path: ["transfers"], config: transfers?.config ?? {}, place: "producer" },
  ];
  return sections.flatMap(({ path, config, place }) =>
    Object.keys(splitLibrarySettings(config, place)[0]).map((name) => ({
      path: [...path, "config", name],
      message: "this setting is not simulated. A real client library applies it (see --clients)",
    })),
  );
}

function checkRecordSchemas(
  { producers, apps, clients }: Scenario,
  fail: (path: readonly PropertyKey[], message: string) => void,
): void {
  for (const [i, producer] of producers.entries()) {
    for (const part of RECORD_PARTS.filter((name) => producer[`${name}Schema`] !== undefined)) {
      const path = ["producers", i, `${part}Schema`];
      if (producer[part] === undefined) fail(path, `expected a ${part} to encode with it`);
      else if (apps.length === 0) fail(path, "there is no application to read the records");
      else if (clients !== undefined || producer.padding > 0 || producer.sends !== undefined)
        fail(path, "a schema cannot be combined with clients, padding or sends");
    }
  }
}
