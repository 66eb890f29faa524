/** Records the versions of the packages that a Node application loads. */
import { readFileSync } from "node:fs";
import { join, sep } from "node:path";
import { getOrCreate } from "../../../src/util/maps.ts";
import { orElse } from "../../../src/util/or-else.ts";
import { noteHostPart } from "../../runtime/host-parts.ts";
import { PACKAGES } from "./paths.ts";

/** By the path of a module. Null if it belongs to no package. */
const packages = new Map<string, { readonly name: string; readonly version: string } | null>();

export function notePackageOf(world: object, module: string): void {
  const found = getOrCreate(packages, module, () => {
    const at = module.lastIndexOf(PACKAGES);
    if (at < 0) return null;
    const [first = "", second] = module.slice(at + PACKAGES.length).split(sep);
    const name = first.startsWith("@") ? `${first}/${second}` : first;
    const manifest = join(module.slice(0, at), PACKAGES, name, "package.json");
    const version: unknown = orElse(() => JSON.parse(readFileSync(manifest, "utf8")).version, null);
    return typeof version === "string" ? { name, version } : null;
  });
  if (found !== null) noteHostPart(world, `the package ${found.name}`, found.version);
}
