/** Gives the paths on a command line the one form that results, stored files and the audit's readers use. */
import { existsSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { followLatest } from "../campaign/files/latest.ts";
import { withSlashes } from "../campaign/files/paths.ts";

export function withPlainPaths(argv: readonly string[], cwd: string): string[] {
  return argv.map((word) => {
    const [flag = ""] = /^--[\w-]+=/.exec(word) ?? [];
    const value = word.slice(flag.length);
    const slashed = withSlashes(value);
    // A backslash in a seed or a setting separates no folders.
    const isPath = slashed !== value && existsSync(resolve(cwd, dirname(value)));
    return flag + followLatest(isPath ? slashed : value, cwd);
  });
}
