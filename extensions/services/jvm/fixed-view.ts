/** Gives a Java application the same class path on every host. */
import { realpathSync } from "node:fs";
import { dirname } from "node:path";
import { orElse } from "../../../src/util/or-else.ts";
import type { Program } from "../../runtime/jvm/program.ts";
import { isAtOrBelow, type Mount, mountsOfFolder, shownPathOf } from "../../runtime/mounts.ts";

const LIBRARIES = "/.libraries";

/** A program as it sees itself. */
export interface ShownProgram extends Pick<Program, "commandLine" | "classPath"> {
  readonly mounts?: readonly Mount[];
}

/** `module` is the jar, argument file or project. An entry outside its folder gets a mount of its own. */
export function inFixedView(program: Program, module: string): ShownProgram {
  const own = program.folder ?? dirname(module);
  const around = mountsOfFolder(own);
  const libraries: Mount[] = [];
  // A manifest names the other entries relative to the jar.
  const isJar = program.commandLine[0] === "-jar";
  const classPath = program.classPath.map((entry, i) => {
    if (isJar || isAtOrBelow(entry, own)) return shownPathOf(around, entry);
    libraries.push({ shown: `${LIBRARIES}/${i}`, real: dirname(entry) });
    return shownPathOf(libraries.slice(-1), entry);
  });
  const wordOf = (entries: readonly string[]): string =>
    (isJar ? entries.slice(0, 1) : entries).join(":");
  const real = wordOf(program.classPath);
  return {
    commandLine: program.commandLine.map((word) => (word === real ? wordOf(classPath) : word)),
    classPath,
    mounts: [...around, ...libraries].map((mount) => ({
      ...mount,
      real: orElse(() => realpathSync(mount.real), mount.real),
    })),
  };
}
