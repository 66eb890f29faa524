/** `--once`: runs each test file one time, and keeps the results so that a later call can go on. */

import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { orElse } from "../../src/util/or-else.ts";
import type { Job } from "./jobs.ts";
import { type Soak, soak } from "./soak.ts";

export interface SoakOnce extends Omit<Soak, "jobs" | "onEnding"> {
  jobsFrom(firstSeed: number): readonly Job[];
  /** The first seed, if the user has chosen it. The results of another seed then do not count. */
  readonly chosenSeed: number | undefined;
  readonly freshSeed: number;
}

interface Progress {
  /** A digest of the commit and of all changes to it. */
  readonly sources: string;
  readonly firstSeed: number;
  readonly results: { [job: string]: "passed" | "failed" };
}

const PROGRESS = "once.json";

/** Returns the number of jobs with each ending, including those of earlier calls. */
export async function soakOnce(options: SoakOnce): ReturnType<typeof soak> {
  const { root, folder, print, chosenSeed, freshSeed } = options;
  const path = join(folder, PROGRESS);
  // Tests create temporary files, so only the untracked files that are here now count as sources.
  const untracked = git(root, "ls-files", "--others", "--exclude-standard", "-z").split("\0");
  const sources = digestOf(root, untracked);
  const progress = earlierProgress(path, sources, options) ?? {
    sources,
    firstSeed: chosenSeed ?? freshSeed,
    results: {},
  };
  const { firstSeed, results } = progress;
  const jobs = options.jobsFrom(firstSeed);
  const left = jobs.filter(({ name }) => results[name] === undefined);
  print(`${left.length} of ${jobs.length} test files are left. The first seed is ${firstSeed}.`);
  for (const { name, seed, command } of jobs.filter((job) => results[job.name] === "failed"))
    print(`failed      ${name}, seed ${seed}, earlier\n  Reproduce  ${command}`);

  const save = (): void => {
    mkdirSync(folder, { recursive: true });
    writeFileSync(`${path}.partial`, JSON.stringify(progress, null, 2));
    renameSync(`${path}.partial`, path);
  };
  save();
  const changed = new AbortController();
  await soak({
    ...options,
    jobs: left.values(),
    stop: AbortSignal.any([options.stop, changed.signal]),
    onEnding({ name }, ending) {
      if (ending === "unfinished" || changed.signal.aborted) return;
      if (digestOf(root, untracked) !== sources) {
        print(`The sources have changed, so the soak stops, and ${name} does not count.`);
        changed.abort();
        return;
      }
      results[name] = ending;
      save();
    },
  });
  const count = (ending?: string): number =>
    jobs.filter(({ name }) => results[name] === ending).length;
  return { passed: count("passed"), failed: count("failed"), unfinished: count(undefined) };
}

function earlierProgress(path: string, sources: string, options: SoakOnce): Progress | null {
  if (!existsSync(path)) return null;
  const stored = orElse((): Progress | null => JSON.parse(readFileSync(path, "utf8")), null);
  const ignore = (why: string): null => {
    options.print(`Starting over, because ${relative(options.root, path)} ${why}.`);
    return null;
  };
  if (stored?.results === undefined) return ignore("is damaged");
  if (stored.sources !== sources) return ignore("is about other sources");
  const { chosenSeed = stored.firstSeed } = options;
  return chosenSeed === stored.firstSeed ? stored : ignore("has another seed");
}

function digestOf(root: string, untracked: readonly string[]): string {
  const digest = createHash("sha256")
    .update(git(root, "rev-parse", "HEAD"))
    .update(git(root, "diff", "HEAD", "--binary", "--no-ext-diff"));
  for (const name of untracked)
    digest.update(`${name}\0`).update(orElse(() => readFileSync(join(root, name), "latin1"), ""));
  return digest.digest("hex");
}

function git(root: string, ...words: readonly string[]): string {
  return execFileSync("git", words, { cwd: root, encoding: "utf8", maxBuffer: Infinity });
}
