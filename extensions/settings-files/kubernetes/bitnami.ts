/** What each version of Bitnami's chart reads, and which Kafka it ships. Versions are as `ordinalOf` returns them. */

import { anyOf } from "../../../src/scenario/settings/names/patterns.ts";
import type { FileContents } from "../contents.ts";
import type { Syntax } from "../text/syntax.ts";
import { at, fieldsOf, leavesOf, type Tree } from "../text/tree.ts";
import { ANYTHING, BROKER_SETTINGS, MORE_TOPICS, type Unknown } from "../unknown.ts";
import { valueSince } from "./installations.ts";

export const KRAFT_BY_DEFAULT = 22_00;
/** The first version with separate sections for controllers and brokers. */
export const WITH_POOLS = 24_00;
export const WITHOUT_ZOOKEEPER = 32_00;
export const NEWEST_CHART = 32_99;

const RELEASES = `0.0=2.0 1.2=2.1 1.9=2.2 3.1=2.3 7.1=2.4 10.3=2.5 11.8=2.6 12.5=2.7 12.18=2.8 15.0=3.1 17.0=3.2
  19.0=3.3 21.0=3.4 23.0=3.5 26.0=3.6 27.0=3.7 30.0=3.8 31.0=3.9 32.0=4.0`;

/** The versions that added and removed each key, in turn. The empty lists are for other charts' keys. */
const HISTORY: ReadonlyMap<string, readonly number[]> = new Map(
  Object.entries({
    controller: [WITH_POOLS],
    broker: [WITH_POOLS],
    extraEnvVars: [9_00],
    provisioning: [12_06],
    kraft: [21_03, WITHOUT_ZOOKEEPER],
    zookeeper: [0, WITHOUT_ZOOKEEPER],
    externalZookeeper: [0, WITHOUT_ZOOKEEPER],
    extraConfig: [WITH_POOLS, WITHOUT_ZOOKEEPER],
    extraConfigYaml: [29_02, WITHOUT_ZOOKEEPER],
    overrideConfiguration: [WITHOUT_ZOOKEEPER],
    brokerRackAssignment: [19_01, WITH_POOLS, 29_01, WITHOUT_ZOOKEEPER],
    brokerRackAwareness: [WITHOUT_ZOOKEEPER],
    ...Object.fromEntries(
      "configuration configurationOverrides replicas brokers brokerCount topics storage rack version kafkaVersion imageTag env envOverrides"
        .split(" ")
        .map((key) => [key, []]),
    ),
  }),
);

/** The values through which something that is not evaluated can change the cluster. */
const HOOKS: readonly (readonly [RegExp, Unknown])[] = [
  [/^(secretConfig|existingSecretConfig)\b/, BROKER_SETTINGS],
  [
    anyOf(String.raw`^(command|args|initContainers|extraDeploy|zookeeperMigrationMode)\b
      ^autoscaling\.hpa\.enabled$ \bextraInit$`),
    ANYTHING,
  ],
  [/^provisioning\.(extraProvisioningCommands|preScript|postScript|command|args)$/, MORE_TOPICS],
];

function hasKey(version: number, key: string): boolean {
  return (HISTORY.get(key) ?? [0]).filter((change) => change <= version).length % 2 === 1;
}

export function majorOf(version: number): number {
  return Math.floor(version / 100);
}

export function releaseOfChart(version: number): string | undefined {
  return valueSince(RELEASES, version);
}

/** Returns the newest version of a layout that has the most of these keys. */
export function likeliestVersion(values: Tree, hasPools: boolean): number {
  const keys = [values, at(values, "controller"), at(values, "broker")].flatMap(fieldsOf);
  const known = (version: number): number => keys.filter(([key]) => hasKey(version, key)).length;
  if (hasPools)
    return known(WITHOUT_ZOOKEEPER - 1) > known(NEWEST_CHART)
      ? WITHOUT_ZOOKEEPER - 1
      : NEWEST_CHART;
  return (at(values, "zookeeper", "enabled")?.text === "false" ? WITH_POOLS : KRAFT_BY_DEFAULT) - 1;
}

/** Returns the values without the keys that this version lacks, and warns about those. */
export function knownTo(version: number, values: Tree, contents: FileContents): Tree {
  const fields = fieldsOf(values).flatMap(([key, tree]): [string, Tree][] => {
    const isPool = key === "controller" || key === "broker";
    if (hasKey(version, key)) return [[key, isPool ? knownTo(version, tree, contents) : tree]];
    const hint = /config/i.test(key)
      ? `. Its settings go under ${syntaxOfChart(version).section}`
      : "";
    contents.remark(
      tree.line,
      `version ${majorOf(version)} of Bitnami's chart ignores ${key}, and so does this trial${hint}`,
      "as-in-kafka",
      key,
    );
    for (const { line, value } of [{ line: tree.line, value: tree.text ?? "" }, ...leavesOf(tree)])
      for (const i of value.split("\n").keys()) contents.accounted.add(line + i).add(line + i + 1);
    return [];
  });
  return { line: values.line, fields: new Map(fields) };
}

export function addHooks(version: number, values: Tree, contents: FileContents): void {
  const hooks =
    version < WITH_POOLS
      ? [...HOOKS, [/^extraEnvVars(CM|Secret)$/, BROKER_SETTINGS] as const]
      : HOOKS;
  // The chart's own values name its script as the command.
  const leaves = leavesOf(values).filter(
    ({ value }) => !["", "false", "/scripts/setup.sh"].includes(value),
  );
  for (const [pattern, unknown] of hooks) {
    const hook = leaves.find(({ name }) =>
      pattern.test(name.replace(/^(controller|broker)\./, "")),
    );
    if (hook !== undefined) contents.unknown(unknown, hook.line, `${hook.name} is not evaluated`);
  }
}

export function syntaxOfChart(version: number): Syntax {
  const among = (...keys: string[]): string | undefined => keys.find((key) => hasKey(version, key));
  const racks =
    among("brokerRackAwareness", "brokerRackAssignment") ??
    "an upgrade of the chart, because this version cannot assign racks";
  const section = among("overrideConfiguration", "extraConfig", "extraEnvVars") ?? "config";
  const storage = `persistence.enabled: true${version < WITH_POOLS ? "" : " under controller and broker"}`;
  return {
    section,
    keys: { racks, storage },
    ...(section === "extraEnvVars" && { variables: "KAFKA_CFG_" }),
  };
}
