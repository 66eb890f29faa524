/** Takes a node's cluster ID from the `meta.properties` that Kafka writes to each of its log directories. */
import { baseName, folderOf } from "../contents.ts";
import type { Disk } from "../sources.ts";
import { readProperties } from "../text/properties.ts";
import { textOf } from "./leftovers.ts";
import type { Reading } from "./readings.ts";

interface Stored {
  readonly file: string;
  readonly id: number;
  readonly clusterId: string | undefined;
}

const NO_CONTACT = { addresses: [], listsSeveral: false, chroot: undefined };

const fileOf = ({ source }: Reading): string => source.files[0].file;
const isMeta = (file: string): boolean => baseName(file) === "meta.properties";

function storedIn(file: string, disk: Disk): Stored[] {
  const values = new Map(readProperties(textOf(file, disk)).map((one) => [one.name, one.value]));
  const id = values.get("node.id") ?? values.get("broker.id") ?? "";
  const isKafkas = values.has("version") || values.has("cluster.id");
  return isKafkas && /^\d+$/.test(id)
    ? [{ file, id: Number(id), clusterId: values.get("cluster.id") }]
    : [];
}

/** Returns the items whose files share the most folders with `file`. */
function nearestTo<Item>(
  file: string,
  items: readonly Item[],
  pathOf: (item: Item) => string,
): Item[] {
  const own = folderOf(file).split(/[/\\]/);
  const depths = items.map((item) => {
    const theirs = folderOf(pathOf(item)).split(/[/\\]/);
    const depth = own.findIndex((name, i) => name !== theirs[i]);
    return depth < 0 ? own.length : depth;
  });
  const deepest = Math.max(...depths);
  return items.filter((_, i) => depths[i] === deepest);
}

/** Returns the nearest nodes that have the stored ID, or that leave their ID to Kafka or to a script. */
function ownersOf({ file, id }: Stored, nodes: readonly Reading[]): Reading[] {
  const possible = nodes.filter(({ pools }) => (pools[0]?.id ?? id) === id);
  const nearest = nearestTo(file, possible, fileOf);
  const stating = nearest.filter(({ pools }) => pools[0]?.id === id);
  return stating.length > 0 ? stating : nearest;
}

/**
 * A `meta.properties` among `paths` that belongs to a node with a file of its own is no node itself. It is
 * added to `referenced`.
 */
export function withStoredIds(
  readings: readonly Reading[],
  paths: readonly string[],
  disk: Disk,
  referenced: Set<string>,
): Reading[] {
  const nodes = readings.filter(
    (one) => one.source.format === "properties" && one.pools.length === 1 && !isMeta(fileOf(one)),
  );
  const owned = paths
    .filter(isMeta)
    .flatMap((file) => storedIn(file, disk))
    .map((stored) => ({ ...stored, owners: ownersOf(stored, nodes) }))
    .filter(({ owners }) => owners.length > 0);
  for (const { file } of owned) referenced.add(file);
  const withId = (node: Reading): Reading => {
    const own = owned.filter(({ owners }) => owners.length === 1 && owners[0] === node);
    const nearest = nearestTo(fileOf(node), own, ({ file }) => file);
    const [clusterId, other] = new Set(nearest.flatMap((one) => one.clusterId ?? []));
    if (clusterId === undefined || other !== undefined) return node;
    const pools = node.pools.map((pool) => ({
      ...pool,
      contact: { ...NO_CONTACT, ...pool.contact, clusterId: pool.contact?.clusterId ?? clusterId },
    }));
    return { ...node, pools };
  };
  return readings.filter((one) => !owned.some(({ file }) => file === fileOf(one))).map(withId);
}
