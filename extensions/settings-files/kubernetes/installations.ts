/** Finds where a project installs Kafka's chart or Strimzi's operator, which is where it pins their versions. */
import { ScenarioError } from "../../../src/scenario/scenario-error.ts";

import { at, fieldsOf, leavesOf, type Tree, textAt, yamlTrees } from "../text/tree.ts";

export interface Installation {
  readonly file: string;
  readonly line: number;
  readonly product: "kafka" | "strimzi";
  /** The text that names the chart and its repository. */
  readonly origin: string;
  /** As it is written, which may be a range or a variable. */
  readonly version: string | undefined;
  readonly valueFiles: readonly string[];
  /** The values that it gives apart from those files, as with `--set`, one on each line. */
  readonly otherValues: string;
}

const CHART = /(?:^|\/)(kafka|strimzi-kafka-operator)$/;
const OPERATOR = /strimzi(?:\/operator:|-kafka-operator\/releases\/download\/)(\d+\.\d+)/g;
const VALUE_FILE = /[\w./-]+\.ya?ml\b/g;

/** Returns a number that orders versions. A range within one major version counts as its highest. */
export function ordinalOf(version: string | undefined): number | undefined {
  const [, range, major, minor] =
    /^([~^=v]?) ?(\d+)(?:\.(\d+|[x*]))?(?:\.[\w*.-]+)?$/.exec(version ?? "") ?? [];
  if (major === undefined) return undefined;
  const isOpen = !/\d/.test(minor ?? "") || (range === "^" && major !== "0");
  return Number(major) * 100 + (isOpen ? 99 : Number(minor));
}

/** Looks up a version in a table of `first=value` pairs in ascending order. */
export function valueSince(table: string, version: number): string | undefined {
  const pairs = table.split(/\s+/).map((pair) => pair.split("="));
  return pairs.findLast(([first]) => (ordinalOf(first) ?? 0) <= version)?.[1];
}

export function installationsIn(file: string, whole: string): Installation[] {
  if (!/kafka|strimzi/.test(whole) || !/helm|chart|strimzi[/-]/i.test(whole)) return [];
  const text = whole.replace(/\r/g, "").replace(/^[ \t]*#.*/gm, "");
  const placeOf = (index: number) => ({ file, line: text.slice(0, index).split("\n").length });
  const commands = [...text.matchAll(/\bhelm\b.* (?:install|upgrade) (?:\\\n|.)*/g)].flatMap(
    ({ 0: command, index }) => {
      const words = command.replace(/["'`\\]/g, "").split(/\s+|(?<=\s--[\w-]+)=/);
      const after = (flag: RegExp): string[] =>
        words.filter((_, i) => flag.test(words[i - 1] ?? ""));
      const chart = words.find(
        (word) => CHART.test(word) && (word.includes("/") || words.includes("--repo")),
      );
      return installationOf(chart, {
        ...placeOf(index),
        origin: [chart, ...after(/^--repo$/)].join(" "),
        version: after(/^--version$/)[0],
        valueFiles: after(/^(-f|--values)$/),
        otherValues: after(/^--set/).join("\n"),
      });
    },
  );
  const releases = [...text.matchAll(/^resource "helm_release"[\s\S]*?^\}/gm)].flatMap(
    ({ 0: block, index }) => {
      const attribute = (name: string): string | undefined =>
        new RegExp(`^\\s*${name} *= *"?([^"\n]*)`, "m").exec(block)?.[1];
      return installationOf(attribute("chart"), {
        ...placeOf(index),
        origin: `${attribute("repository")} ${attribute("chart")}`,
        version: attribute("version"),
        valueFiles: block.match(VALUE_FILE) ?? [],
        otherValues: /(\bset\w* *[{=]|yamlencode|<<)[\s\S]*/.exec(block)?.[0] ?? "",
      });
    },
  );
  const operators = [...text.matchAll(OPERATOR)].map(
    ({ 0: origin, 1: version, index }): Installation => ({
      ...placeOf(index),
      product: "strimzi",
      origin,
      version,
      valueFiles: [],
      otherValues: "",
    }),
  );
  const declared = documentsOf(file, text).flatMap((tree) => declaredIn(tree, file));
  return [...commands, ...releases, ...operators, ...declared];
}

function installationOf(
  chart: string | undefined,
  rest: Omit<Installation, "product">,
): Installation[] {
  const [, name] = CHART.exec(chart ?? "") ?? [];
  return name === undefined ? [] : [{ ...rest, product: name === "kafka" ? name : "strimzi" }];
}

function documentsOf(file: string, text: string): Tree[] {
  const namesChart =
    /\b(chart(_ref)?|name): *\S*(kafka|kafka-operator)\b/.test(text) &&
    /\b(chart(_ref)?|helmCharts|dependencies):/.test(text);
  try {
    return namesChart && /\.ya?ml$/.test(file) ? yamlTrees(text, file) : [];
  } catch (error) {
    // A malformed file is reported when it is read.
    if (error instanceof ScenarioError) return [];
    throw error;
  }
}

/** Helmfile, Kustomize, Argo CD, Flux and Ansible all have a map with the chart's name and its version. */
export function declaredIn(tree: Tree, file: string): Installation[] {
  const first = (...keys: string[]): string | undefined =>
    keys.map((key) => textAt(tree, key)).find(Boolean);
  const repository =
    first("repo", "repository", "repoURL", "chart_repo_url") ?? textAt(tree, "sourceRef", "name");
  const chart = first("chart", "chart_ref") ?? (repository && first("name"));
  if (!CHART.test(chart ?? "")) {
    return (tree.items ?? fieldsOf(tree).map(([, one]) => one)).flatMap((one) =>
      declaredIn(one, file),
    );
  }
  const inline = [
    at(tree, "helm", "parameters"),
    ...["values", "valuesInline", "set"].map((key) => at(tree, key)),
  ];
  return installationOf(chart, {
    file,
    line: tree.line,
    origin: `${repository} ${chart}`,
    version: first("version", "targetRevision", "chart_version"),
    valueFiles: leavesOf(tree).flatMap(({ value }) =>
      value.includes("\n") ? [] : (value.match(VALUE_FILE) ?? []),
    ),
    otherValues: inline
      .flatMap((one) => leavesOf(one))
      .map(({ name, value }) => `${name}=${value}`)
      .join("\n"),
  });
}
