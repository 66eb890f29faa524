/** Collects the parts of the host that a trial ran on and that no view can fix, such as the JDK. */
import { getOrCreate } from "../../src/util/maps.ts";

/** The article sets these names apart from those of files, which share a failure file's `dependencies`. */
export type HostPart =
  | `the ${"JDK" | "JVM sources" | "Node.js version" | "client driver"}`
  | `the ${"library" | "package" | "module" | "file"} ${string}`;

export const isHostPart = (name: string): name is HostPart =>
  /^the (JDK$|JVM sources$|Node\.js version$|client driver$|library |package |module |file )/.test(
    name,
  );

const worlds = new WeakMap<object, Map<HostPart, Set<string>>>();

/** `version` is a version number or a digest. A trial may use several versions of one part. */
export function noteHostPart(world: object, part: HostPart, version: string): void {
  const parts = worlds.get(world) ?? new Map<HostPart, Set<string>>();
  worlds.set(world, parts);
  getOrCreate(parts, part, () => new Set<string>()).add(version);
}

export function hostPartsOf(world: object): [part: HostPart, versions: string][] {
  return [...(worlds.get(world) ?? [])].map(([part, all]) => [part, [...all].sort().join(" and ")]);
}
