/** Tells which tool a settings file is written for. */

import { isIniInventory, isYamlInventory } from "./ansible/ansible.ts";
import { canOverride, isCompose } from "./containers/compose-file.ts";
import { FileContents, type NamedText, NO_NEIGHBORS } from "./contents.ts";
import { addHelmValues } from "./kubernetes/helm.ts";
import { SCRIPT } from "./kubernetes/here-documents.ts";
import { isOfApplication } from "./names/owners.ts";
import { isSnapshot } from "./snapshot/snapshot.ts";
import { readProperties } from "./text/properties.ts";
import { leavesOf, textAt, yamlTrees } from "./text/tree.ts";
import { isLogDirsDescription } from "./topics/log-dirs.ts";
import { isTopicDescription } from "./topics/topic-description.ts";
import { isZooKeeperConfig } from "./zookeeper-config.ts";

export type Format =
  | "ansible"
  | "application"
  | "compose"
  | "compose override"
  | "helm"
  | "kubernetes"
  | "log directories"
  | "properties"
  | "snapshot"
  | "terraform"
  | "topic description"
  | "yaml"
  | "zookeeper";

/** The formats from which a tool creates a cluster. */
export const DEPLOYMENT_FORMATS: readonly Format[] = [
  "ansible",
  "compose",
  "helm",
  "kubernetes",
  "terraform",
];

/** A script counts if `resourcesIn` has reduced it to its resources, and a template if it has been filled in. */
export function isYaml({ file, text }: NamedText): boolean {
  const isFilledIn = /\.t\w*pl$/.test(file) && !/[$%{]\{/.test(text);
  return (
    /\.(ya?ml|json)$/i.test(file) || ((SCRIPT.test(file) || isFilledIn) && /^kind:/m.test(text))
  );
}

/** Throws ScenarioError on malformed YAML. */
export function formatOf({ file, text }: NamedText): Format {
  if (isSnapshot(text)) return "snapshot";
  if (isLogDirsDescription(text)) return "log directories";
  if (isYaml({ file, text })) return yamlFormatOf({ file, text });
  if (isTopicDescription(text)) return "topic description";
  if (/\.tf$/i.test(file)) return "terraform";
  if (isIniInventory(text)) return "ansible";
  const entries = readProperties(text);
  if (isZooKeeperConfig(entries, file)) return "zookeeper";
  return isOfApplication(entries) ? "application" : "properties";
}

function yamlFormatOf({ file, text }: NamedText): Format {
  // A file with thousands of resources is not worth parsing twice.
  if (/^kind:/m.test(text) && /^apiVersion:/m.test(text)) return "kubernetes";
  const documents = yamlTrees(text, file);
  if (documents.some(isCompose)) return "compose";
  if (documents.some((one) => textAt(one, "kind") !== undefined)) return "kubernetes";
  if (documents.some(isYamlInventory)) return "ansible";
  if (documents.some((one) => isOfApplication(leavesOf(one)))) return "application";
  const scratch = new FileContents(file, {}, NO_NEIGHBORS);
  if (documents.some((one) => addHelmValues(one, scratch))) return "helm";
  return documents.some(canOverride) ? "compose override" : "yaml";
}
