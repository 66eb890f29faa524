/** Lists and reads the files of a user's project, without its dependencies and build output. */
import { accessSync, constants, readdirSync, readFileSync, statSync } from "node:fs";
import { join, relative, sep } from "node:path";
import { getOrCreate } from "../../../src/util/maps.ts";
import { UsageError } from "../../../src/util/usage-error.ts";

const SKIPPED_FOLDERS = /^(\..*|node_modules|target|build|dist|out|coverage|vendor|__pycache__)$/;
const MAX_FILES = 20_000;
/** Larger files are data, and not sources or samples. */
const MAX_BYTES = 2_000_000;
const TEST = /(^|\/)(tests?|__tests__|e2e|spec)\/|\.(test|spec)\.\w+$/;

function isDenied(path: string, mode: number): boolean {
  try {
    accessSync(path, mode);
    return false;
  } catch (error) {
    return ["EACCES", "EPERM"].includes((error as NodeJS.ErrnoException).code ?? "");
  }
}

export class ProjectFiles {
  readonly root: string;
  /** Relative to the root, with forward slashes, sorted. */
  readonly paths: readonly string[];
  /** The folders that are skipped because the user may not read them. */
  readonly unreadable: string[] = [];
  readonly #texts = new Map<string, string>();

  /** Throws UsageError if the folder is unreadable, or too large to be one project. */
  constructor(root: string) {
    this.root = root;
    const paths: string[] = [];
    this.#walk(root, paths);
    this.paths = paths.sort();
  }

  #walk(folder: string, paths: string[]): void {
    if (isDenied(folder, constants.R_OK | constants.X_OK)) {
      if (folder === this.root) throw new UsageError(`${folder}: no permission to read the folder`);
      this.unreadable.push(relative(this.root, folder));
      return;
    }
    const entries = readdirSync(folder, { withFileTypes: true });
    // kafka-trial's own results are no part of the project.
    const isStore =
      folder === join(this.root, "store") &&
      !entries.some(({ name }) => /\.(xml|json|gradle|kts|[jt]s)$/.test(name));
    const isVirtualEnvironment = entries.some(({ name }) => name === "pyvenv.cfg");
    for (const entry of isStore || isVirtualEnvironment ? [] : entries) {
      const path = join(folder, entry.name);
      const isPackage = folder.includes(`${sep}src${sep}main${sep}`);
      if (entry.isFile()) paths.push(relative(this.root, path).split(sep).join("/"));
      else if (entry.isDirectory() && (isPackage || !SKIPPED_FOLDERS.test(entry.name)))
        this.#walk(path, paths);
      if (paths.length > MAX_FILES) {
        throw new UsageError(
          `${this.root}: expected the folder of one project, found over ${MAX_FILES} files`,
        );
      }
    }
  }

  /** The files that match, in a folder and below it. Tests are left out. */
  matching(pattern: RegExp, folder = "."): string[] {
    const prefix = folder === "." ? "" : `${folder}/`;
    return this.paths.filter(
      (path) => path.startsWith(prefix) && pattern.test(path) && !TEST.test(path),
    );
  }

  has(path: string): boolean {
    return this.paths.includes(path);
  }

  /** Returns "" for a file that is missing or too large. Throws UsageError if it is unreadable. */
  text(path: string): string {
    return getOrCreate(this.#texts, path, () => {
      const isSmall = this.has(path) && statSync(join(this.root, path)).size <= MAX_BYTES;
      if (isSmall && isDenied(join(this.root, path), constants.R_OK))
        throw new UsageError(`${join(this.root, path)}: no permission to read the file`);
      return isSmall
        ? readFileSync(join(this.root, path), "utf8")
            .replace(/^\uFEFF/, "")
            .replaceAll("\r\n", "\n")
        : "";
    });
  }
}

export type Json = { readonly [name: string]: unknown };

/** Returns an empty object for anything but an object. */
export function objectOf(value: unknown): Json {
  return typeof value === "object" && value !== null ? (value as Json) : {};
}

export function listOf(value: unknown): readonly unknown[] {
  if (Array.isArray(value)) return value;
  return value === undefined || value === null ? [] : [value];
}
