/**
 * `trial bisect`: finds the commit that introduced a failure. Each commit is checked out into a
 * temporary worktree, built, and tested with its own `trial` command. A seed can run differently in
 * another build, so the following seeds are tried too.
 */

import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { type FailureFile, formatFailureFile } from "../../analysis/replay/failure-file.ts";
import { propertyCopy } from "../../campaign/code/named-code.ts";
import { recordAsOwn, STATE_VARIABLE } from "../../campaign/code/trust-record.ts";
import { relativePath } from "../../campaign/files/paths.ts";
import { propertyPathOf } from "../../campaign/files/property-file.ts";
import { saveFailure } from "../../campaign/files/save-failure.ts";
import { readText } from "../../campaign/library.ts";
import { rateOf } from "../../campaign/results/odds.ts";
import { shellWord } from "../../campaign/shell-word.ts";
import { realKafkaOf } from "../../cluster/backend.ts";
import type { Override } from "../../scenario/overrides.ts";
import { isFitReal } from "../../scenario/real/fit.ts";
import { ON_THEIR_OWN } from "../../ui/report/terminal/commands.ts";
import { plural } from "../../ui/report/terminal/text.ts";
import { orElse } from "../../util/or-else.ts";
import { UsageError } from "../../util/usage-error.ts";
import { ExitCode } from "../exit-code.ts";
import type { Io } from "../io.ts";
import { readCount } from "../options.ts";
import { readFailureArgument, scenarioOfFailure } from "../request/named-trial.ts";
import { realOverrides } from "../request/real-option.ts";
import { gateOf } from "../stored-code.ts";

export interface BisectOptions {
  readonly good: string;
  readonly bad: string;
  readonly seeds: string;
  readonly prepare: string;
  readonly trial: string;
}

interface Commit {
  readonly id: string;
  readonly subject: string;
}

export async function bisectCommandLine(
  argument: string,
  options: BisectOptions,
  io: Io,
): Promise<ExitCode> {
  // The variant runs only in the checkouts, and `scenarioOfFailure` names it.
  const file = readFailureArgument(argument, {}, io, { ignores: ["variant"] });
  if (file === null) throw new UsageError(`${argument}: expected a failure file`);
  const seeds = readCount("--seeds", options.seeds, 1) ?? 1;
  const check = file.violations[0]?.check;
  if (check === undefined) throw new UsageError(`${argument}: no check failed in it`);
  const { scenario, overrides } = scenarioOfFailure(file, argument, io);
  const copy = propertyPathOf(argument);
  // The commands in the checkouts name their code too, but their output is not shown.
  if (file.property !== undefined && existsSync(resolve(io.cwd, copy)))
    gateOf(io).require(argument, [propertyCopy(copy)], "no commit was tested");
  const git = gitOf(io.cwd);
  const commits = between(git, options);
  const folder = mkdtempSync(join(tmpdir(), "trial-bisect-"));
  const tree = join(folder, "tree");
  git("worktree", "add", "--detach", "--quiet", tree, options.bad);
  const moved = withJarsIn(tree, file, git("rev-parse", "--show-toplevel"));
  const path = moved === null ? resolve(io.cwd, argument) : join(folder, "failure.json");
  if (moved !== null) saveFailure(path, { text: formatFailureFile(moved), isForeign: true });
  const state = trustedIn(join(folder, "state"), path);
  const test = (commit: Commit): boolean | null => {
    git("-C", tree, "checkout", "--quiet", "--force", commit.id);
    const shown = shows({
      tree,
      state,
      file: path,
      check,
      seeds,
      failure: file,
      // The path refers to the current directory, not to the checked-out commit.
      scenario: [
        scenario.endsWith(".yaml") ? resolve(io.cwd, scenario) : scenario,
        ...settingArguments(overrides, moved ?? file),
      ],
      options,
    });
    const words = shown === null ? "cannot be built" : shown ? `${check}` : "passes";
    io.out(`  ${commit.id.slice(0, 9)}  ${words.padEnd(24)}  ${commit.subject}\n`);
    return shown;
  };
  try {
    io.out(
      `${plural(commits.length, "commit")} from ${options.good} to ${options.bad}, each tried with ${plural(seeds, "seed")}\n`,
    );
    const last = commits.at(-1) as Commit;
    if (test(last) !== true) {
      io.out(
        `\n${options.bad} does not fail ${check}: more --seeds may help (trial odds estimates how many)\n`,
      );
      return ExitCode.UNKNOWN;
    }
    const first = search(commits, test);
    const missed = rateOf(0, seeds).high;
    io.out(`\nFIRST COMMIT THAT FAILS ${check}\n  ${first.id} ${first.subject}\n`);
    if (seeds > 1)
      io.out(
        `  a commit that passed may still fail with up to ${Math.round(missed * 100)} % of seeds\n`,
      );
    return ExitCode.HELD;
  } finally {
    git("worktree", "remove", "--force", tree);
    rmSync(folder, { recursive: true, force: true });
  }
}

