/**
 * Reads Kafka settings from YAML: Compose files, Kubernetes resources, Helm values, Ansible inventories, Spring's
 * `application.yaml`, and ConfigMaps that embed settings. A setting's location determines its owner.
 */

import { CLIENTS } from "../../src/scenario/settings/clients/frameworks.ts";
import { isRelevantName } from "../../src/scenario/settings/names/relevance.ts";
import { meaningOf } from "../../src/scenario/settings/names/spelling.ts";
import { account, describeResource } from "./accounting/parts.ts";
import { addInventory, isYamlInventory } from "./ansible/ansible.ts";
import { libraryOf } from "./clients/client-libraries.ts";
import { addApplication, applicationEntries } from "./clients/profiles.ts";
import { addCompose } from "./containers/compose.ts";
import { isCompose } from "./containers/compose-file.ts";
import { isSettingVariable } from "./containers/images.ts";
import { baseName, type FileContents, type Part } from "./contents.ts";
import { addHelmValues } from "./kubernetes/helm.ts";
import { declaredIn } from "./kubernetes/installations.ts";
import { addWorkloads, WORKLOADS } from "./kubernetes/kubernetes.ts";
import { withOneCluster } from "./kubernetes/one-cluster.ts";
import { addOperatorResources } from "./kubernetes/operators.ts";
import { areOfClient, inKafkaSections } from "./mixed-files.ts";
import { isOfApplication, ownedBy, type Placed, type SettingsPlace } from "./names/owners.ts";
import { type Entry, readProperties } from "./text/properties.ts";
import {
  at,
  fieldsOf,
  itemsOf,
  type Leaf,
  leavesOf,
  merged,
  type Tree,
  textAt,
  withLines,
  yamlTrees,
} from "./text/tree.ts";
import { addTopicLists } from "./topics/topic-lists.ts";
import { ANYTHING, BROKER_SETTINGS } from "./unknown.ts";

/** The containers of workloads are accounted for one by one. */
const READ_KINDS = /^(Kafka(Topic|NodePool)?|KRaftController|Zookeeper|ConfigMap|Secret)$/;

export function treesOf({ file, text, before }: Part): Tree[] {
  const trees = yamlTrees(text, file);
  return before === 0 ? trees : trees.map((tree) => withLines(tree, (line) => before + line));
}

/** Several files form one Compose project, one set of resources, or one chart's values. Throws ScenarioError. */
export function addYaml(
  parts: readonly Part[],
  place: SettingsPlace | null,
  contents: FileContents,
): void {
  const documents = parts.flatMap(treesOf).flatMap(unwrapped);
  const isResource = (one: Tree): boolean => textAt(one, "kind") !== undefined && !isCompose(one);
  const resources = withOneCluster(documents.filter(isResource), contents);
  const others = documents.filter((one) => !isResource(one));
  if (parts.length > 1 && resources.length === 0) {
    if (others.some(isCompose)) addCompose(others, contents);
    else addDocument(merged(others), place, contents);
    return;
  }
  if (others.some((one) => !isCompose(one) && isOfApplication(leavesOf(one)))) {
    addApplication(others.map(applicationEntries), contents);
  } else for (const document of others) addDocument(document, place, contents);
  addOperatorResources(resources, contents);
  const used = addWorkloads(resources, contents);
  for (const resource of resources) {
    const kind = textAt(resource, "kind") ?? "";
    if (kind === "ConfigMap" || kind === "Secret") {
      const data = fieldsOf(at(resource, kind === "Secret" ? "stringData" : "data"));
      addData(
        data.filter(([, tree]) => !used.includes(tree)),
        place,
        contents,
      );
    }
    const isRelease = addRelease(resource, contents);
    if (WORKLOADS.includes(kind)) continue;
    const isRead = READ_KINDS.test(kind) || isRelease;
    const name = `${kind} ${textAt(resource, "metadata", "name") ?? ""}`.trim();
    const describe = (): string => describeResource(leavesOf(resource));
    account(
      "kubernetes",
      { name, line: resource.line, isRead, kind, describe, values: () => leavesOf(resource) },
      contents,
    );
  }
}

/** Returns the resources in a `List` or an OpenShift `Template`, or else the document itself. */
function unwrapped(document: Tree): readonly Tree[] {
  const isWrapper = /List$|^Template$/.test(textAt(document, "kind") ?? "");
  return isWrapper ? itemsOf(at(document, "items") ?? at(document, "objects")) : [document];
}

/** Reads the values that a Flux `HelmRelease` or an Argo CD `Application` gives to a Kafka chart, if it has one. */
function addRelease(resource: Tree, contents: FileContents): boolean {
  const spec = at(resource, "spec");
  if (spec === undefined || !/^(HelmRelease|Application)$/.test(textAt(resource, "kind") ?? ""))
    return false;
  let hasChart = false;
  for (const source of itemsOf(at(spec, "sources") ?? at(spec, "source") ?? spec)) {
    const [chart] = declaredIn(source, contents.file);
    hasChart ||= chart !== undefined;
    const tree =
      at(source, "values") ?? at(source, "helm", "valuesObject") ?? at(source, "helm", "values");
    if (chart?.product !== "kafka" || (tree === undefined && chart.valueFiles.length > 0)) continue;
    const [parsed = { line: source.line }] =
      tree?.text === undefined ? [tree] : embeddedYaml(tree, contents.file);
    addHelmValues(parsed, contents, chart);
    const other = at(source, "valuesFrom") ?? at(source, "postRenderers");
    for (const unknown of other ? [ANYTHING, BROKER_SETTINGS] : [])
      contents.unknown(
        unknown,
        other?.line ?? null,
        "this is not applied to the chart. Audit the output of helm template",
      );
  }
  return hasChart;
}

