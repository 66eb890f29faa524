/**
 * Reads Kafka settings from YAML: Compose files, Kubernetes resources, Helm values, Spring's
 * `application.yaml`, and ConfigMaps that embed settings. A setting's location determines its owner.
 */
import { addCompose } from "./compose.ts";
import { isCompose } from "./compose-file.ts";
import type { FileContents } from "./contents.ts";
import { addHelmValues } from "./helm.ts";
import { isSettingVariable } from "./images.ts";
import { addWorkloads } from "./kubernetes.ts";
import { addOperatorResources } from "./operators.ts";
import { isOfApplication, ownedBy, type Placed, type SettingsPlace } from "./owners.ts";
import { addApplication } from "./profiles.ts";
import { type Entry, readProperties } from "./properties.ts";
import { meaningOf } from "./spelling.ts";
import { at, fieldsOf, itemsOf, leavesOf, type Tree, textAt, yamlTrees } from "./tree.ts";

/** Throws ScenarioError on malformed YAML. */
export function addYaml(text: string, place: SettingsPlace | null, contents: FileContents): void {
  const documents = yamlTrees(text, contents.file).flatMap(unwrapped);
  const resources = documents.filter((one) => textAt(one, "kind") !== undefined && !isCompose(one));
  const others = documents.filter((one) => !resources.includes(one));
  if (others.some((one) => !isCompose(one) && isOfApplication(leavesOf(one)))) {
    addApplication(
      others.map((one) => leavesOf(one)),
      contents,
    );
  } else for (const document of others) addDocument(document, place, contents);
  addOperatorResources(resources, contents);
  const used = addWorkloads(resources, contents);
  for (const resource of resources) {
    const kind = textAt(resource, "kind");
    if (kind === "ConfigMap" || kind === "Secret") {
      const data = fieldsOf(at(resource, kind === "Secret" ? "stringData" : "data"));
      addData(
        data.filter(([, tree]) => !used.includes(tree)),
        place,
        contents,
      );
    }
    const values = releaseValues(resource, contents.file);
    if (values !== undefined) addHelmValues(values.tree, contents, values.chart);
  }
}

/** Returns the resources in a `List` or an OpenShift `Template`, or else the document itself. */
function unwrapped(document: Tree): readonly Tree[] {
  const isWrapper = /List$|^Template$/.test(textAt(document, "kind") ?? "");
  return isWrapper ? itemsOf(at(document, "items") ?? at(document, "objects")) : [document];
}

/** Returns the values that a Flux `HelmRelease` or an Argo CD `Application` gives to a Kafka chart. */
function releaseValues(resource: Tree, file: string) {
  const spec = at(resource, "spec");
  const source = [at(spec, "source"), ...itemsOf(at(spec, "sources"))].find((one) =>
    at(one, "helm"),
  );
  const chart =
    textAt(spec, "chart", "spec", "chart") ??
    textAt(spec, "chart", "name") ??
    textAt(source, "chart");
  const tree =
    at(spec, "values") ?? at(source, "helm", "valuesObject") ?? at(source, "helm", "values");
  if (tree === undefined || !/(^|\/)kafka$/.test(chart ?? "")) return undefined;
  const origin = leavesOf(source ?? at(spec, "chart"))
    .map(({ value }) => value)
    .join(" ");
  const [parsed = tree] = tree.text === undefined ? [] : embeddedYaml(tree, file);
  return { tree: parsed, chart: origin };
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
  if ((place ?? "broker") === "broker" && addHelmValues(document, contents)) return;
  const leaves = leavesOf(document);
  const before = contents.entries.length;
  addData(
    leaves.map(({ key, value, line }) => [key, { text: value, line }]),
    place,
    contents,
  );
  contents.entries.push(...brokerVariables(listedVariables(document)));
  if (contents.entries.length > before) return;
  // Treat it as a flat map of settings, as used by Helm and similar tools.
  contents.entries.push(
    ...ownedBy(
      leaves.filter(({ name, key }) => name === key && key.includes(".")),
      place,
    ),
  );
}

/** Reads the variables and the files in a ConfigMap. */
function addData(
  data: readonly [string, Tree][],
  place: SettingsPlace | null,
  contents: FileContents,
): void {
  for (const [name, tree] of data) {
    const { text: value = "", line } = tree;
    contents.entries.push(...brokerVariables([{ name, value, line }]));
    if (/^application.*\.ya?ml$/.test(name)) {
      addApplication(
        embeddedYaml(tree, contents.file).map((one) => leavesOf(one)),
        contents,
      );
    }
    if (!name.endsWith(".properties") || /log4j|zookeeper/.test(name)) continue;
    // A block scalar starts on the line after its key.
    const entries = readProperties(value, line + 1);
    if (isOfApplication(entries)) addApplication([entries], contents);
    else {
      const placed = ownedBy(entries, place);
      if (placed.some((one) => meaningOf(one.name, one.place) !== null))
        contents.entries.push(...placed);
    }
  }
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