/**
 * The file has passed the gate. Older commits lack `--run-code`, so the checkouts get a record of their own,
 * in which it is trusted. Returns `state`.
 */
function trustedIn(state: string, failure: string): string {
  for (const path of [failure, propertyPathOf(failure)].filter(existsSync))
    recordAsOwn(readText(path, path, "failure file"), state);
  return state;
}

/**
 * If the failure ran on jars inside the repository, returns it with their path in `tree` instead, so
 * that each commit is tested with the Kafka that it builds.
 */
function withJarsIn(tree: string, file: FailureFile, repository: string): FailureFile | null {
  if (file.real?.includes("/") !== true) return null;
  const jars = relativePath(
    repository,
    existsSync(file.real) ? realpathSync(file.real) : file.real,
  );
  return jars.split("/")[0] === ".." ? null : { ...file, real: join(tree, jars) };
}

function settingArguments(overrides: readonly Override[], file: FailureFile): string[] {
  const kafka = realKafkaOf(file);
  // Only the flags `--mode` and `--kafka` select the release that `--real` runs.
  const flags = kafka === null ? [] : ON_THEIR_OWN;
  return [...overrides, ...realOverrides(kafka)].flatMap(({ key, value }) => {
    // `--real` implies it, and older commits do not know it.
    if (kafka !== null && isFitReal({ key, value })) return [];
    if (!flags.includes(key)) return ["--set", `${key}=${value}`];
    return value === "" ? [`--${key}`] : [`--${key}`, value];
  });
}

function gitOf(cwd: string) {
  return (...words: readonly string[]): string => {
    try {
      return execFileSync("git", words, {
        cwd,
        encoding: "utf8",
        stdio: ["ignore", "pipe", "pipe"],
      }).trim();
    } catch (error) {
      const { stderr } = error as { readonly stderr?: string };
      throw new UsageError(`git ${words[0]}: ${stderr?.trim() || (error as Error).message}`);
    }
  };
}

/** Returns the commits after `good` up to and including `bad`, oldest first. */
function between(git: ReturnType<typeof gitOf>, { good, bad }: BisectOptions): Commit[] {
  const listed = git(
    "log",
    "--reverse",
    "--first-parent",
    "--format=%H %s",
    `${good}..${bad}`,
    "--",
  );
  const commits = listed.split("\n").filter((line) => line !== "");
  if (commits.length === 0) throw new UsageError(`--good ${good}: no commits from there to ${bad}`);
  return commits.map((line) => ({ id: line.slice(0, 40), subject: line.slice(41) }));
}

/** Binary search, given that the last commit fails. Commits that cannot be built are skipped. */
function search(commits: readonly Commit[], test: (commit: Commit) => boolean | null): Commit {
  let [good, shows] = [-1, commits.length - 1];
  const broken = new Set<number>();
  while (true) {
    const left = commits.map((_, i) => i).filter((i) => i > good && i < shows && !broken.has(i));
    const middle = left[Math.floor(left.length / 2)];
    if (middle === undefined) return commits[shows] as Commit;
    const shown = test(commits[middle] as Commit);
    if (shown === null) broken.add(middle);
    else if (shown) shows = middle;
    else good = middle;
  }
}

/** Returns true if the failure occurs in this checkout, or null if it cannot be built or run. */
function shows(of: {
  readonly tree: string;
  readonly state: string;
  readonly file: string;
  readonly check: string;
  readonly seeds: number;
  readonly failure: { readonly seed: string; readonly variant: string | null };
  readonly scenario: readonly string[];
  readonly options: BisectOptions;
}): boolean | null {
  const { tree, state, file, check, seeds, failure, scenario, options } = of;
  const shell = (command: string, ...words: readonly string[]) =>
    spawnSync([command, ...words.map(shellWord)].join(" "), {
      shell: true,
      cwd: tree,
      env: { ...process.env, [STATE_VARIABLE]: state },
      encoding: "utf8",
      maxBuffer: 2 ** 28,
    });
  if (shell(options.prepare).status !== 0) return null;
  const found = (words: readonly string[]): boolean | null => {
    const { stdout } = shell(options.trial, ...words, "--json");
    return orElse(() => mentions(JSON.parse(stdout), check), null);
  };
  const replayed = found(["replay", file]);
  if (replayed === true || seeds === 1) return replayed;
  const variant = failure.variant === null ? [] : ["--variant", failure.variant];
  const first = /^\d+$/.test(failure.seed) ? Number(failure.seed) : 1;
  const range = `${first}..${first + seeds - 1}`;
  const campaign = ["campaign", ...scenario, "--seeds", range, "--bail", "1", ...variant];
  return found(campaign) ?? replayed;
}

/** True if a run or campaign result, from any release, reports the check. */
function mentions(result: unknown, check: string): boolean {
  const { violations = [], failures = [] } = result as {
    readonly violations?: readonly { readonly check?: string }[] | number;
    readonly failures?: readonly { readonly check?: string | null }[];
  };
  const found = [...(Array.isArray(violations) ? violations : []), ...failures];
  return found.some((one) => one.check === check);
}
