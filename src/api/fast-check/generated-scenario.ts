/** Assembles generated parts into a scenario. Its text is written only for a report or an error. */

import { Document, isPair, isScalar, visit } from "yaml";
import { type PreparedRequest, prepare, type prepareText } from "../../campaign/trial-request.ts";
import { IN_SYNC, waitNamed } from "../../faults/waits.ts";
import type { WrittenFault } from "../../faults/written.ts";
import { withFollowerReads } from "../../scenario/clients/follower-reads.ts";
import { inItsMode } from "../../scenario/cluster/mode.ts";
import { TIMEOUT_NAMES, type TimeoutName } from "../../scenario/cluster/timeouts.ts";
import { applyOverrides, missingPart, settled } from "../../scenario/overrides.ts";
import { parseScenarioFile, type ScenarioFile } from "../../scenario/scenario-file.ts";
import { DEFAULT_DURATION } from "../../scenario/schema/scenario-schema.ts";
import { FOLLOWED } from "../../scenario/settings/names/spelling.ts";
import { type Micros, parseDuration, RandomStreams } from "../../sim/index.ts";
import type { OwnFault, OwnWorkload } from "../../trial/own-parts.ts";
import type { ClusterShape, KafkaSettings } from "./generators.ts";
import type { OperatorAction } from "./operator-actions.ts";
import { checkNames, checkOptions } from "./options.ts";
import { writtenNames } from "./origins.ts";
import type { Workload } from "./workloads.ts";

/** One generated test case. */
export interface GeneratedTrial {
  /**
   * The property's scenario file, if it has one. `cluster` and `workload` then only summarize it, with the topic
   * that the run aims at, and `settings` is empty. The result's `scenario` has all of it.
   */
  readonly scenario?: string;
  readonly cluster: ClusterShape;
  readonly settings: KafkaSettings;
  readonly workload: Workload;
  readonly faults: readonly WrittenFault[];
  readonly actions: readonly OperatorAction[];
  /** Faults that you wrote as functions. They are applied in addition to `faults`. */
  readonly ownFaults?: readonly OwnFault[];
  /** Clients that you wrote as functions. They run next to `workload`. */
  readonly ownWorkloads?: readonly OwnWorkload[];
  /** Decides network delays and other timing in the trial. */
  readonly seed: string | number;
}

export const SCENARIO_NAME = "property";

export const CLUSTER_FIELDS = [
  "kafka",
  "mode",
  "brokers",
  "quorum",
  "partitions",
  "replicationFactor",
  "timeouts",
  "fetchFromFollowers",
];

/** Returns the cluster's preset. Throws RangeError if it is unknown. */
export function timeoutsOf({ timeouts = "fast" }: ClusterShape): TimeoutName {
  checkNames("timeout preset", [String(timeouts)], TIMEOUT_NAMES);
  return timeouts;
}

export function loadOf({ workload }: Pick<GeneratedTrial, "workload">): Micros | null {
  return parseDuration(String(workload.duration ?? DEFAULT_DURATION));
}

/** Fixed parts and custom generators bypass the validation of the generators' options. */
export function checkParts({
  cluster,
  settings,
  workload,
  faults,
  actions,
  seed,
}: GeneratedTrial): void {
  checkOptions("cluster option", cluster, [...CLUSTER_FIELDS, "extras"]);
  checkOptions("settings", settings);
  checkOptions("workload", workload);
  if (!Array.isArray(actions)) throw new TypeError("actions: expected a list");
  if (typeof seed !== "string" && !Number.isFinite(seed)) {
    throw new TypeError("seed: expected a string or a number");
  }
  for (const [name, value] of Object.entries(settings)) {
    if (typeof value !== "object") continue;
    throw new TypeError(`${name}: expected one value. To choose among several, use settings()`);
  }
  if ("faults" in workload && faults.length > 0)
    throw new RangeError("workload: cannot have faults");
  if ("admin" in workload && actions.length > 0)
    throw new RangeError("workload: cannot have admin");
  for (const [part, entries] of Object.entries({ faults, actions })) {
    const i = entries.findIndex(({ when }) => waitNamed(when)?.followsPrevious);
    if (i < 0) continue;
    throw new RangeError(
      `${part}[${i}].when: a property reorders and removes entries, so none can follow the one above it. Expected "${IN_SYNC}" with a time in at`,
    );
  }
}

interface TextOptions {
  readonly clients?: string | undefined;
  /** True to shorten TCP's timers along with the other timeouts. */
  readonly scaleTcp?: boolean;
  /** True to shorten the pauses of ZooKeeper's clients too. */
  readonly scaleReconnects?: boolean;
}

