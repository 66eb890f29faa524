/** Finds out which chart a file of values is for, and how much that leaves unknown. */

import { baseName, type FileContents } from "../contents.ts";
import { at, itemsOf, type Tree, textAt, yamlTrees } from "../text/tree.ts";
import { ANYTHING, BROKER_SETTINGS } from "../unknown.ts";
import { addHooks, majorOf, NEWEST_CHART } from "./bitnami.ts";
import { type Installation, ordinalOf } from "./installations.ts";

export interface ChartSource extends Pick<Installation, "origin" | "version"> {
  /** The key of its values, if it is a subchart. */
  readonly section?: string;
  /** True if it is a project's own chart, whatever its values look like. */
  readonly isOwn?: boolean;
}

/** Looks at the `Chart.yaml` beside the values, and then at whatever installs them. */
export function chartSourceOf({
  file,
  neighbors,
  context,
  files,
}: FileContents): ChartSource | undefined {
  const read = (name: string): Tree | undefined =>
    baseName(file).includes("values") ? yamlTrees(neighbors.read(name) ?? "", name)[0] : undefined;
  const originOf = (tree: Tree | undefined): string =>
    ["repository", "home", "sources"].map((key) => textAt(tree, key)).join(" ");
  const dependencyIn = (...names: string[]): Tree | undefined =>
    names
      .flatMap((name) => itemsOf(at(read(name), "dependencies")))
      .find((one) => textAt(one, "name") === "kafka");
  const dependency = dependencyIn("Chart.yaml", "requirements.yaml");
  if (dependency !== undefined) {
    const version = textAt(
      dependencyIn("Chart.lock", "requirements.lock") ?? dependency,
      "version",
    );
    return {
      origin: originOf(dependency),
      version,
      section: textAt(dependency, "alias") ?? "kafka",
    };
  }
  const chart = read("Chart.yaml");
  if (chart !== undefined) {
    const isOwn = textAt(chart, "name") !== "kafka" || !originOf(chart).includes("bitnami");
    return { origin: isOwn ? "" : originOf(chart), version: textAt(chart, "version"), isOwn };
  }
  const [first, ...others] = (context.installations ?? []).filter(
    ({ product, valueFiles }) =>
      product === "kafka" && valueFiles.some((one) => files.includes(one)),
  );
  return first && others.some(({ version }) => version !== first.version)
    ? { ...first, version: "several" }
    : first;
}

/** Only a pinned version of Bitnami's chart is known well enough to do without its templates. */
export function addDoubts(
  {
    layout,
    version,
    values,
    contents,
  }: { layout: string; version: number | undefined; values: Tree; contents: FileContents },
  source: ChartSource | undefined,
): void {
  const doubt = (text: string, unknown = ANYTHING): void =>
    contents.unknown(unknown, null, `${text}. Audit the output of helm template`);
  if (textAt(values, "enabled") === "false")
    contents.unknown(
      ANYTHING,
      at(values, "enabled")?.line ?? null,
      "Kafka is disabled in these values",
    );
  if (layout === "confluent") doubt("the templates and defaults of Confluent's chart are not read");
  else if (version === undefined && /(^|\/)(defaults|vars)\/main\.ya?ml$/.test(contents.file)) {
    const text =
      "the templates of this Ansible role are not applied. Audit the files that it produces";
    for (const unknown of [ANYTHING, BROKER_SETTINGS]) contents.unknown(unknown, null, text);
  } else if (version === undefined) {
    for (const unknown of [ANYTHING, BROKER_SETTINGS])
      doubt("the chart is not recognized, so its templates and defaults are not applied", unknown);
  } else if (!source?.origin.includes("bitnami") || ordinalOf(source.version) === undefined) {
    // A file of values never states its chart, so only what installs it can leave that open.
    contents.unknown(
      source && ANYTHING,
      null,
      `these values are taken for Bitnami's chart ${majorOf(version)}, but no file pins that, and other versions ignore some of its keys. Audit the output of helm template`,
    );
  } else if (version > NEWEST_CHART)
    doubt(`Bitnami's chart is known only up to version ${majorOf(NEWEST_CHART)}`);
  if (version !== undefined) addHooks(version, values, contents);
}
