/** Finds Kustomize's patches, which an audit does not apply, and must not take for whole resources. */
import { baseName, pathFrom } from "../../scenario/settings/contents.ts";
import { type SettingNote, warningNote } from "../../scenario/settings/read-settings.ts";
import type { Disk } from "../../scenario/settings/sources.ts";
import {
  at,
  itemsOf,
  leavesOf,
  type Tree,
  textAt,
  yamlTrees,
} from "../../scenario/settings/text/tree.ts";
import { textOf } from "./leftovers.ts";

const PATCHES = ["patches", "patchesStrategicMerge", "patchesJson6902", "replicas"];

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
  const ofKafka = patches.find((patch) =>
    [
      patch.text ?? "",
      ...leavesOf(patch).map(({ value }) => value),
      ...filesOf(patch).map((one) => textOf(one, disk)),
    ].some((text) => /kafka/i.test(text)),
  );
  const warning = `${file}:${ofKafka?.line}: Kustomize's patches are not applied. Audit the output of kustomize build`;
  return { files: patches.flatMap(filesOf), notes: ofKafka ? [warningNote("file", warning)] : [] };
}
