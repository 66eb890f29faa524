/** Reads a Compose project in the same way for the inference, and for the references that it writes. */
import { basename, posix, resolve } from "node:path";
import {
  type ComposeDefinition,
  overrideFileOf,
  readCompose,
} from "../../settings-files/containers/compose-file.ts";
import { withEnvFile } from "../../settings-files/containers/env-file.ts";
import { yamlTrees } from "../../settings-files/text/tree.ts";
import type { Variables } from "../../settings-files/text/variables.ts";

/** Paths are relative to `root`. */
export interface Files {
  readonly root: string;
  has(path: string): boolean;
  /** Returns "" for a missing file. */
  text(path: string): string;
}

export interface ComposeProject {
  /** The file that defines it: its first Compose file, or the `.env` file that lists them. */
  readonly origin: string;
  /** Where Compose is run. */
  readonly folder: string;
  /** A Compose file, and the files that override it. */
  readonly paths: readonly [main: string, ...overrides: string[]];
}

/** The project of a Compose file and the override file next to it. */
export function projectAt(files: Files, path: string): ComposeProject {
  const folder = posix.dirname(path);
  const beside = (name: string): string => posix.join(folder, name);
  const override = overrideFileOf(posix.basename(path), (name) => files.has(beside(name)));
  return {
    origin: path,
    folder,
    paths: override === undefined ? [path] : [path, beside(override)],
  };
}

/** The project that COMPOSE_FILE lists in the `.env` file at `path`, if any. */
export function listedProject(
  files: Files,
  path: string,
  warn: (text: string) => void,
): ComposeProject[] {
  const folder = posix.dirname(path);
  const { COMPOSE_FILE: list = "", COMPOSE_PATH_SEPARATOR: separator } = withEnvFile(
    files.text(path),
    {},
  );
  const [main, ...overrides] = list
    .split(separator || ":")
    .filter(Boolean)
    .flatMap((name) => {
      const file = posix.join(folder, name);
      if (files.has(file)) return [file];
      warn(`${path}: ${name} in COMPOSE_FILE is not read`);
      return [];
    });
  return main === undefined ? [] : [{ origin: path, folder, paths: [main, ...overrides] }];
}

/** Resolves a path that the project's Compose files name. */
export function pathIn({ paths: [main] }: ComposeProject, path: string): string {
  return posix.join(posix.dirname(main), path).replace(/\/$/, "");
}

/** Throws ScenarioError if a file is malformed. */
export function readProject(
  files: Files,
  project: ComposeProject,
  shell: Variables,
  listeners: Pick<Parameters<typeof readCompose>[1], "warn" | "onUnset">,
): { readonly services: readonly ComposeDefinition[]; readonly variables: Variables } {
  const variables = [posix.join(project.folder, ".env"), pathIn(project, ".env")].reduce(
    (outer, path) => withEnvFile(files.text(path), outer),
    shell,
  );
  const read = (path: string): string | null =>
    files.has(pathIn(project, path)) ? files.text(pathIn(project, path)) : null;
  const roots = project.paths.flatMap((path) => yamlTrees(files.text(path), path));
  const folderName = basename(resolve(files.root, pathIn(project, ".")));
  return { services: readCompose(roots, { ...listeners, variables, folderName, read }), variables };
}
