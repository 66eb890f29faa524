/** Records the version of each package that a Node application loads, and a digest of each other module. */
import { existsSync, readFileSync, realpathSync } from "node:fs";
import { join, relative, sep } from "node:path";
import { OWN_MODULE } from "../../../src/trial/applications/records.ts";
import { getOrCreate } from "../../../src/util/maps.ts";
import { orElse } from "../../../src/util/or-else.ts";
import { noteHostPart } from "../../runtime/host-parts.ts";
import { digestOfFile } from "../native/dependencies.ts";
import { PACKAGES } from "./paths.ts";

/** By the path of a module. Null if its package has no version. */
const packages = new Map<string, { readonly name: string; readonly version: string } | null>();

export function noteModule(world: object, module: string, project: string): void {
  if (module.includes(PACKAGES)) notePackageOf(world, module);
  // A module that was made from a function has no file.
  else if (existsSync(module)) {
    const name = relative(realpathSync(project), realpathSync(module)).replaceAll(sep, "/");
    // A weak password could be guessed from the digest of an environment file.
    if (!/(^|\/)\.env/.test(name))
      noteHostPart(world, `${OWN_MODULE}${name}`, digestOfFile(module));
  }
}

function notePackageOf(world: object, module: string): void {
  const found = getOrCreate(packages, module, () => {
    const at = module.lastIndexOf(PACKAGES);
    const [first = "", second] = module.slice(at + PACKAGES.length).split(sep);
    const name = first.startsWith("@") ? `${first}/${second}` : first;
    const manifest = join(module.slice(0, at), PACKAGES, name, "package.json");
    const version: unknown = orElse(() => JSON.parse(readFileSync(manifest, "utf8")).version, null);
    return typeof version === "string" ? { name, version } : null;
  });
  if (found !== null) noteHostPart(world, `the package ${found.name}`, found.version);
}
