/** Commands to paste: how to run, replay, verify or read one trial again. */

import { shellWord } from "../../../campaign/shell-word.ts";
import type { Override } from "../../../scenario/overrides.ts";

export interface TrialName {
  /** Shipped name or path, as the user gave it. */
  readonly scenario: string;
  readonly seed: string;
  readonly variant: string | null;
  readonly overrides: readonly Override[];
}

export function runCommand(trial: TrialName): string {
  const words = ["npx trial run", shellWord(trial.scenario), "--seed", shellWord(trial.seed)];
  words.push(...overrideWords(trial.overrides));
  if (trial.variant !== null) words.push("--variant", trial.variant);
  return words.join(" ");
}

/** Options of the command that have a name of their own. */
const ON_THEIR_OWN = ["mode", "real", "kafka"];

/** A file of settings is named once, whatever it holds. */
export function overrideWords(overrides: readonly Override[]): string[] {
  const files = new Set(overrides.flatMap(({ from }) => from ?? []));
  const single = overrides.filter(({ from }) => from === undefined);
  return [
    ...[...files].flatMap((file) => ["--config", shellWord(file)]),
    ...single.flatMap(({ key, value }) =>
      ON_THEIR_OWN.includes(key)
        ? [`--${key}`, shellWord(value)].filter((word) => word !== "''")
        : ["--set", shellWord(`${key}=${value}`)],
    ),
  ];
}

export function replayCommand(file: string): string {
  return `npx trial replay ${shellWord(file)}`;
}

/** `file` is null when no failure file was written. */
export function trialCommands(
  trial: TrialName,
  file: string | null,
): readonly (readonly [label: string, command: string])[] {
  const run = runCommand(trial);
  const isReal = trial.overrides.some(({ key }) => key === "real");
  return [
    ["Reproduce", run],
    ...(file === null ? [] : [["Replay", replayCommand(file)] as const]),
    ...(file === null || isReal
      ? []
      : [["Shrink", `npx trial shrink ${shellWord(file)}`] as const]),
    ...(isReal ? [["Model", runCommand(inModel(trial))] as const] : []),
    ["Verify", `${run} --verify`],
    ["Log", `${run} --log short`],
  ];
}

/** The model's trial beside one on Kafka's own code. */
function inModel(trial: TrialName): TrialName {
  const own = trial.overrides.filter(({ key }) => key !== "real");
  const hasZooKeeper = own.some(({ key, value }) => key === "mode" && value === "zookeeper");
  const like = [
    { key: "kafka", value: hasZooKeeper ? "3.9" : "4.4" },
    { key: "mode", value: "kraft" },
  ].filter(({ key }) => !own.some((one) => one.key === key));
  return { ...trial, overrides: [...like, ...own] };
}

/** For a trial of which only the failure file is there. */
export function replayCommands(
  file: string,
): readonly (readonly [label: string, command: string])[] {
  const replay = replayCommand(file);
  return [
    ["Replay", replay],
    ["Log", `${replay} --log short`],
  ];
}

export function commandLines(commands: readonly (readonly [string, string])[]): string[] {
  return commands.map(([label, command]) => `  ${label.padEnd(10)} ${command}`);
}