/** Throws if a part is malformed or a setting is unknown. */
export function scenarioTextOf(trial: GeneratedTrial, options: TextOptions = {}): string {
  return yamlOf(fieldsOf(trial, options));
}

/** Has the same effect as preparing the trial's text, apart from marking it as generated. */
export function prepareGenerated(
  trial: GeneratedTrial,
  options: TextOptions = {},
  request: Parameters<typeof prepareText>[2] = {},
  name = "generated scenario",
): PreparedRequest & { readonly source: { readonly text: string } } {
  const fields = fieldsOf(trial, options);
  let text: string | undefined;
  const source = {
    argument: name,
    file: name,
    get text(): string {
      return (text ??= yamlOf(fields));
    },
  };
  const parsed = (): ScenarioFile => parseScenarioFile(source.text, name);
  const file: ScenarioFile = {
    file: name,
    isGenerated: true,
    value: isJson(fields) ? JSON.parse(JSON.stringify(fields)) : parsed().value,
    lineOf: (path) => parsed().lineOf(path),
  };
  return { ...prepare({ ...request, source }, file), source };
}

/** JSON and YAML treat other values differently, such as `NaN` or a `Map`. */
function isJson(value: unknown): boolean {
  if (value == null || typeof value === "string" || typeof value === "boolean") return true;
  if (typeof value === "number") return Number.isFinite(value);
  const isPlain = Array.isArray(value) || Object.getPrototypeOf(value) === Object.prototype;
  return isPlain && Object.values(value).every(isJson);
}

function fieldsOf(
  trial: GeneratedTrial,
  { clients, scaleTcp, scaleReconnects }: TextOptions,
): unknown {
  checkParts(trial);
  const { cluster, settings, workload, faults, actions } = trial;
  const { kafka, mode, brokers, quorum, partitions, replicationFactor, extras = [] } = cluster;
  const withZooKeeper = {
    name: SCENARIO_NAME,
    kafka,
    ...(clients !== undefined && { clients }),
    timeouts: timeoutsOf(cluster),
    ...(scaleTcp && { scaleTcp }),
    ...(scaleReconnects && mode !== "kraft" && { scaleReconnects }),
    cluster: { brokers, zookeeper: quorum },
    topics: brokers === 0 ? [] : [{ name: "orders", partitions, replicationFactor }],
    ...(extras.length > 0 && { extras }),
    ...workload,
    ...(faults.length > 0 && { faults: inTimeOrder(faults) }),
    ...(actions.length > 0 && { admin: inTimeOrder(actions) }),
  };
  const placed = cluster.fetchFromFollowers ? withFollowerReads(withZooKeeper) : withZooKeeper;
  const scenario = inItsMode(placed, mode, null, {
    streams: new RandomStreams(""),
    drawn: [],
  });
  const hasOnlyZnodes =
    workload.zookeeperClients !== undefined &&
    (workload.producers ?? workload.transfers) === undefined;
  const isUnusedVariation = (name: string): boolean =>
    hasOnlyZnodes && FOLLOWED.producer.includes(name) && !writtenNames(settings).includes(name);
  const overrides = Object.entries(settings)
    .filter(([name, value]) => value !== undefined && !isUnusedVariation(name))
    .map(([name, value]) => {
      const isForTransfers = workload.producers === undefined && FOLLOWED.producer.includes(name);
      return { key: isForTransfers ? `transfers.config.${name}` : name, value: String(value) };
    })
    // Other runs may have consumers. If none has, the property reports that the setting has no effect.
    .filter((override) => missingPart({ ...workload }, settled(override).path) !== "consumers");
  return applyOverrides(scenario, overrides);
}

export function yamlOf(fields: unknown): string {
  const document = new Document(fields, { aliasDuplicateObjects: false });
  visit(document, {
    Map(_, node, path) {
      // Keep each fault, action, topic and client on one line.
      const isTopLevel = !path.some((parent) => isPair(parent) && isScalar(parent.key));
      if (!isTopLevel) node.flow = true;
    },
  });
  return document.toString({ lineWidth: 0 });
}

/** Triggered faults have no time and go last. */
export function inTimeOrder<Entry extends { readonly at?: string }>(
  entries: readonly Entry[],
): Entry[] {
  const timeOf = ({ at }: Entry) => parseDuration(at ?? "") ?? Number.MAX_SAFE_INTEGER;
  return [...entries].sort((a, b) => timeOf(a) - timeOf(b));
}
