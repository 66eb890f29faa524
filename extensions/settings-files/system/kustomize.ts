/** Finds Kustomize's patches, which an audit does not apply, and must not take for whole resources. */

import type { SettingNote } from "../../../src/scenario/settings/read-settings.ts";
import { baseName, pathFrom } from "../contents.ts";
import { mentionsIn, unknownsOf } from "../mentions.ts";
import type { Disk } from "../sources.ts";
import { at, itemsOf, leavesOf, type Tree, textAt, yamlTrees } from "../text/tree.ts";
import { unknownNote } from "../unknown.ts";
import { textOf } from "./leftovers.ts";

const PATCHES = [
  "patches",
  "patchesStrategicMerge",
  "patchesJson6902",
  "replicas",
  "images",
  "replacements",
  "transformers",
  "configMapGenerator",
];

export function isKustomization(path: string): boolean {
  return /^kustomization\.ya?ml$/.test(baseName(path));
}

/** Returns the files of its patches, and a warning if one is about Kafka. Throws ScenarioError. */
export function patchesOf(file: string, disk: Disk): { files: string[]; notes: SettingNote[] } {
  const [root] = yamlTrees(textOf(file, disk), file);
  const patches = PATCHES.flatMap((key) => itemsOf(at(root, key)));
  const filesOf = (patch: Tree): string[] => {
    const path = patch.text ?? textAt(patch, "path");
    return path === undefined || path.includes("\n") ? [] : [pathFrom(file, path)];
  };
  const textsOf = (patch: Tree): string[] => [
    patch.text ?? "",
    ...leavesOf(patch).map(({ value }) => value),
    ...filesOf(patch).map((one) => textOf(one, disk)),
  ];
  const remote = ["resources", "bases", "components"]
    .flatMap((key) => itemsOf(at(root, key)))
    .filter(({ text = "" }) => /:\/\/|^github\.com/.test(text) && !text.includes("operator"));
  const ofKafka = [...patches, ...remote].filter((patch) =>
    textsOf(patch).some((text) => /kafka|zookeeper|broker/i.test(text)),
  );
  const line = ofKafka[0]?.line;
  const warning = `${file}:${line}: Kustomize's patches are not applied. Audit the output of kustomize build`;
  const unknowns =
    line === undefined
      ? []
      : unknownsOf(mentionsIn(ofKafka.flatMap(textsOf).join("\n").split("\n")));
  return {
    files: patches.flatMap(filesOf),
    notes: unknowns.map((unknown) => unknownNote({ ...unknown, from: file, line }, warning)),
  };
}
