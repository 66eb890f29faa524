/** Reads what a chart's values say about the quorum, other than its size. */
import { addServerSettings } from "../containers/ensemble.ts";
import type { FileContents } from "../contents.ts";
import { staticQuorum } from "../deployment.ts";
import { type Entry, readProperties } from "../text/properties.ts";
import { at, fieldsOf, type Tree, textAt } from "../text/tree.ts";
import { WITHOUT_ZOOKEEPER } from "./bitnami.ts";
import { ENVIRONMENT, environmentIn } from "./chart-variables.ts";

/** Bitnami's chart lists the KRaft voters, until version 32 made that depend on `kraftVersion`. */
export function addQuorumKind(version: number, values: Tree, contents: FileContents): void {
  if (version < WITHOUT_ZOOKEEPER || textAt(values, "kraftVersion") === "0")
    contents.shape.push(staticQuorum(contents.file));
}

/** ZooKeeper's charts name their values after its settings, and take a whole file in `configuration`. */
export function addEnsembleValues(
  section: Tree | undefined,
  servers: number | undefined,
  contents: FileContents,
): void {
  const file = at(section, "configuration");
  const environment = fieldsOf(section).flatMap(([name, tree]): Entry[] => {
    if (ENVIRONMENT.test(name)) return environmentIn(tree);
    return tree.text && tree !== file ? [{ name, value: tree.text, line: tree.line }] : [];
  });
  const zooKeeperFile = file?.text ? readProperties(file.text, file.line + 1) : undefined;
  addServerSettings([{ environment, zooKeeperFile }], servers ?? 1, contents);
}
