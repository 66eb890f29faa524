/** Turns an application's command into a program for the kernel, as a shell would. */

import {
  accessSync,
  constants,
  existsSync,
  lstatSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  statSync,
} from "node:fs";
import { delimiter, dirname, isAbsolute, join, resolve } from "node:path";
import { CannotRun } from "../../runtime/native/kernel-installation.ts";
import type { Program } from "../../runtime/native/kernel-process.ts";
import { isInContainer, LINUX_ENVIRONMENT } from "../../runtime/platform.ts";
import { magicOf } from "./magic.ts";

type Env = { readonly [name: string]: string };

export interface Command {
  /** The working directory. */
  readonly module: string;
  readonly command: readonly string[];
  readonly args: readonly string[];
  readonly env: Env;
}

const DEFAULT_ENV = {
  // A killed service would otherwise take its last lines with it.
  PYTHONUNBUFFERED: "1",
  // The files would be lost with the machine's disk.
  PYTHONDONTWRITEBYTECODE: "1",
};

/** The first bytes of a macOS program for one architecture, and for several. */
const MACH_O = ["cffaedfe", "cafebabe"];
const REINSTALL = "build or install it for Linux, for example with trial --container exec";

const IN_PYTHON_ENVIRONMENT = /(?:^|\/)(?:\.?venv|env)\/bin\/([^/]+)$/;

const SOURCE_FILE = /\.(py|rb|php|[cm]?[jt]s)$/;

/** npm and npx add these folders, so they would make a run depend on how it was started. */
const ADDED_BY_NPM = /\/node_modules\/\.bin$|\/node-gyp-bin$/;

/** The PATH of the user's shell. */
export function hostPath(): string {
  const folders = (process.env["PATH"] ?? "").split(delimiter);
  const kept = folders.filter((one) => isAbsolute(one) && !ADDED_BY_NPM.test(one));
  return [...new Set([...kept, dirname(process.execPath)])].join(delimiter);
}

const isFile = (path: string): boolean =>
  statSync(path, { throwIfNoEntry: false })?.isFile() === true;

function findExecutable(folder: string, name: string, path: string): string {
  const places = name.includes("/") ? [""] : path.split(delimiter);
  const found = places.map((place) => resolve(folder, place, name)).find(isFile);
  if (found === undefined) {
    const file = resolve(folder, name);
    if (name.includes("/") && lstatSync(file, { throwIfNoEntry: false })?.isSymbolicLink()) {
      throw new CannotRun(
        `${file} is a broken link to ${readlinkSync(file)}. If it was installed for another system, ${REINSTALL}`,
      );
    }
    if (name.includes("/")) throw new CannotRun(`no file ${file}`);
    const hint = isFile(join(folder, name)) ? `. Did you mean "./${name}"?` : "";
    const words = /\s/.test(name) ? ". Each argument must be its own item of the list" : "";
    throw new CannotRun(`"${name}" is not on the PATH${hint}${words}`);
  }
  try {
    accessSync(found, constants.X_OK);
  } catch {
    throw new CannotRun(`${found} is not executable. Name its interpreter first, or use chmod +x`);
  }
  if (MACH_O.includes(magicOf(found)))
    throw new CannotRun(`${found} is a program for macOS, so ${REINSTALL}`);
  return found;
}

/** Results appear there between a failure and its replay. It is empty if the name is taken by source code. */
export function resultsFolder(): string {
  const folder = join(realpathSync("."), "store");
  const isFolder = statSync(folder, { throwIfNoEntry: false })?.isDirectory() === true;
  return isFolder && readdirSync(folder).some((name) => SOURCE_FILE.test(name)) ? "" : folder;
}

/** In the container, the `bin` of the nearest Python environment for Linux at or above a folder. */
function linuxEnvironmentAt(folder: string): string | null {
  if (!isInContainer()) return null;
  const bin = join(folder, LINUX_ENVIRONMENT, "bin");
  if (existsSync(bin)) return bin;
  return folder === dirname(folder) ? null : linuxEnvironmentAt(dirname(folder));
}

/** Throws CannotRun. */
export function programOf({ module, command, args, env: own }: Command): Program {
  if (statSync(module, { throwIfNoEntry: false })?.isDirectory() !== true)
    throw new CannotRun(`no folder ${module}. With a command, module is the working directory`);
  const folder = realpathSync(module);
  const words = [...command, ...args];
  const linux = linuxEnvironmentAt(folder);
  const PATH = linux === null ? hostPath() : `${linux}${delimiter}${hostPath()}`;
  const env = { ...DEFAULT_ENV, PATH, ...own };
  const [, tool] = IN_PYTHON_ENVIRONMENT.exec(words[0] as string) ?? [];
  if (linux !== null && tool !== undefined) words[0] = join(linux, tool);
  if ([...words, ...Object.entries(env).flat()].some((text) => text.includes("\0")))
    throw new CannotRun("an argument or a variable contains a null character");
  const executable = findExecutable(folder, words[0] as string, env.PATH);
  return { executable, words, env, folder, hidden: resultsFolder() };
}
