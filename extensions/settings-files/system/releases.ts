/** Warns about the Helm releases in Helmfile, Kustomize and a chart's dependencies that refer to Kafka. */

import type { SettingNote } from "../../../src/scenario/settings/read-settings.ts";
import { orElse } from "../../../src/util/or-else.ts";
import { describeResource, referenceTo, refersToKafka } from "../accounting/parts.ts";
import { baseName, pathFrom } from "../contents.ts";
import { declaredIn } from "../kubernetes/installations.ts";
import type { Disk } from "../sources.ts";
import { at, itemsOf, leavesOf, type Tree, textAt, yamlTrees } from "../text/tree.ts";
import { unknownNote } from "../unknown.ts";
import { isKustomization } from "./kustomize.ts";
import { textOf } from "./leftovers.ts";

const YAML_FILE = /\.ya?ml(\.gotmpl)?$/;
const CHART_FILE = /^(Chart|requirements)\.yaml$/;
/** The fields that only label a release or point to another. */
const LABEL = /^(name|releaseName|alias|needs|labels|tags|condition)($|\.)/;
const NODE_CHART = /(kafka|zookeeper)$/;

interface Release {
  readonly name: string;
  readonly chart: string;
  readonly declaration: Tree;
  readonly valueFiles: readonly string[];
  /** What those files give it. */
  readonly values: readonly (Tree | undefined)[];
}

/** `read` are the files that the audit has used. Kafka's own chart is left to `installationNotes`. */
export function releaseNotes(
  paths: readonly string[],
  read: ReadonlySet<string>,
  disk: Disk,
): SettingNote[] {
  const used = new Set([...read].map((file) => pathFrom("", file)));
  return [...new Set(paths)]
    .filter((file) => YAML_FILE.test(file))
    .flatMap((file) =>
      releasesIn(file, disk).flatMap((release) => {
        const { name, chart, declaration, valueFiles } = release;
        const isRead =
          declaredIn(declaration, file).length > 0 ||
          (NODE_CHART.test(chart) && valueFiles.some((one) => used.has(one)));
        if (isRead || !refersToKafka(describe(release))) return [];
        const { line } = declaration;
        const { unknown, text } = referenceTo(`the Helm release ${name}`, file);
        return unknownNote({ ...unknown, from: file, line }, `${file}:${line}: ${text}`);
      }),
    );
}

function describe({ chart, declaration, values }: Release): string {
  return describeResource([
    { name: "chart", key: "chart", value: chart, line: declaration.line },
    ...leavesOf(declaration).filter(({ name }) => !LABEL.test(name)),
    ...values.flatMap((one) => leavesOf(one)),
  ]);
}

function releasesIn(file: string, disk: Disk): Release[] {
  const listed = (key: string): Tree[] =>
    documentsIn(file, disk).flatMap((document) => itemsOf(at(document, key)));
  if (CHART_FILE.test(baseName(file)))
    return listed("dependencies").flatMap((one) => dependencyOf(one, file, disk));
  if (isKustomization(file))
    return listed("helmCharts").flatMap((one) => releaseOf(one, "name", file, disk));
  if (!/^releases:/m.test(textOf(file, disk))) return [];
  return listed("releases").flatMap((one) => releaseOf(one, "chart", file, disk));
}

/** `chartKey` is the field that names the chart. */
function releaseOf(declaration: Tree, chartKey: string, file: string, disk: Disk): Release[] {
  const chart = textAt(declaration, chartKey);
  if (chart === undefined || textAt(declaration, "installed") === "false") return [];
  const valueFiles = ["values", "valuesFile", "additionalValuesFiles"]
    .flatMap((key) => itemsOf(at(declaration, key)))
    .flatMap(({ text }) => (text === undefined ? [] : pathFrom(file, text)));
  const name = textAt(declaration, "releaseName") ?? textAt(declaration, "name") ?? chart;
  const values = valueFiles.flatMap((one) => documentsIn(one, disk));
  return [{ name, chart, declaration, valueFiles, values }];
}

/** A dependency gets one section of its parent's values, which may also turn it off. */
function dependencyOf(declaration: Tree, file: string, disk: Disk): Release[] {
  const chart = textAt(declaration, "name");
  const valueFile = pathFrom(file, "values.yaml");
  const [values] = documentsIn(valueFile, disk);
  const condition = textAt(declaration, "condition")?.split(".") ?? [];
  if (chart === undefined || textAt(values, ...condition) === "false") return [];
  const name = textAt(declaration, "alias") ?? chart;
  return [{ name, chart, declaration, valueFiles: [valueFile], values: [at(values, name)] }];
}

/** Helmfile's files may be templates, whose expressions are left out. A malformed file is reported when it is read. */
function documentsIn(file: string, disk: Disk): Tree[] {
  const text = textOf(file, disk)
    .replace(/\r\n?/g, "\n")
    .replace(/^[ \t]*\{\{.*\}\}[ \t]*$/gm, "")
    .replace(/\{\{.*?\}\}/g, "...");
  return orElse(() => yamlTrees(text, file), []);
}
