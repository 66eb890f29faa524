/** The jobs of a soak: campaigns of the swarm, and the test files that have a larger sample. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { globSync } from "tinyglobby";

export const SWARM = "swarm";

/** Each job gets this many seeds, so that no two jobs share one. */
export const SEEDS_PER_JOB = 1000;
const SWARM_TRIALS = 500;
const PROPERTY_RUNS = 100;
/** The number of test files between two campaigns of the swarm. */
const FILES_PER_SWARM = 3;

export interface Job {
  readonly name: string;
  readonly seed: number;
  /** A shell command that gives the same result in the repository's root at any later time. */
  readonly command: string;
  /** The same command for the job's own folder, if it writes failure files into its working directory. */
  readonly commandInFolder?: string;
}

/** The shipped properties cannot import samples.ts, and read `PROPERTY_RUNS` instead. */
const IMPORTS_SAMPLES = /from "[./\w-]*\/(testing\/samples\.ts|support\/runs\.js)"/;

/** Returns the paths of the test files that have a larger sample, in alphabetical order. */
export function sampledFiles(root: string): string[] {
  return globSync("**/*.test.ts", { cwd: root, ignore: ["**/node_modules/**", "dist", "soak"] })
    .filter((file) => IMPORTS_SAMPLES.test(readFileSync(join(root, file), "utf8")))
    .sort();
}

/** A test file ends at its first failure, so that the end of the soak cannot cut off the report of one. */
function jobOf(root: string, name: string, seed: number): Job {
  if (name === SWARM) {
    const campaign = `campaign swarm --seeds ${seed}..${seed + SWARM_TRIALS - 1} --workers 0`;
    return {
      name,
      seed,
      command: `node bin/trial.js ${campaign}`,
      commandInFolder: `node ${JSON.stringify(join(root, "bin/trial.js"))} ${campaign}`,
    };
  }
  const runs = name.startsWith("properties/") ? ` PROPERTY_RUNS=${PROPERTY_RUNS}` : "";
  return {
    name,
    seed,
    command: `SOAK_SEED=${seed}${runs} npx --no -- vitest run ${name} --bail 1`,
  };
}

/**
 * Yields jobs without end. The first seed also decides which file is first, so that short soaks do not all
 * take the same ones.
 */
export function* jobsOf(root: string, names: readonly string[], firstSeed: number): Generator<Job> {
  const files = names.filter((name) => name !== SWARM);
  const hasSwarm = names.includes(SWARM);
  let nextFile = firstSeed;
  for (let index = 0; ; index++) {
    const isSwarm = hasSwarm && (files.length === 0 || index % (FILES_PER_SWARM + 1) === 0);
    const name = isSwarm ? SWARM : (files[nextFile++ % files.length] as string);
    yield jobOf(root, name, firstSeed + index * SEEDS_PER_JOB);
  }
}

export function jobsOnce(root: string, files: readonly string[], firstSeed: number): Job[] {
  return files.map((name, index) => jobOf(root, name, firstSeed + index * SEEDS_PER_JOB));
}
