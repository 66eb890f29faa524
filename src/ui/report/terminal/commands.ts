/** Builds the commands that rerun, replay or shrink a trial, ready to paste. */

import { newerReleaseFor, newerZooKeeperFor } from "../../../analysis/replay/newer-release.ts";
import { shellWord } from "../../../campaign/shell-word.ts";
import { isOfNemesis, type Override } from "../../../scenario/overrides.ts";
import { isFitReal } from "../../../scenario/real/fit.ts";
import { findingsOf } from "../../../trial/failure/findings.ts";
import { tierOf } from "../../../trial/failure/ranking.ts";
import type { TrialResult } from "../../../trial/result.ts";
import { groupBy } from "../../../util/group-by.ts";
import { TRIAL_COMMAND } from "../../../util/trial-command.ts";
import { isOlder } from "../../../util/versions.ts";
import { INDENT } from "./fields.ts";

export interface TrialName {
  /** Shipped name or path, as the user gave it. */
  readonly scenario: string;
  readonly seed: string;
  readonly variant: string | null;
  readonly overrides: readonly Override[];
  /** True if the model cannot run the scenario. */
  readonly needsReal?: boolean;
  /** If given, the command announces that it ran a different trial, as it may on another build. */
  readonly fingerprint?: string | undefined;
  /** The conditions of `--fail-on`, without which `run` would have another exit code. */
  readonly failOn?: readonly string[] | undefined;
  readonly allowKnownBugs?: boolean | undefined;
}

export function runCommand(trial: TrialName): string {
  return commandFor("run", trial);
}

export function commandFor(command: string, trial: TrialName): string {
  const words = [
    `${TRIAL_COMMAND} ${command}`,
    shellWord(trial.scenario),
    "--seed",
    shellWord(trial.seed),
  ];
  words.push(...overrideArguments(trial.overrides));
  if (trial.variant !== null) words.push("--variant", shellWord(trial.variant));
  if (command === "run") words.push(...questionArguments(trial));
  if (trial.fingerprint) words.push("--fingerprint", trial.fingerprint);
  return words.join(" ");
}

export function questionArguments({
  failOn = [],
  allowKnownBugs,
}: Pick<TrialName, "failOn" | "allowKnownBugs">): string[] {
  const conditions = failOn.flatMap((condition) => ["--fail-on", shellWord(condition)]);
  return allowKnownBugs ? [...conditions, "--allow-known-bugs"] : conditions;
}

/** `explain`, `shrink` and `view` take these only from a failure file. */
const CHANGE_FLAGS = ["patch", "base", "assertions", "jvm-option", "zookeeper"];
/** The flags that only apply to real Kafka. */
const REAL_FLAGS = ["real", "cold", ...CHANGE_FLAGS];
/** `--set` can give these too, and the last value applies. */
const SETTING_FLAGS = ["mode", "kafka", "clients"];
/** Overrides that have a dedicated flag instead of `--set`. */
export const ON_THEIR_OWN = [...SETTING_FLAGS, ...REAL_FLAGS];

/** A whole number of `zookeeper` is the size of the ensemble, whereas the flag takes a release. */
function hasOwnFlag(override: Override): boolean {
  const isEnsembleSize = override.key === "zookeeper" && /^\d+$/.test(override.value);
  return ON_THEIR_OWN.includes(override.key) && !isOfNemesis(override) && !isEnsembleSize;
}

/** A settings file appears once as `--config`, however many overrides came from it. */
export function overrideArguments(overrides: readonly Override[]): string[] {
  const files = new Set(overrides.flatMap(({ config, from }) => config ?? from ?? []));
  const isReal = overrides.some(({ key }) => key === "real");
  const given = overrides.filter((one) => one.from === undefined && !(isReal && isFitReal(one)));
  const single = given.filter(
    (one, i) =>
      !SETTING_FLAGS.includes(one.key) || given.findLastIndex(({ key }) => key === one.key) === i,
  );
  return [
    ...[...files].flatMap((file) => ["--config", shellWord(file)]),
    ...single.flatMap(({ key, value }) =>
      hasOwnFlag({ key, value })
        ? [`--${key}`, ...(value === "" ? [] : [shellWord(value)])]
        : ["--set", shellWord(`${key}=${value}`)],
    ),
  ];
}

