/** Decides whether a file is a part of the user's project, or of this package. */
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync, realpathSync } from "node:fs";
import { homedir } from "node:os";
import { isAbsolute, join, resolve } from "node:path";
import { orElse } from "../../util/or-else.ts";
import { foldersAbove, relativePath } from "../files/paths.ts";
import { packageRoot } from "../library.ts";
import { withUnixLines } from "./trust-record.ts";

/** The package's folders with files that a trial can run. */
const SHIPPED = /^(examples|docs|scenarios)\//;

const hasRepository = (folder: string): boolean => existsSync(join(folder, ".git"));

/** Git could not say what a repository contains. The message is its reason. */
class GitError extends Error {}

/** Receives Git's reason if Git gives no answer. The file then does not count as committed. */
type OnGitError = (reason: string) => void;

/** True if the file is committed, unchanged, in the project that `cwd` belongs to. */
export function isInProject(path: string, cwd: string, onGitError?: OnGitError): boolean {
  return isShown(() => {
    const project = projectOf(realpathSync(cwd));
    return project !== undefined && isCommitted(realpathSync(path), project);
  }, onGitError);
}

/** True if the file came with this package. In a clone, it must also be committed. */
export function isShipped(path: string, onGitError?: OnGitError): boolean {
  return isShown(() => {
    const [root, file] = [realpathSync(packageRoot()), realpathSync(path)];
    return (
      SHIPPED.test(relativePath(root, file)) && (!hasRepository(root) || isCommitted(file, root))
    );
  }, onGitError);
}

function isShown(test: () => boolean, onGitError: OnGitError | undefined): boolean {
  try {
    return test();
  } catch (error) {
    if (error instanceof GitError) onGitError?.(error.message);
    return false;
  }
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

/** Unlike `git status`, this starts no filter or hook. */
function isCommitted(file: string, root: string): boolean {
  const path = relativePath(root, file);
  if (isAbsolute(path) || path.startsWith("../")) return false;
  const blob = git(root, "rev-parse", "--verify", "--quiet", `HEAD:${path}`).trim();
  if (blob === "") return false;
  const committed = git(root, "cat-file", "blob", blob);
  return withUnixLines(committed) === withUnixLines(readFileSync(file, "latin1"));
}

/** The exit code of `rev-parse --verify --quiet` for a name that does not exist. It prints nothing then. */
const NO_SUCH_OBJECT = 1;

/** The output has one character for each byte, unless it is a path. Throws GitError. */
function git(folder: string, ...words: readonly string[]): string {
  // In a hook, these would select the repository whatever the folder is.
  const { GIT_DIR: _, GIT_WORK_TREE: __, ...inherited } = process.env;
  const { error, status, signal, stdout, stderr } = spawnSync("git", ["-C", folder, ...words], {
    // Windows looks for a program in the working directory first.
    cwd: packageRoot(),
    // A partial clone must not fetch what it lacks.
    env: { ...inherited, GIT_ALLOW_PROTOCOL: "" },
    stdio: ["ignore", "pipe", "pipe"],
    maxBuffer: Number.POSITIVE_INFINITY,
  });
  if (error !== undefined) throw new GitError(`git could not be started (${error.message})`);
  const reason = stderr.toString().replace(/\s+/g, " ").trim();
  if (status === 0 || (status === NO_SUCH_OBJECT && words.includes("--quiet") && reason === ""))
    return stdout.toString(words[0] === "cat-file" ? "latin1" : "utf8");
  throw new GitError(reason || `git ended with ${status ?? signal}`);
}
