/** The files and folders that a command was given, under whichever path. */
import { existsSync, realpathSync } from "node:fs";
import { identityOf } from "./output-place.ts";
import { foldersAbove } from "./paths.ts";

export class InputFiles {
  readonly #paths = new Map<string, string>();

  /** Ignores a path at which nothing exists. */
  add(path: string): void {
    if (existsSync(path)) this.#paths.set(identityOf(path), path);
  }

  has(path: string): boolean {
    return this.#paths.has(identityOf(path));
  }

  /** True if the file exists in or below a folder that is an input. */
  hasFolderOf(path: string): boolean {
    return existsSync(path) && foldersAbove(realpathSync(path)).some((folder) => this.has(folder));
  }

  /** True if the folder is an input, or contains one. */
  hasAnyIn(folder: string): boolean {
    const identity = identityOf(folder);
    return [...this.#paths.values()]
      .flatMap((path) => [path, ...foldersAbove(realpathSync(path))])
      .some((path) => identityOf(path) === identity);
  }
}
