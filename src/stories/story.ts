/**
 * The story interpreter. It runs the blocks of a story in order, with the invariants on.
 *
 * A story may run several named clusters side by side (`cluster old: ...`). Each command then runs in all
 * of them, and identical output is printed once. `old: kill b1` runs in one cluster only.
 */
import { ClusterError } from "../cluster/cluster.ts";
import type { ModelDriver } from "../cluster/driver/model-driver.ts";
import { Arguments, noSuch, StoryError } from "./arguments.ts";
import { boot, modelSession } from "./commands/cluster.ts";
import { commandNamed, execute } from "./commands/index.ts";
import { formatStory, parseStory, type StoryCommand, splitCommand } from "./format.ts";
import type { Session } from "./session.ts";

/** A block whose output differs from the file. */
export interface StoryDifference {
  /** The 1-based number of the first expected line. */
  readonly line: number;
  readonly expected: readonly string[];
  readonly got: readonly string[];
}

export interface StoryResult {
  /** The story passes if there are none. */
  readonly differences: readonly StoryDifference[];
  /** The file, with the current output of the commands. */
  readonly text: string;
  readonly blocks: number;
}

const FINAL_FINDINGS = { kind: "commands", lines: ["findings"], expected: [] } as const;

/** Runs a story. Throws a StoryError with the line number if a command is invalid or times out. */
export function runStory(text: string): StoryResult {
  const parts = parseStory(text);
  const blocks = parts.filter((part) => part.kind === "commands");
  const commands = blocks.flatMap((block) => block.commands);
  const isFindings = ({ text }: StoryCommand) => splitCommand(text).command === "findings";
  // The end-of-run invariants are evaluated after the last command that does something else.
  const lastAction = commands.findLast((command) => !isFindings(command));
  const interpreter = new Interpreter();
  const differences: StoryDifference[] = [];
  const outputs = blocks.map(({ commands, expected, expectedLine: line }) => {
    const got = commands.flatMap((command) => {
      const lines = interpreter.run(command);
      if (command === lastAction) interpreter.finish();
      return lines;
    });
    const matches = got.every((one, i) => one === expected[i]);
    if (!matches || got.length !== expected.length) differences.push({ line, expected, got });
    return got;
  });
  const unseen = interpreter.takeFindings();
  if (unseen.length > 0) {
    // No `findings` command has printed them. The rewritten file gets one more block for them.
    const line = text.trimEnd().split("\n").length;
    differences.push({ line, expected: [], got: unseen });
    parts.push({ ...FINAL_FINDINGS, commands: [], expectedLine: line });
    outputs.push(unseen);
  }
  return { differences, text: formatStory(parts, outputs), blocks: blocks.length };
}

/** The model clusters of one story. */
export class Interpreter {
  /** By cluster name. The name is empty if the story has only one cluster. */
  readonly #sessions = new Map<string, Session<ModelDriver>>();

  /** Returns what a command prints, without trailing spaces. */
  run({ line, text }: StoryCommand): string[] {
    try {
      return this.#dispatch(text).map((printed) => printed.trimEnd());
    } catch (error) {
      throw error instanceof ClusterError
        ? new StoryError(`line ${line}: ${error.message}`)
        : error;
    }
  }

  finish(): void {
    for (const { driver } of this.#sessions.values()) driver.finish();
  }

  /** The names of the checks that have failed so far without a waiver. */
  violatedChecks(): string[] {
    const findings = [...this.#sessions.values()].flatMap(({ driver }) => driver.findings);
    return [...new Set(findings.filter(({ waiver }) => waiver === null).map(({ check }) => check))];
  }

  /** The findings that no `findings` command has printed, in the form in which it would. */
  takeFindings(): string[] {
    const all = [...this.#sessions.values()];
    const hasAny = all.some((one) => one.driver.findings.length > one.findingsShown);
    return hasAny ? this.#dispatch("findings") : [];
  }

  #dispatch(text: string): string[] {
    const sessions = this.#sessions;
    const { cluster: name, command, createsCluster } = splitCommand(text);
    if (createsCluster) {
      if (sessions.size > 0 && (name === "" || sessions.has(name) || sessions.has(""))) {
        throw new StoryError("several clusters need names: cluster old: ..., cluster new: ...");
      }
      const session = modelSession(command);
      sessions.set(name, session);
      return labeled(name, boot(session));
    }
    if (name !== "") {
      const session = sessions.get(name);
      if (session === undefined) throw noSuch("cluster", name, [...sessions.keys()]);
      return labeled(name, execute(session, command));
    }
    if (sessions.size === 0) {
      commandNamed(new Arguments(command).command);
      throw new StoryError('the first command must be "cluster"');
    }
    const outputs = [...sessions].map(([name, one]) => ({ name, lines: execute(one, command) }));
    const first = outputs[0]?.lines ?? [];
    if (outputs.every(({ lines }) => lines.join("\n") === first.join("\n"))) return first;
    return outputs.flatMap(({ name, lines }) => labeled(name, lines.length === 0 ? ["-"] : lines));
  }
}

function labeled(name: string, lines: string[]): string[] {
  return name === "" ? lines : lines.map((line) => `${name}: ${line}`);
}