export function replayCommand(file: string, changes: ReplayChanges = {}): string {
  return [`${TRIAL_COMMAND} replay`, shellWord(file), ...replayArguments(changes)].join(" ");
}

/** Commands to paste. A screen shows a `spare` one only if it has room, and a `verbose` one only on request. */
export type Commands = readonly (readonly [
  label: string,
  command: string,
  use?: "spare" | "verbose",
])[];

/** What a trial's worst finding is. It decides which commands are worth running next. */
export type WorstFinding = "violation" | "loss" | "harm" | null;

export function worstOf(result: TrialResult): WorstFinding {
  if (result.verdict === "violated") return "violation";
  if (result.outcome.lost > 0) return "loss";
  const hasHarm = findingsOf(result).some((finding) => tierOf(finding, result) !== "routine");
  return hasHarm && result.verdict === "held" ? "harm" : null;
}

/** Returns the most useful first. `file` is null if no failure file was written. */
export function trialCommands(
  name: TrialName,
  file: string | null,
  worst: WorstFinding = null,
  onNewerReleases: Commands = [],
): Commands {
  const { fingerprint: _, ...trial } = name;
  const run = runCommand(trial);
  const isReal = trial.overrides.some(({ key }) => key === "real");
  // The experiments of `--why` take minutes on real Kafka.
  const isExplained = worst === "loss" || (worst === "harm" && !isReal);
  const [explain, ...further] = isExplained ? lossCommands(trial, file) : [];
  return [
    ...(explain ? [explain] : file === null ? [] : [shrinkCommand(file)]),
    ...onNewerReleases,
    ...(file === null
      ? []
      : [["Replay", replayCommand(file, { allowKnownBugs: name.allowKnownBugs })] as const]),
    ["Reproduce", runCommand(name)],
    ...(isReal && !name.needsReal ? [["Model", runCommand(inModel(trial)), "spare"] as const] : []),
    ...further.map(([label, command]) => {
      return [label, command, worst === "loss" ? "spare" : "verbose"] as const;
    }),
    ["Verify", `${run} --verify`, "verbose"],
    ["Log", `${run} --log short`, "verbose"],
  ];
}

/** The commands that find out more about lost records. */
export function lossCommands(trial: TrialName, file: string | null): Commands {
  if (file === null && trial.overrides.some(({ key }) => CHANGE_FLAGS.includes(key))) return [];
  const line = (command: string): string =>
    file === null
      ? commandFor(command, { ...trial, fingerprint: undefined })
      : `${TRIAL_COMMAND} ${command} ${shellWord(file)}`;
  return [
    ["Explain", `${line("explain")} --why`],
    ["Shrink", line("shrink"), "spare"],
    ["View", line("view"), "spare"],
  ];
}

function shrinkCommand(file: string): Commands[number] {
  return ["Shrink", `${TRIAL_COMMAND} shrink ${shellWord(file)}`];
}

const MOST_COMMANDS = 3;

/** Selects the commands for the default screen. They always include the one that repeats the trial. */
export function screenCommands(commands: Commands, hasRoom: boolean): Commands {
  const labeled = (name: string): Commands[number] | undefined =>
    commands.find(([label]) => label === name);
  const repeat = labeled("Reproduce") ?? labeled("Replay");
  if (repeat === undefined) return commands.slice(0, MOST_COMMANDS);
  const details = `${repeat[1].replace(/ --fingerprint \w+$/, "")} --verbose`;
  const offered: Commands = [...commands, ["Details", details, "spare"]];
  const others = [undefined, ...(hasRoom ? ["spare"] : [])]
    .flatMap((wanted) => offered.filter((command) => command[2] === wanted && command !== repeat))
    .slice(0, MOST_COMMANDS - 1);
  return offered.filter((command) => command === repeat || others.includes(command));
}

