/** Gives a command the same working directory, installation folder and PATH on every host. */

import { existsSync, mkdirSync, readdirSync, realpathSync, statSync, writeFileSync } from "node:fs";
import { basename, delimiter, dirname, isAbsolute, join, resolve } from "node:path";
import { orElse } from "../../../src/util/or-else.ts";
import { cacheEntry, ensureCached } from "../../runtime/cache-folder.ts";
import {
  isAtOrBelow,
  type Mount,
  mountsOfFolder,
  realPathOf,
  shownPathOf,
} from "../../runtime/mounts.ts";
import type { Program } from "../../runtime/native/kernel-process.ts";
import { WORKING_FOLDER } from "../../runtime/working-folder.ts";
import { magicOf } from "./magic.ts";

const INSTALLATION = "/.installation";
/** Has a launcher for each tool that the user's PATH finds outside the system's folders. */
export const LAUNCHERS = "/.path";
const SYSTEM = ["/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"];
const FIXED_PATH = [LAUNCHERS, ...SYSTEM].join(delimiter);

const isScript = (path: string): boolean => magicOf(path).startsWith("2321");
const quoted = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;

/** A PATH that the scenario sets is the same on every host, and is kept. */
export function inFixedView(program: Program, hasOwnPath: boolean): Program {
  const { folder, env } = program;
  const [name = "", ...args] = program.words;
  const around = mountsOfFolder(folder);
  const byName = resolve(WORKING_FOLDER, name);
  const isRelative =
    name.includes("/") && !isAbsolute(name) && realPathOf(around, byName) === program.executable;
  const isOwn = isRelative || isAtOrBelow(program.executable, folder);
  const installation = isOwn ? [] : installationOf(program.executable);
  const moved = [...around.slice(0, 1), ...installation];
  const executable = isRelative ? byName : shownPathOf(moved, program.executable);
  const launchers = hasOwnPath ? [] : [launchersOf(env["PATH"] ?? "", moved)];
  return {
    ...program,
    executable,
    // An interpreter finds its library from this word.
    words: [isRelative ? name : executable, ...args],
    env: hasOwnPath ? env : { ...env, PATH: FIXED_PATH },
    folder: WORKING_FOLDER,
    mounts: [...around, ...installation, ...launchers],
  };
}

/** Mounts an interpreter that a version manager has installed, or a Python environment. */
function installationOf(executable: string): Mount[] {
  const bin = dirname(executable);
  if (basename(bin) !== "bin" || SYSTEM.includes(bin) || isScript(executable)) return [];
  const real = dirname(bin);
  const isWhole =
    existsSync(join(real, "pyvenv.cfg")) ||
    (existsSync(join(real, "lib")) && dirname(realpathSync(executable)) === realpathSync(bin));
  return isWhole ? [{ shown: INSTALLATION, real }] : [];
}

/** Symbolic links would not do, because Python finds its environment from the path that started it. */
function launchersOf(path: string, mounts: readonly Mount[]): Mount {
  const folders = path.split(delimiter);
  const shown = folders.map((folder) => shownPathOf(mounts, folder));
  const dates = folders.map((folder) => orElse(() => `${statSync(folder).mtimeMs}`, ""));
  const entry = ensureCached(cacheEntry("launchers", [path, ...shown, ...dates]), (into) => {
    // An entry without any file would count as damaged.
    writeFileSync(join(into, "PATH"), path);
    mkdirSync(join(into, "bin"));
    // dash drops variables that have a dot in their name.
    const shell = existsSync("/bin/bash") ? "/bin/bash" : "/bin/sh";
    for (const [name, tool] of toolsIn(folders)) {
      const usual = SYSTEM.map((folder) => join(folder, name)).find(isExecutable);
      if (usual !== undefined && SYSTEM.includes(dirname(tool))) {
        if (usual === tool || realpathSync(usual) === realpathSync(tool)) continue;
      }
      // A version manager's script looks for the next tool of its name, and must not find this launcher.
      const variable = isScript(tool) ? `PATH=${quoted(shown.join(delimiter))} ` : "";
      const text = `#!${shell}\n${variable}exec ${quoted(shownPathOf(mounts, tool))} "$@"\n`;
      writeFileSync(join(into, "bin", name), text, { mode: 0o755 });
    }
  });
  return { shown: LAUNCHERS, real: join(entry, "bin") };
}

/** Returns the path that a shell would find for each name. */
function toolsIn(folders: readonly string[]): Map<string, string> {
  const paths = folders.flatMap((folder) =>
    orElse(() => readdirSync(folder), []).map((name) => join(folder, name)),
  );
  const lastFirst = paths.filter(isExecutable).reverse();
  return new Map(lastFirst.map((path) => [basename(path), path]));
}

function isExecutable(path: string): boolean {
  const status = orElse(() => statSync(path), null);
  return status?.isFile() === true && (status.mode & 0o111) !== 0;
}
