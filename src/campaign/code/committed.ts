/** Decides whether a file is a part of the user's project, or of this package. */
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, realpathSync } from "node:fs";
import { homedir } from "node:os";
import { join, resolve } from "node:path";
import { orElse } from "../../util/or-else.ts";
import { foldersAbove, relativePath } from "../files/paths.ts";
import { packageRoot } from "../library.ts";
import { withUnixLines } from "./trust-record.ts";

/** The package's folders with files that a trial can run. */
const SHIPPED = /^(examples|docs|scenarios)\//;

const hasRepository = (folder: string): boolean => existsSync(join(folder, ".git"));

/** True if the file is committed, unchanged, in the project that `cwd` belongs to. */
export function isInProject(path: string, cwd: string): boolean {
  return orElse(() => {
    const project = projectOf(realpathSync(cwd));
    return project !== undefined && isCommitted(realpathSync(path), project);
  }, false);
}

/** True if the file came with this package. In a clone, it must also be committed. */
export function isShipped(path: string): boolean {
  return orElse(() => {
    const [root, file] = [realpathSync(packageRoot()), realpathSync(path)];
    return (
      SHIPPED.test(relativePath(root, file)) && (!hasRepository(root) || isCommitted(file, root))
    );
  }, false);
}

/**
 * The project is the outermost repository, because a folder in it may have brought its own. Only a submodule
 * or a worktree of that repository takes its place. A repository of the home folder comes last.
 */
function projectOf(cwd: string): string | undefined {
  const home = orElse(() => realpathSync(homedir()), "");
  const aroundHome = [home, ...foldersAbove(home)];
  const repositories = [cwd, ...foldersAbove(cwd)].filter(hasRepository);
  const [nearest] = repositories;
  const outermost = repositories.findLast((folder) => !aroundHome.includes(folder)) ?? nearest;
  if (nearest === undefined || outermost === undefined || nearest === outermost) return nearest;
  const data = (folder: string): string =>
    realpathSync(resolve(folder, git(folder, "rev-parse", "--git-common-dir").trim()));
  const [inner, outer] = [data(nearest), data(outermost)];
  return [inner, ...foldersAbove(inner)].includes(outer) ? nearest : outermost;
}

/** Throws if the last commit has no such file. Unlike `git status`, this starts no filter or hook. */
function isCommitted(file: string, root: string): boolean {
  const committed = git(root, "cat-file", "blob", `HEAD:${relativePath(root, file)}`);
  return withUnixLines(committed) === withUnixLines(readFileSync(file, "latin1"));
}

/** The output has one character for each byte, unless it is a path. */
function git(folder: string, ...words: readonly string[]): string {
  // In a hook, these would select the repository whatever the folder is.
  const { GIT_DIR: _, GIT_WORK_TREE: __, ...inherited } = process.env;
  return execFileSync("git", ["-C", folder, ...words], {
    // Windows looks for a program in the working directory first.
    cwd: packageRoot(),
    // A partial clone must not fetch what it lacks.
    env: { ...inherited, GIT_ALLOW_PROTOCOL: "" },
    encoding: words[0] === "cat-file" ? "latin1" : "utf8",
    stdio: ["ignore", "pipe", "ignore"],
    maxBuffer: Number.POSITIVE_INFINITY,
  });
}
