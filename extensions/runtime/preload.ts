/** The dynamic linker splits LD_PRELOAD at spaces and colons, and offers no way to quote them. */
import { symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { getOrCreate } from "../../src/util/maps.ts";
import { guardedFolder } from "./temporary-folder.ts";

const SEPARATOR = /[ :]/;
const links = new Map<string, string>();

/** Returns a path of the library that LD_PRELOAD can hold. It is valid until this process ends. */
export function preloadable(library: string): string {
  if (!SEPARATOR.test(library)) return library;
  return getOrCreate(links, library, () => {
    const temporary = SEPARATOR.test(tmpdir()) ? "/tmp" : tmpdir();
    const link = join(guardedFolder(join(temporary, "trial-preload-")).path, "lib");
    symlinkSync(dirname(library), link);
    return join(link, basename(library));
  });
}