/** Returns the equivalent trial on the model. */
function inModel(trial: TrialName): TrialName {
  const own = trial.overrides.filter(({ key }) => !REAL_FLAGS.includes(key));
  const hasZooKeeper = own.some(
    ({ key, value }) =>
      (key === "mode" && value === "zookeeper") || (key === "kafka" && isOlder(value, "3.9")),
  );
  const like = [
    { key: "kafka", value: hasZooKeeper ? "3.9" : "4.4" },
    { key: "mode", value: hasZooKeeper ? "zookeeper" : "kraft" },
  ].filter(({ key }) => !own.some((one) => one.key === key));
  return { ...trial, overrides: [...like, ...own] };
}

/** What `trial replay` runs in place of what a failure file has recorded. */
export interface ReplayChanges {
  readonly set?: readonly string[] | undefined;
  readonly config?: readonly string[] | undefined;
  readonly variant?: string | undefined;
  readonly kafka?: string | undefined;
  readonly zookeeper?: string | undefined;
  readonly patch?: string | undefined;
  readonly failOn?: readonly string[] | undefined;
  readonly allowKnownBugs?: boolean | undefined;
  /** False with `--no-code`, which a pasted command must keep. */
  readonly code?: boolean | undefined;
  /** True with `--run-code`, which it must keep too. */
  readonly runCode?: boolean | undefined;
}

function replayArguments(changes: ReplayChanges): string[] {
  const { kafka, zookeeper, patch, config, set, variant, failOn } = changes;
  const flags = { kafka, zookeeper, patch, config, set, variant, "fail-on": failOn };
  const words = Object.entries(flags).flatMap(([flag, values]) =>
    [values ?? []].flat().map((value) => `--${flag} ${shellWord(value)}`),
  );
  if (changes.allowKnownBugs === true) words.push("--allow-known-bugs");
  if (changes.runCode === true) return [...words, "--run-code"];
  return changes.code === false ? [...words, "--no-code"] : words;
}

/** Commands for a trial that can only be repeated from its failure file. */
export function replayCommands(file: string, changes: ReplayChanges = {}): Commands {
  const replay = replayCommand(file, changes);
  // `trial view` would show the trial without these changes.
  if (replayArguments(changes).length > 0) return [["Replay", replay]];
  return [
    ["Replay", replay],
    ["View", `${TRIAL_COMMAND} view ${shellWord(file)}`, "spare"],
    ["Log", `${replay} --log short`, "verbose"],
  ];
}

/** Offers a violation's faults on the newest release with that control plane, which may have a fix. `changes` led from the file to the result. */
export function newestCommands(
  result: TrialResult,
  file: string | null,
  changes: ReplayChanges = {},
): Commands {
  const newer = {
    newerRelease: newerReleaseFor(result),
    newerZooKeeper: newerZooKeeperFor(result),
  };
  return commandsOnReleases(newer, file, changes);
}

export function commandsOnReleases(
  newer: {
    readonly newerRelease?: string | undefined;
    readonly newerZooKeeper?: string | undefined;
  },
  file: string | null,
  changes: ReplayChanges = {},
): Commands {
  const releases = { kafka: newer.newerRelease, zookeeper: newer.newerZooKeeper };
  return Object.entries(releases).flatMap(([flag, release]) => {
    if (release === undefined || file === null) return [];
    const flags = replayArguments({ ...changes, [flag]: release }).join(" ");
    return [[`On ${release}`, `${replayCommand(file)} ${flags} --variations 0`] as const];
  });
}

/** Keeps the first command of each label. With `verbose`, the others follow it without a label. */
export function labeledOnce(commands: Commands, verbose: boolean): Commands {
  return [...groupBy(commands, ([label]) => label).values()].flatMap(([first, ...others]) => [
    first,
    ...(verbose ? others.map(([, command]) => ["", command] as const) : []),
  ]);
}

export function commandLines(commands: Commands): string[] {
  return commands.map(([label, command]) => `  ${label.padEnd(INDENT - 3)} ${command}`);
}
