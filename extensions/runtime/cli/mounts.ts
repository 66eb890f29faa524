/** Chooses the folders that the container sees. They keep their paths, so results need no translation. */
import { existsSync, readFileSync, realpathSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { UsageError } from "../../../src/util/usage-error.ts";

export interface Mount {
  readonly source: string;
  readonly target: string;
}

/** A mount at or above one of these would hide files that the image needs. */
const OF_IMAGE = [
  ...["/bin", "/sbin", "/lib", "/lib64", "/etc", "/dev", "/proc", "/sys", "/cache", "/var/tmp"],
  ...["/usr/bin", "/usr/lib", "/usr/local/bin", "/usr/local/lib", "/usr/local/go"],
  "/opt/kafka-trial",
];

/** Tools look for these in the folders above a file. */
const OF_PROJECT = [
  ...["node_modules", "package.json", "pom.xml", "settings.gradle", "settings.gradle.kts"],
  ...["go.mod", "go.work", "pyproject.toml", ".venv"],
];

/** The options that name a file or folder to write. */
const WRITES = /^--(out|logs|report|history|junit|write|store|html|perfetto)$/;

export const isWithin = (path: string, folder: string): boolean =>
  `${path}/`.startsWith(`${folder}/`);

const hidesImage = (folder: string): boolean =>
  folder === "/" || OF_IMAGE.some((own) => isWithin(own, folder) || isWithin(folder, own));

/** The folder and those above it, innermost first. */
function ancestorsOf(folder: string): string[] {
  return folder === dirname(folder) ? [folder] : [folder, ...ancestorsOf(dirname(folder))];
}

/** In a worktree or a submodule, `.git` is a file that leads into the folder of another repository. */
function repositoryAt(folder: string): string[] {
  const path = join(folder, ".git");
  const [, linked] = statSync(path).isFile()
    ? (/^gitdir: (.*)/.exec(readFileSync(path, "utf8")) ?? [])
    : [];
  if (linked === undefined) return [folder];
  const own = resolve(folder, linked);
  const common = ancestorsOf(own).find((at) => at.endsWith(".git")) ?? own;
  return existsSync(common) ? [folder, common] : [folder];
}

/**
 * The Git repository around a folder, or else the folders around it that belong to a project. The home folder
 * is never one, although it may be a repository of dotfiles or have packages that Node would find.
 */
function surroundingsOf(folder: string): string[] {
  const has = (name: string) => (at: string) => existsSync(join(at, name));
  const above = ancestorsOf(folder);
  const own = above.filter((at) => !isWithin(homedir(), at));
  const repository = own.find(has(".git"));
  return [
    ...(repository === undefined
      ? OF_PROJECT.flatMap((name) => own.filter(has(name)))
      : repositoryAt(repository)),
    folder,
    ...above.filter(has("node_modules")).map((at) => join(at, "node_modules")),
  ];
}

/** Returns the paths that the arguments may name, as in `clients=./a.js,../b.js` or `-javaagent:/c.jar`. */
function pathsIn(words: readonly string[], cwd: string): string[] {
  const texts = words.flatMap((word) => [
    word,
    word.replace(/^[^=]*=/, ""),
    ...word.split(/[=,:]/),
  ]);
  return [...new Set(texts.filter(Boolean).map((text) => resolve(cwd, text)))];
}

/** The folder that has a path or will get it, and the one to which a symbolic link there leads. */
function foldersOf(path: string): string[] {
  // The container has devices of its own, and /dev/stdout may lead to a pipe, which has no path.
  if (isWithin(path, "/dev")) return ["/dev"];
  const existing = ancestorsOf(path).find(existsSync) as string;
  return [existing, realpathSync(existing)].map((one) =>
    statSync(one).isDirectory() ? one : dirname(one),
  );
}

/** The paths that follow an option which writes, each with that option. */
function outputsIn(words: readonly string[]): { option: string; path: string }[] {
  const split = words.flatMap((word) => /^(--\w+)=(.*)/s.exec(word)?.slice(1) ?? word);
  return split.flatMap((option, i) => {
    const path = split[i + 1];
    return WRITES.test(option) && path !== undefined ? [{ option, path }] : [];
  });
}

/** What is written outside the mounts would be deleted with the container. Throws UsageError. */
function requireKeptOutputs(words: readonly string[], cwd: string): void {
  for (const { option, path } of outputsIn(words)) {
    const folder = foldersOf(resolve(cwd, path)).find(hidesImage);
    if (folder === undefined || isWithin(folder, "/dev")) continue;
    throw new UsageError(`${option} ${path}: --container cannot mount ${folder}. Write elsewhere`);
  }
}

/** The project, and the folders outside it that the arguments name. Throws UsageError. */
export function mountsFor(cwd: string, words: readonly string[]): Mount[] {
  if (hidesImage(cwd)) {
    throw new UsageError(`--container cannot mount ${cwd}. Run it in your project's folder`);
  }
  const pipe = words.find((word) => /(^|=)\/dev\/fd\//.test(word));
  if (pipe !== undefined)
    throw new UsageError(`${pipe}: --container cannot pass on a pipe. Use a file`);
  requireKeptOutputs(words, cwd);
  // The folder above a mistyped input may be the home folder, which only an output justifies.
  const isMistyped = (path: string): boolean =>
    !existsSync(path) && foldersOf(path).some((folder) => isWithin(homedir(), folder));
  const outputs = outputsIn(words).map(({ path }) => resolve(cwd, path));
  const paths = [...pathsIn(words, cwd).filter((one) => !isMistyped(one)), ...outputs];
  const named = [cwd, ...paths.flatMap(foldersOf)].filter((one) => !hidesImage(one));
  const folders = [...new Set(named.flatMap(surroundingsOf))].filter((one) => !hidesImage(one));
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
