/** Chooses the folders that the container sees. They keep their paths, so results need no translation. */
import { existsSync, realpathSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { UsageError } from "../../util/usage-error.ts";

export interface Mount {
  readonly source: string;
  readonly target: string;
}

/** A mount at or above one of these would hide files that the image needs. */
const OF_IMAGE = [
  ...["/bin", "/sbin", "/lib", "/lib64", "/etc", "/dev", "/proc", "/sys", "/cache", "/var/tmp"],
  ...["/usr/bin", "/usr/lib", "/usr/local/bin", "/usr/local/lib", "/opt/kafka-trial"],
];

const isWithin = (path: string, folder: string): boolean => `${path}/`.startsWith(`${folder}/`);

const hidesImage = (folder: string): boolean =>
  folder === "/" || OF_IMAGE.some((own) => isWithin(own, folder) || isWithin(folder, own));

/** The Git repository around a folder, or else the folder. A repository of dotfiles is not a project. */
function projectOf(folder: string): string {
  for (let at = folder; at !== homedir() && at !== dirname(at); at = dirname(at)) {
    if (existsSync(join(at, ".git"))) return at;
  }
  return folder;
}

/** The folder that an argument leads to, if it is a path. An output file does not exist yet. */
function folderOf(word: string, cwd: string): string[] {
  const text = word.replace(/^--[\w-]+=/, "");
  if (!/^(\/|\.\.(\/|$))/.test(text)) return [];
  const path = resolve(cwd, text);
  const folder = [path, dirname(path)].find(
    (one) => existsSync(one) && statSync(one).isDirectory(),
  );
  return folder === undefined ? [] : [folder];
}

/** The project, and the folders outside it that the arguments name. Throws UsageError. */
export function mountsFor(cwd: string, words: readonly string[]): Mount[] {
  if (hidesImage(cwd)) {
    throw new UsageError(`--container cannot mount ${cwd}. Run it in your project's folder`);
  }
  const named = [cwd, ...words.flatMap((word) => folderOf(word, cwd))];
  const folders = [...new Set([...named.map(projectOf), ...named])].filter(
    (one) => !hidesImage(one),
  );
  return folders
    .filter((one) => !folders.some((other) => other !== one && isWithin(one, other)))
    .map((target) => ({ source: realpathSync(target), target }));
}

/** Engines read this option as a line of CSV, so a path may contain colons, commas and quotes. */
export function mountOption({ source, target }: Mount): string {
  const fields = ["type=bind", `source=${source}`, `target=${target}`];
  const quoted = fields.map((one) => (/[",\n]/.test(one) ? `"${one.replaceAll('"', '""')}"` : one));
  return `--mount=${quoted.join(",")}`;
}