/** Pads the text with blank lines, so that line numbers match the enclosing file. */
function embeddedYaml({ text, line }: Tree, file: string): Tree[] {
  return yamlTrees("\n".repeat(line) + text, file);
}

function addDocument(document: Tree, place: SettingsPlace | null, contents: FileContents): void {
  if (isCompose(document)) {
    addCompose([document], contents);
    return;
  }
  if (isYamlInventory(document)) {
    addInventory(document, contents);
    return;
  }
  if ((place ?? "broker") === "broker" && addHelmValues(document, contents)) return;
  if (place === null) addTopicLists(document, contents);
  const leaves = leavesOf(document);
  const variables = [
    ...leaves.map((one) => ({ ...one, name: one.key })),
    ...listedVariables(document),
  ];
  if (skipsClientVariables(variables, contents)) return;
  const before = contents.entries.length;
  addData(
    leaves.map(({ key, value, line }) => [key, { text: value, line }]),
    place,
    contents,
  );
  contents.entries.push(...brokerVariables(listedVariables(document)));
  if (contents.entries.length > before) return;
  // Treat it as a flat map of settings, as used by Helm and similar tools.
  const flat = leaves.filter(({ name, key }) => name === key && key.includes("."));
  contents.entries.push(
    ...ownedBy(flat.length > 0 ? flat : clientOptions(leaves, contents), place),
  );
}

/** Returns the options of a client library, whose own names may be nested at any depth. */
function clientOptions(leaves: readonly Leaf[], contents: FileContents): Entry[] {
  const isKnown = (name: string): boolean => CLIENTS.some((one) => meaningOf(name, one) !== null);
  // Sarama's names are paths, such as `Producer.Retry.Max`.
  const options = inKafkaSections(leaves, baseName(contents.file)).flatMap(
    ({ name: path, value, line }) => {
      const name = path
        .split(".")
        .map((_, i, all) => all.slice(i).join("."))
        .find(isKnown);
      return name === undefined ? [] : { name, value, line };
    },
  );
  return libraryOf(options, contents.file) === undefined ? [] : options;
}

/** Reads the variables and the files in a ConfigMap. */
function addData(
  data: readonly [string, Tree][],
  place: SettingsPlace | null,
  contents: FileContents,
): void {
  const variables = data.map(([name, { text = "", line }]) => ({ name, value: text, line }));
  if (!skipsClientVariables(variables, contents))
    contents.entries.push(...brokerVariables(variables));
  for (const [name, tree] of data) {
    const { text: value = "", line } = tree;
    if (/^application.*\.ya?ml$/.test(name)) {
      addApplication(embeddedYaml(tree, contents.file).map(applicationEntries), contents);
    }
    if (!name.endsWith(".properties") || /log4j|zookeeper/.test(name)) continue;
    // A block scalar starts on the line after its key.
    const entries = readProperties(value, line + 1);
    if (isOfApplication(entries)) addApplication([entries], contents);
    else {
      const placed = ownedBy(entries, place);
      const roles = CLIENTS.filter((role) => placed.some((one) => one.place === role));
      if (!contents.admits(roles.map((role) => ({ line, role })))) continue;
      if (placed.some((one) => meaningOf(one.name, one.place) !== null))
        contents.entries.push(...placed);
    }
  }
}

/** Only an application knows what its variables mean. Returns false if they may be a broker's. */
function skipsClientVariables(variables: readonly Entry[], contents: FileContents): boolean {
  if (!areOfClient(variables)) return false;
  const relevant = variables.filter((one) => isSettingVariable(one) && isRelevantName(one.name));
  const names = [...new Set(relevant.map(({ name }) => name))].join(", ");
  const [first] = relevant;
  if (first === undefined) return true;
  const text = `the settings of this application are not applied: ${names}`;
  contents.remark(first.line, text, "required-elsewhere");
  // The variable on this line has yet to become unknown.
  contents.accounted.delete(first.line);
  return true;
}

function brokerVariables(variables: readonly Entry[]): Placed[] {
  return variables.filter(isSettingVariable).map((one) => ({ ...one, place: "broker" }));
}

/** Variables in lists: `[KAFKA_NUM_PARTITIONS=6]` and `[{ name: KAFKA_NUM_PARTITIONS, value: "6" }]`. */
function listedVariables(tree: Tree): Entry[] {
  const { text = "", line, items = [], fields = [] } = tree;
  const [, name = textAt(tree, "name"), value = textAt(tree, "value")] =
    /^(\w+)=(.*)$/s.exec(text) ?? [];
  if (name !== undefined && value !== undefined) return [{ name, value, line }];
  return [...items, ...new Map(fields).values()].flatMap(listedVariables);
}
