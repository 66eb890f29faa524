// Reads the library's entry points, and the packages that are not bundled, from package.json.
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

export const root = join(dirname(fileURLToPath(import.meta.url)), "..");
export const manifest = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));

/** To add an entry point, write entries/NAME.ts and add "./NAME" to `exports`. "." is entries/index.ts. */
export const ENTRIES = Object.keys(manifest.exports)
  .filter((key) => key !== "./package.json")
  .map((key) => (key === "." ? "index" : key.slice("./".length)));

/** Packages that npm installs for the user. Everything else that the sources import is bundled. */
export const EXTERNAL = Object.keys({ ...manifest.dependencies, ...manifest.peerDependencies });
