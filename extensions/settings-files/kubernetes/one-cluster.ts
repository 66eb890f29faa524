/** Keeps apart the clusters that operators, workloads and Helm releases create from one set of resources. */
import { groupBy } from "../../../src/util/group-by.ts";
import type { FileContents } from "../contents.ts";
import { at, leavesOf, type Tree, textAt } from "../text/tree.ts";
import { declaredIn } from "./installations.ts";
import { namespaceOf, serverResources } from "./kubernetes.ts";

const kindOf = (resource: Tree): string => textAt(resource, "kind") ?? "";
const nameOf = (resource: Tree): string => textAt(resource, "metadata", "name") ?? "";

/** Koperator, Crossplane and AWS's controllers have such resources. */
function isUnreadCluster(resource: Tree): boolean {
  const isOfKafka = /^kafka\./.test(textAt(resource, "apiVersion") ?? "");
  return (
    kindOf(resource) === "KafkaCluster" ||
    (isOfKafka && /^(Serverless)?Cluster$/.test(kindOf(resource)))
  );
}

function isRelease(resource: Tree, file: string): boolean {
  return (
    /^(HelmRelease|Application)$/.test(kindOf(resource)) &&
    declaredIn(resource, file).some(({ product }) => product === "kafka")
  );
}

/** Groups the definitions of each object. One without a namespace patches the first of its name. */
function byObject(resources: readonly Tree[]): Tree[][] {
  const namesakes = groupBy(resources, (one) => `${kindOf(one)} ${nameOf(one)}`);
  return [...namesakes.values()].flatMap((same) => {
    const first = same.map(namespaceOf).find(Boolean);
    return [...groupBy(same, (one) => namespaceOf(one) ?? first).values()];
  });
}

/**
 * Returns the resources without those of other clusters, and names these in a warning. The cluster about
 * which most can be read is kept. A release and a patch with its name stay merged.
 */
export function withOneCluster(resources: readonly Tree[], contents: FileContents): Tree[] {
  const operated = resources.filter((one) => kindOf(one) === "Kafka" && at(one, "spec"));
  const releases = resources.filter((one) => isRelease(one, contents.file));
  const unread = resources.filter(isUnreadCluster);
  if (operated.length + unread.length > 0)
    contents.deployment = { ...contents.deployment, hasCluster: true };
  if (operated.length + releases.length + unread.length === 0) return [...resources];
  const [chosen = [], ...others] = [
    operated,
    serverResources(resources),
    ...byObject([...releases, ...unread]),
  ].filter((cluster) => cluster.length > 0);
  const label = ([first]: readonly Tree[]): string => {
    const { file, line } = contents.locate(first?.line ?? 0);
    return first ? `${nameOf(first)} (the ${kindOf(first)} at ${file}:${line})`.trim() : "";
  };
  contents.warnOtherClusters(
    [chosen, ...others].map((some) => ({
      label: label(some),
      lines: some.map(({ line }) => line),
    })),
  );
  const leftOut = others.flat();
  for (const { line, value } of leftOut.flatMap((one) => leavesOf(one))) {
    // A block scalar starts on the line after its key.
    const rows = value.includes("\n") ? value.trimEnd().split("\n").length : 0;
    for (let row = 0; row <= rows; row++) contents.accounted.add(line + row);
  }
  return resources.filter((one) => !leftOut.includes(one));
}
